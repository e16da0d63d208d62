import FoundationEssentials

/// Runs the steps of a script with one CLI, against the only member of a new cluster.
struct ScriptRun {
    /// What one run of a step printed, and what it did to the credentials.
    struct Effect {
        let command: Command
        /// The verdicts that are new or have changed, by the label of the credential.
        let changedVerdicts: [String: String]

        func differences(fromExitCode exitCode: Int32?, verdicts: [String: String]) -> [String] {
            let labels = Set(verdicts.keys).union(changedVerdicts.keys).sorted()
            let differences = labels.filter { verdicts[$0] != changedVerdicts[$0] }.map {
                "the verdict on \($0) was \(verdicts[$0] ?? "unchanged"), and is \(changedVerdicts[$0] ?? "unchanged")"
            }
            guard command.exitCode != exitCode else { return differences }
            return ["expected exit code \(exitCode.map(String.init) ?? "none"), but got \(command.transcript)"]
                + differences
        }
    }

    struct Outcome {
        let first: Effect
        /// Nil if the step was not repeated.
        var second: Effect?
    }

    private let member: Member
    private let cli: String
    private let server: String
    private let cluster: ReleasedCluster

    private var directory: String { member.data + "-files" }
    /// A repetition gets a copy of the files, so that its output does not replace what later steps read.
    private var copy: String { member.data + "-copy" }
    private var createdFile: String { member.data + "-created" }

    init(name: String, port: Int, cli: String, server: String, cluster: ReleasedCluster) {
        member = Member(name: name, port: port, directory: cluster.directory)
        self.cli = cli
        self.server = server
        self.cluster = cluster
    }

    /// Runs each change twice, and verifies all credentials after each run.
    func outcomes(of steps: [ScriptStep]) async throws -> [Outcome] {
        try await cluster.start(member, binary: server)
        try FileManager.default.createDirectory(atPath: directory, withIntermediateDirectories: false)
        var credentials = CreatedCredentials(of: member)

        func effect(of step: ScriptStep, in directory: String, origin: String) async throws -> Effect {
            try Data().write(to: URL(filePath: createdFile))
            let command = try await run(step, in: directory)
            credentials.addSecrets(in: Files.text(createdFile), origin: origin)
            try credentials.addCertificates(in: directory, origin: origin)
            let verdicts = step.isChange ? try await credentials.changedVerdicts() : [:]
            return Effect(command: command, changedVerdicts: verdicts)
        }

        var outcomes: [Outcome] = []
        for step in steps {
            var outcome = Outcome(first: try await effect(of: step, in: directory, origin: "`\(step.line)`"))
            if step.isRepeated {
                try await copyFiles()
                outcome.second = try await effect(of: step, in: copy, origin: "the second run of `\(step.line)`")
            }
            outcomes.append(outcome)
        }
        return outcomes
    }

    private func run(_ step: ScriptStep, in directory: String) async throws -> Command {
        let prelude = #"set -o pipefail; cd "$1"; source "$2"; "#
        return try await cluster.run(
            ["-c", prelude + step.line, cli, directory, "\(cluster.release.fixtures)/../functions.sh"], binary: "bash",
            environment: [
                "CREDENCE_ADDRESS": "unix:\(member.socket)", "CREDENCE_TOKEN": nil,
                "CREDENCE_CONFIG_DIR": "\(directory)/home",
                "SERVER": server, "SPARE_PORT": "\(member.port + 10)", "CREATED": createdFile,
            ])
    }

    private func copyFiles() async throws {
        let copied = try await Command.run("sh", ["-c", #"rm -rf "$1" && cp -a "$0" "$1""#, directory, copy])
        guard copied.exitCode == 0 else { throw TestFailure(copied.transcript) }
    }
}
