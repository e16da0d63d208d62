import Bodies
import Cluster
import Crypto
import EventLoop
import HTTP
import HTTPTypes
import SignIn
import Tokens
import TrustStore

/// Starts, resumes and ends the console session of one request.
struct ConsoleSessions {
    let exchange: Exchange

    private var cookies: ConsoleCookies { ConsoleCookies(exchange: exchange) }

    // MARK: Starting a session

    /// A new session, and the response that stores it in the browser.
    struct Started {
        let answer: Answer
        let session: VerifiedToken
    }

    /// Issues a session token for the caller, and a first access token for the page.
    ///
    /// - Parameter extraFields: The values of `renewable` and `page` for the response.
    /// - Parameter history: The sign-in that this session renews, or nil for a new sign-in.
    func beginSession(_ extraFields: Body<ConsoleSessionFields> = Body(), continuing history: SignInHistory? = nil)
        async throws -> Started
    {
        var mint = try sessionRequest()
        history?.backdate(&mint)
        mint.audiences = [ConsoleSession.audience]
        let text = try await sessionToken(for: mint)
        guard text.utf8.count <= ConsoleSession.cookieBytesMax else {
            throw Problem.badRequest(
                "the session for this credential is too large for a browser cookie; create a separate token for the console"
            )
        }
        guard case .accepted(let session) = judge(session: text, in: exchange.member.view) else {
            throw Problem.unavailable(
                withoutCode: "the session became invalid as soon as it was created; sign in again")
        }
        let answer = try page(of: session, in: exchange.member.view, extraFields)
        let seconds = (session.expiresAt ?? 0) - exchange.member.time.roughSeconds
        let cookie = ConsoleCookies.cookie(cookieName, text, seconds: seconds)
        return Started(answer: answer.with(.setCookie, cookie), session: session)
    }

    private func sessionToken(for request: MintRequest) async throws -> String {
        var mint = request
        guard exchange.member.freshness(of: exchange.view).isFresh, exchange.member.time.seconds != nil else {
            // Without a quorum, a standard scope is reduced to read: no change can be committed, and an admin token could
            // not be stored.
            mint.scopes = mint.scopes.map { RoleScope.isRole($0) ? $0 : StandardScope.read.rawValue }
            return try mintAsLastKnown(mint).token
        }
        if let token: VerifiedToken = exchange.caller.presentedToken {
            try await SignInRecording.note(token, in: exchange)
        }
        // Admin sessions are named so that they appear in the token list, which is checked when a user leaves.
        if mint.scopes == [StandardScope.admin.rawValue] { mint.name = ConsoleSession.client }
        return try await exchange.member.mint(mint, by: exchange.actor).token
    }

    /// The session never has more scopes or a longer lifetime than the caller's credential, and is revoked with it.
    private func sessionRequest() throws(Problem) -> MintRequest {
        let scopes: [String] = ConsoleSession.scopes(of: exchange.caller, in: exchange.view.tokens)
        // `isOfMember` means that this member cannot decide, for example because it is stale.
        if case .untrusted(let reason?) = exchange.caller, reason.isOfMember { throw Problem(ofMember: reason) }
        guard !scopes.isEmpty else { throw .notAuthorized(.missing) }
        let now = exchange.member.time.roughSeconds
        var mint: MintRequest
        switch exchange.caller {
        case .token(let token), .certificate(_, let token?):
            mint = MintRequest(subject: token.subject, scopes: scopes)
            guard let client = MintRequest.Client(id: ConsoleSession.client, narrowing: token, at: now),
                client.hasOnlyRegisteredParents(in: exchange.state)
            else {
                throw .badRequest(
                    "this token was derived from other tokens and cannot start a console session; sign in with another token"
                )
            }
            mint.client = client
            mint.dependOnGrantingRules(of: token, in: exchange.view.tokens)
            mint.claims = token.claimsKept
            mint.certificateFingerprint = token.boundThumbprint
            mint.expiresAtMax = token.expiresAt
        case .certificate(let record, nil):
            guard exchange.state.certificateEntry(presented: record.fingerprint) != nil,
                let certificate = exchange.request.connection.clientCertificate
            else {
                throw .badRequest(
                    "this certificate is trusted through a CA and has no trust store entry of its own; sign in with a token"
                )
            }
            mint = MintRequest(subject: record.fingerprint, scopes: scopes)
            mint.client = MintRequest.Client(id: record.fingerprint)
            mint.expiresAtMax = certificate.notAfterAt
        case .operatingSystemUser, .client, .metrics, .untrusted, .roleHolder:
            throw .badRequest("sign in with a token or a client certificate")
        }
        mint.lifetimeSeconds = min(ConsoleSession.secondsMax, exchange.state.settings.tokenSecondsMax)
        return mint
    }

    /// Issues a token from the last known state. This is safe only for a derived token, which is valid only as long as
    /// its parent. Each member checks the parent against its own state.
    private func mintAsLastKnown(_ mint: MintRequest) throws -> MintedToken {
        let token = try TokenMinter.mint(
            mint, in: exchange.member.view.tokens, now: exchange.member.time.roughSeconds)
        exchange.member.issuanceLog.note(
            token, by: Actor(id: mint.subject, method: "console", address: exchange.actor.address))
        return token
    }

    // MARK: Resuming a session

