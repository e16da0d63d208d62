import HashTreeCollections
import JOSE
import Raft
import Testing

@testable import TrustStore

@Suite("Removed members that may still use the policy serve")
struct ServingRemovedMemberTests {
    private let id = Fixtures.memberID(2)

    private func log(level: Int64 = TrustState.featureLevel) -> Log {
        var log = Log.founded(level: 1)
        log.apply(Fixtures.joinToken())
        log.apply(Fixtures.join())
        log.apply(RaiseFeatureLevel(level))
        log.apply(ChangeSettings(SettingsChange([.stalenessPolicy: "serve"])))
        return log
    }

    private func remove(from log: inout Log) {
        log.apply(ChangeMember(id, isLeaving: true))
        #expect(log.apply(RemoveMember(id, keepUntil: Fixtures.startSeconds + 86_400)).refusal == nil)
    }

    @Test("a member is marked unless all members are known to have left the policy", arguments: [true, false])
    func confirmation(isConfirmed: Bool) {
        var log = log()
        log.apply(ChangeSettings(SettingsChange([.stalenessPolicy: "refuse"])))
        log.apply(ConfirmStalenessPolicy(endedAt: LogIndex(isConfirmed ? log.index : log.index - 1)))
        remove(from: &log)
        #expect(log.state.removedMembers[id]?.mayServe == !isConfirmed)
    }

    @Test("the upgrade marks a member that was removed at an earlier level")
    func upgrade() {
        var log = log(level: 6)
        remove(from: &log)
        log.apply(ChangeSettings(SettingsChange([.maxStalenessMilliseconds: 6_000])))
        #expect(log.state.servingRemovedMembers.isEmpty)
        log.apply(RaiseFeatureLevel(7))
        #expect(log.state.servingRemovedMembers.map(\.id) == [id])
    }
}
