import Cluster
import EventLoop
import Synchronization
import Tokens

/// Counts and times requests and token verifications since startup, across all event loops.
///
/// The counters are lock-free atomics that only increase, and a reader may see one update shortly before another.
/// Accepted auth subrequests are very frequent, so each loop counts them separately. They are reported both as requests
/// and as verifications.
final class RequestCounters: Sendable {
    static let reasons = RejectionReason.allCases.map(\.rawValue)

    /// Responses by status class, from 1xx to 5xx.
    private let byClass = (0..<5).map { _ in Counter() }
    private let accepted = Counter()
    private let refused = RejectionReason.allCases.map { _ in Counter() }
    private let refusedCalls = Counter()
    /// The durations of all responses except accepted auth subrequests.
    private let answers = DurationCounts()
    /// The durations of rejected auth subrequests.
    private let refusals = DurationCounts()
    /// One entry per request loop, for the tokens that `/auth/verify` accepted. This is most of a member's work.
    private let acceptedByLoop = Mutex<[DurationCounts]>([])

    /// Creates the counts for one event loop. Only that loop may add to them.
    func countsOfLoop() -> DurationCounts {
        let counts = DurationCounts()
        acceptedByLoop.withLock { $0.append(counts) }
        return counts
    }

    func answered(status: Int, since start: MonotonicInstant) {
        if (1...5).contains(status / 100) { byClass[status / 100 - 1].add() }
        answers.add(.now() - start)
    }

    /// Counts a token that a caller asked to verify or authenticated with.
    func judged(_ verdict: Verdict) {
        switch verdict {
        case .accepted: accepted.add()
        case .rejected(let reason, _):
            if let position = RejectionReason.allCases.firstIndex(of: reason) { refused[position].add() }
        }
    }

    /// Counts a token that an auth subrequest rejected. The response is counted separately, like any other.
    func refused(_ reason: RejectionReason, since start: MonotonicInstant) {
        judged(.rejected(reason))
        refusals.add(.now() - start)
    }

    /// Counts a request that was denied because the caller lacks the required scope.
    func refusedCall() { refusedCalls.add() }

    private var acceptances: DurationSample { acceptedByLoop.withLock { $0 }.reduce(.zero) { $0 + $1.sample } }

    /// The durations of auth subrequests.
    var verifications: DurationSample { acceptances + refusals.sample }
    var requests: DurationSample { acceptances + answers.sample }

    var judgedTotals: JudgedTotals {
        JudgedTotals(accepted: acceptedCount, refused: refused.reduce(0) { $0 + $1.value })
    }

    var answersByClass: [(name: String, count: UInt64)] {
        // Accepted auth subrequests are counted separately, and all have the status 200.
        let acceptedSubrequests = acceptances.count
        return byClass.enumerated().map { offset, counter in
            let statusClass = offset + 1
            return ("\(statusClass)xx", counter.value + (statusClass == 2 ? acceptedSubrequests : 0))
        }
    }

    var acceptedCount: UInt64 { accepted.value + acceptances.count }
    /// The tokens that were rejected because this member was stale or unsure of the time.
    var undecidedCount: UInt64 {
        var count: UInt64 = 0
        for (reason, counter) in zip(RejectionReason.allCases, refused)
        where reason == .memberStale || reason == .clockUnsure {
            count += counter.value
        }
        return count
    }
    var refusedCallsCount: UInt64 { refusedCalls.value }

    var refusedByReason: [(name: String, count: UInt64)] {
        zip(Self.reasons, refused).map { ($0, $1.value) }
    }

    private final class Counter: Sendable {
        private let count = Atomic<UInt64>(0)
        func add() { count.wrappingAdd(1, ordering: .relaxed) }
        var value: UInt64 { count.load(ordering: .relaxed) }
    }
}