    func resumeSession() throws -> Answer {
        guard let text = sessionCookie else { return signedOut(refused: nil) }
        switch judge(session: text, in: exchange.view) {
        case .accepted(let session):
            return try page(
                of: session, in: exchange.view, Body { $0.renewable = cookies.isRenewable })
        case .rejected(let reason, _) where reason.isOfMember: throw Problem(ofMember: reason)
        case .rejected(let reason, _):
            return signedOut(refused: reason).with(.setCookie, cookieDeletion)
        }
    }

    private func judge(session text: String, in view: MemberView) -> Verdict {
        let expectation = Expectation(
            audience: ConsoleSession.audience,
            clientCertificateThumbprint: exchange.request.connection.clientCertificate?.fingerprint)
        let verdict: Verdict = exchange.member.authenticate(
            Array(text.utf8).span, in: view, expecting: expectation, cache: exchange.workspace.value.signatures,
            asLastKnown: true)
        guard case .accepted(let session) = verdict else { return verdict }
        // A session that has only roles ends when the last of them is removed.
        let hasAccess: Bool = !ConsoleSession.scopes(of: .token(session), in: view.tokens).isEmpty
        guard !hasAccess else { return verdict }
        // A stale member may have missed the creation of the role, so it reports its own staleness instead.
        return .rejected(exchange.member.freshness(of: view).isFresh ? .insufficientScope : .memberStale, session)
    }

    /// Issues a short-lived access token, and returns it with the session details that the page uses.
    private func page(of session: VerifiedToken, in view: MemberView, _ extraFields: Body<ConsoleSessionFields>)
        throws -> Answer
    {
        var mint = MintRequest(subject: session.subject, scopes: session.scopes.names)
        mint.client = MintRequest.Client(
            id: ConsoleSession.client, narrowing: session, at: exchange.member.time.roughSeconds)
        guard mint.client != nil else {
            throw Problem.badRequest("this token has been exchanged too many times; sign in with another token")
        }
        mint.audiences = [view.state.cluster?.issuer].compactMap(\.self)
        mint.claims = session.claimsKept
        mint.certificateFingerprint = session.boundThumbprint
        mint.lifetimeSeconds = min(ConsoleSession.pageSeconds, view.state.settings.tokenSecondsMax)
        mint.expiresAtMax = session.expiresAt
        let token = try mintAsLastKnown(mint)
        var answer = Body<ConsoleSessionFields>()
        answer.token = token.token
        answer.expiresIn = token.expiresAt - token.issuedAt
        answer.endsAt = session.expiresAt
        answer.user =
            view.state.certificateEntry(presented: session.subject)?.name ?? IDToken.person(session.claimsKept)
            ?? session.subject
        answer.scopes = session.scopes.names
        answer.roles = view.tokens.roles(heldBy: session).map(RoleEndpoints.describe)
        answer.cluster = view.state.cluster?.name ?? ""
        answer.renewable = extraFields.renewable
        answer.page = extraFields.page
        return exchange.markingAge(Answer.json(answer.json).with(.cacheControl, "no-store"))
    }

    /// Being signed out is a successful response, because a browser would log an error status.
    ///
    /// - Parameter reason: Why the session was rejected, or nil if the browser sent none.
    private func signedOut(refused reason: RejectionReason?) -> Answer {
        var certificate: Body<ConsoleCertificateFields>?
        if case .certificate(let record, nil) = exchange.caller,
            exchange.state.certificateEntry(presented: record.fingerprint) != nil,
            let scope = ConsoleSession.highestScope(of: exchange.caller)
        {
            certificate = Body {
                $0.name = record.name
                $0.scopes = [scope]
            }
        }
        // A session that was rejected for any reason other than expiry must not be renewed automatically.
        let forbidsRenewal = reason != nil && reason != .expired
        var session = Body<ConsoleSessionFields>()
        session.token = nil
        session.refused = reason?.disclosed
        session.certificate = certificate
        session.renewable = cookies.isRenewable && !forbidsRenewal
        session.providers = SignInProviderList(exchange: exchange).signInProviders.map(\.name)
        session.cluster = exchange.state.cluster?.name ?? ""
        let answer = Answer.json(session.json).with(.cacheControl, "no-store")
        return exchange.markingAge(forbidsRenewal ? cookies.forgettingProvider(in: answer) : answer)
    }

    // MARK: Ending a session

    func endSession() async throws(Problem) -> Answer {
        var session: VerifiedToken?
        if let text = sessionCookie, case .accepted(let token) = judge(session: text, in: exchange.view) {
            session = token
        }
        let signOut = ConsoleSignOut(exchange: exchange, session: session, renewal: cookies.providerCookie?.renewal)
        let isRevoked = try await signOut.perform()
        let body = Body<ConsoleSignOutFields> { $0.revoked = isRevoked }
        let answer = Answer.json(body.json).with(.setCookie, cookieDeletion).with(.cacheControl, "no-store")
        return cookies.forgettingProvider(in: answer)
    }

    // MARK: Session cookie

    /// Includes the cluster ID, because clusters on the same host share cookies.
    private var cookieName: String { "__Secure-credence-\(exchange.state.cluster?.id ?? "")" }

    private var cookieDeletion: String { ConsoleCookies.cookie(cookieName, "", seconds: 0) }

    private var sessionCookie: String? { cookies.cookie(named: cookieName) }
}
