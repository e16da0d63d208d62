import Bodies
import Cluster
import JOSE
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

    private static let matchesMax: Int = 20

    private static let document = EndpointDocument(
        id: "revokeCredential", tag: .revocations, access: .admin, role: .revoke, result: RevokeResultFields.schema,
        summary:
            "Revoke the credential or owner that a text identifies, and report what stops working and what still works",
        statuses: [200, 400, 404, 409])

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
        guard (request.text == nil) != (request.secrets == nil) else {
            throw request.problem(\.text, "is required, unless secrets is given instead")
        }
        let view: TokenView = try await exchange.latestView()
        let roles: [RoleRecord]? = roles(of: exchange)
        var (matches, response): ([Match], Body<RevokeResultFields>) = try await exchange.offLoop {
            try resolve(request, in: view, at: exchange.member.time.roughSeconds, roles: roles)
        }
        guard !matches.isEmpty else { return response }

        var runs: [RevocationRun] = []
        for match in matches {
            let revocation = AccessRevocation(
                of: match, extent: request.withDescendants ? .ownAndDescendants : .own, since: request.since ?? 0,
                reason: request.reason, roles: roles)
            runs.append(try await RevocationRun(revocation, isDryRun: request.dryRun, exchange))
        }
        let stops: [PlanEntry] = runs.flatMap(\.before.stops).distinct
        let isEnforced: Bool = runs.allSatisfy(\.after.isEnforced)
        // One match can end what the plan of another one leaves alone.
        let ended = Set<[String]>(
            runs.count > 1 && (isEnforced || request.dryRun) ? stops.map { [$0.kind, $0.id] } : [])
        response.warnings =
            runs.flatMap(\.before.warnings).reduce(into: []) { if !$0.contains($1) { $0.append($1) } } as [String]
        (response.stops, response.stopsCount) = PlanReport.list(stops)
        if !request.dryRun {
            response.index = Int64(clamping: exchange.member.view.index.rawValue)
            response.effect = await exchange.effect(wait: request.wait)
            response.outcome = isEnforced ? .revoked : .incomplete
            response.undoIDs = runs.flatMap(\.undoIDs).unlessEmpty
        }
        response.remainder = PlanReport.remainder(
            runs.flatMap(\.after.stillWorks).distinct.filter { !ended.contains([$0.kind, $0.id]) })
        return response
    }

    /// Returns what to revoke, and the beginning of the response.
    private static func resolve(
        _ request: Body<RevokeRequestFields>, in view: TokenView, at now: Int64, roles: [RoleRecord]?
    ) throws(Problem) -> ([Match], Body<RevokeResultFields>) {
        let resolver = Resolver(in: view, at: now, roles: roles)
        let kind: Match.Kind? = request.kind.flatMap(Match.Kind.init)
        func secrets(_ resolver: Resolver) -> [Match] {
            resolver.secrets(among: request.secrets ?? Resolver.candidates(in: request.text ?? "")).filter {
                $0.kind == kind ?? $0.kind
            }
        }
        func usableSecretsCount(_ resolver: Resolver) -> Int { secrets(resolver).count { !$0.standing.hasEnded } }
        let matches: [Match] =
            request.text.map {
                resolver.resolve(
                    $0, kind: kind, acceptsUnseen: request.unseen, withDescendants: request.withDescendants)
            } ?? secrets(resolver)
        if roles != nil, !matches.isEmpty,
            usableSecretsCount(Resolver(in: view, at: now)) > usableSecretsCount(resolver)
        {
            throw Problem(
                roleRefusal:
                    "the text also contains a secret that your role cannot revoke, so nothing was revoked; ask an administrator, or pass one secret at a time"
            )
        }
        var response = Body<RevokeResultFields>()
        response.outcome = .planned
        response.matches = matches.prefix(matches.isAmbiguous ? matchesMax : PlanEntryFields.listedMax).map(
            PlanReport.describe)
        if !matches.isEmpty, !matches.isAmbiguous { return (matches, response) }
        let message: String
        if matches.isEmpty {
            message =
                "No credential matches, so nothing was revoked. "
                + (request.text.map(resolver.advice) ?? "The input has no current secret of this cluster.")
            guard request.dryRun else { throw .notFound(message) }
            response.nearMatches = request.text.map(resolver.nearMatches)
        } else {
            message = "The text has \(matches.count) possible meanings, so nothing was revoked."
            let choices: String = matches.prefix(matchesMax).map { "\($0.kind.rawValue) \($0.id)" }.joined(
                separator: ", ")
            guard request.dryRun else { throw .conflict("\(message) Give one kind and ID: \(choices)") }
        }
        response.outcome = matches.isEmpty ? .noMatch : .ambiguous
        response.message = message
        return ([], response)
    }
}
