import Cluster
import Synchronization
import Testing
import TrustStore

@Suite("Changes forwarded to the leader")
struct ForwardedChangeTests {
    @Test("a forwarded change is sent immediately, without waiting for the next Raft tick")
    func withoutTick() async throws {
        var timing = MemberTiming()
        timing.tick = .milliseconds(500)
        timing.heartbeatTicks = 1
        timing.electionTicks = 3
        try await ThreeMembers.with(timing: timing) { members in
            let leader = await members.served[0].member.status().leader
            let follower = try #require(members.served.map(\.member).first { $0.id != leader })
            let ticks = Atomic<Int>(0)
            await follower.reportProgress(every: .zero) { ticks.add(1, ordering: .relaxed) }
            // The leader ticks once between two ticks of this member, and its heartbeat also flushes waiting changes.
            // So two changes per tick would complete even without immediate sending. On a busy machine, it may take
            // many tries to get a tick interval without delays.
            let wanted = 5
            let triesMax = 300
            var tick = -1
            var done = 0
            var number = 0
            while done < wanted, number < triesMax {
                let revocation = RevokeToken(tokenID: "t\(number)", expiresAt: nil, reason: nil)
                try await follower.propose(revocation, by: Actor(id: "test", method: "unix", address: nil))
                let now = ticks.load(ordering: .relaxed)
                done = now == tick ? done + 1 : 0
                tick = now
                number += 1
            }
            #expect(done == wanted, "changes between two ticks")
        }
    }
}
