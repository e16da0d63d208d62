import Instants
import Raft
import Testing

@testable import MemberCore

@Suite("Reads")
final class ReadsTests {
    private let context = Fixtures.context()
    private var reads = Reads()
    private var effects = Effects()

    private func addBarrier(_ call: UInt64) { reads.addBarrier(CallID(call), timeout: .seconds(5), context, &effects) }

    private func barrierRequest() -> UInt64? { reads.takeBarrierRequest(context) }

    private func freshnessRequest() -> UInt64? { reads.takeFreshnessRequest(context)?.id }

    private func confirm(_ id: UInt64, at index: UInt64) {
        reads.confirmed(ConfirmedRead(id: id, index: LogIndex(index)), context, &effects)
    }

    private func apply(_ index: UInt64) {
        context.setApplied(index)
        reads.published(context, &effects)
    }

    @Test("a barrier is answered only by a request that was sent after it arrived, and only once that index is applied")
    func laterRequest() throws {
        addBarrier(1)
        let early = try #require(barrierRequest())
        addBarrier(2)
        #expect(barrierRequest() == nil)
        confirm(early, at: 100)
        #expect(effects.results == [.applied(LogIndex(100))])
        confirm(try #require(barrierRequest()), at: 109)
        apply(108)
        #expect(effects.results.count == 1)
        apply(109)
        #expect(effects.results.last == .applied(LogIndex(109)))
    }

    @Test("a cancelled barrier is answered once, at any stage", arguments: 0..<3)
    func cancelled(stage: Int) throws {
        addBarrier(7)
        if stage > 0 {
            let id = try #require(barrierRequest())
            if stage > 1 { confirm(id, at: 104) }
        }
        reads.cancel(CallID(7), &effects)
        apply(104)
        reads.failAll(with: .stopping, &effects)
        #expect(effects.results == [.failed(.cancelled)])
    }

    @Test("a request without a response is repeated, and the deadline ends the wait")
    func lostRequest() throws {
        addBarrier(1)
        let first = try #require(barrierRequest())
        context.setTime(.milliseconds(100))
        #expect(barrierRequest() == nil)
        context.setTime(.seconds(1))
        #expect(try #require(barrierRequest()) != first)
        context.setTime(.seconds(5))
        reads.expire(context, &effects)
        #expect(effects.results == [.failed(.noLeader)])
    }

    @Test("a late response confirms the barriers from before its request, and no later one")
    func lateResponse() throws {
        addBarrier(1)
        let first = try #require(barrierRequest())
        context.setTime(.seconds(1))
        addBarrier(2)
        let second = try #require(barrierRequest())
        confirm(first, at: 100)
        #expect(effects.results.count == 1)
        confirm(second, at: 100)
        #expect(effects.results.count == 2)
    }

    @Test("calls beyond the limits fail as busy, and freshness still has its own request")
    func limits() throws {
        for call in 0...Reads.barriersMax { addBarrier(UInt64(call)) }
        for call in 0...Reads.indexWaitsMax {
            reads.wait(CallID(UInt64(call)), for: .max, timeout: .seconds(5), context, &effects)
        }
        #expect(effects.results == [.failed(.busy), .failed(.busy)])
        confirm(try #require(freshnessRequest()), at: 100)
        #expect(effects.confirmations == [Fixtures.start])
    }

    @Test("freshness is confirmed as of the time of the request, once its index is applied")
    func confirmation() throws {
        let id = try #require(freshnessRequest())
        context.setTime(.seconds(2))
        confirm(id, at: 105)
        apply(104)
        #expect(effects.confirmations.isEmpty && !reads.freshness(context).isFresh)
        apply(105)
        apply(106)
        #expect(effects.confirmations == [Fixtures.start] && reads.freshness(context).ageMilliseconds == 2_000)
    }

    @Test("a request from before a clock jump or a quarantine confirms nothing", arguments: [true, false])
    func discarded(isQuarantine: Bool) throws {
        let id = try #require(freshnessRequest())
        if isQuarantine { context.lifecycle.quarantineReason = "test" } else { reads.discardFreshnessRequests() }
        confirm(id, at: 100)
        #expect(effects.confirmations.isEmpty)
    }

    @Test("a wait for an index ends once: with that index, at its deadline or by cancellation")
    func indexWaits() {
        for (call, index, seconds) in [(3, 109, 9), (1, 105, 1), (2, 107, 1)] as [(UInt64, UInt64, Int)] {
            reads.wait(CallID(call), for: LogIndex(index), timeout: .seconds(seconds), context, &effects)
        }
        apply(104)
        #expect(effects.results.isEmpty)
        apply(106)
        context.setTime(.seconds(1))
        reads.expire(context, &effects)
        reads.cancel(CallID(3), &effects)
        reads.failAll(with: .stopping, &effects)
        #expect(
            effects.results == [
                .applied(LogIndex(106)), .failed(.notApplied(waitedFor: LogIndex(107), applied: LogIndex(106))),
                .failed(.cancelled),
            ])
    }
}
