import Instants
import Raft
import Testing

@testable import MemberCore

@Suite("When members had applied an entry")
struct AppliedTimesTests {
    private func member(_ number: UInt64) -> MemberID { MemberID(high: 0, low: number) }
    private func second(_ number: UInt64) -> MonotonicInstant { MonotonicInstant(nanoseconds: 0) + .seconds(number) }

    /// Or members that are silent would be said to refuse before the bound has passed.
    @Test("no entry is taken for older than it is: not the first after a start, nor one that is no longer kept")
    func neverTooEarly() {
        var times = AppliedTimes(of: member(0), applied: LogIndex(10), at: second(1))
        #expect(times.latestApplying(of: LogIndex(7)) == second(1))
        #expect(times.latestApplying(of: LogIndex(11)) == nil)
        times.applied(LogIndex(11), by: member(0), at: second(100), time: nil)
        #expect(times.latestApplying(of: LogIndex(11)) == second(100))
        for index in 12...3 * UInt64(AppliedTimes.keptMax) {
            times.applied(LogIndex(index), by: member(0), at: second(101), time: nil)
        }
        #expect(times.latestApplying(of: LogIndex(11)) == second(101))
    }

    @Test("three hundred members take no more room than the limit for all, and each keeps its newest")
    func bounded() {
        var times = AppliedTimes(of: member(0), applied: .zero, at: second(0))
        for index: UInt64 in 1...500 {
            for number: UInt64 in 1...300 {
                times.applied(LogIndex(index), by: member(number), at: second(index), time: nil)
            }
        }
        #expect(times.count <= 2 * AppliedTimes.keptOfAllMax)
        #expect(times.first(LogIndex(400), by: member(300))?.at == second(400))
    }
}
