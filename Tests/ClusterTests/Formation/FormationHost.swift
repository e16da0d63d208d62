import HTTP
import HTTPTypes
import JOSE
import Subprocess

/// The files and the `credence` process of one host.
final class FormationHost {
    let number: Int
    private let network: MachineNetwork
    private var process: Server?
    private var lastStart: (arguments: [String], environment: [String: String?]) = ([], [:])
    private var logs: [String] = []
    /// The exit code of the last process, if it exited without a signal from the test.
    private(set) var exitCode: Int32?

    init(_ number: Int, in network: MachineNetwork) {
        self.number = number
        self.network = network
    }

    var name: String { FormationPlan.name(number) }
    var data: String { "\(network.directory)/\(name)" }
    var configuration: String { "\(data).yaml" }
    var isRunning: Bool { process?.isRunning ?? false }

    /// The output of each process that was started, in order.
    var outputs: [String] { logs.map(Files.text) }

    /// The last lines of the output that may explain a failure.
    var recentOutput: String {
        let lines: [Substring] = outputs.joined(separator: "\n").split(separator: "\n")
        // The prefix of a JWT is eyJ. An accidental cluster prints its admin token.
        let noise = [" info ", " caller=", "keystore is not encrypted", "eyJ"]
        let relevant = lines.filter { line in !noise.contains { line.contains($0) } }
        return relevant.suffix(12).joined(separator: "\n")
    }

    /// The identity in the data directory, once the member has created or joined a cluster.
    var identity: FormationSnapshot.Identity? {
        guard let file = try? JSON(parsing: Files.text("\(data)/member.json")), file["phase"] == "ready",
            let id = file["member_id"]?.stringValue, let name = file["name"]?.stringValue
        else { return nil }
        return FormationSnapshot.Identity(id: id, name: name)
    }

    func start(_ arguments: [String], environment: [String: String?] = [:]) async throws {
        let log = "\(data).\(logs.count).log"
        logs.append(log)
        lastStart = (arguments, environment)
        exitCode = nil
        process = try await network.start(
            number, arguments, log: log, environment: baseEnvironment.merging(environment) { $1 })
    }

    func restart() async throws {
        try await start(lastStart.arguments, environment: lastStart.environment)
    }

    func kill() async {
        _ = try? await process?.end(by: .kill)
        process = nil
    }

    func send(_ signal: Signal) {
        process?.send(signal)
    }

    /// Stores the exit code if the process has exited.
    func reap() async throws {
        guard let exited = process, !exited.isRunning else { return }
        process = nil
        if case .exited(let code) = try await exited.waitForEnd() { exitCode = code }
    }

    /// Runs a command on the member's Unix socket.
    func run(_ arguments: String...) async throws -> Command {
        try await network.run(number, arguments + ["--data", data], environment: baseEnvironment)
    }

    /// Runs a command on this host that connects to the member over TLS.
    func runOverTLS(_ arguments: String..., token: String, fingerprint: String) async throws -> Command {
        let connection = ["--address", FormationPlan.localAddress, "--token", token, "--fingerprint", fingerprint]
        return try await network.run(number, arguments + connection, environment: baseEnvironment)
    }

    func get(_ path: String) async throws -> Answer {
        try await OwnClient.send("GET", path, nil, fields: [:], to: .unix(path: "\(data)/credence.sock"))
    }

    func verifies(_ token: String) async throws -> Bool {
        guard isRunning else { return false }
        return try await run("token", "verify", token).exitCode == 0
    }

    func members() async throws -> [FormationSnapshot.Member] {
        let listed = try await get("/1.0/cluster/status").metadata["members"]?.arrayValue ?? []
        return listed.map { member in
            FormationSnapshot.Member(
                identity: .init(id: member["id"]?.stringValue ?? "", name: member["name"]?.stringValue ?? ""),
                isVoter: member["role"] == "voter", address: member["addresses"]?.arrayValue?.first?.stringValue ?? "")
        }
    }

    private var baseEnvironment: [String: String?] {
        ["CREDENCE_DISK_RESERVE": "0", "CREDENCE_CONFIG_DIR": "\(data).cli", "CREDENCE_JOIN": nil]
    }
}
