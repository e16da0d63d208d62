import ArgumentParser
import EventLoop
import JOSE

/// `credence apply`. It plans the changes that the files need, lets a member rehearse them, sends them in order, and
/// checks the result.
struct ApplyCommand: Verb {
    static let configuration = CommandConfiguration(
        commandName: "apply", abstract: "Make the cluster's configuration match a set of files.",
        discussion: """
            The command checks all files, rehearses the changes on a copy of the cluster's state, prints them, and then \
            makes them. A second run changes nothing, and you can repeat an \
            interrupted run. The secret of a new client is available only once.

            Examples:
              credence apply -f trust.yaml --dry-run
              credence apply -f teams/ -f production.yaml --prune --secrets-to secrets/
            """)

    @Option(
        name: [.customShort("f"), .long],
        help: "File in the format of `credence export`, a directory of them, or - for standard input. Can be repeated.",
        completion: .file())
    var file: [String]

    @Flag(help: "Print the changes without making them.")
    var dryRun: Bool = false

    @Flag(help: "With --dry-run, exit with code 5 if the cluster differs from the files.")
    var exitCode: Bool = false

    @Flag(help: "Also remove what a section of the files does not list. Your own access is never removed.")
    var prune: Bool = false

    @Option(
        help: ArgumentHelp(
            "Write the secret of each new client to a private file here, instead of printing it.",
            valueName: "directory"),
        completion: .directory)
    var secretsTo: String?

    @Flag(help: "Do not prompt for confirmation on a terminal, and accept a removal that looks like a rename.")
    var yes: Bool = false
    @OptionGroup var connection: ConnectionOptions

    func perform() async throws(CommandFailure) {
        guard connection.format != .csv else {
            throw .usage("apply cannot write CSV; use --format table, json or yaml")
        }
        guard dryRun || !exitCode else { throw .usage("--exit-code requires --dry-run") }
        if let secretsTo { try SecretDirectory.check(secretsTo, inputs: file) }
        let wanted: TrustConfiguration = try ConfigurationFiles.read(file)

        var remote: Remote = try connection.remote()
        // The plan marks each change that grants administration.
        remote.printsNotices = false
        let now: Int64 = WallClock.nowSeconds()
        let plan: ConfigurationPlan
        do throws(CommandFailure) {
            plan = try await .rehearsed(wanted, named: source, at: remote, prunes: prune, now: now)
        } catch {
            // Only the drift check has an exit code for a difference.
            throw error.status == .drift && !exitCode ? .refused(error.message) : error
        }
        show(plan)
        if !dryRun { try refuseRenames(in: plan) }
        // Prints how many credentials would stop working, and may prompt for confirmation.
        try await plan.loss?.confirm(yes: yes || dryRun, evenIfFew: plan.isPermanent, at: remote)
        try await carryOut(plan, through: ChangeSender(remote: remote, now: now))
        if exitCode, plan.hasDrift {
            throw CommandFailure(status: .drift, message: "the cluster differs from \(source)")
        }
        guard !dryRun else { return try refuseRenames(in: plan) }
        guard !plan.changes.isEmpty else { return }
        try await requireMatch(with: wanted, at: remote, afterApplying: plan.countText, now: now)
        say("Applied \(plan.countText).")
    }

    /// The files in a message.
    private var source: String { ConfigurationFiles.name(of: file) }

    private func show(_ plan: ConfigurationPlan) {
        for notice in plan.notices { Terminal.error("Warning: \(notice).") }
        for rename in SuspectedRename.all(in: plan.changes) { Terminal.error("Warning: \(rename.text).") }
        for change in plan.changes { say(change.text) }
        guard exitCode else { return }
        for entry in plan.unlisted {
            let advice: String =
                entry.unmanagedReason == .renewable
                ? ". It is an administrator that renews itself, so list it or run `credence trust remove \(entry.id)`"
                : ""
            say("\(entry.label) is not in the files\(advice)")
        }
    }

    /// On a terminal, the removal needs confirmation instead.
    private func refuseRenames(in plan: ConfigurationPlan) throws(CommandFailure) {
        guard !yes, !Terminal.isInteractive, !SuspectedRename.all(in: plan.changes).isEmpty else { return }
        throw .refused(
            "a removal looks like a rename, so nothing was changed; if it is none, pass --yes, or remove and add in separate runs"
        )
    }

    /// The changes are separate writes, so another caller may have made others between them.
    private func requireMatch(
        with wanted: TrustConfiguration, at remote: Remote, afterApplying count: String, now: Int64
    )
        async throws(CommandFailure)
    {
        let reason: String
        do throws(CommandFailure) {
            let rest: ConfigurationPlan = try await .rehearsed(
                wanted, named: source, at: remote, prunes: prune, now: now)
            guard let first: PlannedChange = rest.changes.first else { return }
            reason = "the cluster has changed meanwhile, and the next change would be to \(first.title)"
        } catch {
            reason = "the result could not be checked: \(error.message.split(separator: "\n").last ?? "")"
        }
        throw .refused("applied \(count), but \(reason). Run the command again")
    }

    /// Sends the changes in order, unless this is a dry run, and prints the report. It stops at the first failure.
    func carryOut(_ plan: ConfigurationPlan, through sender: ChangeSender) async throws(CommandFailure) {
        var secrets: SecretDirectory?
        if let secretsTo, !dryRun { secrets = try SecretDirectory(secretsTo, for: plan) }
        var results: [JSONObject] = plan.changes.map(\.json)
        for index in results.indices { results[index]["applied"] = false }
        // The result is also printed after a failure, because it may contain the only copy of a secret.
        defer {
            let report: JSON = [
                "dry_run": .bool(dryRun), "changes": .array(results.map(JSON.object)),
                "warnings": .strings(plan.notices), "ends": plan.loss?.json ?? .null,
                "unlisted": .array(
                    plan.unlisted.map { ["section": .string($0.kind.rawValue), "name": .string($0.name)] }),
            ]
            if let text = connection.format.text(of: report) { Terminal.out(text) }
        }
        let count: String = plan.countText
        guard !results.isEmpty else {
            guard !exitCode || !plan.hasDrift else { return }
            return say("No changes are needed.")
        }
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
            guard let client: ConfigurationEntry = change.created, let id = result["client_id"]?.stringValue,
                let secret = result["client_secret"]?.stringValue
            else { continue }
            results[index]["id"] = .string(id)
            if let path: String = try secrets?.save(id: id, secret: secret, of: client) {
                results[index]["secret_file"] = .string(path)
                say("Saved the secret of the new \(client.label) in \(path).")
            } else {
                results[index]["client_secret"] = .string(secret)
                say(
                    "Save the secret of the new \(client.label) now. It is not shown again.\n    client_id: \(id)\n    client_secret: \(secret)"
                )
            }
        }
    }

    /// Prints text for a human reader. The formats JSON and YAML have only the final report.
    private func say(_ text: String) {
        if connection.format == .table { Terminal.out(text) }
    }
}

extension ConfigurationPlan {
    fileprivate var isPermanent: Bool { loss?.permanence != nil || changes.contains { $0.permanentLoss != nil } }

    fileprivate var countText: String { "\(changes.count) \(changes.count == 1 ? "change" : "changes")" }
}
