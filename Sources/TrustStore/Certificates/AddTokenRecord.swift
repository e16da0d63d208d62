/// An enrollment token that has not been redeemed. Incus calls it a certificate add token.
package struct AddTokenRecord: Sendable, Equatable {
    /// The token's settings. They have the same fields as the change that creates an enrollment token.
    var token = NewAddToken()
    package var createdAt: Int64 = 0
    package var createdBy = ""
    package var trace = IssuanceTrace()
    /// The role through which the token was issued. Nil if an administrator issued it.
    package var roleID: String?

    package var id: String { token.id }
    /// The SHA-256 hash of the secret. An enrollment is checked only against this hash.
    package var secretHash: [UInt8] { token.secretHash }
    package var name: String { token.name }
    package var isRestricted: Bool { token.isRestricted }
    package var projects: [String] { token.projects }
    /// Nil for a token that does not expire.
    package var expiresAt: Int64? { token.expiresAt }
    /// The secret, encrypted with the cluster's data key, so that administrators can view the token again. Nil if the
    /// secret was not stored, or was dropped when the data key was rotated. The token is still valid in that case.
    package var sealedSecret: [UInt8]? { token.sealedSecret }

    package func isExpired(at now: Int64) -> Bool {
        guard let expiresAt else { return false }
        return expiresAt <= now
    }

    /// A copy without `sealedSecret`. It keeps the hash, so the token can still be used but no longer viewed.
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
