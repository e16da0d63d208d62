import Foundation
import JOSE

/// Real members: their processes, their directories, their network. Of one thread; clients know only the sockets.
final class Fleet {
    let binary: String
    let directory: String
    private(set) var network: TestNetwork?
    private(set) var names: [String] = []
    private(set) var verifiers: [Int] = []
    /// An ephemeral verifier joins at every start.
    private var verifierTokens: [Int: String] = [:]
    private var processes: [Int: Process] = [:]
    private(set) var mounts: [String] = []
    private var onBtrfs: [Int] = []
    /// Whether each member's wall clock can be moved while it runs.
    var movesClocks = false
    /// Of members whose log nobody reads.
    private var unread: [Int: Pipe] = [:]
    /// Members whose process ended although nobody here ended it, and how.
    private(set) var unexpectedExits: [String] = []
    var delays: Delays?
    static let fakeTime = ["/usr/lib/x86_64-linux-gnu", "/usr/lib/aarch64-linux-gnu", "/usr/lib64", "/usr/lib"]
        .map { "\($0)/faketime/libfaketime.so.1" }.first(where: FileManager.default.fileExists) ?? ""

    init(binary: String, directory: String, network: TestNetwork?) throws {
        self.binary = binary
        self.directory = directory
        self.network = network
        try FileManager.default.createDirectory(atPath: directory, withIntermediateDirectories: true)
    }

    func data(_ slot: Int) -> String { "\(directory)/\(names[slot])" }
    func socket(_ slot: Int) -> String { "\(data(slot))/credence.sock" }
    var sockets: [String] { names.indices.map(socket) }
    func log(_ slot: Int) -> String { "\(directory)/\(names[slot]).log" }
    func client(_ slot: Int) -> UnixHTTPClient { UnixHTTPClient(socket: socket(slot)) }

    func move(_ slot: Int) throws { try network?.move(slot) }

    func address(_ slot: Int) -> String {
        network.map { "\($0.address(slot)):8443" } ?? "127.0.0.1:\(28_500 + slot + Int(getpid() % 50) * 10)"
    }

    // MARK: - Making

    /// - Parameter hasSmallDisk: the member's directory is a file system of its own, so that it can be filled.
    func add(hasSmallDisk: Bool = false, arguments: [String] = []) throws {
        let slot = names.count
        names.append("m\(slot + 1)")
        if hasSmallDisk {
            if try SmallDisk.mount(at: data(slot), SmallDisk.allCases[slot % SmallDisk.allCases.count]) == .btrfs { onBtrfs.append(slot) }
            mounts.append(data(slot))
        }
        guard slot > 0 else {
            try start(slot, arguments: ["--save-token", "\(directory)/admin.token"] + arguments)
            return try awaitReady(slot)
        }
        let token = try operate(0, "cluster", "add", names[slot]).trimmingCharacters(in: .whitespacesAndNewlines)
        try start(slot, arguments: ["--join", token] + arguments)
        try awaitReady(slot)
    }

    func addVerifier(isEphemeral: Bool, hasSmallDisk: Bool) throws {
        let slot = names.count
        names.append(isEphemeral ? "ephemeral" : "permanent")
        verifiers.append(slot)
        if hasSmallDisk {
            _ = try SmallDisk.mount(at: data(slot), .tmpfs)
            mounts.append(data(slot))
        }
        let token: String =
            isEphemeral
            ? try operate(0, "cluster", "add", names[slot], "--verifier", "--ephemeral")
            : try operate(0, "cluster", "add", names[slot], "--verifier")
        verifierTokens[slot] = token.trimmingCharacters(in: .whitespacesAndNewlines)
        try start(slot)
        try awaitReady(slot)
    }

    /// Joins one more and does not wait for it.
    func addWithoutWaiting() throws {
        names.append("m\(names.count + 1)")
        let slot = names.count - 1
        let token = try operate(0, "cluster", "add", names[slot]).trimmingCharacters(in: .whitespacesAndNewlines)
        try start(slot, arguments: ["--join", token])
    }

    /// The command line, against this member.
    func operate(_ slot: Int, _ arguments: String...) throws -> String {
        let process = Process(), output = Pipe()
        process.executableURL = URL(filePath: binary)
        process.arguments = arguments
        process.environment = ProcessInfo.processInfo.environment.merging(["CREDENCE_ADDRESS": "unix:\(socket(slot))"]) { $1 }
        process.standardOutput = output
        process.standardError = FileHandle.nullDevice
        try process.run()
        let text = String(decoding: output.fileHandleForReading.readDataToEndOfFile(), as: UTF8.self)
        process.waitUntilExit()
        guard process.terminationStatus == 0 else { throw ChaosError(description: "\(arguments) on \(names[slot]) failed: \(text)") }
        return text
    }

