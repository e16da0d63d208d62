import Cluster
import Crypto
import EventLoop
import HTTP
import HTTPTypes
import HashTreeCollections
import Logging
import Tokens
import TrustStore

/// Who is calling: the Unix socket's peer first, then a bearer token, then the TLS certificate. Under `/1.0` a token that is
/// refused is no credential, and leaves the certificate in force, as in Incus; elsewhere it is an answer.
extension APIHandler {
    /// - Parameter isCounted: false for one who is looked at again and again while he listens.
    func caller(of call: Call, _ view: MemberView, isCounted: Bool = true) -> Caller {
        if let peer = call.request.connection.unixPeer, peer.userID == 0 || peer.userID == settings.ownUserID {
            return .operatingSystemUser(peer.userID)
        }
        if call.route.endpoint.isOAuth, let credentials = ClientCredentials(call.request) {
            do throws(RejectionReason) {
                return .client(try member.authenticate(client: credentials.id, secret: credentials.secret, in: view))
            } catch {
                settings.counters.judged(.rejected(error))
                return .untrusted(refused: error)
            }
        }
        let isUnderAPI = call.route.endpoint.isUnderAPI
        let placement = call.route.endpoint.tokenPlacement
        let found: [UInt8]?
        do throws(Problem) {
            found = try BearerToken.bytes(call.request.head, call.query, placement)
        } catch {
            // A query that names the parameter twice proves nothing. Where nobody is more than somebody refused, it is a
            // token that is no good.
            return placement == .rpc ? .untrusted(refused: .malformed) : certificateCaller(call, view) ?? .untrusted(refused: nil)
        }
        guard let token = found else { return certificateCaller(call, view) ?? .untrusted(refused: nil) }
        // A token meant for another service does not speak for its holder here.
        var expectation = Expectation(clientCertificateThumbprint: call.request.connection.clientCertificate?.fingerprint)
        if let issuer = view.tokens.state.cluster?.issuer { expectation.audience = .namedIfAny(issuer) }
        let verdict = member.authenticate(
            token.span, in: view, expecting: expectation, cache: workspace.value.signatures, asLastKnown: call.route.endpoint.document.availability.contains(.whenStale))
        if isCounted { settings.counters.judged(verdict) }
        switch verdict {
        case .accepted(let accepted):
            guard accepted.method == .certificate else {
                let caller = Caller.token(accepted)
                guard caller.lacksAudience, view.tokens.state.settings.apiAudience == ClusterSettings.audienceRequired else { return caller }
                return (isUnderAPI ? certificateCaller(call, view) : nil) ?? .untrusted(refused: .audienceMismatch)
            }
            // The very entry that it was accepted by: both come from this view.
            guard let record = view.state.certificateEntry(presented: accepted.keyID) else { return .untrusted(refused: .unknownCertificate) }
            return .certificate(record, token: accepted)
        case .rejected(let reason, _):
            // A page that signed in with the token must not go on as whoever's certificate the browser has.
            let isOfPage = call.request.head.range(of: .secFetchSite) != nil
            return (isUnderAPI && !isOfPage ? certificateCaller(call, view) : nil) ?? .untrusted(refused: reason)
        }
    }

    /// Nil when there is no certificate, or none that speaks for its holder: a stranger's is no offence.
    private func certificateCaller(_ call: Call, _ view: MemberView) -> Caller? {
        guard let certificate = call.request.connection.clientCertificate else { return nil }
        do throws(RejectionReason) {
            let record = try member.authenticate(
                certificate, sent: call.request.connection.intermediates, in: view, paths: workspace.value.paths,
                asLastKnown: call.route.endpoint.document.availability.contains(.whenStale))
            if record.type == .metrics { return call.route.endpoint.access.isForMetrics ? .metrics(record) : nil }
            return .certificate(record, token: nil)
        } catch {
            settings.counters.judged(.rejected(error))
            if !error.isOfMember { logRefusal(of: certificate, sent: call.request.connection.intermediates, error, view) }
            return error.isOfMember ? .untrusted(refused: error) : nil
        }
    }

