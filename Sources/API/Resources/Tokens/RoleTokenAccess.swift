import Bodies
import Cluster
import EventLoop
import HTTP
import Tokens
import TrustStore

/// Decides which tokens belong to the caller's roles.
struct RoleTokenAccess {
    /// A role needs one of these permissions to have a token explained.
    static let explaining = RoleRequirement.anyOf(.tokens, .revoke)

    let exchange: Exchange

    /// The roles whose token names a new token for this subject would share. A nil element stands for the tokens that were
    /// issued without a role.
    func namespaces(issuingFor subject: String) -> Set<String?> {
        let roles: [RoleRecord] = issuingRoles
        guard !roles.isEmpty else { return [nil] }
        return Set(roles.filter { RolePattern.matches(subject, anyOf: $0.limits.subjects) }.map(\.id))
    }

    /// The roles through which the caller issues tokens. An administrator uses none.
    var issuingRoles: [RoleRecord] {
        exchange.caller.holds(.admin) ? [] : exchange.caller.roles(allowing: .tokens, in: exchange.view.tokens)
    }

    func explanation(for request: Body<TokenExplanationRequestFields>) throws(Problem) -> Explanation {
        let text: String = request.check.token
        let expectation: Expectation = request.check.expectation
        if request.acceptID, mayExplain(id: text),
            let found = TokenExplainer.explain(
                id: text, in: exchange.view.tokens, now: exchange.member.time.roughSeconds, expecting: expectation)
        {
            let freshness: Freshness = exchange.member.freshness(of: exchange.view)
            return found.judged(
                byMemberFresh: freshness.isFresh, vouching: freshness.vouches,
                ageMilliseconds: freshness.ageMilliseconds, isRejectionFinal: found.reason == .tokenRevoked)
        }
        try requireMayExplain(Array(text.utf8))
        return exchange.member.explain(Array(text.utf8), in: exchange.view, expecting: expectation)
    }

    /// An ID proves nothing, so access to the Unix socket is not enough.
    private func mayExplain(id: String) -> Bool {
        // No roles limit a caller with the read scope.
        guard let roles = RoleAccess(exchange: exchange).limitingRoles(Self.explaining) else { return true }
        guard let record = exchange.state.namedTokens[id] else {
            return roles.contains { exchange.state.roleID(ofRevokedToken: id) == $0.id }
        }
        return roles.contains { record.roleID == $0.id || $0.mayRevoke(subject: record.subject) }
    }

    /// An explanation names keys, clients and revocations, so a role gets one only for a token of its own.
    private func requireMayExplain(_ bytes: [UInt8]) throws(Problem) {
        guard !exchange.request.connection.isUnix,
            let roles: [RoleRecord] = RoleAccess(exchange: exchange).limitingRoles(Self.explaining)
        else { return }
        let verdict: Verdict = exchange.member.verify(
            bytes.span, in: exchange.view, expecting: Expectation(), cache: exchange.workspace.value.signatures,
            isUse: false)
        switch verdict {
        case .accepted(let token), .rejected(_, let token?):
            guard !roles.contains(where: { belongs(token, to: $0) }) else { return }
            throw Problem(roleRefusal: "this token does not belong to your role; explaining it requires the read scope")
        case .rejected(let reason, nil):
            if reason.isOfMember { throw Problem(ofMember: reason) }
            throw Problem(
                roleRefusal:
                    "this token is incomplete, or its signature cannot be verified, so it cannot be assigned to your role; explaining it requires the read scope"
            )
        }
    }

    private func belongs(_ token: VerifiedToken, to role: RoleRecord) -> Bool {
        let view: TokenView = exchange.view.tokens
        if view.originRoleID(of: token) == role.id { return true }
        if view.roles(heldBy: token).contains(where: { $0.id == role.id }) { return true }
        return role.mayRevoke(subject: token.subject)
    }
}
