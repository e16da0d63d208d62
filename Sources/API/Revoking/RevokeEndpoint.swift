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
        do throws(ProposeError) { try await exchange.member.readBarrier() } catch { throw Problem(error) }
        let roles: [RoleRecord]? = roles(of: exchange)
        var (match, response): (Match?, Body<RevokeResultFields>) = try await exchange.offLoop {
            [member = exchange.member] in
            try resolve(request, with: Resolver(in: member.view.tokens, at: member.time.roughSeconds, roles: roles))
        }
        guard let match else { return response }
        let revocation = AccessRevocation(
            of: match, extent: request.withDescendants ? .ownAndDescendants : .own, since: request.since ?? 0,
            reason: request.reason, roles: roles)
        var run = try RevocationRun(revocation, exchange)
        var plan: RevocationPlan = try await run.plan(isApplied: false)
        response.warnings = plan.warnings
        (response.stops, response.stopsCount) = PlanReport.list(plan.stops)
        if !request.dryRun {
            try await run.perform()
            let effect: Body<RevocationEffectFields> = await RevocationEffect.report(
                id: "", index: exchange.member.view.index, waitsEverywhere: request.wait == "everywhere",
                at: exchange.member)
            (response.index, response.effect.effectiveEverywhere, response.effect.members) = (
                effect.index, effect.effectiveEverywhere, effect.members
            )
            plan = try await run.plan(isApplied: true)
            response.outcome = plan.isEnforced ? "revoked" : "incomplete"
        }
        response.remainder = PlanReport.remainder(plan.stillWorks)
        return response
    }

    /// Returns the only match, if there is one, and the beginning of the response.
    private static func resolve(_ request: Body<RevokeRequestFields>, with resolver: Resolver) throws(Problem) -> (
        Match?, Body<RevokeResultFields>
    ) {
        let matches: [Match] = resolver.resolve(
            request.text, kind: request.kind.flatMap(Match.Kind.init), acceptsUnseen: request.unseen,
            withDescendants: request.withDescendants)
        var response = Body<RevokeResultFields>()
        response.outcome = "planned"
        response.matches = matches.prefix(matchesMax).map(PlanReport.describe)
        if matches.count == 1 { return (matches[0], response) }
        let message: String
        if matches.isEmpty {
            message = "No credential matches, so nothing was revoked. " + resolver.advice(forUnmatched: request.text)
            guard request.dryRun else { throw .notFound(message) }
            response.nearMatches = resolver.nearMatches(of: request.text)
        } else {
            message = "The text has \(matches.count) possible meanings, so nothing was revoked."
            let choices: String = matches.prefix(matchesMax).map { "\($0.kind.rawValue) \($0.id)" }.joined(
                separator: ", ")
            guard request.dryRun else { throw .conflict("\(message) Give one kind and ID: \(choices)") }
        }
        response.outcome = matches.isEmpty ? "no_match" : "ambiguous"
        response.message = message
        return (nil, response)
    }
}
