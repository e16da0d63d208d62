import EventLoop
import Raft
import Testing

@testable import Cluster

@Suite("Readiness of a restarted voter")
struct InboundWaitTests {
    @Test("the wait ends when every running voter has connected, or after its limit")
    func outcomes() {
        let start = MonotonicInstant(nanoseconds: 1)
        let first = MemberID(high: 1, low: 1)
        let second = MemberID(high: 1, low: 2)
        var wait = InboundWait(startedAt: start)
        #expect(wait.outcome(runningVoters: [], isFresh: false, now: start) == .waiting)
        wait.acceptedConnection(from: first)
        #expect(wait.outcome(runningVoters: [first], isFresh: true, now: start) == .reached)
        #expect(wait.outcome(runningVoters: [first, second], isFresh: true, now: start + .seconds(59)) == .waiting)
        #expect(
            wait.outcome(runningVoters: [first, second], isFresh: true, now: start + InboundWait.durationMax)
                == .timedOut(missing: [second]))
    }
}
