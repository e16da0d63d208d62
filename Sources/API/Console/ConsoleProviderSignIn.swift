import Bodies
import Cluster
import Crypto
import EventLoop
import HTTP
import HTTPTypes
import JOSE
import SignIn
import Tokens
import TrustStore

/// Console sign-in at an identity provider. The member redirects the browser to the provider, and the browser returns
/// to the console with an authorization code. The member exchanges the code for an ID token, which starts a session
/// like any other token (see `ConsoleSignIn`).
enum ConsoleProviderSignIn {
    static let beginning = "/ui/sign-in-provider"
    static let answer = "/ui/sign-in-answer"

    static let all: [Endpoint] = [
        .post(beginning, beginningDocument, reading: ProviderSignInRequestFields.self) {
            (exchange, body) async throws(Problem) in
            // The provider decides whether this redirect URI is allowed.
            guard let url = try? WebURL(body.redirect), url.target.hasSuffix("/ui/") else {
                throw body.problem(\.redirect, "must be the URL of the console, https://…/ui/")
            }
            try ConsoleRequest(exchange: exchange).requireOwnPage()
            try exchange.limitStrangers()
            return try await ProviderSignInFlow(exchange: exchange).redirectToProvider(body)
        },
        .post(answer, answerDocument, reading: ProviderAnswerRequestFields.self) {
            (exchange, body) async throws in
            try ConsoleRequest(exchange: exchange).requireOwnPage()
            try exchange.limitStrangers()
            return try await ProviderSignInFlow(exchange: exchange).complete(body.answer)
        },
    ]

    private static let beginningDocument = EndpointDocument(
        id: "startProviderSignIn", tag: .console, access: .open, availability: .whenStale,
        result: ProviderRedirectFields.schema,
        summary: "Start a console sign-in at an identity provider (used by the console)")
    private static let answerDocument = EndpointDocument(
        id: "completeProviderSignIn", tag: .console, access: .open, availability: .whenStale,
        result: ConsoleSessionFields.schema,
        summary: "Complete a console sign-in at an identity provider, or extend the session (used by the console)")
}

/// Performs the two steps of a console sign-in at an identity provider.
private struct ProviderSignInFlow {
    let exchange: Exchange

    private var cookies: ConsoleCookies { ConsoleCookies(exchange: exchange) }

    func redirectToProvider(_ beginning: Body<ProviderSignInRequestFields>) async throws(Problem) -> Answer {
        let grant = CodeGrant.begin(redirect: beginning.redirect)
        let location = try await ProviderCalls(to: beginning.provider, for: exchange).location(for: grant)
        let cookie = ProviderCookie.away(provider: beginning.provider, grant: grant, page: beginning.page)
        let body = Body<ProviderRedirectFields> { $0.location = location }
        let answer = Answer.json(body.json).with(.cacheControl, "no-store")
        return cookies.keeping(cookie, seconds: ProviderCookie.awaySecondsMax, in: answer)
    }

    /// Signs in with the provider's authorization response. Without a response, renews the session with the refresh
    /// token.
    func complete(_ response: String?) async throws -> Answer {
        switch (cookies.providerCookie, response) {
        case (.away(let provider, let grant, let page)?, let response?):
            let tokens = try await redeem(response, of: grant, at: provider)
            return try await startSession(with: tokens, from: provider, page: page, after: nil)
        case (.renewable(let renewal)?, nil):
            let tokens = try await refresh(renewal)
            return try await startSession(with: tokens, from: renewal.provider, page: "", after: renewal)
        default:
            throw Problem.badRequest("this sign-in timed out or was started in another browser; sign in again")
        }
    }

    /// Exchanges the authorization code in the provider's response for tokens.
    private func redeem(_ response: String, of grant: CodeGrant, at provider: String) async throws(Problem)
        -> ProviderTokens
    {
        guard let query = try? QueryItems(form: Array(response.utf8)) else {
            throw .badRequest("answer must be the query string of the provider's redirect")
        }
        return try await ProviderCalls(to: provider, for: exchange).call {
            (client, document) async throws(SignInError) in
            let code = try grant.code(in: query, from: client.provider)
            let tokens = try await client.tokens(by: grant.form(code: code), at: document)
            try grant.check(try tokens.requireIDToken(), from: client.provider)
            return tokens
        }
    }

    private func refresh(_ renewal: ConsoleRenewal) async throws(Problem) -> ProviderTokens {
        try await ProviderCalls(to: renewal.provider, for: exchange).call {
            (client, document) async throws(SignInError) in
            let tokens = try await client.tokens(refreshing: renewal.refreshToken, at: document)
            try IDToken.check(try tokens.requireIDToken(), from: client.provider)
            return tokens
        }
    }

    /// - Parameter previous: The renewal that led to these tokens, or nil for a new sign-in.
    private func startSession(
        with tokens: ProviderTokens, from provider: String, page: String, after previous: ConsoleRenewal?
    ) async throws -> Answer {
        // If the provider sends no new refresh token, the previous one stays in use.
        let refreshToken = tokens.refreshToken ?? previous?.refreshToken
        let extraFields = Body<ConsoleSessionFields> {
            $0.renewable = refreshToken != nil
            $0.page = page
        }
        let signedIn = try await authenticated(by: tokens.idToken ?? "", continuing: previous?.history)
        let started = try await ConsoleSessions(exchange: signedIn).beginSession(
            extraFields, continuing: previous?.history)
        guard let refreshToken else { return cookies.forgettingProvider(in: started.answer) }
        let renewal = ConsoleRenewal(
            provider: provider, refreshToken: refreshToken, session: started.session, after: previous,
            now: exchange.member.time.roughSeconds)
        return cookies.keeping(.renewable(renewal), seconds: ConsoleSession.secondsMax, in: started.answer)
    }

    /// Returns this request with the ID token as its caller. Throws if the token is rejected or its sign-in was
    /// revoked. If the token may have been signed with a new key, the provider's keys are fetched first.
    private func authenticated(by idToken: String, continuing history: SignInHistory?) async throws -> Exchange {
        // The state may have changed during the request to the provider.
        var later: Exchange = exchange.with(view: exchange.member.view)
        var expectation = Expectation(
            clientCertificateThumbprint: exchange.request.connection.clientCertificate?.fingerprint)
        expectation.audience = .api
        func verdict() -> Verdict {
            exchange.member.authenticate(
                Array(idToken.utf8).span, in: later.view, expecting: expectation,
                cache: exchange.workspace.value.signatures,
                asLastKnown: true)
        }
        if verdict().reason?.suggestsNewIssuerKey == true,
            let issuer = TokenVerifier.issuerOfUnknownKey(Array(idToken.utf8).span, in: later.view.tokens)
        {
            try await IssuerKeyRefresh(exchange: exchange).refreshKeys(of: issuer)
            later = later.with(view: exchange.member.view)
        }
        let result = verdict()
        if let rejection = SignInRejection(of: idToken, verdict: result, member: exchange.member, view: later.view) {
            throw rejection.problem
        }
        switch result {
        case .accepted(let token) where history?.isRevoked(renewedBy: token, in: later.view.tokens) == true:
            throw Problem.badRequest("the sign-in was revoked; sign in again")
        case .accepted(let token): later = later.with(caller: .token(token))
        // Such a reason means that this member cannot decide, for example because it is stale.
        case .rejected(let reason, _) where reason.isOfMember: throw Problem(ofMember: reason)
        case .rejected(let reason, _):
            var problem = Problem.badRequest(
                "the token from the identity provider was rejected; this member's log has the reason")
            problem.detail = reason.rawValue
            throw problem
        }
        return later
    }
}
