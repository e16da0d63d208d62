import Bodies
import Cluster
import Crypto
import EventLoop
import HTTP
import HTTPTypes
import HashTreeCollections
import JOSE
import Tokens
import TrustStore

/// Issues the token that an authenticated client requested at the token endpoint.
struct OAuthGrant {
    let exchange: Exchange

    func grant(_ request: OAuthTokenRequest, to client: OAuthClient) async throws(OAuthError) -> Answer {
        var mint: MintRequest
        var exchanged: VerifiedToken?
        switch request.grant {
        case .clientCredentials: mint = try credentials(request, client)
        case .exchange(let text):
            let token: VerifiedToken = try exchangeableToken(text)
            mint = try narrowed(token, request, client)
            exchanged = token
        }
        guard !mint.audiences.contains(ConsoleSession.audience) else {
            throw OAuthError(.invalidTarget, "this audience is reserved for console sessions")
        }
        mint.type = request.tokenType ?? client.defaultTokenType
        // The client's default changes only the header, so its tokens keep the audience that an access token gets.
        if request.tokenType == nil, mint.type == .jwt, mint.audiences.isEmpty, let cluster = exchange.state.cluster {
            mint.audiences = [cluster.issuer]
        }
        if let seconds = request.lifetimeSeconds {
            mint.lifetimeSeconds = min(seconds, mint.lifetimeSeconds ?? exchange.state.settings.tokenSecondsDefault)
        }
        mint.client?.chosenID = client.chosenID
        if let role: RoleRecord = client.role(in: exchange.state) {
            mint.lifetimeSeconds = role.lifetime(
                default: mint.lifetimeSeconds ?? exchange.state.settings.tokenSecondsDefault)
        }
        if request.isBound { try bindToCertificate(&mint, of: client) }
        do throws(ProposeError) {
            if let exchanged { try await SignInRecording.note(exchanged, in: exchange) }
        } catch {
            throw OAuthError(.temporarilyUnavailable, Problem(error).message)
        }
        let token = try await issue(mint, to: client)
        var answer = Body<OAuthTokenFields>()
        answer.accessToken = token.token
        answer.tokenType = "Bearer"
        answer.expiresIn = token.expiresAt - token.issuedAt
        answer.scope = token.scopes.joined(separator: " ")
        if case .exchange = request.grant {
            answer.issuedTokenType = request.tokenType == .jwt ? OAuthName.jwtType : OAuthName.accessTokenType
        }
        return Answer.json(answer.json).with(.cacheControl, "no-store")
    }

    /// RFC 8705 §3: the binding does not depend on how the client authenticated. TLS has proved that it holds the key.
    private func bindToCertificate(_ mint: inout MintRequest, of client: OAuthClient) throws(OAuthError) {
        guard let fingerprint = client.certificate ?? exchange.request.connection.clientCertificate?.fingerprint else {
            throw OAuthError(.invalidRequest, "certificate_bound requires a client certificate on the TLS connection")
        }
        guard mint.certificateFingerprint == nil || mint.certificateFingerprint == fingerprint else {
            throw OAuthError(
                .invalidRequest,
                "certificate_bound: subject_token is bound to another certificate, and the binding cannot be changed")
        }
        mint.certificateFingerprint = fingerprint
    }

    private func issue(_ mint: MintRequest, to client: OAuthClient) async throws(OAuthError) -> MintedToken {
        let actor = Actor(
            id: client.id, method: exchange.actor.method, address: exchange.actor.address,
            trace: exchange.view.tokens.trace(ofCaller: client.id, at: exchange.member.time.roughSeconds))
        do throws(MintFailure) {
            return try await exchange.member.mint(mint, by: actor)
        } catch {
            let problem = Problem(error)
            let code: OAuthError.Code =
                problem.status == .serviceUnavailable ? .temporarilyUnavailable : .invalidRequest
            throw OAuthError(code, problem.message)
        }
    }

    /// The request for the client credentials grant.
    private func credentials(_ request: OAuthTokenRequest, _ client: OAuthClient) throws(OAuthError) -> MintRequest {
        let scopes = request.scopes ?? client.scopesUnasked
        if let permitted = client.scopes, !scopes.allSatisfy(permitted.permits) {
            throw OAuthError(
                .invalidScope,
                permitted.names.isEmpty
                    ? "the client is restricted, so its tokens cannot have any scopes"
                    : "the client may request only these scopes: \(permitted.text)")
        }
        var mint = MintRequest(subject: client.chosenID ?? client.id, scopes: scopes)
        mint.audiences = try audiences(requested: exchange.state.resolved(audiences: request.audiences), by: client)
        if let secondsMax = client.limit(in: exchange.state)?.secondsMax {
            mint.lifetimeSeconds = min(secondsMax, exchange.state.settings.tokenSecondsDefault)
        }
        mint.claims = client.fixedClaims
        mint.client = MintRequest.Client(id: client.id)
        mint.client?.certificates = client.certificatesClaim
        return mint
    }

