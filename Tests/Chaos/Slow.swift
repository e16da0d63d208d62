import ArgumentParser
import Foundation

struct Slow: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        abstract:
            "Checks the manual's table of faults on three voters and both kinds of verifier, during continuous writes."
    )

    private static let voters: [Int] = [0, 1, 2]

    @OptionGroup var common: CommonOptions
    @Option(help: "The duration of each fault. The default outlasts the timer that removes ephemeral verifiers.")
    var seconds: Int = 40

    func run() throws {
        try common.require((10...3_600).contains(seconds), "--seconds must be between 10 and 3600")
        try common.require(common.members == Self.voters.count, "--members must be 3")
        let isRoot: Bool = getuid() == 0
        try common.withFleet(hasSmallDisks: isRoot, hasDelays: true) { fleet in
            guard let delays: Delays = fleet.delays else { return false }
            for isEphemeral in [false, true] { try fleet.addVerifier(isEphemeral: isEphemeral, hasSmallDisk: isRoot) }
            let meter = try RejectionMeter(fleet)
            var rows: [(String, String)] = []
            var broken: [String] = []
            for fault in AvailabilityFault.allCases {
                guard !fault.needsRoot || fleet.network != nil else {
                    Report.say("SKIPPED: \(fault.rawValue); it requires root and network namespaces")
                    continue
                }
                Report.say(fault.rawValue)
                let result: Result = try inject(fault, fleet, delays, meter)
                rows.append(("committed writes: \(fault.rawValue)", result.writesByVoter))
                if !result.keepsPromise { broken.append(fault.rawValue) }
            }
            Report.show([("members", fleet.names.joined(separator: ", "))] + meter.rows + rows, asJSON: common.json)
            for fault in broken { Report.say("FAILED: the result differs from the manual: \(fault)") }
            for exit in fleet.unexpectedExits { Report.say("FAILED: \(exit)") }
            return broken.isEmpty && fleet.unexpectedExits.isEmpty
        }
    }

    private struct Result {
        let promise: AvailabilityFault.Promise
        let running: [Int]
        let rejecting: Set<Int>
        /// The members that were not ready at the end of the fault.
        let unready: Set<Int>
        /// The writes that began during the fault.
        let writes: [WriteMeter.Write]
        /// The middle of the fault. Before it, a write may still fit into space that a full disk had allocated.
        let halfway: UInt64

        var writesByVoter: String {
            voters.map { slot in
                let own = writes.filter { $0.slot == slot }
                return "\(own.count(where: \.isCommitted)) of \(own.count)"
            }.joined(separator: ", ")
        }

        var keepsPromise: Bool {
            let lateCommits = writes.filter { $0.isCommitted && $0.startedAt > halfway }
            switch promise {
            case .continues(let affected):
                let failing = Set(writes.filter { !$0.isCommitted }.map(\.slot))
                let idle = Set(voters).subtracting(lateCommits.map(\.slot))
                return rejecting.union(unready).union(failing).union(idle).isSubset(of: affected)
            case .onlyWritesFail:
                return lateCommits.isEmpty && rejecting.isSubset(of: voters) && rejecting.count <= voters.count / 2
            case .waitsForWrites(let slot): return lateCommits.isEmpty && unready.subtracting(voters) == [slot]
            case .stops: return !writes.contains(where: \.isCommitted) && rejecting == Set(running)
            }
        }
    }

    private func inject(_ fault: AvailabilityFault, _ fleet: Fleet, _ delays: Delays, _ meter: RejectionMeter) throws
        -> Result
    {
        try fleet.awaitEqualIndexes()
        let writer = WriteMeter(fleet, through: Self.voters)
        defer { writer.finish() }
        Clock.pause(seconds: 3)
        let leader: Int = fleet.leader(askedOf: Self.voters) ?? 0
        let promise = try fault.begin(in: fleet, delays, leader: leader, follower: (leader + 1) % Self.voters.count)
        let start: UInt64 = Clock.now()
        let running: [Int] = fleet.names.indices.filter(fleet.isRunning)
        var writes: [WriteMeter.Write] = []
        var unready: Set<Int> = []
        let rejecting: Set<Int> = try meter.measure(fault.rawValue, running: running) {
            Clock.pause(seconds: Double(seconds))
            writes = writer.finish().filter { $0.startedAt >= start }
            unready = Set(running.filter { !fleet.isReady($0) })
            try repair(fleet, delays)
            // Without a majority, no member can confirm its state until the others have started.
            if case .stops = promise { return }
            for slot in running { try fleet.awaitProof(slot, since: Clock.now()) }
        }
        for slot in fleet.names.indices where !fleet.isRunning(slot) {
            fleet.noteUnexpectedExit(of: slot)
            try fleet.start(slot)
        }
        for slot in fleet.names.indices { try fleet.awaitProof(slot, since: Clock.now()) }
        return Result(
            promise: promise, running: running, rejecting: rejecting, unready: unready, writes: writes,
            halfway: start + UInt64(seconds) * 500_000_000)
    }

    private func repair(_ fleet: Fleet, _ delays: Delays) throws {
        let all = Array(fleet.names.indices)
        try delays.setSync(milliseconds: 0, of: all)
        try delays.setRoundTrip(milliseconds: 0)
        try delays.setWake(milliseconds: 0, of: all)
        delays.repairDNS()
        try SmallDisk.makeRoom(all.map(fleet.data))
        for slot in all { try fleet.network?.heal(slot) }
    }
}
