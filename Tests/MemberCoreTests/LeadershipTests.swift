import Instants
import Raft
import Testing

@testable import MemberCore

@Suite("Leadership")
final class LeadershipTests {
    private var context = Fixtures.context(of: 2, members: 4)
    private var leadership = Leadership(electionTimeout: .seconds(1))
    private var effects = Effects()

    private func transfer(to name: String?, call: UInt64 = 1) {
        _ = leadership.beginTransfer(CallID(call), to: name, timeout: .seconds(5), context, &effects)
    }

    private func isRoundDue(at milliseconds: Int, appliedTerm: UInt64 = 1) -> Bool {
        context.setTime(.milliseconds(milliseconds))
        return leadership.isRoundDue(appliedTerm: Term(appliedTerm), context, &effects)
    }

    @Test("a transfer needs a known voter that is not the leader")
    func invalidTargets() {
        for name in ["m9", "m4", "m1"] { transfer(to: name) }
        #expect(
            effects.results
                == [.unknownMember("m9"), .notVoter("m4"), .alreadyLeader("m1")].map(CallResult.transferFailed))
    }

    @Test("a follower forwards a transfer, and only the named voter's election completes it")
    func forwarded() {
        transfer(to: "m3")
        #expect(effects.frames(to: 1) == [.transfer(to: Fixtures.id(3))])
        for leader in [nil, Fixtures.id(2), Fixtures.id(3)] { leadership.leaderChanged(to: leader, context, &effects) }
        #expect(effects.results == [.transferred("m3")])
    }

    @Test("a transfer fails at its deadline, and immediately beyond the limit")
    func limit() {
        for call in 0...Leadership.transfersMax { transfer(to: nil, call: UInt64(call)) }
        #expect(effects.results == [.transferFailed(.notTakenOver)])
        leadership.expire(now: Fixtures.start + .seconds(5), &effects)
        #expect(effects.results.count == Leadership.transfersMax + 1)
    }

    @Test("duties run every 200 ms on a leader that has applied an entry of its own term")
    func rounds() {
        #expect(!isRoundDue(at: 0))
        context = Fixtures.context(of: 1)
        #expect(!isRoundDue(at: 0, appliedTerm: 0))
        #expect([199, 200, 300].map { isRoundDue(at: $0) } == [false, true, false])
        context.raft.isLeader = false
        #expect(!isRoundDue(at: 400) && effects.list.contains { if case .stopDuties = $0 { true } else { false } })
    }

    @Test("a voter may be removed only if the remaining voters, or a replacement, keep a quorum")
    func removal() {
        func obstacle(online: [Int: UInt64]) -> String? {
            Leadership.obstacle(toRemoving: Fixtures.id(1), Fixtures.reports(online), context)
        }
        #expect(obstacle(online: [3: 1]) == nil && obstacle(online: [1: 1, 4: 1]) == nil)
        #expect(obstacle(online: [1: 1])?.hasPrefix("removing m1 would leave only 1 of 2 voters reachable") == true)
        #expect(obstacle(online: [:])?.hasPrefix("2 of 3 voters are unreachable") == true)
    }
}
