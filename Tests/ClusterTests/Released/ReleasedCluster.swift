import FoundationEssentials
import JOSE
import Subprocess

/// A cluster whose data was written by a released binary, and which any build can run. Members use their original
/// addresses, and their clocks are set to about the time when they were stopped. `withReleasedCluster` creates and
/// stops it.
actor ReleasedCluster {
    nonisolated let directory: String
    nonisolated let release: Release
    /// The voters.
    nonisolated let members: [Member]
    nonisolated let verifiers: [Member]
    /// Environment variables that set the clock of every process in this cluster.
    nonisolated let time: [String: String?]
    private nonisolated let network: Network
    private var servers: [String: Server] = [:]

    init(_ release: Release) async throws {
        self.release = release
        directory = "/tmp/credence-test-\(UInt32.random(in: .min ... .max))"
        try FileManager.default.createDirectory(
            atPath: directory, withIntermediateDirectories: false, attributes: [.posixPermissions: 0o700])
        do {
            let unpacked = try await Command.run(
                "tar", ["-xzf", "\(release.fixtures)/cluster.tar.gz", "-C", directory])
            guard unpacked.exitCode == 0 else { throw TestFailure(unpacked.transcript) }
            members = try Self.members(in: directory)
            verifiers = try Self.verifiers(in: directory)
            time = try await Self.time(in: directory)
            network = try await Network(log: "\(directory)/network")
        } catch {
            try? FileManager.default.removeItem(atPath: directory)
            throw error
        }
    }

    /// The path of the released binary. Decompressing it takes seconds, so it is kept next to the test binary.
    nonisolated func releasedBinary() async throws -> String {
        let script = """
            set -e
            if [ ! "$1" -nt "$0" ] || [ ! -x "$1" ]; then xz -dc "$0" >"$1.$$"; chmod 755 "$1.$$"; mv "$1.$$" "$1"; fi
            """
        let kept = "\(Binary.folderOfTests)/credence-\(release.commit)"
        let unpacked = try await Command.run("bash", ["-c", script, release.compressedBinary, kept])
        guard unpacked.exitCode == 0 else { throw TestFailure(unpacked.transcript) }
        return kept
    }

    /// A verifier has no address in the cluster, so any free loopback port will do.
    private static func verifiers(in directory: String) throws -> [Member] {
        try (expected("members", in: directory).arrayValue ?? []).filter { $0["verifier"] == true }.enumerated().map {
            Member(name: $1["server_name"]?.stringValue ?? "", port: 18_460 + $0, directory: directory)
        }
    }

    private static func members(in directory: String) throws -> [Member] {
        try (expected("members", in: directory).arrayValue ?? []).filter { $0["verifier"] != true }.map { entry in
            guard let name = entry["server_name"]?.stringValue,
                let port = entry["url"]?.stringValue?.split(separator: ":").last.flatMap({ Int($0) })
            else { throw TestFailure("expected.members.json names no member: \(entry.encodedString)") }
            return Member(name: name, port: port, directory: directory)
        }
    }

    /// The response that the released binary gave for the named list.
    nonisolated func expected(_ name: String) throws -> JSON { try Self.expected(name, in: directory) }

    private static func expected(_ name: String, in directory: String) throws -> JSON {
        try JSON(parsing: String(decoding: Files.bytes("\(directory)/expected.\(name).json"), as: UTF8.self))
    }

    /// Reads a fixture token. Each token is stored in its own file.
    nonisolated func token(_ name: String) -> String {
        Files.text("\(directory)/\(name)").trimmingSuffix(while: \.isNewline).description
    }

    /// Environment variables that set the clock to one minute after the last audit log entry.
    private static func time(in directory: String) async throws -> [String: String?] {
        let last = try expected("audit", in: directory).arrayValue?.last?["time"]?.stringValue ?? ""
        let seconds = try await Command.run("sh", ["-c", #"echo $(($(date -d "$0" +%s) + 60 - $(date +%s)))"#, last])
        guard seconds.exitCode == 0 else { throw TestFailure(seconds.transcript) }
        return ["LD_PRELOAD": Files.fakeTime, "FAKETIME": seconds.line, "FAKETIME_DONT_FAKE_MONOTONIC": "1"]
    }

    // MARK: - Processes

    nonisolated var keystoreArguments: [String] { ["--keystore-passphrase-file", "\(directory)/passphrase"] }

    func start(_ member: Member, arguments: [String] = [], binary: String = Binary.path) async throws {
        try await launch(member, arguments: arguments, binary: binary)
        try await awaitReady(member)
    }

    func startAll(binary: String = Binary.path) async throws {
        for member in members + verifiers { try await launch(member, binary: binary) }
        for member in members + verifiers { try await awaitReady(member) }
    }

    /// Stops all members and starts the voters at a later time. Returns the environment for a command at that time.
    func restartVoters(daysLater days: Int) async throws -> [String: String?] {
        for server in exchange(&servers, with: [:]).values { _ = try await server.end(by: .kill) }
        let offset = (Int((time["FAKETIME"] ?? nil) ?? "") ?? 0) + days * 86_400
        let later = time.merging(["FAKETIME": offset < 0 ? "\(offset)" : "+\(offset)"]) { $1 }
        for member in members { try await launch(member, clock: later) }
        for member in members { try await awaitReady(member) }
        return later
    }

    func launch(
        _ member: Member, arguments: [String] = [], binary: String = Binary.path, clock: [String: String?]? = nil
    ) async throws {
        let arguments = arguments + (verifiers.contains(member) ? ["--listen-loopback", "\(member.port)"] : [])
        let serve = network.entering(
            [binary] + member.serveArguments(keystoreArguments + TestCluster.reserveArguments + arguments))
        servers[member.name] = try await Server.start(
            Array(serve.dropFirst()), log: member.log, binary: serve[0], environment: clock ?? time)
    }

    func awaitReady(_ member: Member) async throws {
        do {
            _ = try await eventually("\(member.name) is ready") {
                guard isRunning(member) else { throw TestFailure("\(member.name) ended before it was ready") }
                return try await member.isReady() ? true : nil
            }
        } catch {
            throw TestFailure("\(error)\n\(Files.tail(member.log))")
        }
    }

    func isRunning(_ member: Member) -> Bool { servers[member.name]?.isRunning == true }

    @discardableResult
    func end(_ member: Member) async throws -> TerminationStatus {
        guard let server = servers.removeValue(forKey: member.name) else {
            throw TestFailure("\(member.name) does not run")
        }
        return try await server.end(by: .terminate)
    }

    /// Runs a command with this cluster's clock and network.
    nonisolated func run(
        _ arguments: [String], binary: String = Binary.path, environment: [String: String?] = [:], input: String = ""
    ) async throws -> Command {
        let command = network.entering([binary] + arguments)
        return try await Command.run(
            command[0], Array(command.dropFirst()), environment: time.merging(environment) { $1 }, input: input)
    }

    /// Runs a CLI command against a member's Unix socket.
    nonisolated func operate(_ member: Member, _ arguments: [String], binary: String = Binary.path) async throws
        -> Command
    {
        try await run(
            arguments, binary: binary,
            environment: ["CREDENCE_ADDRESS": "unix:\(member.socket)", "CREDENCE_TOKEN": nil])
    }

    func endAll() async {
        for server in servers.values { _ = try? await server.end(by: .kill) }
        servers = [:]
        await network.end()
        if ProcessInfo.processInfo.environment["CREDENCE_KEEP_TEST_DATA"] == nil {
            try? FileManager.default.removeItem(atPath: directory)
        }
    }
}

extension ReleasedCluster {
    /// A separate network namespace, because the members' addresses are fixed and may already be in use. Only root can
    /// create one. Other users share the machine's loopback interface.
    private struct Network: Sendable {
        private let keeper: Server?

        init(log: String) async throws {
            guard try await Command.run("id", ["-u"]).line == "0" else {
                keeper = nil
                return
            }
            let keeper = try await Server.start(
                ["--net", "sh", "-c", "ip link set lo up && echo up && exec sleep infinity"], log: log,
                binary: "unshare")
            self.keeper = keeper
            _ = try await eventually("the network is there") {
                guard keeper.isRunning else { throw TestFailure("no network: \(Files.text(log))") }
                return Files.text(log).contains("up") ? true : nil
            }
        }

        func entering(_ command: [String]) -> [String] {
            keeper.map { ["nsenter", "--net=/proc/\($0.processID)/ns/net"] + command } ?? command
        }

        func end() async { _ = try? await keeper?.end(by: .kill) }
    }
}

func withReleasedCluster(_ release: Release, _ body: (ReleasedCluster) async throws -> Void) async throws {
    let cluster = try await ReleasedCluster(release)
    do {
        try await body(cluster)
    } catch {
        await cluster.endAll()
        throw error
    }
    await cluster.endAll()
}

extension Member {
    func featureLevel() async throws -> Int64 {
        try await callLocally("GET", "/1.0/cluster/status").metadata["feature_level"]?.integerValue ?? 0
    }

    /// One field of every element of a paged list.
    func allValues(of field: String, at path: String) async throws -> Set<String> {
        var values: Set<String> = []
        var after = ""
        while true {
            let page =
                try await callLocally("GET", "\(path)?limit=5000&consistency=linearizable\(after)").metadata.arrayValue
                ?? []
            values.formUnion(page.compactMap { $0[field]?.stringValue })
            guard page.count == 5000, let last = page.last?["id"]?.stringValue else { return values }
            after = "&after=\(last)"
        }
    }
}
