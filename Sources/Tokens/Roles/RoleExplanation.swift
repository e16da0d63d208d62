internal import HashTreeCollections
internal import JOSE
internal import TrustStore

/// The `role` step of an explanation: the role that issued a token, or the roles that it holds.
enum RoleExplanation {
    static func addStep(for token: VerifiedToken, to walk: inout ExplainerWalk) {
        if let id: String = token.roles?.issuedThrough {
            addStep(for: token, issuedThrough: id, to: &walk)
        } else if let limit: AudienceLimit = walk.view.exceededLimit(of: token) {
            addStep(forExceeded: limit, to: &walk)
        } else {
            addStep(forRolesHeldBy: token, to: &walk)
        }
    }

    private static func addStep(for token: VerifiedToken, issuedThrough id: String, to walk: inout ExplainerWalk) {
        guard let role: RoleRecord = walk.view.state.roles[id] else {
            return walk.fail(
                .role, .roleChanged, "issued through a role that has been removed (ID \(QuotedText.quoted(id)))",
                hint: "request a new token; a new role with the same name does not restore this one")
        }
        guard let refusal: CommandRefusal = walk.view.refusal(of: token, byRole: id) else {
            return walk.pass(.role, "issued through the role \(role.name), and within its limits")
        }
        walk.fail(
            .role, .roleChanged, "the token no longer fits the role through which it was issued; \(refusal.message)",
            hint: "request a new token within the role's current limits")
    }

    private static func addStep(forExceeded limit: AudienceLimit, to walk: inout ExplainerWalk) {
        let source: String =
            limit.isOfRole ? "the role that issued the token's certificate" : "a restricted certificate"
        let lifetime: String = limit.secondsMax.map { ", and a lifetime of at most \($0) s" } ?? ""
        walk.fail(
            .role, limit.isOfRole ? .roleChanged : .audienceMismatch,
            "\(source) allows only these audiences: \(limit.text)\(lifetime)",
            hint: "request a new token within these limits")
    }

    private static func addStep(forRolesHeldBy token: VerifiedToken, to walk: inout ExplainerWalk) {
        let view: TokenView = walk.view
        let names: [String] = token.scopes.names.compactMap(RoleScope.name(in:))
        guard !names.isEmpty else { return walk.pass(.role, "not issued through a role, and holds no role") }
        let held: [RoleRecord] = view.roles(heldBy: token)
        let details: [String] = names.map { name in
            guard let role: RoleRecord = held.first(where: { $0.name == name }) else {
                return view.reason(why: token, lacksRole: name)
            }
            return "holds the role \(name), which allows \(role.limits.allow.map(\.rawValue).joined(separator: ", "))"
        }
        walk.pass(.role, details.joined(separator: "; "))
    }
}

extension TokenView {
    /// Explains why a token with the scope `role:NAME` does not hold that role.
    package func reason(why token: VerifiedToken, lacksRole name: String) -> String {
        let start: String = "the scope \(RoleScope.of(name)) gives no role, because"
        guard state.role(named: name) != nil else { return "\(start) there is no role with this name" }
        guard token.projects.isEmpty else { return "\(start) the token is restricted to projects" }
        guard token.method == .cluster else { return "\(start) the cluster did not issue the token" }
        return "\(start) the token, or the token that it was exchanged from, is older than the role"
    }
}
