import EventLoop
import Raft
import Testing
import TrustStore

@testable import Cluster

@Suite("A thin batch of a stream waits for more", .timeLimit(.minutes(5)))
struct BatchFillingTests {
    @Test("for two fifths of the callers, so that a few wait for nobody", arguments: [(1, 0), (4, 1), (32, 12)])
    func share(callers: Int, wanted: Int) {
        var filling = BatchFilling()
        for count in [callers, 1] { filling.note(underWay: count) }
        #expect(filling.countWanted == wanted)
    }

    @Test("but not for callers that have gone")
    func forgets() {
        var filling = BatchFilling()
        filling.note(underWay: 300)
        for _ in 0..<2 * BatchFilling.periodBatches {
            #expect(filling.countWanted == 120)
            #expect([filling.beginWaiting(), filling.beginWaiting()] == [true, false])
            filling.batchLeft()
        }
        #expect(filling.countWanted == 0)
    }

    @Test("until they have come, and goes without them when they do not", arguments: [2, 3])
    func onLeader(count: Int) async throws {
        let home = try TestDirectory()
        let member = try await home.ready()
        let (isHeld, hasLeft) = await Self.propose(count, on: member.node)
        await member.stop()
        #expect(isHeld == (count < 3) && hasLeft)
    }

    private static func propose(_ count: Int, on node: isolated Node) async -> (isHeld: Bool, hasLeft: Bool) {
        while node.core.commitIndex < node.core.lastIndex || !node.offers.batch.isEmpty
            || node.timekeeper.now(at: .now()) == nil
        {
            await node.pause(for: .milliseconds(1))
        }
        // A stream, however long the next lines take.
        let later = MonotonicInstant.now() + .seconds(3_600)
        for _ in 0..<Pacing.streamBatchesMin { node.pacing.proposedBatch(at: later) }
        node.offers.filling.note(underWay: 9)
        for number in 0..<count {
            node.proposeAsLeader(RevokeToken(tokenID: "t\(number)", expiresAt: nil, reason: nil))
        }
        let isHeld = node.offers.batch.count == count && node.gatheringTimer?.isScheduled == true
        for _ in 0..<1_000 where !node.offers.batch.isEmpty { await node.pause(for: .milliseconds(1)) }
        return (isHeld, node.offers.batch.isEmpty)
    }
}
