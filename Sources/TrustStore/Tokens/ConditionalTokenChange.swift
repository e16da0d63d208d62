/// A change that can demand that a stored token is still as the caller read it. A token has no version, because a
/// million of them would each store one. The change carries the token's values instead.
package protocol ConditionalTokenChange: Change {
    /// The `editableValues` that the token must have. Nil makes the change unconditional.
    var expectedValues: [UInt8]? { get set }
}

extension ConditionalTokenChange {
    /// This is more than the longest name, subject, scopes, audiences and metadata take together.
    static var expectedBytesMax: Int { 96 << 10 }

    func checkValues(of token: NamedTokenRecord?) throws(CommandRefusal) {
        guard let expectedValues, let token, token.editableValues != expectedValues else { return }
        throw .resourceChanged
    }
}

extension NamedTokenRecord {
    /// An encoding of everything that an edit or a rotation can change. A use of the token does not change it.
    package var editableValues: [UInt8] {
        var values = NamedTokenRecord(token: token, roleID: roleID)
        values.token.originClaims = nil
        if var key: StoredAPIKey = apiKey {
            for position in key.previousSecrets.indices { key.previousSecrets[position].lastUsedOn = nil }
            values.token.apiKey = key
        }
        return RecordEncoder.encode(values)
    }
}
