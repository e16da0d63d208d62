/// Generates docs/reference/metrics.md from the help texts and log messages in the source code.
struct MetricsReference {
    let metrics: [String]
    let errors: [String]

    init() throws {
        let sources: String = "\(DocumentationPage.root)/Sources"
        let endpoint: String = Files.text("\(sources)/API/Resources/Server/MetricsEndpoints.swift")
        metrics = try endpoint.split(separator: "text.add(").dropFirst().map { call in
            guard let match = call.prefixMatch(of: /\s*"(\w+)",\s*(?:\.(\w+),\s*)?"([^"]+)"/) else {
                throw TestFailure("a metric has no literal name and help text: \(call.prefix(80))")
            }
            return "| `credence_\(match.1)` | \(match.2 ?? "histogram") | \(match.3) |"
        }.sorted()
        let files: [String] = try Files.all(below: sources).filter { $0.hasSuffix(".swift") }
        errors = Set(files.flatMap { Self.loggedErrors(in: Files.text($0)) }).sorted().map { "- \($0)" }
    }

    private static func loggedErrors(in source: String) -> [String] {
        ["logger.error(", "logger.critical(", "effects.logError(", "effects.logCritical("]
            .flatMap { source.split(separator: $0).dropFirst() }
            .compactMap { $0.prefixMatch(of: /\s*"([^"]+)"/)?.1 }
            .map { String($0).replacing(/\\\([^)]*\)/, with: "N") }
    }

    var text: String {
        """
        # Metrics and logged errors

        This page is generated from the source code. [Monitoring](../operating/monitoring.md) explains how to collect the metrics.

        ## Metrics

        Counters reset when a member restarts. A metric about a member, a CA or an issuer has the label `member`, `authority` or `issuer`.

        | Metric | Type | Meaning |
        | --- | --- | --- |
        \(metrics.joined(separator: "\n"))

        ## Logged errors

        A member logs these messages at the level `error` or `critical`. See [Troubleshooting](../operating/alarms.md) for what to do.

        \(errors.joined(separator: "\n"))

        """
    }
}
