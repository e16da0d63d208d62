import Bodies
import Cluster
import Tokens
import TrustStore

/// Limits a request that a role admitted to what that role allows.
///
/// `EndpointDocument.role` only opens a route to the holders of a permission. The route must then pass its exchange
/// through `acting`, or filter what it returns with `visibleRoles`.
struct RoleAccess {
    let exchange: Exchange

    var isAdministrator: Bool { exchange.caller.holds(.admin) }

    /// Returns the exchange with which to make these changes.
    /// Throws unless the caller is an administrator, or one of its roles allows all of them within its quota.
    func acting(_ permission: RolePermission, making changes: [any Change]) async throws(Problem) -> Exchange {
        let now: Int64 = exchange.member.time.roughSeconds
        let author: String = exchange.caller.id
        return try await acting(permission) { (role, state) throws(CommandRefusal) in
            for change in changes { try role.check(change, in: state, at: now, by: author) }
            let view: TokenView = exchange.member.view.tokens
            guard !changes.contains(where: { view.endsAdministrator($0, at: now) }) else {
                throw role.refusal(
                    "this would revoke or suspend a cluster administrator, which requires the admin scope; to revoke a leaked admin token, pass the token itself"
                )
            }
            for change in changes { try RoleQuota.check(change, of: role.id, in: state, at: now) }
        }
    }

    /// Returns the exchange unchanged for an administrator. For any other caller, the result acts through the first of
    /// the caller's roles that passes `check`, and the log checks its changes against that role again.
    func acting(
        _ permission: RolePermission, check: (RoleRecord, TrustState) throws(CommandRefusal) -> Void
    ) async throws(Problem) -> Exchange {
        guard !isAdministrator else { return exchange }
        try exchange.caller.require(.admin, orRole: .anyOf(permission), in: exchange.view.tokens)
        var choice: Result<RoleRecord, Problem> = choose(permission, in: exchange.view.tokens, check: check)
        if case .failure = choice {
            // Another member may just have widened the role, or stored the credential that the request names.
            _ = try? await exchange.member.readBarrier(timeout: CatchUp.timeout)
            choice = choose(permission, in: exchange.member.view.tokens, check: check)
        }
        return exchange.with(caller: .roleHolder(exchange.caller, actingAs: try choice.get()))
    }

    /// The change that revokes a token whose signature is valid. For a role, it also names the token's subject.
    func revocation(of token: VerifiedToken, reason: String?) -> RevokeToken {
        var change = RevokeToken(tokenID: token.tokenID, expiresAt: token.expiresAt, reason: reason)
        if !isAdministrator { change.verifiedSubject = token.subject }
        return change
    }

    /// Any token may revoke itself. The tokens of a role must not fill the administrators' reserve in that way.
    func selfRevocation(of token: VerifiedToken) throws(Problem) -> RevokeToken {
        var change = RevokeToken(tokenID: token.tokenID, expiresAt: token.expiresAt, reason: nil)
        guard !isAdministrator, let roleID: String = exchange.view.tokens.originRoleID(of: token) else { return change }
        change.originRoleID = roleID
        do throws(CommandRefusal) {
            try RoleQuota.check(change, of: roleID, in: exchange.state, at: exchange.member.time.roughSeconds)
        } catch {
            throw Problem(error)
        }
        return change
    }

    /// The roles that limit what the caller sees on a route that `read` opens completely. Nil for a caller with that scope.
    func limitingRoles(_ requirement: RoleRequirement) -> [RoleRecord]? {
        guard !exchange.caller.holds(.read) else { return nil }
        return exchange.caller.roles(in: exchange.view.tokens).filter(requirement.isMet)
    }

    /// Which records the caller may see on a route that `scope` opens completely.
    func visibleRoles(_ permission: RolePermission, unless scope: StandardScope) -> VisibleRoles {
        guard !exchange.caller.holds(scope) else { return .all }
        return VisibleRoles(ids: Set(exchange.caller.roles(allowing: permission, in: exchange.view.tokens).map(\.id)))
    }

    /// A token holds only the roles that exist when it is issued. This waits for one that another member has just created.
    func learnRoles(namedIn scopes: [String]) async {
        guard scopes.compactMap(RoleScope.name(in:)).contains(where: { exchange.state.role(named: $0) == nil })
        else { return }
        _ = try? await exchange.member.readBarrier(timeout: CatchUp.timeout)
    }

    /// Returns the first role that passes `check`. If all roles forbid the request, the problem lists their reasons.
    private func choose(
        _ permission: RolePermission, in view: TokenView, check: (RoleRecord, TrustState) throws(CommandRefusal) -> Void
    ) -> Result<RoleRecord, Problem> {
        var reasons: [String] = []
        for role in exchange.caller.roles(allowing: permission, in: view) {
            do throws(CommandRefusal) {
                try check(role, view.state)
                return .success(role)
            } catch {
                guard error.code == .roleForbids else { return .failure(Problem(error)) }
                reasons.append(error.message)
            }
        }
        let message: String =
            reasons.isEmpty
            ? "the caller's role no longer allows \(permission.rawValue)" : reasons.joined(separator: "; ")
        return .failure(Problem(roleRefusal: message))
    }
}

/// The roles whose records a caller may see.
struct VisibleRoles: Sendable {
    static let all = VisibleRoles(ids: nil)

    /// Nil if the caller may see every record.
    let ids: Set<String>?

    /// - Parameter roleID: the role through which a record was issued, if any.
    func includes(_ roleID: String?) -> Bool {
        guard let ids else { return true }
        return roleID.map(ids.contains) ?? false
    }
}

extension RoleRecord {
    /// Whether the role has the revoke permission, and this subject is one of its subjects.
    func mayRevoke(subject: String) -> Bool { allows(.revoke) && RolePattern.matches(subject, anyOf: limits.subjects) }
}

extension Problem {
    /// The challenge tells clients that the credential itself is valid.
    init(roleRefusal message: String) {
        self = .notAuthorized(.forbidden(why: "the request exceeds the limits of the role"), message: message).with(
            .roleForbids)
    }
}
