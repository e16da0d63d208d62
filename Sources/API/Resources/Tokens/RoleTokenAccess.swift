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

    private static let namesakesMax: Int = 1_000
    private static let ofOthers = Problem(
        roleRefusal: "this token does not belong to your role; explaining it requires the read scope")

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

    /// The stored tokens that an ID, a hash or a name identifies. A name means a token of the caller's own role, even if
    /// the caller can read those of others.
    func storedTokens(identifiedBy text: String, where isVisible: (NamedTokenRecord) -> Bool) -> [NamedTokenRecord] {
        let view: TokenView = exchange.view.tokens
        let now: Int64 = exchange.member.time.roughSeconds
        let ownRoleIDs = Set<String?>(issuingRoles.map(\.id))
        if !ownRoleIDs.isEmpty {
            let own: [NamedTokenRecord] = Resolver.storedTokens(text, in: view, at: now) {
                ownRoleIDs.contains($0.roleID) && isVisible($0)
            }
            if !own.isEmpty { return own }
        }
        return Resolver.storedTokens(text, in: view, at: now, where: isVisible)
    }

    func explanation(for request: Body<TokenExplanationRequestFields>) throws(Problem) -> Explanation {
        let text: String = request.check.token
        let expectation: Expectation = request.check.expectation
        if request.acceptID, let id: String = try tokenID(in: text),
            let found = TokenExplainer.explain(
                id: id, in: exchange.view.tokens, now: exchange.member.time.roughSeconds, expecting: expectation)
        {
            let freshness: Freshness = exchange.member.freshness(of: exchange.view)
            return found.judged(
                byMemberFresh: freshness.isFresh, vouching: freshness.vouches,
                ageMilliseconds: freshness.ageMilliseconds,
                isRejectionFinal: found.reason == .tokenRevoked && exchange.state.revokedTokens.contains(id))
        }
        try requireMayExplain(text)
        return exchange.member.explain(
            Array(text.utf8), in: exchange.view, expecting: expectation, namingDeletions: maySeeDeletion(of: text))
    }

    /// A deleted key has no subject any more. A role sees the details if the revocation is its own, or the caller made it.
    private func maySeeDeletion(of secret: String) -> Bool {
        guard !exchange.request.connection.isUnix,
            let roles: [RoleRecord] = RoleAccess(exchange: exchange).limitingRoles(Self.explaining)
        else { return true }
        guard let record: RevocationRecord = exchange.view.tokens.revocation(ofDeletedSecret: secret) else {
            return false
        }
        let owner: String? = exchange.state.roleID(ofRevokedToken: record.tokenID)
        return record.createdBy == exchange.caller.id || roles.contains { $0.id == owner }
    }

    /// The ID of the stored or revoked token that the text identifies, if the caller may see it. An identifier proves
    /// nothing, so access to the Unix socket is not enough.
    private func tokenID(in text: String) throws(Problem) -> String? {
        // No roles limit a caller with the read scope.
        let roles: [RoleRecord]? = RoleAccess(exchange: exchange).limitingRoles(Self.explaining)
        // A secret is explained as a secret, even if a token has it as its name.
        guard roles?.isEmpty != true, !exchange.view.tokens.isAPIKey(text) else { return nil }
        try requireFewNamesakes(text)
        let tokens: [NamedTokenRecord] = storedTokens(identifiedBy: text) { token in
            roles?.contains { $0.answersFor(token) } ?? true
        }
        guard tokens.count <= 1 else {
            throw .conflict("several tokens have this name; pass the ID that `credence token list --name` shows")
        }
        if let token: NamedTokenRecord = tokens.first { return token.id }
        guard let roles else { return text }
        return roles.contains { exchange.state.roleID(ofRevokedToken: text) == $0.id } ? text : nil
    }

    /// An explanation runs on the request loop, so a search through a million namesakes would delay verifications.
    private func requireFewNamesakes(_ text: String) throws(Problem) {
        guard exchange.state.namedTokens[text] == nil else { return }
        let count: Int = exchange.state.tokens(withNameOrID: text).prefix(Self.namesakesMax + 1).count { _ in true }
        guard count > Self.namesakesMax else { return }
        throw .conflict("too many tokens have this name; pass the ID that `credence token list --subject` shows")
    }

    /// An explanation names keys, clients and revocations, so a role gets one only for a token of its own, and for a text
    /// that belongs to no one.
    private func requireMayExplain(_ text: String) throws(Problem) {
        guard !exchange.request.connection.isUnix,
            let roles: [RoleRecord] = RoleAccess(exchange: exchange).limitingRoles(Self.explaining)
        else { return }
        let bytes = [UInt8](text.utf8)
        let verdict: Verdict = exchange.member.verify(
            bytes.span, in: exchange.view, expecting: Expectation(), cache: exchange.workspace.value.signatures,
            isUse: false)
        switch verdict {
        case .accepted(let token), .rejected(_, let token?):
            guard !roles.contains(where: { belongs(token, to: $0) }) else { return }
            throw Self.ofOthers
        case .rejected(let reason, nil):
            if reason.isOfMember { throw Problem(ofMember: reason) }
            if let key: NamedTokenRecord = exchange.view.tokens.apiKey(withSecret: text) {
                // A rotation has replaced the secret.
                guard roles.contains(where: { $0.answersFor(key) }) else { throw Self.ofOthers }
                return
            }
            // The explanation of an unknown or mistyped key names nothing. That of a damaged JWT can name signing keys.
            let mayBeJWT: Bool =
                bytes.count { $0 == UInt8(ascii: ".") } >= 2 || text.contains("eyJ") && text.contains(".")
            guard mayBeJWT else { return try requireNoKeyOfOthers(in: text, roles) }
            throw Problem(
                roleRefusal:
                    "this token is incomplete, or its signature cannot be verified, so it cannot be assigned to your role; explaining it requires the read scope"
            )
        }
    }

    /// The explanation of a key in quotes, or with other text around it, gives the verdict on the key itself.
    private func requireNoKeyOfOthers(in text: String, _ roles: [RoleRecord]) throws(Problem) {
        let keys: [NamedTokenRecord] = (Resolver.candidates(in: text) + [text.filter { !$0.isWhitespace }]).compactMap(
            exchange.view.tokens.apiKey(withSecret:))
        guard keys.allSatisfy({ key in roles.contains { $0.answersFor(key) } }) else { throw Self.ofOthers }
    }

    private func belongs(_ token: VerifiedToken, to role: RoleRecord) -> Bool {
        let view: TokenView = exchange.view.tokens
        if view.originRoleID(of: token) == role.id { return true }
        if view.roles(heldBy: token).contains(where: { $0.id == role.id }) { return true }
        return role.mayRevoke(subject: token.subject)
    }
}

extension RoleRecord {
    /// Whether the role has issued the token, or may revoke it.
    fileprivate func answersFor(_ token: NamedTokenRecord) -> Bool {
        token.roleID == id || mayRevoke(subject: token.subject)
    }
}
