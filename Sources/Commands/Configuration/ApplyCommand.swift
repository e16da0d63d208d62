import ArgumentParser
import EventLoop
import Intake
import JOSE

/// `credence apply`. It plans the changes that a file needs, lets a member rehearse them, and sends them in order.
struct ApplyCommand: Verb {
    static let configuration = CommandConfiguration(
        commandName: "apply", abstract: "Make the cluster's configuration match a file.",
        discussion: """
            The command checks the whole file, rehearses the changes on a copy of the cluster's state, prints them, and then \
            makes them. A second run changes nothing, and you can repeat an \
            interrupted run. The secret of a new client is printed only once.

            Examples:
              credence apply -f trust.yaml --dry-run
              credence apply -f trust.yaml --prune
            """)

    @Option(
        name: [.customShort("f"), .long], help: "File in the format of `credence export`, or - for standard input.",
        completion: .file())
    var file: String

    @Flag(help: "Print the changes without making them.")
    var dryRun: Bool = false

    @Flag(help: "With --dry-run, exit with code 5 if there are changes to make.")
    var exitCode: Bool = false

    @Flag(help: "Also remove what a section of the file does not list. Your own access is never removed.")
    var prune: Bool = false

    @Flag(help: "Do not prompt for confirmation on a terminal.") var yes: Bool = false
    @OptionGroup var connection: ConnectionOptions

    func perform() async throws(CommandFailure) {
        guard connection.format != .csv else {
            throw .usage("apply cannot write CSV; use --format table, json or yaml")
        }
        guard dryRun || !exitCode else { throw .usage("--exit-code requires --dry-run") }
        let text: String = PlainText.of(try FileArgument.read(file, bytesMax: ConfigurationReader.bytesMax))
        let path = StreamArgument.name(ofInput: file)
        let wanted: TrustConfiguration
        do throws(ConfigurationProblems) { wanted = try ConfigurationReader.read(text) } catch {
            throw error.failure(in: path, status: .usage)
        }

        var remote: Remote = try connection.remote()
        // The plan marks each change that grants administration.
        remote.printsNotices = false
        let now: Int64 = WallClock.nowSeconds()
        let plan: ConfigurationPlan = try await .rehearsed(wanted, named: path, at: remote, prunes: prune, now: now)
        for notice in plan.notices { Terminal.error("Warning: \(notice).") }
        for change in plan.changes { say(change.text) }
        // Prints how many credentials would stop working, and may prompt for confirmation.
        try await plan.loss?.confirm(yes: yes || dryRun, at: remote)
        try await carryOut(plan, through: ChangeSender(remote: remote, now: now))
        if exitCode, !plan.changes.isEmpty {
            throw CommandFailure(status: .drift, message: "the cluster differs from \(path)")
        }
    }

    /// Sends the changes in order, unless this is a dry run, and prints the report. It stops at the first failure.
    func carryOut(_ plan: ConfigurationPlan, through sender: ChangeSender) async throws(CommandFailure) {
        var results: [JSONObject] = plan.changes.map(\.json)
        for index in results.indices { results[index]["applied"] = false }
        // The result is also printed after a failure, because it may contain the only copy of a secret.
        defer {
            let report: JSON = [
                "dry_run": .bool(dryRun), "changes": .array(results.map(JSON.object)),
                "warnings": .strings(plan.notices),
            ]
            if let text = connection.format.text(of: report) { Terminal.out(text) }
        }
        let count: String = "\(results.count) \(results.count == 1 ? "change" : "changes")"
        guard !results.isEmpty else { return say("No changes are needed.") }
        guard !dryRun else { return say("Dry run: \(count) would be applied.") }
        var warnings = ApplyWarnings(of: plan)
        for (index, change) in plan.changes.enumerated() {
            let result: JSON
            do throws(CommandFailure) {
                result = try await sender.send(change)
            } catch {
                warnings.showHeldBack()
                throw CommandFailure(
                    status: error.status,
                    message:
                        "cannot \(change.title): \(error.message). Applied \(index) of \(count). Run the command again to continue"
                )
            }
            results[index]["applied"] = true
            warnings.add(in: result, toChangeAt: index)
            if let id = result["client_id"]?.stringValue, let secret = result["client_secret"]?.stringValue {
                results[index]["id"] = .string(id)
                results[index]["client_secret"] = .string(secret)
                say(
                    "Save the secret of the new \(change.entry?.label ?? "client") now. It is not shown again.\n    client_id: \(id)\n    client_secret: \(secret)"
                )
            }
        }
        say("Applied \(count).")
    }

    /// Prints text for a human reader. The formats JSON and YAML have only the final report.
    private func say(_ text: String) {
        if connection.format == .table { Terminal.out(text) }
    }
}
