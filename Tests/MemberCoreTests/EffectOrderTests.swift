import Raft
import Testing
import TrustStore

@testable import MemberCore

@Suite("The order of effects")
struct EffectOrderTests {
    @Test("a view that contains a change is published before its caller is answered", arguments: [true, false])
    func publishBeforeAnswer(throughLeader: Bool) throws {
        let cluster = try TestCluster()
        let member = throughLeader ? cluster.leader : cluster.follower
        let call = cluster.revoke(1, through: member)
        let index = try cluster.committedIndex(of: call)
        #expect(try Self.publishedIndex(beforeAnswering: call, in: cluster.effects[member] ?? []) >= index)
    }

    @Test("a snapshot's view is published before the callers that it satisfies are answered")
    func publishSnapshotBeforeAnswer() throws {
        let cluster = try TestCluster()
        let member = cluster.follower
        let source = try #require(cluster.cores[cluster.leader])
        cluster.partitioned = [member]
        let pending = cluster.revoke(1, through: member)
        let index = try cluster.committedIndex(of: cluster.revoke(1, through: cluster.leader))
        let wait = cluster.call(.waitUntilApplied(index, timeout: .seconds(5)), on: member)
        cluster.send(.snapshotInstalled(source.machine.state, source.applied), to: member)
        #expect(try cluster.committedIndex(of: pending) == index)
        for call in [pending, wait] {
            #expect(try Self.publishedIndex(beforeAnswering: call, in: cluster.effects[member] ?? []) >= index)
        }
    }

    enum Cause: CaseIterable { case divergence, damage, operatorRequest }

    @Test(
        "freshness is withdrawn before a quarantine becomes visible, and is not confirmed again",
        arguments: Cause.allCases)
    func withdrawBeforeQuarantine(cause: Cause) throws {
        // The same seed elects the same leader, so the first cluster shows which member will be a follower.
        let member = try TestCluster().follower
        let cluster = try TestCluster(diverging: cause == .divergence ? member : nil)
        switch cause {
        case .divergence: cluster.revoke(1, through: cluster.leader)
        case .damage: cluster.send(.stateDamaged("page 7 is damaged"), to: member)
        case .operatorRequest: cluster.call(.heal, on: member)
        }
        cluster.run(for: .seconds(2))
        var isConfirmed = true
        var isQuarantined = false
        for effect in cluster.effects[member] ?? [] {
            switch effect {
            case .confirmFreshness: isConfirmed = true
            case .withdrawFreshness: isConfirmed = false
            case .setLifecycle(let lifecycle): isQuarantined = lifecycle.isQuarantined
            default: continue
            }
            #expect(!(isQuarantined && isConfirmed))
        }
        #expect(isQuarantined && !cluster.isFresh(member))
    }

    private static func publishedIndex(beforeAnswering call: CallID, in effects: [Effect]) throws -> LogIndex {
        let position = try #require(effects.firstIndex { if case .answer(call, _) = $0 { true } else { false } })
        let published = effects[..<position].compactMap {
            if case .publish(let update) = $0 { update.applied.index } else { nil }
        }
        return published.last ?? .zero
    }
}
