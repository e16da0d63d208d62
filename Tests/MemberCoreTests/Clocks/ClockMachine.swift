import Instants
import Raft

@testable import MemberCore

/// What is wrong with a wall clock, from `start` to `end`.
struct ClockFault {
    enum Kind: CaseIterable { case jump, drift, stand }

    let kind: Kind
    /// Seconds off; of a drift, a second.
    var size = 0.0
    let start: Double
    let end: Double

    func wrongness(at time: Double) -> Double {
        guard time >= start, time < end else { return 0 }
        return switch kind {
        case .jump: size
        case .drift: size * (time - start)
        case .stand: start - time
        }
    }
}

/// One member's machine, its two clocks and its `ClusterClock`. Times are true Unix seconds, but for `MonotonicInstant`.
final class ClockMachine {
    let id: MemberID
    let number: Int
    /// The released version: it judges by its own wall clock, and tells no time.
    var isReleased = false
    var fault: ClockFault?
    private let error: Double
    private(set) var rate: Double
    private var bootedAt: Double
    /// True time that neither clock counted, because the machine stood still.
    var lost = 0.0
    /// Whether NTP has put the wall clock right since.
    var isSetSince = true
    var isUp = true
    private(set) var startedAt = 0.0
    /// Since when it has heard of others.
    var heardAt = 0.0
    /// By its steady clock, the last proof of being current.
    var provenAt = -Double.infinity
    /// The newest stamp that it has applied.
    var log = 0.0
    var clock: ClusterClock
    /// What a broken steady clock adds at once.
    var leap = 0.0

    init(number: Int, at time: Double, using random: inout SplitMix) {
        self.number = number
        id = MemberID(high: 0, low: UInt64(number + 1))
        error = Double.random(in: -0.1...0.1, using: &random)
        rate = 1 + Double.random(in: -5e-5...5e-5, using: &random)
        bootedAt = time - Double.random(in: 10...1e6, using: &random)
        clock = ClusterClock(of: id, at: MonotonicInstant(nanoseconds: 0))
        restart(at: time, log: time - 3_600)
    }

    /// All memory goes; the log on its disk is caught up at once.
    func restart(at time: Double, log: Double) {
        clock = ClusterClock(of: id, at: instant(at: time))
        startedAt = time
        provenAt = -.infinity
        self.log = log
    }

    /// Time does not stand still here when a machine does, so its clock jumps back instead; it began long before.
    func steady(at time: Double) -> Double { (time - bootedAt - lost) * rate + leap + 10_000_000 }
    func instant(at time: Double) -> MonotonicInstant { MonotonicInstant(nanoseconds: UInt64(steady(at: time) * 1e9)) }

    func wall(at time: Double) -> Double {
        max(0, time - (isSetSince ? 0 : lost) + error + (fault?.wrongness(at: time) ?? 0))
    }

    func isRight(at time: Double) -> Bool { abs(wall(at: time) - time) < 0.5 }

    /// Both clocks run wrong from the beginning.
    func oscillate(_ error: Double, from time: Double) {
        rate = 1 + error
        bootedAt = time - 10
        fault = ClockFault(kind: .drift, size: error, start: time, end: .infinity)
    }

    /// What it takes for the time; nil when it does not know it.
    func now(at time: Double) -> Double? {
        isReleased ? wall(at: time) : clock.now(at: instant(at: time)).map { Double($0) / 1_000 }
    }

    /// When it takes a token to be: by its time, and by the log's.
    func moments(at time: Double) -> [Double]? {
        now(at: time).map { isReleased ? [max($0, log - 5)] : [max($0, log - 5), $0] }
    }
}
