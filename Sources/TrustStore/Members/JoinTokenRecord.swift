package import Raft

/// A join token that has not been used up. It may have expired.
package struct JoinTokenRecord: Sendable, Equatable {
    /// The token's settings. They have the same fields as the change that creates a join token.
    var token = AddJoinToken()
    package var createdAt: Int64 = 0
    package var createdBy = ""
    package var trace = IssuanceTrace()

    package var id: String { token.id }
    /// The name of the member that joins. For a token that several machines share, it is the prefix of their names.
    package var memberName: String { token.memberName }
    /// The SHA-256 hash of the secret. A join is checked only against this hash.
    package var secretHash: [UInt8] { token.secretHash }
    package var expiresAt: Int64 { token.expiresAt }
    /// The secret, encrypted with the cluster's data key, so that administrators can view the token again. Nil if the
    /// secret was not stored, or was dropped when the data key was rotated. The token is still valid in that case.
    package var sealedSecret: [UInt8]? { token.sealedSecret }
    /// The kind of member that may join with the token, and how many may join.
    package var admission: Admission { token.admission }

    /// The name of a machine that joins with this token. It is `memberName`, followed by a hyphen and the start of the
    /// member's ID if several machines share the token.
    package func name(of member: MemberID) -> String { admission.name(of: member, after: memberName) }

    /// A copy without `sealedSecret`. It keeps the hash, so the token can still be used but no longer viewed.
    var withoutSecret: Self {
        var record = self
        record.token = token.withoutSecret
        return record
    }
}

extension JoinTokenRecord: TableRow {
    static let collection = StateCollection("join_tokens")
    var key: String { id }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("id", &token.id)
        visit("member_name", &token.memberName)
        visit("secret_hash", &token.secretHash)
        visit("expires_at", &token.expiresAt)
        visit("created_at", &createdAt)
        visit("created_by", &createdBy)
        visit("trace", &trace, absent: IssuanceTrace())
        visit("sealed_secret", &token.sealedSecret)
        token.admission.fields(&visit)
    }
}
