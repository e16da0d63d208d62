import Instants
import Raft
import Testing
import TrustStore

@testable import MemberCore

@Suite("Proposals")
final class ProposalsTests {
    private var context = Fixtures.context(of: 2)
    private var proposals = Proposals()
    private var effects = Effects()
    private var isTimeKnown = true

    private var ledger: Proposals.Ledger {
        var clock = ClusterClock(of: context.id, at: Fixtures.start)
        if isTimeKnown { _ = clock.tick(wall: Fixtures.startWall, voters: [context.id], at: Fixtures.start) }
        return Proposals.Ledger(state: context.state, appliedTerm: Term(1), clock: clock)
    }

    private func propose(_ number: UInt64, call: UInt64? = nil) {
        let proposal = Fixtures.revocation(number)
        let request = Proposals.Request(
            call: CallID(call ?? number), encoded: try! EncodedProposal(proposal), timeout: .seconds(5))
        proposals.begin(request, ledger, context, &effects)
    }

    private func reject(_ obstacle: ProposalObstacle, by leader: Int = 1) {
        proposals.rejected(Fixtures.revocation(1).requestID, obstacle, by: Fixtures.id(leader), &effects)
    }

    private func expire() {
        context.setTime(.seconds(5))
        proposals.expire(isTimeKnown: isTimeKnown, context, &effects)
    }

    private func acceptAsLeader(_ number: UInt64) {
        proposals.accept(Fixtures.revocation(number).encode(), from: .member(Fixtures.id(2)), ledger, context, &effects)
    }

    private func takeBatchSize() -> Int {
        if case .proposeBatch(let batch)? = proposals.takeBatch(&effects) { batch.count } else { 0 }
    }

    @Test(
        "a change that never left this member fails with no_leader, and any other has an unknown outcome",
        arguments: [true, false])
    func timeout(isConnected: Bool) {
        if !isConnected { context.connections = [] }
        propose(1)
        expire()
        #expect(effects.results == [.failed(isConnected ? .outcomeUnknown(storageTrouble: nil) : .noLeader)])
    }

    @Test("the leader's rejection of the only offer is final, and another member's is ignored")
    func rejection() {
        propose(1)
        reject(.busy, by: 3)
        #expect(effects.results.isEmpty)
        reject(.busy)
        #expect(effects.results == [.failed(.busy)])
    }

    @Test("a change that was offered twice is never reported as rejected, because the first offer may be in a log")
    func offeredTwice() {
        propose(1)
        context.raft.leader = Fixtures.id(3)
        proposals.retry(ledger, context, &effects)
        reject(.busy, by: 3)
        expire()
        #expect(effects.frames(to: 3).count == 1 && effects.results == [.failed(.outcomeUnknown(storageTrouble: nil))])
    }

    @Test("an offer is repeated to the same leader after one second")
    func repeated() {
        propose(1)
        let counts = [999, 1_000, 1_500].map { milliseconds in
            context.setTime(.milliseconds(milliseconds))
            proposals.retry(ledger, context, &effects)
            return effects.frames(to: 1).count
        }
        #expect(counts == [1, 2, 2])
    }

    @Test("two calls with one request ID share one offer and one result")
    func retriedByClient() {
        propose(1, call: 1)
        propose(1, call: 2)
        reject(.tooLarge)
        #expect(effects.frames(to: 1).count == 1 && effects.results == [.failed(.tooLarge), .failed(.tooLarge)])
    }

    @Test("a change beyond the limit fails as busy")
    func limit() {
        context.raft.leader = nil
        for number in 0...Proposals.pendingMax { propose(UInt64(number)) }
        #expect(effects.results == [.failed(.busy)])
    }

    @Test("changes that arrive while the leader's disk is busy form one batch, which also has a timer")
    func batching() {
        context = Fixtures.context(of: 1)
        context.raft.hasUnwrittenEntries = true
        for number: UInt64 in 1...3 { acceptAsLeader(number) }
        #expect(effects.list.count == 1 && !proposals.isBatchDue(context))
        #expect(effects.list.contains { if case .setBatchTimer(Proposals.batchDelayMax) = $0 { true } else { false } })
        context.raft.hasUnwrittenEntries = false
        #expect(proposals.isBatchDue(context) && takeBatchSize() == 3)
        #expect(!proposals.isBatchDue(context))
    }

    @Test("a repeated offer enters the log once, whether the first is still batched or already written")
    func duplicate() {
        context = Fixtures.context(of: 1)
        acceptAsLeader(1)
        acceptAsLeader(1)
        #expect(takeBatchSize() == 1)
        acceptAsLeader(1)
        #expect(takeBatchSize() == 0)
    }

    @Test("a leader that does not know the time accepts no change")
    func unknownTime() {
        context = Fixtures.context(of: 1)
        isTimeKnown = false
        acceptAsLeader(1)
        #expect(effects.frames(to: 2) == [.proposalRejected(Fixtures.revocation(1).requestID, .notLeader)])
        propose(2)
        expire()
        #expect(effects.results == [.failed(.clockUnsure)] && takeBatchSize() == 0)
    }
}
