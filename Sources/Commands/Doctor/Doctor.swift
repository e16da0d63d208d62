import ArgumentParser
import Health
import JOSE

/// Looks at everything that goes wrong with clusters, and says what to do.
struct Doctor: Verb {
    static let configuration = CommandConfiguration(
        abstract: "Check the health of the cluster and suggest fixes.",
        discussion: """
            Checks clocks, certificates, versions, keys, CRLs and the connections between all members. Exits \
            with code 1 if any check fails, otherwise 0. Warnings do not affect the exit code.

            Example:
              credence doctor --brief
            """)
    @Flag(help: "Show only checks that did not pass.") var brief = false
    @OptionGroup var connection: ConnectionOptions

    func perform() async throws(CommandFailure) {
        let findings = try await Examination(through: connection.remote()).findings
        show(findings)
        let failures = findings.count { $0.outcome == .failure }
        guard failures == 0 else { throw .refused(failures == 1 ? "one check failed" : "\(failures) checks failed") }
    }

    private func show(_ findings: [Finding]) {
        let shown = findings.filter { !brief || $0.outcome != .good }
        if shown.isEmpty, connection.format == .table { return Terminal.out("all \(findings.count) checks passed") }
        var rows = shown.map(\.json)
        rows = rows.map { SuggestedCommands.completed(in: $0) }
        connection.format.show(
            .array(rows),
            columns: [.init("CHECK", "check"), .init("OUTCOME", "outcome"), .init("DETAIL", "detail"), .init("WHAT TO DO", "advice")])
    }
}
