import Cluster
import JOSE
import Raft
import Tokens
import TrustStore

/// Resolves a text, plans its revocation, revokes, and checks the result. The CLI and the console both use this route.
enum RevokeEndpoint {
    static let all: [Endpoint] = [
        .post("/1.0/revoke", document, reading: RevokeRequest.init) { (exchange, request) async throws(Problem) in
            .sync(.object(try await respond(to: request, exchange)))
        }
    ]

    private static let matchesMax: Int = 20

    private static let schema: Schema = .component(
        "RevokeResult", "The plan or the result of revoking what a text identifies.",
        [
            .required(
                "outcome", .values(["planned", "no_match", "ambiguous", "revoked", "incomplete"]),
                "revoked means that a check after the revocation found everything in the plan rejected. After incomplete, repeat the request."
            ),
            .required("matches", .array(PlanReport.matchSchema)),
            .optional("near_matches", .strings, "Similar identifiers, if nothing matches."),
            .optional("message", .string, "What to do, if the text is unknown or ambiguous."),
            .optional("warnings", .strings),
        ] + PlanReport.properties("stops", "What the revocation ends.") + PlanReport.stillWorksProperties
            + RevocationEffect.properties.filter { $0.name != "id" }.map { .optional($0.name, $0.schema, $0.summary) })

    private static let document = EndpointDocument(
        id: "revokeCredential", tag: .revocations, result: schema,
        summary:
            "Revoke the credential or owner that a text identifies, and report what stops working and what still works",
        body: RevokeRequest.fields, statuses: [200, 400, 404, 409])

    /// The roles that limit what the caller may see and revoke. Nil for an administrator.
    static func roles(of exchange: Exchange) -> [RoleRecord]? {
        exchange.caller.holds(.admin) ? nil : exchange.caller.roles(allowing: .revoke, in: exchange.member.view.tokens)
    }

    private static func respond(to request: RevokeRequest, _ exchange: Exchange) async throws(Problem) -> JSONObject {
        if request.withDescendants { try exchange.caller.require(.admin) }
        do throws(ProposeError) { try await exchange.member.readBarrier() } catch { throw Problem(error) }
        let roles: [RoleRecord]? = roles(of: exchange)
        var (match, response): (Match?, JSONObject) = try await exchange.offLoop { [member = exchange.member] in
            try resolve(request, with: Resolver(in: member.view.tokens, at: member.time.roughSeconds, roles: roles))
        }
        guard let match else { return response }
        let revocation = AccessRevocation(
            of: match, extent: request.withDescendants ? .ownAndDescendants : .own, since: request.since,
            reason: request.reason, roles: roles)
        var run = try RevocationRun(revocation, exchange)
        var plan: RevocationPlan = try await run.plan(isApplied: false)
        response["warnings"] = .strings(plan.warnings)
        PlanReport.add(plan.stops, as: "stops", to: &response)
        if !request.isDryRun {
            try await run.perform()
            let effect: JSONObject = await RevocationEffect.json(
                id: "", index: exchange.member.view.index, waitsEverywhere: request.waitsEverywhere, at: exchange.member
            )
            for field in effect.members where field.name != "id" { response[field.name] = field.value }
            plan = try await run.plan(isApplied: true)
            response["outcome"] = plan.isEnforced ? "revoked" : "incomplete"
        }
        PlanReport.add(plan.stillWorks, as: "still_works", to: &response)
        return response
    }

    /// Returns the only match, if there is one, and the beginning of the response.
    private static func resolve(_ request: RevokeRequest, with resolver: Resolver) throws(Problem) -> (
        Match?, JSONObject
    ) {
        let matches: [Match] = resolver.resolve(
            request.text, kind: request.kind, acceptsUnseen: request.acceptsUnseen,
            withDescendants: request.withDescendants)
        var response: JSONObject = [
            "outcome": "planned", "matches": .array(matches.prefix(matchesMax).map(PlanReport.json)),
        ]
        if matches.count == 1 { return (matches[0], response) }
        let message: String
        if matches.isEmpty {
            message = "No credential matches, so nothing was revoked. " + resolver.advice(forUnmatched: request.text)
            guard request.isDryRun else { throw .notFound(message) }
            response["near_matches"] = .strings(resolver.nearMatches(of: request.text))
        } else {
            message = "The text has \(matches.count) possible meanings, so nothing was revoked."
            let choices: String = matches.prefix(matchesMax).map { "\($0.kind.rawValue) \($0.id)" }.joined(
                separator: ", ")
            guard request.isDryRun else { throw .conflict("\(message) Give one kind and ID: \(choices)") }
        }
        response["outcome"] = matches.isEmpty ? "no_match" : "ambiguous"
        response["message"] = .string(message)
        return (nil, response)
    }
}
