import EventLoop
import Raft
import Testing

@testable import Cluster

@Suite("When replicas and their leader speak")
struct ReplicaPaceTests {
    @Test("whenever a replica turns, its next turn is on the beat that is nearest to a period later")
    func beat() {
        let delays = [1_000, 1_003, 1_024, 1_025, 1_049, nil].map { Node.delay(near: .milliseconds(200), at: $0) }
        #expect(delays == [200, 197, 176, 225, 201, 200].map { .milliseconds($0) })
    }

    @Test("a replica's report and sight go with its question, whenever the last ones went")
    func withQuestion() {
        var times = ReportTimes()
        func due() -> [Bool] {
            let (period, now) = (Node.distantReportPeriod, MonotonicInstant(nanoseconds: 0))
            return [
                times.isDue(.far, applied: .zero, period: period, afterApplying: period, now: now),
                times.sights.admits(now),
            ]
        }
        #expect([due(), due()] == [[true, true], [false, false]])
        times.accompanyQuestion()
        #expect([due(), due()] == [[true, true], [false, false]])
    }

    @Test("a replica that got a report with an answer is left out once, and many answers bring one report")
    func reports() {
        let members = [MemberID(high: 0, low: 1), MemberID(high: 0, low: 2)]
        var times = ReportTimes()
        let start = MonotonicInstant(nanoseconds: 0)
        let told = [0, 10, 600].map { times.accompaniesAnswer(to: members[0], now: start + .milliseconds($0)) }
        #expect(told == [true, false, true])
        let periods = [times.takeUnanswered(of: members), times.takeUnanswered(of: members)]
        #expect(periods == [[members[1]], members])
    }
}
