import Instants
import MemberCore
import Raft

/// One host with its clocks, its disk and its address. These outlive the member's process.
final class Machine {
    let slot: Int
    let member: SimulatedCluster.Member
    let name: String
    var address: String
    var clock: MachineClock
    var disk = Disk()
    /// Added to each sync of the log, in microseconds.
    var syncDelay: Int = 0
    var diskStalledUntil: TrueTime = 0
    /// How many microseconds the process wakes after an event, because its host is short of CPU time.
    var wakeDelay: Int = 0
    /// The firings of the tick timer are dropped for up to this many microseconds at a time.
    var tickGapMax: Int = 0
    /// The peers from the join response.
    var bootstrapPeers: [Peer] = []
    /// The addresses of `--peer`.
    var seedAddresses: [String] = []
    /// Nil while the member is down.
    var process: MemberProcess?

    init(slot: Int, member: SimulatedCluster.Member, address: String, clock: MachineClock) {
        self.slot = slot
        self.member = member
        name = member.description
        self.address = address
        self.clock = clock
    }

    var isEphemeral: Bool { if case .ephemeral = member { true } else { false } }
    var isVerifier: Bool { if case .verifier = member { true } else { isEphemeral } }
    var id: MemberID { MemberID(high: 1, low: UInt64(slot)) }
    var publicKey: [UInt8] { [UInt8(slot % 256), UInt8(slot / 256 + 1)] }
    var peer: Peer { Peer(id: id, name: name, addresses: [address], publicKey: publicKey) }
}

extension MemberID {
    /// The position of the member's machine in `SimulatedCluster.machines`.
    var slot: Int { Int(low) }
}

/// A monotonic clock with a constant rate error, and a wall clock with an offset.
struct MachineClock {
    /// The Unix time at the start of a run.
    static let epochMilliseconds: Int64 = 1_800_000_000_000

    /// The nanoseconds that the monotonic clock counts in one true millisecond.
    private let rate: Int
    private var uptimeAtStart: Int
    var wallOffsetMilliseconds: Int64 = 0

    init(errorPerMillion: Int, uptimeSeconds: Int) {
        rate = 1_000_000 + errorPerMillion
        uptimeAtStart = uptimeSeconds * 1_000_000_000
    }

    func monotonic(at time: TrueTime) -> MonotonicInstant {
        MonotonicInstant(nanoseconds: UInt64(uptimeAtStart + time * rate / 1_000))
    }

    func reading(at time: TrueTime) -> ClockReading {
        ClockReading(
            monotonic: monotonic(at: time),
            wallMilliseconds: Self.epochMilliseconds + Int64(time / 1_000) + wallOffsetMilliseconds)
    }

    /// Returns the true microseconds in which this clock counts `duration`, rounded up.
    func trueLength(of duration: Duration) -> Int { (duration.microseconds * 1_000_000 + rate - 1) / rate }

    /// Returns the true time at which the monotonic clock showed `instant`, rounded down.
    func trueTime(of instant: MonotonicInstant) -> TrueTime {
        (Int(instant.nanoseconds) - uptimeAtStart) * 1_000 / rate
    }

    #if CREDENCE_MUTANTS
        mutating func lose(microseconds: Int) { uptimeAtStart -= microseconds * rate / 1_000 }
    #endif
}
