import HashTreeCollections
import Tokens
import TrustStore

extension Caller {
    /// The role through which this caller makes the current request.
    var actingRole: RoleRecord? {
        if case .roleHolder(_, let role) = self { role } else { nil }
    }

    func roles(allowing permission: RolePermission, in view: TokenView) -> [RoleRecord] {
        roles(in: view).filter { $0.allows(permission) }
    }

    func roles(in view: TokenView) -> [RoleRecord] {
        switch self {
        case .token(let token): view.roles(heldBy: token)
        case .client(let record): view.roles(namedIn: record.scopes)
        case .roleHolder(_, let role): [view.state.roles[role.id]].compactMap(\.self)
        case .untrusted, .operatingSystemUser, .certificate, .metrics: []
        }
    }

    /// Throws unless the caller has the scope, or a role with the permission. For a token, the message also explains why each
    /// role in its scopes does not help.
    func require(_ scope: StandardScope, orRole requirement: RoleRequirement, in view: TokenView) throws(Problem) {
        guard !holds(scope), !roles(in: view).contains(where: requirement.isMet) else { return }
        do throws(Problem) {
            try require(scope)
        } catch {
            guard case .token(let token) = self else { throw error }
            let held: [String] = view.roles(heldBy: token).map(\.name)
            let reasons: [String] = token.scopes.names.compactMap(RoleScope.name(in:)).map { name in
                held.contains(name)
                    ? "role \(name): the permission \(requirement.documented) is not allowed"
                    : view.reason(why: token, lacksRole: name)
            }
            var problem: Problem = error
            problem.message = ([error.message] + reasons).joined(separator: "; ")
            throw problem
        }
    }
}
