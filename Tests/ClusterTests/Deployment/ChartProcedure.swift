import JOSE
import Testing

/// Runs the `helm` and `kubectl` commands of the manual's recovery procedures on local processes.
struct ChartProcedure {
    let pods: Deployment
    /// The pods whose nodes respond. The others keep their volumes and their old specification.
    let reachable: [Int]
    /// The Helm options of the release so far.
    var options: [String]
    private var objects: [JSON] = []
    /// The directory on the operator's machine.
    private var backups: String { "\(pods.folder)/backups" }

    init(_ pods: Deployment, reachable: [Int], options: [String]) {
        self.pods = pods
        self.reachable = reachable
        self.options = options
    }

    mutating func follow(_ heading: String) async throws {
        let lines = Files.text("\(PythonTool.repository)/docs/operating/backups.md").split(separator: "\n")
        let commands = lines.drop { $0 != "### \(heading)" }.dropFirst().prefix { !$0.hasPrefix("#") }
            .filter { $0.hasPrefix("    ") }
        try #require(!commands.isEmpty, "the manual has no commands under “\(heading)”")
        var expanded = commands.map(String.init)
        // A loop over the pods comes last, and its commands are joined with &&.
        if let loop = commands.firstIndex(of: "    for pod in credence-0 credence-1 credence-2; do") {
            let body = commands[loop...].dropFirst().dropLast().joined().replacing("exec -i", with: "exec")
                .replacing(#"- < "$(ls backups/*.snapshot | tail -n 1)""#, with: "\(backups)/BACKUP.snapshot")
            expanded[loop...] =
                reachable.flatMap { number in
                    body.replacing("$pod", with: "credence-\(number)").split(separator: "&&").map(String.init)
                }[...]
        }
        for command in expanded { try await run(command.split(separator: " ").map(String.init)) }
    }

    private mutating func run(_ words: [String]) async throws {
        if words.starts(with: ["helm", "upgrade", "credence", "cluster/helm/credence", "--reuse-values"]) {
            options += words.dropFirst(5)
            objects = try await Chart.render(options)
        } else if words == ["kubectl", "delete", "pod", "--selector", "app=credence"] {
            try await replacePods()
        } else if words == ["mkdir", "-p", "backups"] {
            try Files.makeDirectory(backups)
        } else if words.starts(with: ["kubectl", "exec", "deploy/credence-backups", "--", "tar"]) {
            let hasPod = objects.contains {
                $0["kind"] == "Deployment" && $0["metadata"]?["name"] == "credence-backups"
            }
            try #require(hasPod)
            try await copy(pods.local("/backups", in: 0), to: backups)
        } else if words == ["kubectl", "cp", "backups", "credence-0:/tmp"] {
            try await copy(backups, to: local("/tmp/backups", in: 0))
        } else if words.starts(with: ["kubectl", "cp"]), let match = words[2].wholeMatch(of: /credence-(\d):(.+)/) {
            try await copy(local(String(match.2), in: try #require(Int(match.1))), to: "\(pods.folder)/\(words[3])")
        } else if words.starts(with: ["kubectl", "exec"]), words[3...4] == ["--", "credence"] {
            try await execute(Array(words[5...]), in: try #require(Int(words[2].trimmingPrefix("credence-"))))
        } else {
            throw TestFailure("this test does not support the command: \(words.joined(separator: " "))")
        }
    }

    private func replacePods() async throws {
        let rendered = try Container.pods(in: objects)
        for number in reachable { try await pods.kill(number) }
        for number in reachable {
            pods.containers[number] = rendered[number]
            if rendered[number].arguments.first == "serve" { try await pods.start(number) }
        }
    }

    private func execute(_ arguments: [String], in number: Int) async throws {
        guard reachable.contains(number) else { return }
        let done = try await Command.run(
            Binary.path, arguments.map { local($0, in: number) },
            environment: try pods.mount(number).mapValues { Optional($0) })
        try #require(done.exitCode == 0, "\(arguments): \(done.transcript)")
    }

    private func copy(_ source: String, to target: String) async throws {
        try #require(try await Command.run("cp", ["-rT", source, target]).exitCode == 0, "cannot copy \(source)")
    }

    /// Each pod has its own /tmp.
    private func local(_ word: String, in number: Int) -> String {
        if word.hasPrefix(backups) { return word }
        return word.hasPrefix("/tmp/") ? "\(pods.folder)/\(number)/\(word.dropFirst(5))" : pods.local(word, in: number)
    }
}
