import Instants
import Raft
import Testing

@testable import MemberCore

@Suite("The times at which members applied entries")
struct AppliedTimesTests {
    private func member(_ number: UInt64) -> MemberID { MemberID(high: 0, low: number) }
    private func second(_ number: UInt64) -> MonotonicInstant { MonotonicInstant(nanoseconds: 0) + .seconds(number) }

    /// Otherwise, unreachable members would be reported as rejecting a token before the staleness bound has passed.
    @Test("an entry's age is never overestimated, even after a start or after its time was discarded")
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

    @Test("300 members stay within the total limit, and each keeps its newest times")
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
