import Raft
import Testing

@testable import MemberCore

@Suite("A member that differs from its leader finds out")
struct DigestHistoryTests {
    private func point(_ index: UInt64, log: UInt8 = 1, effects: UInt8 = 1) -> AppliedDigest {
        AppliedDigest(chain: hash(log, index), effects: hash(effects, index))
    }

    private func hash(_ last: UInt8, _ index: UInt64) -> [UInt8] {
        Array(repeating: UInt8(truncatingIfNeeded: index), count: AppliedDigest.hashBytes - 1) + [last]
    }

    private func trail(through last: UInt64) -> DigestHistory {
        var trail = DigestHistory()
        trail.begin(with: point(0), at: .zero)
        for index in 1...last { _ = trail.applied(point(index), at: LogIndex(index)) }
        return trail
    }

    @Test("equal members find nothing, at any index that is kept")
    func equal() {
        var trail = trail(through: 5_000)
        for index in [UInt64(3_500), 4_999, 5_000] {
            #expect(trail.leaderSays(point(index), at: LogIndex(index)) == nil)
        }
    }

    @Test("another log and another state are told apart")
    func differs() {
        var trail = trail(through: 10)
        #expect(trail.leaderSays(point(7, log: 2), at: LogIndex(7)) == .logsDiffer(LogIndex(7)))
        #expect(trail.leaderSays(point(7, effects: 2), at: LogIndex(7)) == .statesDiffer(LogIndex(7)))
    }

    @Test("a member that is behind compares when it gets there, unless the leader has changed")
    func awaits() {
        var trail = trail(through: 10)
        #expect(trail.leaderSays(point(12, effects: 2), at: LogIndex(12)) == nil)
        #expect(trail.applied(point(11), at: LogIndex(11)) == nil)
        #expect(trail.applied(point(12), at: LogIndex(12)) == .statesDiffer(LogIndex(12)))
        #expect(trail.leaderSays(point(14, effects: 2), at: LogIndex(14)) == nil)
        trail.leaderChanged()
        _ = trail.applied(point(13), at: LogIndex(13))
        #expect(trail.applied(point(14), at: LogIndex(14)) == nil)
    }

    @Test("what is forgotten is not compared, and what is awaited is bounded")
    func bounds() {
        var trail = trail(through: 10_000)
        #expect(trail.leaderSays(point(1, log: 2), at: LogIndex(1)) == nil)
        for index in 10_001...UInt64(10_002 + DigestHistory.awaitedMax) {
            _ = trail.leaderSays(point(index, log: 2), at: LogIndex(index))
        }
        // The one past the bound was not kept: by then there are others.
        for index in 10_001..<UInt64(10_001 + DigestHistory.awaitedMax) {
            #expect(trail.applied(point(index), at: LogIndex(index)) == .logsDiffer(LogIndex(index)))
        }
        #expect(
            trail.applied(
                point(UInt64(10_001 + DigestHistory.awaitedMax)),
                at: LogIndex(UInt64(10_001 + DigestHistory.awaitedMax))) == nil)
    }
}
