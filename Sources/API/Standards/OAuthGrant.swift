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
        switch request.grant {
        case .clientCredentials: mint = try credentials(request, client)
        case .exchange(let token): mint = try narrowed(token, request, client)
        }
        mint.type = request.tokenType
        if let seconds = request.lifetimeSeconds {
            mint.lifetimeSeconds = min(seconds, mint.lifetimeSeconds ?? exchange.state.settings.tokenSecondsDefault)
        }
        if request.isBound {
            // RFC 8705 §3: the binding does not depend on how the client authenticated. TLS has proved that it holds the key.
            guard let fingerprint = client.certificate ?? exchange.request.connection.clientCertificate?.fingerprint
            else {
                throw OAuthError(
                    .invalidRequest, "certificate_bound requires a client certificate on the TLS connection")
            }
            guard mint.certificateFingerprint == nil || mint.certificateFingerprint == fingerprint else {
                throw OAuthError(
                    .invalidRequest,
                    "certificate_bound: subject_token is bound to another certificate, and the binding cannot be changed"
                )
            }
            mint.certificateFingerprint = fingerprint
        }
        let token: MintedToken
        do throws(MintFailure) {
            token = try await exchange.member.mint(
                mint,
                by: Actor(
                    id: client.id, method: exchange.actor.method, address: exchange.actor.address,
                    trace: exchange.view.tokens.trace(ofCaller: client.id, at: exchange.member.time.roughSeconds)))
        } catch {
            let problem = Problem(error)
            throw OAuthError(
                problem.status == .serviceUnavailable ? .temporarilyUnavailable : .invalidRequest, problem.message)
        }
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

    private func credentials(_ request: OAuthTokenRequest, _ client: OAuthClient) throws(OAuthError) -> MintRequest {
        let scopes = request.scopes ?? client.scopesUnasked
        if let permitted = client.scopes, !scopes.allSatisfy(permitted.permits) {
            throw OAuthError(
                .invalidScope,
                permitted.names.isEmpty
                    ? "the client is restricted, so its tokens cannot have any scopes"
                    : "the client may request only these scopes: \(permitted.text)")
        }
        var mint = MintRequest(subject: client.id, scopes: scopes)
        mint.audiences = try audiences(requested: request.audiences, by: client)
        if let secondsMax = client.limit(in: exchange.state)?.secondsMax {
            mint.lifetimeSeconds = min(secondsMax, exchange.state.settings.tokenSecondsDefault)
        }
        mint.client = MintRequest.Client(id: client.id)
        mint.client?.certificates = client.certificatesClaim
        return mint
    }

    func judge(subjectToken text: String) -> Verdict {
        let expectation = Expectation(
            clientCertificateThumbprint: exchange.request.connection.clientCertificate?.fingerprint)
        return exchange.member.authenticate(
            Array(text.utf8).span, in: exchange.view, expecting: expectation, cache: exchange.workspace.value.signatures
        )
    }

    /// Never more than the token it is made from: its scopes, its end, its certificate; and it goes when that token goes.
    private func narrowed(
        _ text: String, _ request: OAuthTokenRequest, _ client: OAuthClient
    ) throws(OAuthError) -> MintRequest {
        let verdict = judge(subjectToken: text)
        guard case .accepted(let token) = verdict else {
            if let reason = verdict.reason, reason.isOfMember {
                throw OAuthError(.temporarilyUnavailable, Problem(ofMember: reason).message)
            }
            throw OAuthError(.invalidRequest, "subject_token was rejected: \(verdict.reason?.disclosed ?? "")")
        }
        // The new token would outlive a rotation of the key, and could name the cluster as its audience.
        guard !token.isAPIKey else {
            throw OAuthError(.invalidRequest, "subject_token is an API key, which cannot be exchanged")
        }
        let audiences = try audiences(requested: request.audiences, by: client, exchanging: token)
        let available = try scopes(of: token, for: audiences)
        let scopes = request.scopes ?? client.share(of: available)
        guard scopes.allSatisfy(available.permits) else {
            throw OAuthError(
                .invalidScope,
                "subject_token does not have these scopes: \(scopes.filter { !available.permits($0) }.joined(separator: " "))"
            )
        }
        if let permitted = client.scopesOfExchange, !scopes.allSatisfy(permitted.permits) {
            throw OAuthError(.invalidScope, "the client may request only these scopes: \(permitted.text)")
        }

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
        guard var line = MintRequest.Client(id: client.id, narrowing: token, at: now) else {
            throw OAuthError(
                .invalidRequest,
                "subject_token has already been exchanged \(MintRequest.Client.parentsMax) times, which is the limit; start from another token"
            )
        }
        guard
            line.parentClients.allSatisfy({
                OAuthClientID.isValid($0) || exchange.state.certificateEntry(presented: $0) != nil
            })
        else {
            throw OAuthError(
                .invalidRequest,
                "subject_token was issued to a client that has no trust store entry, and cannot be exchanged")
        }
        line.certificates = client.certificatesClaim
        mint.client = line
        request.history?.backdate(&mint)
        return mint
    }
}
