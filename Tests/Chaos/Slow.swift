import ArgumentParser
import Foundation
import JOSE

struct Slow: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        abstract:
            "Slows the disks and the network during writes, and reports for how long each member rejects a valid token."
    )

    @OptionGroup var common: CommonOptions
    @Option(help: "The duration of each fault.") var seconds: Int = 20

    func run() throws {
        try common.require((1...3_600).contains(seconds), "--seconds must be between 1 and 3600")
        try common.withFleet(hasDelays: true) { fleet in
            guard let delays: Delays = fleet.delays else { return false }
            let meter = try RejectionMeter(fleet)
            let all = Array(fleet.names.indices)
            var isGood: Bool = true
            func inject(_ name: String, affectedMax: Int = 0, _ begin: (_ leader: Int) throws -> Void) throws {
                Report.say(name)
                try fleet.awaitEqualIndexes()
                let leader: Int = fleet.leader(askedOf: all) ?? 0
                let affected: Int = try meter.measure(name) {
                    try begin(leader)
                    write(through: fleet.client(leader))
                    try delays.setSync(milliseconds: 0, of: all)
                    try delays.setRoundTrip(milliseconds: 0)
                    for slot in all { try fleet.network?.heal(slot) }
                    for slot in all { try fleet.awaitProof(slot, since: Clock.now()) }
                }
                if affected > affectedMax { isGood = false }
            }
            try inject("syncs of 600 ms") { _ in try delays.setSync(milliseconds: 600, of: all) }
            try inject("all disks stall") { _ in try delays.setSync(milliseconds: 3_600_000, of: all) }
            try inject("the leader's disk stalls", affectedMax: 1) {
                try delays.setSync(milliseconds: 3_600_000, of: [$0])
            }
            try inject("round trips of 800 ms") { _ in try delays.setRoundTrip(milliseconds: 800) }
            if let network: TestNetwork = fleet.network {
                try inject("one link to the leader breaks") { leader in
                    try network.cut(from: leader, to: (leader + 1) % all.count)
                    try network.cut(from: (leader + 1) % all.count, to: leader)
                }
            }
            Report.show(meter.rows, asJSON: common.json)
            return isGood
        }
    }

    private func write(through client: UnixHTTPClient) {
        let end: UInt64 = Clock.now() + UInt64(seconds) * 1_000_000_000
        while Clock.now() < end {
            _ = client.call("POST", "/1.0/revocations", ["subject": .string("user-\(Clock.now())")], seconds: 1)
            Clock.pause(seconds: 0.5)
        }
    }
}