    private func clock(_ slot: Int) -> String { "\(directory)/\(names[slot]).clock" }

    /// - Parameter offset: in seconds.
    func setClock(of slot: Int, to offset: Int) throws {
        try Data("\(offset < 0 ? "" : "+")\(offset)\n".utf8).write(to: URL(filePath: clock(slot)), options: .atomic)
    }

    /// - Parameter isLogRead: false: what it says goes into a pipe that is full soon.
    func start(_ slot: Int, arguments: [String] = [], isLogRead: Bool = true) throws {
        var command = ["serve", "--data", data(slot), "--encrypt-keystore", "false"]
        if let token = verifierTokens[slot] {
            command += ["--join", token, "--listen-loopback", String(address(slot).split(separator: ":")[1])]
        } else {
            let advertised: String = try delays?.relay(to: address(slot), in: network?.namespace(slot)) ?? address(slot)
            command += ["--name", names[slot], "--listen", address(slot), "--advertise", advertised]
        }
        command = [binary] + command + arguments
        if let network { command = ["ip", "netns", "exec", network.namespace(slot)] + command }
        let process = Process()
        process.executableURL = URL(filePath: "/usr/bin/env")
        process.arguments = command
        var environment = ProcessInfo.processInfo.environment
        if movesClocks {
            if !FileManager.default.fileExists(atPath: clock(slot)) { try setClock(of: slot, to: 0) }
            // The wall clock alone: the promise rests on the clock since boot.
            environment.merge(
                ["LD_PRELOAD": Self.fakeTime, "FAKETIME_TIMESTAMP_FILE": clock(slot), "FAKETIME_NO_CACHE": "1", "FAKETIME_DONT_FAKE_MONOTONIC": "1"]
            ) { $1 }
        }
        process.environment = environment.merging(delays?.environment(of: slot) ?? [:]) { $1 }
        if !FileManager.default.fileExists(atPath: log(slot)) { _ = FileManager.default.createFile(atPath: log(slot), contents: nil) }
        let file = try FileHandle(forWritingTo: URL(filePath: log(slot)))
        try file.seekToEnd()
        process.standardOutput = file
        unread[slot] = isLogRead ? nil : Pipe()
        if let pipe = unread[slot] { process.standardError = pipe } else { process.standardError = file }
        process.standardInput = FileHandle.nullDevice
        try process.run()
        processes[slot] = process
    }

    // MARK: - Ending

    func isRunning(_ slot: Int) -> Bool { processes[slot]?.isRunning ?? false }

    /// Lets it open no more than what it has open already; or as usual again.
    func limitDescriptors(of slot: Int, isOn: Bool) throws {
        guard let process = processes[slot], process.isRunning else { return }
        let open = try FileManager.default.contentsOfDirectory(atPath: "/proc/\(process.processIdentifier)/fd").count
        try Shell.run("prlimit --pid \(process.processIdentifier) --nofile=\(isOn ? open : 4_096):", checked: false)
    }

    func signal(_ slot: Int, _ number: Int32) {
        if let process = processes[slot], process.isRunning { kill(process.processIdentifier, number) }
    }

    func end(_ slot: Int, by number: Int32) {
        noteUnexpectedExit(of: slot)
        signal(slot, number)
        processes[slot]?.waitUntilExit()
        processes[slot] = nil
    }

    /// A process that is still known here was not ended here.
    func noteUnexpectedExit(of slot: Int) {
        guard let process = processes[slot], !process.isRunning else { return }
        let how = process.terminationReason == .uncaughtSignal ? "signal" : "status"
        let account = "\(names[slot]) ended by itself, \(how) \(process.terminationStatus): \(lastLine(slot)); see \(log(slot))"
        if hasEndedForLostWrite(slot) { Report.say("as it must after a failed fsync, \(account)") } else { unexpectedExits.append(account) }
        processes[slot] = nil
    }

    private func lastLine(_ slot: Int) -> Substring {
        (try? String(contentsOfFile: log(slot), encoding: .utf8))?.split(separator: "\n").last ?? ""
    }

    /// A full btrfs now and then drops a write that it had taken, and says so at the fsync. Only a restart is safe then.
    private func hasEndedForLostWrite(_ slot: Int) -> Bool {
        guard onBtrfs.contains(slot), let process = processes[slot], !process.isRunning else { return false }
        return process.terminationStatus == 1 && lastLine(slot).hasPrefix("Error: no space left to sync data already written")
    }