    /// Its holder is told nothing; whoever asks why finds the reason here, in the words of `credence trust explain`.
    private func logRefusal(of certificate: Certificate, sent: [Certificate], _ reason: RejectionReason, _ view: MemberView) {
        let now = member.time.roughSeconds
        guard workspace.value.strangersTold.isNews(certificate.fingerprint, at: now) else { return }
        let why = CertificateExplainer.refusal(of: certificate, sent: sent, in: view.tokens, now: now) ?? reason.rawValue
        logger.info("rejected a client certificate", metadata: ["fingerprint": "\(certificate.fingerprint)", "reason": "\(reason.rawValue)", "why": "\(why)"])
    }

    func authorise(_ exchange: Exchange, _ endpoint: Endpoint) throws(Problem) {
        do throws(Problem) {
            try require(endpoint.access, orRole: endpoint.document.role, of: exchange)
        } catch {
            if exchange.caller.mayHaveGainedPermissions, !member.freshness(of: exchange.view).isFresh { throw .memberStale }
            // A member that cannot vouch refuses nobody.
            if error.status == .forbidden || error.status == .unauthorized { settings.counters.refusedCall() }
            throw error
        }
    }

    private func require(_ access: Access, orRole permission: RoleRequirement?, of exchange: Exchange) throws(Problem) {
        do throws(Problem) {
            try require(access, of: exchange)
        } catch {
            guard let permission, let scope = access.scope else { throw error }
            try exchange.caller.require(scope, orRole: permission, in: exchange.view.tokens)
        }
    }

    private func require(_ access: Access, of exchange: Exchange) throws(Problem) {
        switch access {
        case .open, .proof, .scopeOrProof: return
        case .scopeOrUnixSocket(let scope):
            if !exchange.request.connection.isUnix { try exchange.caller.require(scope) }
        case .scopeOrRestricted(let scope):
            if !exchange.caller.isRestricted { try exchange.caller.require(scope) }
        case .scopeOrMetrics(let scope):
            if case .metrics = exchange.caller { return }
            try exchange.caller.require(scope)
        case .scope(let scope):
            try exchange.caller.require(scope)
        }
    }
}

extension Caller {
    /// Returns for a caller that holds the scope; else says why not.
    func require(_ scope: StandardScope) throws(Problem) {
        if holds(scope) { return }
        switch self {
        case .untrusted(nil):
            throw .notAuthorized(.missing)
        case .untrusted(let reason?) where reason.isOfMember:
            // Nothing is wrong with the token; this member just cannot know enough to vouch now.
            throw Problem(ofMember: reason)
        case .untrusted(.unknownClient?):
            throw .notAuthorized(.wrongSecret, message: "not authorized: invalid client id or secret")
        case .untrusted(let reason?):
            var problem = Problem.notAuthorized(.invalidToken(hint: reason.isDisclosable ? reason.rawValue : nil))
            problem.detail = reason.rawValue
            throw problem
        case .certificate(let record, _) where record.isRestricted:
            throw Problem(.forbidden, "Certificate is restricted")
        case .token(let token) where !token.projects.isEmpty:
            throw Problem(.forbidden, "not authorized: this token is restricted to projects; managing the cluster requires an issuer rule without --project")
        case .token, .operatingSystemUser, .certificate, .client, .metrics, .roleHolder:
            throw .notAuthorized(
                .insufficientScope(needed: scope.rawValue),
                message: "not authorized: this operation requires the \(scope.rawValue) scope")
        }
    }
}

extension Problem {
    static let memberStale = Problem.unavailable(
        "member_stale: this member cannot confirm that its state is up to date; try another member")
    static let clockUnsure = Problem.unavailable("clock_unsure: this member cannot determine the current time, because it has not reached the voters or their clocks disagree; try another member")

    /// - Parameter reason: one that says nothing of the token.
    init(ofMember reason: RejectionReason) {
        switch reason {
        case .clockUnsure: self = .clockUnsure
        case .secretRequired: self = .unavailable("secret_required: this token is signed with a shared secret, and a verifier holds no secrets; try a member that is not a verifier")
        default: self = .memberStale
        }
    }
}
