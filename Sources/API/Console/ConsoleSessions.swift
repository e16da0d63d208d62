import Bodies
import Cluster
import Crypto
import EventLoop
import HTTP
import HTTPTypes
import HashTreeCollections
import JOSE
import Notation
import SignIn
import Tokens
import TrustStore

/// Starts, resumes and ends the console session of one request.
struct ConsoleSessions {
    let exchange: Exchange

    // MARK: Starting a session

    /// - Parameter more: Additional fields for the response.
    func beginSession(_ more: Body<ConsoleSessionFields> = Body(), continuing history: SignInHistory? = nil)
        async throws -> (
            answer: Answer, session: VerifiedToken
        )
    {
        var mint = try sessionRequest()
        history?.backdate(&mint)
        mint.audiences = [ConsoleSession.audience]
        let text: String
        if exchange.member.freshness(of: exchange.view).isFresh, exchange.member.time.seconds != nil {
            // Admin sessions are named so that they appear in the token list, which is checked when a user leaves.
            if mint.scopes == [StandardScope.admin.rawValue] { mint.name = ConsoleSession.client }
            text = try await exchange.member.mint(mint, by: exchange.actor).token
        } else {
            // Without a quorum, a standard scope is reduced to read: no change can be committed, and an admin token could
            // not be stored.
            mint.scopes = mint.scopes.map { RoleScope.isRole($0) ? $0 : StandardScope.read.rawValue }
            text = try mintAsLastKnown(mint).token
        }
        guard text.utf8.count <= ConsoleSession.cookieBytesMax else {
            throw Problem.badRequest(
                "the session for this credential is too large for a browser cookie; create a separate token for the console"
            )
        }
        guard case .accepted(let session) = judge(session: text, in: exchange.member.view) else {
            throw Problem.unavailable(
                withoutCode: "the session became invalid as soon as it was created; sign in again")
        }
        let answer = try page(of: session, in: exchange.member.view, more)
            .with(
                .setCookie,
                ConsoleCookies.cookie(
                    cookieName, text, seconds: (session.expiresAt ?? 0) - exchange.member.time.roughSeconds))
        return (answer, session)
    }

    /// The session never has more scopes or a longer lifetime than the caller's credential, and is revoked with it.
    private func sessionRequest() throws(Problem) -> MintRequest {
        let scopes: [String] = ConsoleSession.scopes(of: exchange.caller, in: exchange.view.tokens)
        if case .untrusted(let reason?) = exchange.caller, reason.isOfMember { throw Problem(ofMember: reason) }
        guard !scopes.isEmpty else { throw .notAuthorized(.missing) }
        let now = exchange.member.time.roughSeconds
        var mint: MintRequest
        switch exchange.caller {
        case .token(let token), .certificate(_, let token?):
            mint = MintRequest(subject: token.subject, scopes: scopes)
            guard let line = MintRequest.Client(id: ConsoleSession.client, narrowing: token, at: now),
                line.parentClients.allSatisfy({
                    OAuthClientID.isValid($0) || exchange.state.certificateEntry(presented: $0) != nil
                })
            else {
                throw .badRequest(
                    "this token was derived from other tokens and cannot start a console session; sign in with another token"
                )
            }
            mint.client = line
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
                of: session, in: exchange.view, Body { $0.renewable = ConsoleCookies(exchange: exchange).isRenewable })
        case .rejected(let reason, _) where reason.isOfMember: throw Problem(ofMember: reason)
        case .rejected(let reason, _):
            return signedOut(refused: reason).with(.setCookie, ConsoleCookies.cookie(cookieName, "", seconds: 0))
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
        return .rejected(exchange.member.freshness(of: view).isFresh ? .insufficientScope : .memberStale, session)
    }

    /// Returns the short-lived access token and the session details that the page uses.
    private func page(of session: VerifiedToken, in view: MemberView, _ more: Body<ConsoleSessionFields>)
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
        answer.renewable = more.renewable
        answer.page = more.page
        return exchange.markingAge(Answer.json(answer.json).with(.cacheControl, "no-store"))
    }

    /// Being signed out is a successful response, because a browser would log an error status.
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
        let isOver = reason.map { $0 != .expired } ?? false
        var session = Body<ConsoleSessionFields>()
        session.token = nil
        session.refused = reason?.disclosed
        session.certificate = certificate
        session.renewable = ConsoleCookies(exchange: exchange).isRenewable && !isOver
        session.providers = SignInProviderList(exchange: exchange).signInProviders.map(\.name)
        session.cluster = exchange.state.cluster?.name ?? ""
        let answer = Answer.json(session.json).with(.cacheControl, "no-store")
        return exchange.markingAge(isOver ? ConsoleCookies(exchange: exchange).forgettingProvider(in: answer) : answer)
    }

    // MARK: Ending a session

    func endSession() async throws(Problem) -> Answer {
        var session: VerifiedToken?
        if let text = sessionCookie, case .accepted(let token) = judge(session: text, in: exchange.view) {
            session = token
        }
        let isRevoked = try await ConsoleSignOut(
            exchange: exchange, session: session, renewal: ConsoleCookies(exchange: exchange).providerCookie?.renewal
        )
        .perform()
        return ConsoleCookies(exchange: exchange).forgettingProvider(
            in: Answer.json(Body<ConsoleSignOutFields> { $0.revoked = isRevoked }.json).with(
                .setCookie, ConsoleCookies.cookie(cookieName, "", seconds: 0)
            )
            .with(.cacheControl, "no-store"))
    }

    // MARK: Session cookie

    /// Includes the cluster ID, because clusters on the same host share cookies.
    private var cookieName: String { "__Secure-credence-\(exchange.state.cluster?.id ?? "")" }

    private var sessionCookie: String? { ConsoleCookies(exchange: exchange).cookie(named: cookieName) }
}
