package import Raft

/// A join token that has not been used up. It may have expired.
package struct JoinTokenRecord: Sendable, Equatable {
    var token = AddJoinToken()
    package var createdAt: Int64 = 0
    package var createdBy = ""
    package var trace = IssuanceTrace()

    package var id: String { token.id }
    package var memberName: String { token.memberName }
    package var secretHash: [UInt8] { token.secretHash }
    package var expiresAt: Int64 { token.expiresAt }
    package var sealedSecret: [UInt8]? { token.sealedSecret }
    package var admission: Admission { token.admission }

    /// The name of a machine that joins with this token.
    package func name(of member: MemberID) -> String { admission.name(of: member, after: memberName) }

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
