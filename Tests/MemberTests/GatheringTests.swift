import EventLoop
import Raft
import Synchronization
import Testing
import TrustStore

@testable import Cluster

@Suite("Changes that come while the leader's disk is at work")
struct GatheringTests {
    private final class Gate: Sendable {
        let isReached = Atomic(false)
        let isOpen = Atomic(false)
    }

    @Test("wait for it together, and go on without it when it does not answer")
    func stuckDisk() async throws {
        let home = try TestDirectory()
        let member = try await home.start().member
        try await member.readBarrier()
        try await member.untilFresh()
        let gate = Gate()
        let stuck = Task {
            await member.storage.ask { _ in
                gate.isReached.store(true, ordering: .relaxed)
                while !gate.isOpen.load(ordering: .relaxed) {}
                return true
            }
        }
        let (isHeld, hasGoneOn) = await Self.propose(on: member.node, behind: gate)
        gate.isOpen.store(true, ordering: .relaxed)
        _ = await stuck.value
        #expect(isHeld)
        #expect(hasGoneOn)
        await member.stop()
    }

    /// On the cluster's loop.
    private static func propose(on node: isolated Node, behind gate: Gate) async -> (isHeld: Bool, hasGoneOn: Bool) {
        while !gate.isReached.load(ordering: .relaxed) || node.timekeeper.now(at: .now()) == nil {
            await node.pause(for: .milliseconds(1))
        }
        node.proposeAsLeader(RevokeToken(tokenID: "first", expiresAt: nil, reason: nil))
        repeat { await node.pause(for: .milliseconds(1)) } while !node.offers.batch.isEmpty
        let first = node.core.lastIndex
        for id in ["second", "third"] { node.proposeAsLeader(RevokeToken(tokenID: id, expiresAt: nil, reason: nil)) }
        if !node.isWriteUnderWay { Issue.record("no write waits for the disk: \(node.core.status)") }
        let isHeld = node.offers.batch.count == 2 && node.gatheringTimer?.isScheduled == true
        // By the same loop as the timer that is waited for, so that no load comes between them.
        for _ in 0..<1_000 where node.core.lastIndex == first { await node.pause(for: .milliseconds(1)) }
        return (isHeld, first.distance(to: node.core.lastIndex) >= 2)
    }
}
