import Foundation

/// Slows the members' disks with a preloaded library, and their network with a relay in front of each. It needs no netem.
/// The library also stands in for DNS, and wakes the members late.
final class Delays {
    private static let sources: String = URL(filePath: #filePath).deletingPathExtension().path
    private let directory: String
    private var relays: [String: Process] = [:]

    init(directory: String) throws {
        self.directory = directory
        try Shell.run([
            "clang", "-shared", "-fPIC", "-o", "\(directory)/slow_sync.so", "\(Self.sources)/slow_sync.c",
            "\(Self.sources)/names.c", "\(Self.sources)/late_wake.c",
        ])
        try setRoundTrip(milliseconds: 0)
    }

    func environment(of slot: Int) -> [String: String] {
        [
            "LD_PRELOAD": "\(directory)/slow_sync.so", "SYNC_DELAY_FILE": "\(directory)/sync-\(slot)",
            "DNS_FAULT_FILE": "\(directory)/dns-fault", "WAKE_DELAY_FILE": "\(directory)/wake-\(slot)",
        ]
    }

    /// Returns the address that the member must advertise.
    func relay(to address: String, in namespace: String?) throws -> String {
        let parts: [String] = address.split(separator: ":").map(String.init)
        let port = String((Int(parts[1]) ?? 0) + 1_000)
        if relays[address] == nil {
            let command: [String] = [
                "python3", "\(Self.sources)/relay.py", parts[0], port, parts[1], "\(directory)/round-trip",
            ]
            let entering: [String] = namespace.map { ["ip", "netns", "exec", $0] } ?? []
            relays[address] = try Process.run(URL(filePath: "/usr/bin/env"), arguments: entering + command)
            let probe: String = "until exec 3<>/dev/tcp/\(parts[0])/\(port); do sleep 0.1; done"
            try Shell.run(entering + ["timeout", "120", "bash", "-c", probe])
        }
        return "\(parts[0]).chaos.test:\(port)"
    }

    func setSync(milliseconds: Int, of slots: [Int]) throws {
        for slot in slots { try write(milliseconds, to: "sync-\(slot)") }
    }

    func setWake(milliseconds: Int, of slots: [Int]) throws {
        for slot in slots { try write(milliseconds, to: "wake-\(slot)") }
    }

    func setRoundTrip(milliseconds: Int) throws { try write(milliseconds, to: "round-trip") }

    func breakDNS() throws { try write(1, to: "dns-fault") }

    func repairDNS() { try? FileManager.default.removeItem(atPath: "\(directory)/dns-fault") }

    func end() { for relay in relays.values where relay.isRunning { kill(relay.processIdentifier, SIGKILL) } }

    private func write(_ number: Int, to name: String) throws {
        try Data("\(number)".utf8).write(to: URL(filePath: "\(directory)/\(name)"), options: .atomic)
    }
}
