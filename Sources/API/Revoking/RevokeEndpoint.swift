import Bodies
import Cluster
import Raft
import Tokens
import TrustStore

/// Resolves a text, plans its revocation, revokes, and checks the result. The CLI and the console both use this route.
enum RevokeEndpoint {
    static let all: [Endpoint] = [
        .post("/1.0/revoke", document, reading: RevokeRequestFields.self) { (exchange, request) async throws(Problem) in
            .sync(try await respond(to: request, exchange).json)
        }
    ]

    private static let document = EndpointDocument(
        id: "revokeCredential", tag: .revocations, access: .admin, role: .revoke, result: RevokeResultFields.schema,
        summary:
            "Revoke the credential or owner that a text identifies, and report what stops working and what still works",
        statuses: [200, 400, 404, 409],
        effect: .inHandler)

    /// The roles that limit what the caller may see and revoke. Nil for an administrator.
    static func roles(of exchange: Exchange) -> [RoleRecord]? {
        exchange.caller.holds(.admin) ? nil : exchange.caller.roles(allowing: .revoke, in: exchange.member.view.tokens)
    }

    private static func respond(to request: Body<RevokeRequestFields>, _ exchange: Exchange) async throws(Problem)
        -> Body<RevokeResultFields>
    {
        guard request.since == nil || request.withDescendants else {
            throw request.problem(\.since, "requires with_descendants")
        }
        if request.withDescendants { try exchange.caller.require(.admin) }
        let hasOneInput = (request.text == nil) != (request.secrets == nil)
        guard hasOneInput else {
            throw request.problem(\.text, "is required, unless secrets is given instead")
        }
        if let undoIDs: [String] = try await RevocationRun.earlierUndoIDs(exchange) {
            return await respondToRetry(of: request, undoIDs: undoIDs, exchange)
        }
        let resolution: RevokeResolution = try await resolve(request, exchange)
        guard !resolution.targets.isEmpty else { return resolution.response }

        let isOnlyRevocation: Bool = resolution.targets.count == 1 && resolution.roleRefusal == nil
        var mode: RevocationRun.Mode = isOnlyRevocation ? .whole : .part
        if request.dryRun { mode = .dryRun }
        let results: RevocationRuns = try await run(request, on: resolution.targets, mode: mode, exchange)
        if let failure: Problem = results.failure(besides: resolution.roleRefusal) {
            if !results.completed.isEmpty { _ = await exchange.effect(wait: request.wait, default: .everywhere) }
            throw failure
        }
        let runs: [RevocationRun] = results.completed
        // After an incomplete run, a retry must continue.
        if !request.dryRun, runs.allSatisfy({ $0.after.isEnforced && !$0.hasIdempotencyKey }) {
            await exchange.noteCompletion(runs.flatMap(\.undoIDs))
        }
        return await report(runs, of: request, continuing: resolution, exchange)
    }

    private static func resolve(_ request: Body<RevokeRequestFields>, _ exchange: Exchange) async throws(Problem)
        -> RevokeResolution
    {
        let view: TokenView = try await exchange.latestView()
        let roles: [RoleRecord]? = roles(of: exchange)
        return try await exchange.offLoop {
            try RevokeResolution(of: request, in: view, at: exchange.member.time.roughSeconds, roles: roles)
        }
    }

    private static func run(
        _ request: Body<RevokeRequestFields>, on targets: [Match], mode: RevocationRun.Mode, _ exchange: Exchange
    ) async throws(Problem) -> RevocationRuns {
        let extent: AccessRevocation.Extent = request.withDescendants ? .ownAndDescendants : .own
        let roles: [RoleRecord]? = roles(of: exchange)
        let revocations: [AccessRevocation] = targets.map { match in
            // Without `since`, the time is zero, so that descendants of any age are covered.
            AccessRevocation(
                of: match, extent: extent, since: request.since ?? 0, reason: request.reason, roles: roles,
                groupID: RequestID.random().description)
        }
        return try await RevocationRuns(revocations, mode: mode, exchange)
    }

