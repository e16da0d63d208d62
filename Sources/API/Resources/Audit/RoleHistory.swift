import Bodies
import Cluster
import HashTreeCollections
import JOSE
import Tokens
import TrustStore

/// The part of the audit log that a caller sees through roles without the audit permission: the entries about the roles'
/// own subjects.
struct RoleHistory: Sendable {
    /// The permissions with which a role reads the whole audit log or its own part.
    static let requirement = RoleRequirement.anyOf(.audit, .tokens, .revoke, .clients)
    /// The kinds of entries that apply to a whole subject, and so to the tokens of every role.
    private static let subjectKinds: Set<String> = ["suspend_subject", "resume_subject", "revoke"]

    private let roles: [RoleRecord]

    /// Returns nil for a caller that may read the whole audit log.
    init?(_ exchange: Exchange) {
        let held: [RoleRecord] = exchange.caller.roles(in: exchange.view.tokens)
        guard !exchange.caller.holds(.admin), !held.contains(where: { $0.allows(.audit) }) else { return nil }
        roles = held.filter(Self.requirement.isMet)
    }

    /// Throws if the result of the query would depend on something that the roles may not see.
    func check(_ query: AuditQuery, _ exchange: Exchange) throws(Problem) {
        if query.isRaw || query.about != nil {
            try exchange.caller.require(.admin, orRole: .audit, in: exchange.view.tokens)
        }
        guard let subject: String = query.subject?.text, !isOwn(subject) else { return }
        throw Problem(roleRefusal: "this subject is not among the subjects of your role")
    }

    /// Returns the entry as the roles may see it, or nil if it is not about one of their subjects.
    func visiblePart(of item: AuditItem, _ state: TrustState) -> Body<AuditEntryFields>? {
        let subjects: [String] = item.subjects(state)
        var body: Body<AuditEntryFields> = item.body(state, isRaw: false, mayLabel: isOwn)
        let own: [String] = subjects.filter { subject in
            roles.contains { role in
                guard RolePattern.matches(subject, anyOf: role.limits.subjects) else { return false }
                return role.allows(.revoke) || concerns(role, item, summary: body.summary, state)
            }
        }
        guard !own.isEmpty else { return nil }
        // One import or bulk revocation can name the tokens of several teams.
        let tokenIDs: [String] = Self.tokenIDs(in: body.summary)
        if own.count < subjects.count || body.summary["token_ids"] != nil {
            body.summary = ["token_ids": .strings(tokenIDs.filter { isOwn(tokenID: $0, state) })]
        }
        let isOwnAction: Bool = roles.contains { $0.id == item.command?.actor.role?.id }
        if !isOwnAction { body.actor?.address = nil }
        return body
    }

    private func isOwn(_ subject: String) -> Bool {
        roles.contains { RolePattern.matches(subject, anyOf: $0.limits.subjects) }
    }

    private func isOwn(tokenID: String, _ state: TrustState) -> Bool {
        guard let token: NamedTokenRecord = state.namedTokens[tokenID] else { return false }
        return roles.contains { $0.id == token.roleID || $0.mayRevoke(subject: token.subject) }
    }

    /// A role that only issues tokens does not see the tokens that others issued for the same subject.
    private func concerns(_ role: RoleRecord, _ item: AuditItem, summary: JSONObject, _ state: TrustState) -> Bool {
        if item.command?.actor.role?.id == role.id || Self.subjectKinds.contains(item.kind) { return true }
        if summary["role_id"] == .string(role.id) { return true }
        return Self.tokenIDs(in: summary).contains { id in
            (state.namedTokens[id]?.roleID ?? state.roleID(ofRevokedToken: id)) == role.id
        }
    }

    private static func tokenIDs(in summary: JSONObject) -> [String] {
        let values: [JSON] = summary["token_ids"]?.arrayValue ?? summary["token_id"].map { [$0] } ?? []
        return values.compactMap(\.stringValue)
    }
}
