import FoundationEssentials

/// A shell in which `credence` administers a cluster through its first member, and `ca.crt` is the cluster CA.
struct ClusterShell: Sendable {
    let directory: String
    let environment: [String: String?]
    /// The option that a suggested command has, because a variable selects the cluster.
    let option: String

    init(_ cluster: TestCluster, directory: String) async throws {
        self.directory = directory
        try Files.makeDirectory("\(directory)/bin")
        try FileManager.default.createSymbolicLink(
            atPath: "\(directory)/bin/credence", withDestinationPath: URL(filePath: Binary.path).path)
        option = "--address unix:\(await cluster[0].socket)"
        environment = [
            "PATH": "\(directory)/bin:\(ProcessInfo.processInfo.environment["PATH"] ?? "")",
            "CREDENCE_ADDRESS": "unix:\(await cluster[0].socket)", "CREDENCE_TOKEN": nil,
            "CREDENCE_CONFIG_DIR": "\(directory)/config",
            "NEW_KEY": "-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes",
        ]
        try await run("credence cluster certificate --authority > ca.crt")
    }

    func attempt(_ script: String) async throws -> Command {
        try await Command.run(
            "bash", ["-eu", "-o", "pipefail", "-c", "cd \"$0\"\n\(script)", directory], environment: environment)
    }

    /// - Returns: the script's output. Throws if it fails.
    @discardableResult
    func run(_ script: String) async throws -> String {
        let command = try await attempt(script)
        guard command.exitCode == 0 else { throw TestFailure("\(script)\n\(command.transcript)") }
        return command.line
    }

    func fingerprint(_ base: String) async throws -> String {
        try await run("openssl x509 -in \(base).crt -outform DER | sha256sum | cut -d ' ' -f 1")
    }

    /// Waits until every member, including verifiers, has applied all earlier changes.
    static let settle = "credence revoke --kind owner --unseen \"barrier-$RANDOM\" --wait everywhere"
}
