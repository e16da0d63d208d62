import Instants
import Notation
import Raft

@testable import MemberCore

/// A wall clock fault that lasts from `start` to `end`.
struct ClockFault {
    enum Kind: CaseIterable { case jump, drift, stand }

    let kind: Kind
    /// The offset in seconds. For a drift, the offset that is added each second.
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

/// One member's machine, with its wall clock, its monotonic clock and its `ClusterClock`. Times are true Unix seconds,
/// except for `MonotonicInstant`.
final class ClockMachine {
    let id: MemberID
    let number: Int
    /// Whether it runs the released version, which uses its own wall clock and reports no cluster time.
    var isReleased = false
    var fault: ClockFault?
    private let error: Double
    private(set) var rate: Double
    private var bootedAt: Double
    /// The seconds that neither clock counted because the machine was paused.
    var lost = 0.0
    /// Whether NTP has corrected the wall clock since the pause.
    var isSetSince = true
    var isUp = true
    private(set) var startedAt = 0.0
    /// When it last received a report from another member.
    var heardAt = 0.0
    /// When its state was last confirmed to be up to date, by its monotonic clock.
    var provenAt = -Double.infinity
    /// The newest log timestamp that it has applied.
    var log = 0.0
    var clock: ClusterClock
    /// The seconds by which a faulty monotonic clock has jumped.
    var leap = 0.0

    init(number: Int, at time: Double, using random: inout SplitMix64) {
        self.number = number
        id = MemberID(high: 0, low: UInt64(number + 1))
        error = Double.random(in: -0.1...0.1, using: &random)
        rate = 1 + Double.random(in: -5e-5...5e-5, using: &random)
        bootedAt = time - Double.random(in: 10...1e6, using: &random)
        clock = ClusterClock(of: id, at: MonotonicInstant(nanoseconds: 0))
        restart(at: time, log: time - 3_600)
    }

    /// Discards all in-memory state. The log on disk catches up immediately.
    func restart(at time: Double, log: Double) {
        clock = ClusterClock(of: id, at: instant(at: time))
        startedAt = time
        provenAt = -.infinity
        self.log = log
    }

    /// Simulated time does not stop during a pause, so the clock jumps back instead. The large offset keeps it
    /// positive.
    func steady(at time: Double) -> Double { (time - bootedAt - lost) * rate + leap + 10_000_000 }
    func instant(at time: Double) -> MonotonicInstant { MonotonicInstant(nanoseconds: UInt64(steady(at: time) * 1e9)) }

    func wall(at time: Double) -> Double {
        max(0, time - (isSetSince ? 0 : lost) + error + (fault?.wrongness(at: time) ?? 0))
    }

    func isRight(at time: Double) -> Bool { abs(wall(at: time) - time) < 0.5 }

    /// Makes both clocks run at the wrong rate from the start.
    func oscillate(_ error: Double, from time: Double) {
        rate = 1 + error
        bootedAt = time - 10
        fault = ClockFault(kind: .drift, size: error, start: time, end: .infinity)
    }

    /// The member's estimate of the time, or nil if it does not know the time.
    func now(at time: Double) -> Double? {
        isReleased ? wall(at: time) : clock.now(at: instant(at: time)).map { Double($0) / 1_000 }
    }

    /// The times against which a token is checked: one that is bounded below by the log's time, and the member's own
    /// estimate.
    func moments(at time: Double) -> [Double]? {
        now(at: time).map { isReleased ? [max($0, log - 5)] : [max($0, log - 5), $0] }
    }
}
