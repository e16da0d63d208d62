import FoundationEssentials

/// Machines in network namespaces, connected by a bridge in another namespace. No route leads out of them.
struct MachineNetwork {
    let directory = "/tmp/credence-test-\(UInt32.random(in: .min ... .max))"
    private let prefix = "cf\(UInt32.random(in: .min ... .max))"
    private let count: Int

    static var canBeMade: Bool {
        get async { (try? await with(machines: 1) { _ in }) != nil }
    }

    static var supportsFirewalls: Bool {
        get async { (try? await with(machines: 1) { try await $0.filterInput(of: 0, rules: ["drop"]) }) != nil }
    }

    static func with<Value>(machines: Int, _ body: (MachineNetwork) async throws -> Value) async throws -> Value {
        let network = try await MachineNetwork(machines: machines)
        do {
            let value = try await body(network)
            await network.remove()
            return value
        } catch {
            await network.remove()
            throw error
        }
    }

    init(machines: Int) async throws {
        count = machines
        try Files.makeDirectory(directory)
        do {
            try await ip("netns", "add", hub)
            try await ip("-n", hub, "link", "add", "br0", "type", "bridge")
            try await ip("-n", hub, "link", "set", "br0", "up")
            for number in 0..<machines { try await add(number) }
        } catch {
            await remove()
            throw error
        }
    }

    static func address(_ number: Int) -> String { "10.78.0.\(number + 1)" }
    /// A name that no machine can resolve.
    static func hostName(_ number: Int) -> String { "host\(number + 1).invalid" }
    func address(_ number: Int) -> String { Self.address(number) }

    func run(_ number: Int, _ arguments: String...) async throws -> Command {
        try await run(number, arguments)
    }

    func run(_ number: Int, _ arguments: [String], environment: [String: String?] = [:]) async throws -> Command {
        try await Command.run("ip", launcher(number) + arguments, environment: environment, input: "")
    }

    func serve(_ number: Int, _ arguments: String...) async throws -> Server {
        try await start(number, ["serve"] + arguments, log: "\(directory)/machine\(number).log")
    }

    func start(
        _ number: Int, program: String = Binary.path, _ arguments: [String], log: String,
        environment: [String: String?] = [:]
    ) async throws -> Server {
        try await Server.start(launcher(number, program) + arguments, log: log, binary: "ip", environment: environment)
    }

    /// Applies nftables rules to the packets that the machine receives from other machines.
    func filterInput(of number: Int, rules: [String]) async throws {
        let chain = ["type filter hook input priority 0", "iifname lo accept"] + rules
        let table = "table inet test { chain input { \(chain.joined(separator: "; ")); }; }"
        try await ip("netns", "exec", space(number), "nft", table)
    }

    /// Sends the connections from one machine to another port of this one.
    func redirect(on number: Int, from source: Int, port: Int, to newPort: Int) async throws {
        let rule = "ip saddr \(address(source)) tcp dport \(port) redirect to :\(newPort)"
        let table = "table inet test { chain redirection { type nat hook prerouting priority -100; \(rule); }; }"
        try await ip("netns", "exec", space(number), "nft", table)
    }

    /// Undoes `filterInput` and `redirect`.
    func removeFilter(of number: Int) async throws {
        try await ip("netns", "exec", space(number), "nft", "delete table inet test")
    }

    func remove() async {
        // A cancelled task cannot run commands, and a new task does not inherit the cancellation.
        await Task {
            for space in (0..<count).map(space) + [hub] { _ = try? await Command.run("ip", ["netns", "del", space]) }
        }.value
        let keepsData = ProcessInfo.processInfo.environment["CREDENCE_KEEP_TEST_DATA"] != nil
        if !keepsData { try? Files.remove(directory) }
    }

    private var hub: String { "\(prefix)h" }
    private func space(_ number: Int) -> String { "\(prefix)m\(number)" }

    /// The arguments of `ip` that run the program with the machine's network and host name, in the same process.
    private func launcher(_ number: Int, _ program: String = Binary.path) -> [String] {
        let setHostName = ["unshare", "--uts", "sh", "-c", #"hostname "$0" && exec "$@""#, Self.hostName(number)]
        return ["netns", "exec", space(number)] + setHostName + [program]
    }

    private func add(_ number: Int) async throws {
        try await ip("netns", "add", space(number))
        try await ip("-n", space(number), "link", "set", "lo", "up")
        try await ip(
            "-n", hub, "link", "add", "p\(number)", "type", "veth", "peer", "name", "eth0", "netns", space(number))
        try await ip("-n", hub, "link", "set", "p\(number)", "master", "br0", "up")
        try await ip("-n", space(number), "addr", "add", "\(address(number))/24", "dev", "eth0")
        try await ip("-n", space(number), "link", "set", "eth0", "up")
    }

    private func ip(_ arguments: String...) async throws {
        let done = try await Command.run("ip", arguments)
        guard done.exitCode == 0 else {
            throw TestFailure("ip \(arguments.joined(separator: " ")): \(done.transcript)")
        }
    }
}
