import Bodies
import Cluster
import HTTP
import HTTPTypes
import JOSE
import Tokens
import TrustStore

/// Predicts the result of configuration changes, by running their real endpoints on a copy of the state.
enum RehearsalEndpoint {
    static let all: [Endpoint] = [endpoint]

    private static let endpoint: Endpoint = Endpoint.post(
        "/1.0/rehearsals", document, reading: RehearsalRequestFields.self
    ) {
        (exchange, request) async throws in
        .sync(try await rehearse(request, exchange).json)
    }.acceptingLongBodies(RehearsalRequestFields.bytesMax)

    private static let document = EndpointDocument(
        id: "rehearseChanges", tag: .cluster, access: .admin, result: RehearsalFields.schema,
        summary:
            "Check a sequence of configuration changes without making them. The member fetches the keys of issuers, as it does for the real requests",
        exceptions: [.effect: "It changes no credential."])

    private static func steps(of request: Body<RehearsalRequestFields>) throws -> [Body<RehearsalStepFields>] {
        try request.steps.enumerated().map { (position, json) throws in
            try Body(request: json, path: "steps[\(position)]")
        }
    }

    private static func rehearse(_ request: Body<RehearsalRequestFields>, _ exchange: Exchange) async throws
        -> Body<RehearsalFields>
    {
        let steps: [Body<RehearsalStepFields>] = try steps(of: request)
        let routes: [EndpointTable.Route] = try steps.map(route)
        try await exchange.member.readBarrier(timeout: exchange.conditions.timeout)
        let rehearsal = Rehearsal(startingFrom: exchange.member.view)
        var restores: Body<CredentialGainFields>?
        if let id: String = request.undo { restores = try await undo(id, in: rehearsal, as: exchange) }
        let before: TokenView = rehearsal.view.tokens
        var result = await run(steps, at: routes, in: rehearsal, as: exchange)
        result.restores = restores
        let now: Int64 = exchange.member.time.roughSeconds
        if routes.contains(where: { $0.endpoint.document.tag == .authorities }) {
            let warnings: [AuthorityWarning] = try await exchange.offLoop {
                AuthorityImpact(from: before, to: rehearsal.view.tokens, at: now).allWarnings
            }
            result.impact = Body(warnings)
        }
        if request.revokeEverything {
            var revocation = Revoke(.everything(before: request.before), reason: nil, keepsAPIKeys: request.keepAPIKeys)
            revocation.isReversible = true
            _ = try rehearsal.apply(revocation, by: exchange.actor, at: now)
        }
        // Counting reads every stored token, so it is skipped if all steps are creations, which invalidate none.
        if request.revokeEverything || steps.contains(where: { $0.method != "POST" }) {
            result.ends = Body(
                try await exchange.offLoop { CredentialLoss(from: before, to: rehearsal.view.tokens, at: now) })
        }
        return result
    }

    private static func undo(_ id: String, in rehearsal: Rehearsal, as exchange: Exchange) async throws
        -> Body<CredentialGainFields>
    {
        let before: TokenView = rehearsal.view.tokens
        let now: Int64 = exchange.member.time.roughSeconds
        _ = try rehearsal.apply(WithdrawRevocation(id: id), by: exchange.actor, at: now)
        return PlanReport.describe(
            try await exchange.offLoop { CredentialGain(undoing: id, from: before, to: rehearsal.view.tokens, at: now) }
        )
    }

    /// Continues after a step that fails. Stops at a step after which the caller would no longer be an administrator.
    private static func run(
        _ steps: [Body<RehearsalStepFields>], at routes: [EndpointTable.Route], in rehearsal: Rehearsal,
        as exchange: Exchange
    ) async -> Body<RehearsalFields> {
        var result = Body<RehearsalFields>()
        var failures: [Body<RehearsalFailureFields>] = []
        for (position, step) in steps.enumerated() {
            let problem: Problem? = await run(routes[position], body: step.body, in: rehearsal, as: exchange)
            let refusal: RefusalCode? = rehearsal.takeRefusal()
            if let problem {
                var failure = Body<RehearsalFailureFields>()
                failure.step = Int64(position)
                failure.error = problem.message
                failure.certificateRevoked = refusal == .certificateRevoked
                failures.append(failure)
            } else if let caller = administrator(of: exchange, in: rehearsal.view.tokens) {
                result.authSources = CallerSources.describe(caller, in: rehearsal.view.state)
            } else {
                result.lockoutStep = Int64(position)
                break
            }
            await Task.yield()
        }
        result.failures = failures
        return result
    }

    private static func route(of step: Body<RehearsalStepFields>) throws(Problem) -> EndpointTable.Route {
        guard let method = HTTPRequest.Method(step.method),
            let path = try? PathSegments(ArraySlice(step.target.utf8)),
            let route = try? EndpointTable.all.route(
                method, path: path.segments.filter { !$0.isEmpty }, inClear: false),
            route.endpoint.document.canBeRehearsed
        else {
            throw step.problem(
                \.target,
                "must create, update or delete a role, issuer, certificate, CA or client, or update the settings")
        }
        return route
    }

    /// Returns nil if the step succeeds. Its response is dropped, so that no secret of a rehearsed client leaves the member.
    private static func run(
        _ route: EndpointTable.Route, body: JSONObject?, in rehearsal: Rehearsal, as outer: Exchange
    )
        async -> Problem?
    {
        guard case .waiting(let work) = route.endpoint.work else { return .unknownRoute }
        var request: IncomingRequest = outer.request
        request.body = body.map { JSON.object($0).encoded() } ?? []
        let exchange = Exchange(
            member: outer.member, view: rehearsal.view, caller: outer.caller, access: route.endpoint.access,
            request: request,
            parameters: route.parameters, query: .none, conditions: outer.conditions, workspace: outer.workspace,
            settings: outer.settings, rehearsal: rehearsal)
        do throws(Problem) {
            _ = try await work(exchange)
            return nil
        } catch {
            return error
        }
    }

    /// Who the caller would be in a rehearsed state. Nil if that is not an administrator.
    private static func administrator(of exchange: Exchange, in view: TokenView) -> Caller? {
        let checker = RehearsalChecker(
            view: view, ownUserID: exchange.settings.ownUserID, now: exchange.member.time.roughSeconds)
        let caller: Caller = checker.caller(of: exchange.request, query: exchange.query, to: endpoint)
        return caller.holds(.admin) ? caller : nil
    }
}
