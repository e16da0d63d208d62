/// An enrollment token that has not been redeemed. Incus calls it a certificate add token.
package struct AddTokenRecord: Sendable, Equatable {
    var token = NewAddToken()
    package var createdAt: Int64 = 0
    package var createdBy = ""
    package var trace = IssuanceTrace()
    /// The role through which it was issued.
    package var roleID: String?

    package var id: String { token.id }
    package var secretHash: [UInt8] { token.secretHash }
    package var name: String { token.name }
    package var isRestricted: Bool { token.isRestricted }
    package var projects: [String] { token.projects }
    package var expiresAt: Int64? { token.expiresAt }
    package var sealedSecret: [UInt8]? { token.sealedSecret }

    package func isExpired(at now: Int64) -> Bool {
        guard let expiresAt else { return false }
        return expiresAt <= now
    }

    var withoutSecret: Self {
        var record = self
        record.token = token.withoutSecret
        return record
    }
}

extension AddTokenRecord: TableRow {
    static let collection = StateCollection("add_tokens")
    var key: String { id }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("id", &token.id)
        visit("secret_hash", &token.secretHash)
        visit("name", &token.name)
        visit("is_restricted", &token.isRestricted)
        visit("projects", &token.projects)
        visit("expires_at", &token.expiresAt)
        visit("created_at", &createdAt)
        visit("created_by", &createdBy)
        visit("trace", &trace, absent: IssuanceTrace())
        visit("sealed_secret", &token.sealedSecret)
        visit("role_id", &roleID)
    }
}
