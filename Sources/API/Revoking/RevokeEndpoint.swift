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
        let view: TokenView = try await exchange.latestView()
        let roles: [RoleRecord]? = roles(of: exchange)
        let resolution = try await exchange.offLoop {
            try RevokeResolution(of: request, in: view, at: exchange.member.time.roughSeconds, roles: roles)
        }
        guard !resolution.targets.isEmpty else { return resolution.response }

        let extent: AccessRevocation.Extent = request.withDescendants ? .ownAndDescendants : .own
        var runs: [RevocationRun] = []
        for match in resolution.targets {
            // Without `since`, the time is zero, so that descendants of any age are covered.
            let revocation = AccessRevocation(
                of: match, extent: extent, since: request.since ?? 0, reason: request.reason, roles: roles,
                groupID: RevocationRun.newGroupID(in: view.state))
            runs.append(try await RevocationRun(revocation, isDryRun: request.dryRun, exchange))
        }
        return await report(runs, of: request, continuing: resolution, exchange)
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
            let stopped = Set<[String]>(stops.map { [$0.kind, $0.id] })
            stillWorks.removeAll { stopped.contains([$0.kind, $0.id]) }
        }
        response.remainder = PlanReport.remainder(stillWorks)
        response.ends = Body(CredentialLoss(of: runs.map(\.before)))
        return response
    }

    private static func distinctWarnings(of runs: [RevocationRun]) -> [String] {
        var warnings: [String] = []
        for warning in runs.flatMap({ $0.warnings + $0.before.warnings }) where !warnings.contains(warning) {
            warnings.append(warning)
        }
        return warnings
    }
}
