import Bodies
import Cluster
import EventLoop
import JOSE
import Raft
import Synchronization

/// This member's recent metrics, in memory: the last hour in 10 s intervals, and the last day in 60 s intervals.
final class History: Sendable {
    /// What happened in one interval. The integer types are narrow, because thousands of intervals are kept.
    struct Stretch: Sendable {
        var accepted: UInt32 = 0
        /// `reason` is an index into `RejectionReason.allCases`. Only reasons that occurred are listed.
        var refused: [(reason: UInt8, count: UInt32)] = []
        var answers = AnswerCounts()
        /// The p50 (`median`) and p99 (`slowest`) latency of auth subrequests, in microseconds. Nil if there were none.
        var median: UInt32?
        var slowest: UInt32?
        /// The number of log entries that this member applied.
        var changes: UInt32 = 0
        var sizes: StorageSizes?
    }

    /// Response counts by status class.
    struct AnswerCounts: Sendable {
        var successful: UInt32 = 0
        var redirection: UInt32 = 0
        var clientError: UInt32 = 0
        var serverError: UInt32 = 0
    }

    /// A snapshot of the cumulative counters and the storage sizes.
    struct Totals: Sendable {
        var accepted: UInt64
        var refused: [UInt64]
        var answers: [UInt64]
        var verifications: DurationSample
        var appliedIndex: UInt64
        var sizes: StorageSizes?
    }

    /// The recent intervals of one length.
    struct Ring: Sendable {
        /// The length of an interval, in seconds.
        let step: Int64
        /// How many intervals are reported.
        let count: Int
        /// `number` counts the intervals since the Unix epoch.
        private(set) var stretches: [(number: Int64, stretch: Stretch)] = []
        private var last: (number: Int64, totals: Totals)?

        init(step: Int64, count: Int) {
            self.step = step
            self.count = count
        }

        /// Records the interval that just ended as the difference from the previous sample. Records nothing unless that
        /// sample was taken in the preceding interval.
        mutating func take(_ totals: Totals, at now: Int64) {
            let number = now / step
            // The first sample only sets the baseline, and so does a sample after the time has gone back.
            guard let last, last.number <= number else {
                self.last = (number, totals)
                return
            }
            guard last.number < number else { return }
            if last.number == number - 1 {
                stretches.append((last.number, Stretch(from: last.totals, to: totals)))
                // Old intervals are removed in bulk, so that the array is rarely shifted.
                if stretches.count >= 2 * count { stretches.removeFirst(stretches.count - count) }
            }
            self.last = (number, totals)
        }
    }

    static let steps: [(seconds: Int64, count: Int)] = [(10, 360), (60, 1_440)]
    private let rings = Mutex(steps.map { Ring(step: $0.seconds, count: $0.count) })
    private let timer = Mutex<LoopBound<LoopTimer>?>(nil)

    /// - Parameter now: Unix seconds.
    func take(_ totals: Totals, at now: Int64) {
        rings.withLock { rings in
            for place in rings.indices { rings[place].take(totals, at: now) }
        }
    }

    /// Samples the counters once per shortest interval.
    func keep(_ member: Member, _ counters: RequestCounters, on loop: EventLoop) {
        let period: Duration = .seconds(Self.steps[0].seconds)
        loop.execute { [weak self, weak member] in
            let timer = LoopTimer(on: loop)
            timer.schedule(after: .zero, repeating: period) {
                Task { [weak self, weak member] in
                    guard let member else { return }
                    self?.take(await Totals(member, counters), at: member.time.roughSeconds)
                }
            }
            self?.timer.withLock { $0 = LoopBound(confined: timer, on: loop) }
        }
    }

    /// The last hour or day, up to the last completed interval. Values are null where this member was not running.
    /// Returns nil if `step` is not one of `steps`.
    func json(step: Int64, member: String, at now: Int64) -> JSON? {
        guard let ring = rings.withLock({ $0.first { $0.step == step } }) else { return nil }
        let first = now / step - Int64(ring.count)
        var intervals = [Stretch?](repeating: nil, count: ring.count)
        for (number, stretch) in ring.stretches where (0..<Int64(ring.count)).contains(number - first) {
            intervals[Int(number - first)] = stretch
        }
        func series(_ value: (Stretch) -> Int64?) -> JSON {
            .array(intervals.map { $0.flatMap(value).map(JSON.integer) ?? .null })
        }
        var refused = JSONObject()
        for (position, reason) in RequestCounters.reasons.enumerated() {
            let hasOccurred = intervals.contains { $0?.refusedCount(ofReason: position) != nil }
            if hasOccurred { refused[reason] = series { Int64($0.refusedCount(ofReason: position) ?? 0) } }
        }
        func size(_ value: @escaping (StorageSizes) -> UInt64) -> JSON {
            series { $0.sizes.map { Int64(clamping: value($0)) } }
        }
        return Body<MetricsHistoryFields> {
            $0.member = member
            $0.step = step
            $0.from = first * step
            $0.accepted = series { Int64($0.accepted) }
            $0.refused = refused
            $0.answers = [
                "2xx": series { Int64($0.answers.successful) }, "3xx": series { Int64($0.answers.redirection) },
                "4xx": series { Int64($0.answers.clientError) }, "5xx": series { Int64($0.answers.serverError) },
            ]
            $0.p50Us = series { $0.median.map(Int64.init) }
            $0.p99Us = series { $0.slowest.map(Int64.init) }
            $0.changes = series { Int64($0.changes) }
            $0.logBytes = size(\.log)
            $0.stateBytes = size(\.state)
            $0.auditBytes = size(\.audit)
            $0.freeBytes = size(\.free)
        }.json
    }
}

extension History.Stretch {
    /// Nil if the reason did not occur in this interval.
    fileprivate func refusedCount(ofReason position: Int) -> UInt32? { refused.first { $0.reason == position }?.count }

    init(from old: History.Totals, to new: History.Totals) {
        func grown(_ old: UInt64, _ new: UInt64) -> UInt32 { UInt32(clamping: new &- old) }
        accepted = grown(old.accepted, new.accepted)
        for reason in old.refused.indices where new.refused[reason] > old.refused[reason] {
            refused.append((UInt8(reason), grown(old.refused[reason], new.refused[reason])))
        }
        // The first class is 1xx, which is not reported.
        let classes = zip(old.answers, new.answers).map(grown)
        answers = History.AnswerCounts(
            successful: classes[1], redirection: classes[2], clientError: classes[3], serverError: classes[4])
        let verifications = new.verifications - old.verifications
        median = verifications.quantile(0.5).map { UInt32(clamping: $0) }
        slowest = verifications.quantile(0.99).map { UInt32(clamping: $0) }
        changes = grown(old.appliedIndex, new.appliedIndex)
        sizes = new.sizes
    }
}

extension History.Totals {
    init(_ member: Member, _ counters: RequestCounters) async {
        accepted = counters.acceptedCount
        refused = counters.refusedByReason.map(\.count)
        answers = counters.answersByClass.map(\.count)
        verifications = counters.verifications
        appliedIndex = member.view.index.rawValue
        sizes = await member.storageSizes()
    }
}
