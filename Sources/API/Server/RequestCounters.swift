import Cluster
import EventLoop
import Synchronization
import Tokens

/// How many requests were answered and tokens judged since the start, over all loops, and how long that took.
///
/// Atomic words that nobody waits for: they are only ever added to, and a reader may see one a moment before another. What
/// proxies ask all the time is counted apart by each loop, and told to have taken place in both counts.
final class RequestCounters: Sendable {
    static let reasons = RejectionReason.allCases.map(\.rawValue)

    private let byClass = (0..<5).map { _ in Counter() }
    private let accepted = Counter()
    private let refused = RejectionReason.allCases.map { _ in Counter() }
    private let refusedCalls = Counter()
    private let answers = DurationCounts()
    private let refusals = DurationCounts()
    /// Of each request loop: the tokens of `/auth/verify` that were found good, which is most of all work.
    private let acceptedByLoop = Mutex<[DurationCounts]>([])

    /// Only its loop adds there.
    func countsOfLoop() -> DurationCounts {
        let counts = DurationCounts()
        acceptedByLoop.withLock { $0.append(counts) }
        return counts
    }

    func answered(status: Int, since start: MonotonicInstant) {
        if (1...5).contains(status / 100) { byClass[status / 100 - 1].add() }
        answers.add(.now() - start)
    }

    /// A token that somebody asked about, or acted by.
    func judged(_ verdict: Verdict) {
        switch verdict {
        case .accepted: accepted.add()
        case .rejected(let reason, _):
            if let position = RejectionReason.allCases.firstIndex(of: reason) { refused[position].add() }
        }
    }

    /// One that a proxy asked about. The answer is counted as any other.
    func refused(_ reason: RejectionReason, since start: MonotonicInstant) {
        judged(.rejected(reason))
        refusals.add(.now() - start)
    }

    /// A call that needs a scope, by somebody who has not got it.
    func refusedCall() { refusedCalls.add() }

    private var acceptances: DurationSample { acceptedByLoop.withLock { $0 }.reduce(.zero) { $0 + $1.sample } }

    /// What proxies asked.
    var verifications: DurationSample { acceptances + refusals.sample }
    var requests: DurationSample { acceptances + answers.sample }

    var judgedTotals: JudgedTotals {
        JudgedTotals(accepted: acceptedCount, refused: refused.reduce(0) { $0 + $1.value })
    }

    var answersByClass: [(name: String, count: UInt64)] {
        let verifications = acceptances.count
        return byClass.enumerated().map {
            ("\($0.offset + 1)xx", $0.element.value + ($0.offset == 1 ? verifications : 0))
        }
    }

    var acceptedCount: UInt64 { accepted.value + acceptances.count }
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