    /// Verifies the token to exchange. A token that is bound to a certificate needs that certificate on this
    /// connection.
    func judge(subjectToken text: String) -> Verdict {
        let expectation = Expectation(
            clientCertificateThumbprint: exchange.request.connection.clientCertificate?.fingerprint)
        return exchange.member.authenticate(
            Array(text.utf8).span, in: exchange.view, expecting: expectation, cache: exchange.workspace.value.signatures
        )
    }

    /// The request for a token exchange. The new token has at most the scopes and the lifetime of the subject token. It keeps
    /// that token's certificate binding, and is revoked with it.
    private func narrowed(
        _ token: VerifiedToken, _ request: OAuthTokenRequest, _ client: OAuthClient
    ) throws(OAuthError) -> MintRequest {
        let requested: [String] = RootURL.respelled(exchange.state.resolved(audiences: request.audiences)) {
            allows($0, to: client, exchanging: token)
        }
        let audiences = try audiences(requested: requested, by: client, exchanging: token)
        let scopes = try grantedScopes(
            requested: request.scopes, by: client, available: scopes(of: token, for: audiences))

        // The new token would get the cluster's own audience by default.
        if exchange.state.settings.apiAudience == ClusterSettings.audienceRequired, token.audiences == nil,
            !client.choosesAudience
        {
            throw OAuthError(
                .invalidTarget,
                "subject_token has no audience, and with api_audience=required only a client with the admin scope can exchange it"
            )
        }
        if request.history?.isRevoked(renewedBy: token, in: exchange.view.tokens) == true {
            throw OAuthError(.invalidGrant, "the sign-in was revoked; sign in again")
        }
        var mint = MintRequest(subject: token.subject, scopes: scopes)
        mint.audiences = audiences
        mint.claims = token.claimsKept
        let now = exchange.member.time.roughSeconds
        let limit = exchange.view.tokens.limitingCertificate(of: token)?.limit.secondsMax ?? .max
        let lifetime = min(exchange.state.settings.tokenSecondsDefault, limit, (token.expiresAt ?? .max) - now)
        guard lifetime > 0 else { throw OAuthError(.invalidRequest, "subject_token was rejected: expired") }
        mint.lifetimeSeconds = lifetime
        mint.expiresAtMax = token.expiresAt
        mint.certificateFingerprint = token.boundThumbprint
        guard var chain = MintRequest.Client(id: client.id, narrowing: token, at: now) else {
            throw OAuthError(
                .invalidRequest,
                "subject_token has already been exchanged \(MintRequest.Client.parentsMax) times, which is the limit; start from another token"
            )
        }
        guard chain.hasOnlyRegisteredParents(in: exchange.state) else {
            throw OAuthError(
                .invalidRequest,
                "subject_token was issued to a client that has no trust store entry, and cannot be exchanged")
        }
        chain.certificates = client.certificatesClaim
        mint.client = chain
        mint.dependOnGrantingRules(of: token, in: exchange.view.tokens)
        // The token is dated from the sign-in, so that a revocation that this member has not seen yet also covers it.
        request.history?.backdate(&mint)
        return mint
    }

    private func exchangeableToken(_ text: String) throws(OAuthError) -> VerifiedToken {
        switch judge(subjectToken: text) {
        case .rejected(let reason, _) where reason.isOfMember:
            throw OAuthError(.temporarilyUnavailable, Problem(ofMember: reason).message)
        case .rejected(let reason, _):
            throw OAuthError(.invalidRequest, "subject_token was rejected: \(reason.disclosed)")
        case .accepted(let token):
            // The new token would outlive a rotation of the key, and could name the cluster as its audience.
            guard !token.isAPIKey else {
                throw OAuthError(.invalidRequest, "subject_token is an API key, which cannot be exchanged")
            }
            return token
        }
    }

    /// Both the subject token and the client must have each scope.
    private func grantedScopes(requested: [String]?, by client: OAuthClient, available: ScopeSet) throws(OAuthError)
        -> [String]
    {
        let scopes = requested ?? client.share(of: available)
        let missing = scopes.filter { !available.permits($0) }
        guard missing.isEmpty else {
            throw OAuthError(
                .invalidScope, "subject_token does not have these scopes: \(missing.joined(separator: " "))")
        }
        if let permitted = client.scopesOfExchange, !scopes.allSatisfy(permitted.permits) {
            throw OAuthError(.invalidScope, "the client may request only these scopes: \(permitted.text)")
        }
        return scopes
    }
}

extension MintRequest.Client {
    /// Whether each earlier client of the chain is an OAuth client, or a certificate with its own trust store entry.
    func hasOnlyRegisteredParents(in state: TrustState) -> Bool {
        parentClients.allSatisfy { OAuthClientID.isValid($0) || state.certificateEntry(presented: $0) != nil }
    }
}
