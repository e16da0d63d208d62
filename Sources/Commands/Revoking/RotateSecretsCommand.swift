import ArgumentParser
import Bodies
import JOSE

/// `credence cluster rotate-secrets`.
struct RotateSecretsCommand: Verb {
    static let configuration = CommandConfiguration(
        commandName: "rotate-secrets", abstract: "Replace the cluster's secrets after a backup or disk was stolen.",
        discussion: """
            All tokens that the cluster has signed stop working, and clients need the new cluster CA. API keys keep working. A new admin token is printed to standard output. If the command is interrupted, run it again on a member's machine.

            Example:
              credence cluster rotate-secrets --since 2d --dry-run
            """)

    @Option(
        help:
            "Earliest possible time of the theft: a timestamp, a date, or a duration such as 2d. Later credentials and changes are listed for review. Default: list all."
    )
    var since: String?
    @Flag(help: "Show the plan and change nothing.") var dryRun: Bool = false
    @Flag(help: "Do not prompt for confirmation on a terminal.") var yes: Bool = false
    @OptionGroup var connection: ConnectionOptions

    func perform() async throws(CommandFailure) {
        let remote: Remote = try connection.remote()
        // Without --since, the period starts at Unix time 0, so everything is listed for review.
        let start: Int64 = try await Moment.since(since, at: connection) ?? 0
        if !dryRun, !yes, Terminal.isInteractive {
            try await remote.ask("Revoke all tokens and replace the cluster CA?")
        }
        let request = Body<SecretRotationRequestFields> {
            $0.since = start
            $0.dryRun = dryRun
        }
        let result: Body<SecretRotationResultFields> = try await remote.postLong(
            "/1.0/cluster/rotate-secrets", request.object
        ).decoded(as: SecretRotationResultFields.self)
        try report(result)
    }

    private func report(_ result: Body<SecretRotationResultFields>) throws(CommandFailure) {
        let stops = PlanText.stops(result.stops, count: result.stopsCount)
        let remainder = PlanText.remainder(result.remainder, warnings: result.warnings)
        for line in stops + remainder { Terminal.error(line) }
        if let text = connection.format.text(of: result.json) ?? result.token { Terminal.out(text) }
        guard !dryRun else { return Terminal.error("This was a dry run, so nothing was changed.") }
        // A remote operator cannot connect again without the new CA, so it is printed even if the command fails.
        let pem: [Substring] = (result.caCertificate ?? "").split(separator: "\n")
        Terminal.error(
            (["Give your clients the new cluster CA:"] + pem.map { Table.printable(String($0)) }).joined(
                separator: "\n"))
        guard result.outcome == .rotated else {
            throw .refused(
                "a backup, a join or another change interfered with the rotation; check `credence audit list`, and run this command again"
            )
        }
        guard result.effectiveEverywhere == true else {
            throw .refused(
                "the secrets were replaced, but not every member has confirmed that yet; check `credence cluster status`"
            )
        }
        Terminal.error(
            "The secrets were replaced on every member. Save a new backup now, because earlier backups cannot restore them."
        )
    }
}