    /// Reports the earlier revocation, and what works now. That includes credentials which were issued since.
    private static func respondToRetry(of request: Body<RevokeRequestFields>, undoIDs: [String], _ exchange: Exchange)
        async -> Body<RevokeResultFields>
    {
        var response = Body<RevokeResultFields>()
        response.outcome = .revoked
        response.matches = []
        response.warnings = [Notice.repeatedRequest]
        // The text no longer matches anything if the revocation has removed its credential.
        if let resolution: RevokeResolution = try? await resolve(request, exchange),
            let runs: RevocationRuns = try? await run(request, on: resolution.targets, mode: .retry, exchange)
        {
            response.matches = resolution.response.matches
            response.remainder = PlanReport.remainder(runs.completed.flatMap(\.after.stillWorks).distinct)
        }
        response.index = Int64(clamping: exchange.member.view.index.rawValue)
        response.undoIDs = undoIDs.unlessEmpty
        response.effect = await exchange.effect(wait: request.wait, default: .everywhere)
        labelUndoIDs(in: &response, of: request, exchange)
        return response
    }

    private static func labelUndoIDs(
        in response: inout Body<RevokeResultFields>, of request: Body<RevokeRequestFields>, _ exchange: Exchange
    ) {
        guard request.withDescendants, let ids: [String] = response.undoIDs else { return }
        response.descendantUndoIDs = RevocationRun.descendantUndoIDs(among: ids, in: exchange.member.view.state)
    }

    /// Adds what stops working, the outcome, and what still works.
    private static func report(
        _ runs: [RevocationRun], of request: Body<RevokeRequestFields>, continuing resolution: RevokeResolution,
        _ exchange: Exchange
    ) async -> Body<RevokeResultFields> {
        let stops: [PlanEntry] = runs.flatMap(\.before.stops).distinct
        let isEnforced = runs.allSatisfy(\.after.isEnforced)
        var response = resolution.response
        response.warnings = resolution.warnings + distinctWarnings(of: runs)
        let leaked: [RevocationRun] = runs.filter { request.secrets != nil || $0.revocation.holder.way == .secret }
        let administrators: Int =
            request.withDescendants
            ? 0 : administratorCount(issuedBy: leaked, besides: stops, in: exchange.member.view.tokens)
        if administrators > 0 {
            response.unrevokedCount = (response.unrevokedCount ?? 0) + Int64(administrators)
            response.warnings?.append(
                "This credential issued others with admin access, which still work (\(administrators)). After a leak, revoke it again with its descendants."
            )
        }
        response.stops = PlanReport.list(stops)
        response.stopsCount = PlanReport.count(stops)
        if !request.dryRun {
            response.index = Int64(clamping: exchange.member.view.index.rawValue)
            response.effect = await exchange.effect(wait: request.wait, default: .everywhere)
            response.outcome = isEnforced ? .revoked : .incomplete
            response.undoIDs = runs.flatMap(\.undoIDs).unlessEmpty
        }
        var stillWorks: [PlanEntry] = runs.flatMap(\.after.stillWorks).distinct
        // One match can revoke what the plan of another one leaves alone.
        if runs.count > 1, isEnforced || request.dryRun {
            let holders: [[String]] = runs.map(\.revocation.holder).filter { $0.kind == .owner }.map {
                [$0.kind.rawValue, $0.id]
            }
            let stopped = Set<[String]>(stops.map { [$0.kind, $0.id] } + holders)
            stillWorks.removeAll { stopped.contains([$0.kind, $0.id]) }
        }
        response.remainder = PlanReport.remainder(stillWorks)
        response.ends = Body(CredentialLoss(of: runs.map(\.before)))
        labelUndoIDs(in: &response, of: request, exchange)
        return response
    }

    /// The administrators' credentials that a thief could have issued with a leaked one, and that the revocation leaves.
    private static func administratorCount(
        issuedBy leaked: [RevocationRun], besides stops: [PlanEntry], in view: TokenView
    ) -> Int {
        let administrators: [AccessItem] = leaked.flatMap(\.after.graph.items).filter {
            !$0.kind.isShared && !$0.standing.hasEnded && view.isAdministrator($0)
        }
        return Set(administrators.map(\.id)).subtracting(stops.map(\.id)).count
    }

    private static func distinctWarnings(of runs: [RevocationRun]) -> [String] {
        var warnings: [String] = []
        for warning in runs.flatMap({ $0.warnings + $0.before.warnings }) where !warnings.contains(warning) {
            warnings.append(warning)
        }
        return warnings
    }
}
