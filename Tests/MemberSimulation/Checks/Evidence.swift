import HashTreeCollections
import MemberCore
import Raft
import TrustStore

/// What one member has been shown about the progress of the others. It is collected outside the core.
struct Evidence {
    private var indexes: [MemberID: LogIndex] = [:]
    /// The evidence about removed members that an earlier run was able to save.
    private var saved: [MemberID: LogIndex] = [:]

    mutating func published(_ state: TrustState) {
        for member in state.members.values { indexes[member.id] = max(indexes[member.id] ?? .zero, member.joinedIndex) }
    }

    mutating func received(_ report: PeerReport, from peer: MemberID, in state: TrustState) {
        if state.members.keys.contains(peer) { indexes[peer] = max(indexes[peer] ?? .zero, report.appliedIndex) }
    }

    /// Returns the part that must survive a restart.
    func durable(in state: TrustState) -> Evidence {
        var result = Evidence()
        result.saved = saved.merging(
            indexes.filter { state.removedMembers.keys.contains($0.key) }, uniquingKeysWith: max)
        return result
    }

    /// Returns true if the member is known to reject tokens after the current staleness bound.
    func provesStaleness(of member: MemberID, in state: TrustState) -> Bool {
        let earlier: LogIndex? = state.removedMembers.keys.contains(member) ? saved[member] : nil
        let index: LogIndex = max(indexes[member] ?? .zero, earlier ?? .zero)
        return state.settings.stalenessPolicy == .refuse && index >= state.cluster?.freshnessSince ?? .zero
    }
}
