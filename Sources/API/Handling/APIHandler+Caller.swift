import Bodies
import Cluster
import HTTP
import HTTPTypes
import Tokens
import TrustStore

extension APIHandler {
    /// - Parameter isCounted: false for one who is looked at again and again while he listens.
    func caller(of call: Call, _ view: MemberView, isCounted: Bool = true) -> Caller {
        caller(of: call, view) { if isCounted { self.settings.counters.judged($0) } }
    }

    func caller(of call: Call, _ view: MemberView, counting count: @escaping (Verdict) -> Void) -> Caller {
        let checker = RequestChecker(
            handler: self, memberView: view, acceptsStaleState: call.route.endpoint.document.availability.contains(.whenStale),
            count: count)
        return checker.caller(of: call.request, query: call.query, to: call.route.endpoint)
    }

    func authorise(_ exchange: Exchange, _ endpoint: Endpoint) throws(Problem) {
        // A joining member learns only from its state that it belongs to a test copy.
        try exchange.conditions.requireCluster(of: member)
        do throws(Problem) {
            try require(endpoint.access, orRole: endpoint.document.role, of: exchange)
        } catch {
            if exchange.caller.mayHaveGainedPermissions, !member.freshness(of: exchange.view).isFresh { throw .memberStale }
            // A member that cannot vouch refuses nobody.
            if error.status == .forbidden || error.status == .unauthorized { settings.counters.refusedCall() }
            throw error
        }
    }

    /// Whether this member would reject the caller, although a change that it has not applied yet may give access.
    func mayLackAccessOfCaller(_ exchange: Exchange, _ endpoint: Endpoint) -> Bool {
        if exchange.hasUnknownCredential(for: endpoint) { return true }
        guard exchange.caller.mayHaveGainedPermissions else { return false }
        let isAuthorized: Bool = (try? require(endpoint.access, orRole: endpoint.document.role, of: exchange)) != nil
        return !isAuthorized && member.freshness(of: exchange.view).isFresh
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
            if reason == .audienceMismatch {
                problem.message +=
                    ": the token is not for this API, which needs the cluster's issuer URL as the audience, or a node's secret that was imported with --admin"
            }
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
        .memberStale, "this member cannot confirm that its state is up to date; try another member")
    static let clockUnsure = Problem.unavailable(.clockUnsure, "this member cannot determine the current time, because it has not reached the voters or their clocks disagree; try another member")

    /// - Parameter reason: one that says nothing of the token.
    init(ofMember reason: RejectionReason) {
        switch reason {
        case .clockUnsure: self = .clockUnsure
        case .secretRequired: self = .unavailable(.secretRequired, "this token is signed with a shared secret, and a verifier holds no secrets; try a member that is not a verifier")
        default: self = .memberStale
        }
    }
}
