import HTTPTypes

#if canImport(FoundationEssentials)
    public import FoundationEssentials
#else
    public import Foundation
#endif

extension CredenceClient {
    /// Changes an API key without changing its secret. A nil argument keeps the current value.
    ///
    /// - Parameters:
    ///   - id: The key's ID.
    ///   - name: The new name.
    ///   - scopes: The new scopes.
    ///   - audiences: The new audiences. At least one is required.
    ///   - metadata: The new metadata, which replaces all of the old.
    ///   - expiresAt: The new expiry. `Date.distantFuture` means that the key does not expire.
    ///   - isDisabled: Whether members reject the key.
    ///   - role: The role that gets the key, or an empty string for none. It requires the admin scope.
    ///   - reason: A note for the audit log.
    /// - Throws: ``CredenceError`` with the code ``CredenceError/Code/notEffectiveEverywhere`` if a member may still use
    ///   the old values. The change is committed then.
    @discardableResult
    public func editAPIKey(
        id: String, name: String? = nil, scopes: [String]? = nil, audiences: [String]? = nil,
        metadata: [String: JSONValue]? = nil, expiresAt: Date? = nil, isDisabled: Bool? = nil, role: String? = nil,
        reason: String? = nil
    ) async throws -> StoredToken {
        var request = MemberRequest(.change, .patch, "/1.0/tokens/\(try MemberRequest.segment(id))")
        // The API uses a date in the year 9999 for a key that does not expire.
        let end: String? = expiresAt.map { $0 >= .distantFuture ? "9999-12-31T23:59:59Z" : $0.ISO8601Format() }
        try request.setBody([
            "name": name.map(JSONValue.string), "scopes": scopes.map(JSONValue.strings),
            "audience": audiences.map(JSONValue.strings),
            "metadata": metadata.map(JSONValue.object), "expires_at": end.map(JSONValue.string),
            "disabled": isDisabled.map(JSONValue.init(booleanLiteral:)),
            "role": role.map(JSONValue.string), "reason": reason.map(JSONValue.string),
        ])
        return try await sendEverywhere(request) { try $0.metadata(StoredTokenBody.self).token }
    }

    /// Makes every member reject all tokens and API keys of a subject, including later ones, until you resume it.
    ///
    /// Repeating the call changes nothing. It throws ``CredenceError/Code/notEffectiveEverywhere`` if the suspension is
    /// committed, but a member may not enforce it yet.
    public func suspend(subject: String, reason: String? = nil) async throws {
        try await changeSuspension("suspend", subject: subject, reason: reason)
    }

    /// Ends the suspension of a subject. It throws if an administrator or another role has also suspended the subject.
    public func resume(subject: String, reason: String? = nil) async throws {
        try await changeSuspension("resume", subject: subject, reason: reason)
    }

    private func changeSuspension(_ verb: String, subject: String, reason: String?) async throws {
        var request = MemberRequest(.change, .post, "/1.0/subjects/" + verb)
        try request.setBody(["subject": .string(subject), "reason": reason.map(JSONValue.string)])
        try await sendEverywhere(request) { _ in }
    }

    /// Sends a change, and throws unless the member confirms that every member enforces it.
    private func sendEverywhere<Value>(_ change: MemberRequest, read: (MemberResponse) throws -> Value) async throws
        -> Value
    {
        var request: MemberRequest = change
        request.expectedWait = Self.everywhereWait
        let (value, effect): (Value, EffectBody) = try await api.send(request) { response in
            let value: Value = try read(response)
            return (value, try response.metadata(EffectBody.self))
        }
        guard effect.effectiveEverywhere else {
            throw CredenceError(
                .notEffectiveEverywhere,
                "the change is committed, but a member may not enforce it yet; check credence cluster status")
        }
        return value
    }
}

private struct EffectBody: Decodable {
    let effectiveEverywhere: Bool
}
