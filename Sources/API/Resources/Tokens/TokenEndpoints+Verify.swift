import Bodies
import Cluster
import EventLoop
import HTTP
import JOSE
import Notation
import Raft
import Tokens

extension Body<TokenCheckFields> {
    var expectation: Expectation { Expectation(scope: self.scope, audience: self.audience, project: self.project) }
}

extension TokenEndpoints {
    /// The certificate on this connection is that of whoever asks, not of whoever holds the token, so
    /// a bound token is good for nothing here (RFC 8705 §3).
    static func verify(_ exchange: Exchange, _ request: Body<TokenCheckFields>) throws(Problem) -> Answer {
        try exchange.limitStrangers()
        let isInspection: Bool = try exchange.query.flag("inspect") ?? false
        let expectation: Expectation =
            isInspection ? request.expectation : .ofService(scope: request.scope, audience: request.audience, project: request.project)
        let verdict = exchange.member.verify(
            Array(request.token.utf8).span, in: exchange.view, expecting: expectation,
            cache: exchange.workspace.value.signatures)
        exchange.settings.counters.judged(verdict)
        var answer = Body<TokenVerificationFields>()
        switch verdict {
        case .accepted(let token):
            answer.valid = true
            describe(token, in: &answer, exchange)
        case .rejected(let reason, let token):
            let isTold = exchange.caller.holds(.read)
            let isCausedByOmission: Bool = expectation.omission(causing: reason) != nil
            answer.valid = false
            answer.reason = isTold || isCausedByOmission ? reason.rawValue : reason.disclosed
            // What a refused token says of itself is of use to an operator; strangers can read it anyway.
            if isTold, let token { describe(token, in: &answer, exchange) }
        }
        answer.index = Int64(clamping: exchange.view.index.rawValue)
        let freshness = exchange.member.freshness(of: exchange.view)
        answer.ageMs = freshness.ageMilliseconds
        guard case .accepted(let token) = verdict else { return .sync(answer.json) }
        let validity: Validity = exchange.validity(of: token)
        guard let warning = StalenessWarning(freshness) else { return Answer.sync(answer.json).valid(for: validity) }
        answer.warning = RejectionReason.memberStale.rawValue
        return Answer.sync(answer.json).with(.warning, warning.value).valid(for: validity)
    }

    private static func describe(_ token: VerifiedToken, in answer: inout Body<TokenVerificationFields>, _ exchange: Exchange) {
        answer.method = token.method.rawValue
        answer.subject = token.subject
        answer.scopes = token.scopes.names
        answer.claims = token.claims
        answer.tokenID = token.tokenID
        answer.keyID = token.keyID
        answer.projects = CallerDetails.projects(of: token, exchange)
        answer.expiresAt = token.expiresAt
    }
}

extension APIHandler {
    /// For the route that learns who calls only from the token it is asked about.
    func limitStrangers(_ request: IncomingRequest) throws(Problem) {
        try workspace.value.limit(request)
    }
}

extension Workspace {
    func limit(_ request: IncomingRequest) throws(Problem) {
        switch strangers.take(from: request.connection.rateLimitSource, at: request.requestStart) {
        case .allowed: return
        case .refused(let seconds): throw .tooManyRequests(retryAfterSeconds: seconds)
        }
    }
}
