import Bodies
import Cluster

/// Serves this member's `History` of metrics.
enum HistoryEndpoint {
    static let all: [Endpoint] = [
        .get("/1.0/history", document) { (exchange) throws(Problem) in
            let text = try exchange.query.value("step") ?? "10"
            guard let step = Int64(text),
                let json = exchange.settings.history.json(
                    step: step, member: exchange.member.name, at: exchange.member.time.roughSeconds)
            else {
                throw .badRequest(
                    "query parameter step must be \(History.steps.map { String($0.seconds) }.joined(separator: " or "))"
                )
            }
            return exchange.markingAge(.sync(json))
        }
    ]

    private static let document = EndpointDocument(
        id: "getMetricsHistory", tag: .monitoring, access: .read, availability: [.whileJoining, .whenStale],
        result: MetricsHistoryFields.schema,
        summary:
            "Get this member's recent metrics from memory: the last hour in 10 s steps, or the last day in 60 s steps. Values are null for periods when the member was not running",
        query: [
            EndpointDocument.Parameter(name: "step", schema: .integer, summary: "Step in seconds: 10 (default) or 60.")
        ])
}
