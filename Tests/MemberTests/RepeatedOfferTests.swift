import EventLoop
import Raft
import Testing
import TrustStore

@testable import Cluster

@Suite("A change that is offered to its leader again")
struct RepeatedOfferTests {
    @Test("enters the log once, whether the first offer is gathered, written or applied")
    func once() async throws {
        let home = try TestDirectory()
        let member = try await home.start().member
        try await member.readBarrier()
        try await member.untilFresh()
        let id = RequestID.random()
        await Self.offerAtEveryStage(id, to: member.node)
        // Behind all that was offered.
        let last = try await member.propose(RevokeToken(tokenID: "last", expiresAt: nil, reason: nil), by: Node.system)
        let run = try #require(
            try await member.auditRun(after: .zero, through: last.index, countMax: 100, bytesMax: 1 << 20))
        #expect(run.records.count { (try? Command(decoding: $0.entry.payload))?.requestID == id } == 1)
        await member.stop()
    }

    private static func offerAtEveryStage(_ id: RequestID, to node: isolated Node) async {
        let change = RevokeToken(tokenID: "twice", expiresAt: nil, reason: nil)
        let offer = TrustStore.Proposal(
            requestID: id, proposedAfter: node.appliedIndex, actor: Node.system, change: change
        ).encode()
        node.accept(offer, from: .here)
        node.accept(offer, from: .here)
        node.proposeBatch()
        node.accept(offer, from: .here)
        while node.state.answer(to: id, kind: change.kind) == nil { await node.pause(for: .milliseconds(1)) }
        node.accept(offer, from: .here)
    }
}
