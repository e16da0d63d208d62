import Raft
import Testing
import TrustStore

@testable import MemberCore

@Suite("Timestamps that a leader assigns to entries")
struct LogStampsTests {
    private let ahead = 100 * ClusterClock.farMilliseconds

    @Test("a timestamp is never earlier than a previous one or than the log's time")
    func neverBackwards() {
        var stamps = LogStamps()
        let given = [5, 20, 15, 30].map { stamps.next(now: $0, term: Term(2), applied: (10, Term(1))) }
        #expect(given == [10, 20, 20, 30])
    }

    @Test("a new leader whose log is timestamped in the future assigns none until it has applied that log")
    func newLeader() {
        var stamps = LogStamps()
        #expect(stamps.next(now: 5, term: Term(2), applied: (ahead, Term(1))) == nil)
        #expect(stamps.next(now: 5, term: Term(2), applied: (ahead, Term(2))) == ahead)
    }

    @Test(
        "an entry that would set the time forward or to an invalid value does not affect timestamps",
        arguments: [1_000_000, .max, .min] as [Int64])
    func refusedSetting(seconds: Int64) {
        var stamps = LogStamps()
        _ = stamps.next(now: ahead, term: Term(2), applied: (ahead, Term(2)))
        stamps.proposed(SetTime(seconds: seconds, keyIDs: ["k"]), in: Term(2))
        #expect(stamps.next(now: ahead + 1, term: Term(2), applied: (ahead, Term(2))) == ahead + 1)
    }

    @Test("timestamps follow a proposed SetTime entry, unless a term change may have discarded it")
    func setting() {
        var stamps = LogStamps()
        _ = stamps.next(now: 5, term: Term(2), applied: (ahead, Term(2)))
        stamps.proposed(SetTime(seconds: 0, keyIDs: ["k"]), in: Term(2))
        #expect(stamps.next(now: 8, term: Term(2), applied: (ahead, Term(2))) == 8)
        var later = stamps
        #expect(later.next(now: 9, term: Term(4), applied: (ahead, Term(4))) == ahead)
        stamps.appliedSetting()
        #expect(stamps.next(now: 7, term: Term(2), applied: (5, Term(2))) == 8)
    }
}
