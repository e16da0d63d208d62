import HTTP
import HTTPTypes
import JOSE
import Subprocess

/// Three voters and a laptop on separate machines, and the means to break one member.
final class FailoverCluster {
    /// The laptop, three voters, and one machine for each step that may need a new one.
    static let machineCount = 4 + FailoverPlan.stepCount
    private static let laptop = 0
    private static let port = 8443

    private struct Process {
        let name: String
        let machine: Int
        let server: Server
    }

    private let network: MachineNetwork
    private var members: [Process] = []
    private var started: [Server] = []
    private var unusedMachines = Array(1..<FailoverCluster.machineCount)

    init(in network: MachineNetwork) { self.network = network }

    var names: [String] { members.map(\.name) }

    func form() async throws {
        members = [try await start("m1", on: unusedMachines.removeFirst())]
        for _ in 0..<2 { try await addMember() }
        try await awaitHealth()
        try await enrollLaptop(as: "prod", through: "m1")
    }

    func killAll() async {
        for server in started where server.isRunning { _ = try? await server.end(by: .kill) }
    }

    func onLaptop(_ arguments: [String]) async throws -> Command {
        try await network.run(Self.laptop, arguments, environment: ["CREDENCE_CONFIG_DIR": path("laptop")])
    }

    /// Runs a command on the Unix socket of a member, and repeats it until it succeeds.
    @discardableResult func administer(_ name: String, _ arguments: String...) async throws -> Command {
        try await eventually("\(arguments) on \(name)", within: .seconds(90)) {
            let command = try await Command.run(Binary.path, arguments + ["--data", path(name)])
            return command.exitCode == 0 ? command : nil
        }
    }

    func get(_ target: String, on name: String) async throws -> Answer {
        try await OwnClient.send("GET", target, nil, fields: [:], to: .unix(path: path(name) + "/credence.sock"))
    }

    /// Causes the fault, runs `body` with the name of a healthy member, and then restores three healthy voters.
    func withFault(_ step: FailoverPlan.Step, _ body: (_ healthy: String) async throws -> Void) async throws {
        let victim = members[step.victim]
        let healthy = members[(step.victim + 1) % members.count].name
        try await makeLeader(step.isLeader ? victim.name : healthy)
        switch step.fault {
        case .stopped:
            try await victim.server.end(by: .kill)
            try await body(healthy)
            members[step.victim] = try await start(victim.name, on: victim.machine)
        case .frozen:
            victim.server.send(.suspend)
            try await body(healthy)
            victim.server.send(.resume)
        case .stale:
            let rules = ["ip saddr != \(network.address(Self.laptop)) drop"]
            try await withFilter(on: victim.machine, rules) { try await body(healthy) }
        case .losingResponses:
            try await withLostResponses(from: victim) { try await body(healthy) }
        case .removed:
            try await remove(victim, through: healthy)
            try await body(healthy)
            try await addMember()
        case .replaced:
            try await addMember()
            try await remove(victim, through: healthy)
            try await body(healthy)
        case .moved:
            try await victim.server.end(by: .kill)
            members.remove(at: step.victim)
            members.append(try await start(victim.name, on: unusedMachines.removeFirst()))
            try await body(healthy)
        case .otherCluster:
            try await victim.server.end(by: .kill)
            let other = try await start("other\(started.count)", on: victim.machine)
            try await enrollLaptop(as: other.name, through: other.name)
            try await body(healthy)
            try await other.server.end(by: .kill)
            members[step.victim] = try await start(victim.name, on: victim.machine)
        }
        try await awaitHealth()
    }

    // MARK: Members

    private func path(_ name: String) -> String { "\(network.directory)/\(name)" }

    private func start(_ name: String, on machine: Int, _ more: [String] = []) async throws -> Process {
        let address = "\(network.address(machine)):\(Self.port)"
        let arguments = [
            "serve", "--data", path(name), "--name", name, "--listen", address, "--advertise", address,
            "--encrypt-keystore", "false", "--disk-reserve", "0",
        ]
        let server = try await network.start(machine, arguments + more, log: path(name) + ".log")
        started.append(server)
        _ = try await eventually("\(name) is ready", within: .seconds(90), steadily: true) {
            try await get("/readyz", on: name).status == 200 ? true : nil
        }
        return Process(name: name, machine: machine, server: server)
    }

    private func addMember() async throws {
        let machine = unusedMachines.removeFirst()
        let token = try await administer(members[0].name, "cluster", "add", "m\(machine)").line
        members.append(try await start("m\(machine)", on: machine, ["--join", token]))
    }

    private func remove(_ member: Process, through healthy: String) async throws {
        members.removeAll { $0.name == member.name }
        _ = try await eventually("\(member.name) is removed", within: .seconds(90)) {
            _ = try await Command.run(
                Binary.path, ["cluster", "remove", member.name, "--yes", "--data", path(healthy)])
            return try await statuses(on: healthy).contains { $0["name"] == .string(member.name) } ? nil : true
        }
    }

    private func statuses(on name: String) async throws -> [JSON] {
        try await get("/1.0/cluster/status", on: name).metadata["members"]?.arrayValue ?? []
    }

    private func makeLeader(_ name: String) async throws {
        _ = try await eventually("\(name) leads", within: .seconds(90)) {
            if try await get("/1.0/cluster/status", on: name).metadata["leader"] == .string(name) { return true }
            _ = try await Command.run(Binary.path, ["cluster", "transfer", name, "--data", path(name)])
            return nil
        }
    }

    private func awaitHealth() async throws {
        for member in members {
            _ = try await eventually("\(member.name) sees three online voters", within: .seconds(90)) {
                let online = try await statuses(on: member.name).count {
                    $0["role"] == "voter" && $0["state"] == "online"
                }
                let isCurrent = try await get("/1.0/keys?consistency=linearizable", on: member.name).status == 200
                return online == 3 && isCurrent ? true : nil
            }
        }
    }

    private func enrollLaptop(as remote: String, through name: String) async throws {
        let token = try await administer(name, "trust", "add", "laptop", "--admin").line
        let added = try await onLaptop(["remote", "add", remote, token])
        guard added.exitCode == 0 else { throw TestFailure("remote add: \(added.transcript)") }
    }

    // MARK: Network faults

    private func withFilter(on machine: Int, _ rules: [String], _ body: () async throws -> Void) async throws {
        try await network.filterInput(of: machine, rules: rules)
        try await body()
        try await network.removeFilter(of: machine)
    }

    /// Sends the laptop's connections through a relay on the member's machine.
    private func withLostResponses(from member: Process, _ body: () async throws -> Void) async throws {
        let log = path("relay\(started.count).log")
        let host = network.address(member.machine)
        let relay = try await network.start(
            member.machine, program: "python3", ["-c", LossyRelay.script, host, "\(Self.port + 1)", "\(Self.port)"],
            log: log)
        started.append(relay)
        _ = try await eventually("the relay listens") { Files.text(log).contains("listening") ? true : nil }
        try await network.redirect(on: member.machine, from: Self.laptop, port: Self.port, to: Self.port + 1)
        try await body()
        try await network.removeFilter(of: member.machine)
        try await relay.end(by: .kill)
    }
}