    /// As systemd would.
    private func restartAfterLostWrites() throws {
        for slot in onBtrfs where hasEndedForLostWrite(slot) {
            noteUnexpectedExit(of: slot)
            try start(slot)
        }
    }

    /// All at the same moment, so that the last ones do not go on without the first.
    func endAll() {
        let slots = Array(processes.keys)
        for slot in slots { noteUnexpectedExit(of: slot) }
        for slot in slots { signal(slot, SIGTERM) }
        for slot in slots { processes.removeValue(forKey: slot)?.waitUntilExit() }
    }

    func remove(keepingFiles: Bool) {
        for slot in Array(processes.keys) {
            signal(slot, SIGCONT)
            end(slot, by: SIGKILL)
        }
        delays?.end()
        network?.remove()
        for mount in mounts {
            _ = try? Shell.run("umount \(mount)", checked: false)
            try? FileManager.default.removeItem(atPath: "\(mount).image")
        }
        if !keepingFiles { try? FileManager.default.removeItem(atPath: directory) }
    }

    // MARK: - Asking

    /// Of the state on disk, in bytes.
    func size(_ slot: Int) -> Int {
        (try? FileManager.default.attributesOfItem(atPath: "\(data(slot))/state.db")[.size] as? Int) ?? 0
    }

    func isReady(_ slot: Int) -> Bool { client(slot).call("GET", "/readyz", seconds: 1)?.status == 200 }

    func awaitReady(_ slot: Int, seconds: Double = 120) throws {
        let deadline = Clock.now() + UInt64(seconds * 1e9)
        while Clock.now() < deadline {
            if isReady(slot) { return }
            try restartAfterLostWrites()
            guard isRunning(slot) || hasEndedForLostWrite(slot) else { throw ChaosError(description: "\(names[slot]) ended; see \(log(slot))") }
            Clock.pause(seconds: 0.02)
        }
        throw ChaosError(description: "\(names[slot]) is not ready after \(seconds) s; see \(log(slot))")
    }

    /// Ready, and by a state that was proven current after `moment`. A member that was cut off for less than
    /// max_staleness never stopped being ready, and may yet become stale before its links are up again.
    func awaitProof(_ slot: Int, since moment: UInt64) throws {
        try awaitReady(slot)
        let deadline = Clock.now() + 120_000_000_000
        while Clock.now() < deadline {
            try restartAfterLostWrites()
            let asked = Clock.now()
            let answer = client(slot).call("POST", "/1.0/tokens/verify", ["token": "none"], seconds: 1)?.metadata
            if let age = answer?["age_ms"]?.integerValue, asked > moment + UInt64(clamping: age + 1) * 1_000_000 { return }
            Clock.pause(seconds: 0.02)
        }
        throw ChaosError(description: "\(names[slot]) could not prove its state current within 120 s; see \(log(slot))")
    }

    /// As the first member that answers sees it.
    func leader(askedOf slots: [Int]) -> Int? {
        for slot in slots {
            let members = client(slot).call("GET", "/1.0/cluster/status", seconds: 1)?.metadata["members"]?.arrayValue ?? []
            let name = members.first { $0["leader"]?.boolValue == true }?["name"]?.stringValue
            if let name, let found = names.firstIndex(of: name) { return found }
        }
        return nil
    }

    /// nil from one that does not answer.
    func appliedIndex(_ slot: Int) -> Int64? {
        client(slot).call("GET", "/1.0/cluster/status", seconds: 5)?.metadata["applied_index"]?.integerValue
    }

    /// Nothing is being written any more: everybody gets to the same place in the log.
    func awaitEqualIndexes(seconds: Double = 60) throws {
        let deadline = Clock.now() + UInt64(seconds * 1e9)
        while true {
            let indexes = names.indices.map(appliedIndex)
            if Set(indexes).count == 1, indexes[0] != nil { return }
            guard Clock.now() < deadline else {
                throw ChaosError(description: "after \(Int(seconds)) s members are still at \(indexes.map { $0 ?? -1 })")
            }
            Clock.pause(seconds: 0.1)
        }
    }

    func voters(askedOf slot: Int) -> Int {
        let members = client(slot).call("GET", "/1.0/cluster/status", seconds: 1)?.metadata["members"]?.arrayValue ?? []
        return members.count { $0["role"]?.stringValue == "voter" }
    }
}
