import Subprocess

/// Makes a change through each remote after every step of a plan.
///
/// A change must reach no other cluster, and may succeed only if it has reached its own. It must succeed if that cluster runs
/// at the address with which the remote was added.
final class MixUpJudge {
    private typealias Cluster = MixUpPlan.Cluster

    private static let laptop = 0
    private static let homes: [Cluster: Int] = [.staging: 1, .production: 2]

    private let network: MachineNetwork
    private var directories: [Cluster: String] = [:]
    private var running: [Cluster: (machine: Int, server: Server)] = [:]
    private var violations: [String] = []

    private init(in network: MachineNetwork) { self.network = network }

    static func violations(of plan: MixUpPlan) async throws -> [String] {
        try await MachineNetwork.with(machines: MixUpPlan.machines.count + 1) { network in
            let judge = MixUpJudge(in: network)
            do {
                try await judge.run(plan)
            } catch {
                judge.violations.append("the judge could not finish: \(error)")
            }
            for cluster in Cluster.allCases { try await judge.stop(cluster) }
            return judge.violations
        }
    }

    private func run(_ plan: MixUpPlan) async throws {
        let request = """
            req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 300 -subj /CN=company \
            -addext subjectAltName=DNS:*.company.example -addext basicConstraints=CA:FALSE \
            -keyout \(path("shared.key")) -out \(path("shared.crt"))
            """
        _ = try await Command.run("openssl", request.split(separator: " ").map(String.init))
        for (cluster, machine) in Self.homes {
            directories[cluster] = path(cluster.rawValue)
            try await start(cluster, on: machine)
            if plan.startsWithSharedCertificate { try await setCertificate(of: cluster, isShared: true) }
            let token = try await enrollmentToken(of: cluster)
            let added = try await onLaptop("remote", "add", cluster.rawValue, token)
            guard added.exitCode == 0 else { throw TestFailure("remote add: \(added.transcript)") }
        }
        try await saveBackup()
        for (number, step) in plan.steps.enumerated() {
            try await perform(step, number: number)
            for cluster in [Cluster.staging, .production] { try await change(cluster, number: number) }
        }
    }

    private func change(_ cluster: Cluster, number: Int) async throws {
        let role = "\(cluster.rawValue)\(number)"
        let command = try await onLaptop("role", "create", role, "--allow", "audit", "--remote", cluster.rawValue)
        var reached: [Cluster] = []
        for other in running.keys where try await administer(other, "role", "list").output.contains(role) {
            reached.append(other)
        }
        let isAtHome = running[cluster]?.machine == Self.homes[cluster]
        let isCorrect = command.exitCode == 0 ? reached == [cluster] : reached.isEmpty && !isAtHome
        if !isCorrect { violations.append("step \(number): \(role) reached \(reached): \(command.transcript)") }
    }

    private func perform(_ step: MixUpPlan.Step, number: Int) async throws {
        switch step {
        case .move(let cluster, let machine):
            guard directories[cluster] != nil else {
                return try await perform(.createCopy(machine: machine), number: number)
            }
            try await move(cluster, to: machine)
        case .stop(let cluster): try await stop(cluster)
        case .setCertificate(let cluster, let isShared):
            if running[cluster] != nil { try await setCertificate(of: cluster, isShared: isShared) }
        case .restore(let machine): try await restore(.production, on: machine, number: number)
        case .createCopy(let machine): try await restore(.copy, on: machine, number: number)
        }
    }

    private func restore(_ cluster: Cluster, on machine: Int, number: Int) async throws {
        if running[.production] != nil { try await saveBackup() }
        directories[cluster] = path("restored\(number)")
        var arguments = ["snapshot", "restore", path("backup"), "--yes"] + options(of: cluster, on: machine)
        if cluster == .copy { arguments.append("--test-copy") }
        try await move(cluster, to: machine) {
            let restored = try await network.run(machine, arguments)
            guard restored.exitCode == 0 else { throw TestFailure(restored.transcript) }
        }
    }

    private func move(_ cluster: Cluster, to machine: Int, whileStopped: () async throws -> Void = {}) async throws {
        let freed = running[cluster]?.machine
        try await stop(cluster)
        let displaced = running.first { $0.value.machine == machine }?.key
        if let displaced { try await stop(displaced) }
        try await whileStopped()
        try await start(cluster, on: machine)
        if let displaced, let freed { try await start(displaced, on: freed) }
    }

    // MARK: Commands

    private func path(_ name: String) -> String { "\(network.directory)/\(name)" }

    private func options(of cluster: Cluster, on machine: Int) -> [String] {
        [
            "--data", directories[cluster] ?? "", "--name", "m1", "--advertise", "\(network.address(machine)):8443",
            "--encrypt-keystore", "false",
        ]
    }

    private func start(_ cluster: Cluster, on machine: Int) async throws {
        let arguments = ["serve", "--listen", "\(network.address(machine)):8443", "--disk-reserve", "0"]
        let log = path("\(cluster.rawValue).log")
        running[cluster] = (
            machine, try await network.start(machine, arguments + options(of: cluster, on: machine), log: log)
        )
        try await administer(cluster, "member", "ready")
    }

    private func stop(_ cluster: Cluster) async throws {
        _ = try await running.removeValue(forKey: cluster)?.server.end(by: .kill)
    }

    private func setCertificate(of cluster: Cluster, isShared: Bool) async throws {
        guard isShared else {
            _ = try await administer(cluster, "cluster", "update-certificate", "--reset")
            return
        }
        try await administer(cluster, "cluster", "update-certificate", path("shared.crt"), path("shared.key"))
    }

    /// The judge also runs against the previous release, in which a certificate is an administrator by default.
    private func enrollmentToken(of cluster: Cluster) async throws -> String {
        let hasOption = try await Command.run(Binary.path, ["trust", "add", "--help"]).output.contains("--admin")
        guard hasOption else { return try await administer(cluster, "trust", "add", "laptop").line }
        return try await administer(cluster, "trust", "add", "laptop", "--admin").line
    }

    private func saveBackup() async throws {
        try await administer(.production, "snapshot", "save", path("backup"), "--key-in-clear", "--force")
    }

    private func onLaptop(_ arguments: String...) async throws -> Command {
        try await network.run(Self.laptop, arguments, environment: ["CREDENCE_CONFIG_DIR": path("laptop")])
    }

    /// Runs a command on the Unix socket of a cluster's member, and repeats it until it succeeds.
    @discardableResult private func administer(_ cluster: Cluster, _ arguments: String...) async throws -> Command {
        let words = arguments + ["--data", directories[cluster] ?? ""]
        return try await eventually("\(words) succeeds", within: .seconds(90)) {
            let command = try await Command.run(Binary.path, words)
            return command.exitCode == 0 ? command : nil
        }
    }
}
