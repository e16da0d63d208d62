import HashTreeCollections
import Raft

/// The cluster goes on with one member, from what a backup or a survivor held. Made offline, where no majority could be asked;
/// no running member proposes it.
package struct RebuildCluster: AppliedChange {
    static let kind = ChangeKind("rebuild_cluster", event: "cluster-rebuilt")

    package enum Origin: String, Sendable, CaseIterable, FieldValue {
        case backup
        /// A member that had lost its majority.
        case survivor
    }

    package var origin = Origin.backup
    /// The only member from now on. A survivor presents itself as it was.
    package var member = NewMember()
    /// Unix seconds: tokens issued in that second or earlier are revoked with it, because revocations may have been lost.
    package var revokeBefore: Int64?

    /// Places in status lists that are left out: as many tokens may have been recorded after the backup, and another token in
    /// the place of one of them would be taken for it.
    static let statusIndexesSkipped: Int64 = 65_536
    /// No certificate of a member holds for longer.
    static let leftBehindSeconds: Int64 = 366 * 86_400

    init() {}

    package init(origin: Origin, member: NewMember, revokeBefore: Int64? = nil) {
        self.origin = origin
        self.member = member
        self.revokeBefore = revokeBefore
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("origin", &origin, shown: true)
        visit("member", &member)
        visit("revoke_before", &revokeBefore, .time, shown: true)
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("cluster") }

    /// Everybody else is out, and so is whatever could still let somebody in: a join or an add token may have been used or
    /// revoked in what was lost.
    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        let former = step.state.members[member.id]
        // Sorted, because the order of a hash map differs from process to process.
        for other in step.state.members.values.filter({ $0.id != member.id }).sorted(by: { $0.id < $1.id }) {
            leaveBehind(other, &step)
        }
        step.removeAll(JoinTokenRecord.self)
        step.removeAll(AddTokenRecord.self)
        readmit(former?.publicKey ?? member.publicKey, &step)
        var record = former ?? MemberRecord(member, joinedAt: step.now, joinedIndex: step.index)
        // Whatever was wished of it while there were others.
        record.role = .automatic
        record.isLeaving = false
        record.version = step.index
        step.put(record)
        step.putMeta { $0.statusIndexesUsed += Self.statusIndexesSkipped }
        step.restartUseTracking()
        if let revokeBefore {
            _ = try Revoke(
                .everything(before: revokeBefore), reason: "the cluster was rebuilt; later revocations may be lost"
            ).apply(to: &step)
        }
        return step.done(member.id.description)
    }

    /// Its removal may be among the last entries of a survivor's own log. As long as it is remembered, the member refuses itself,
    /// and the cluster's CRL names its certificate.
    private func readmit(_ publicKey: [UInt8], _ step: inout Step) {
        step.removeAll(RemovedMemberRecord.self) { $0.id == member.id || $0.publicKey == publicKey }
    }

    private func leaveBehind(_ other: MemberRecord, _ step: inout Step) {
        step.remove(MemberRecord.self, other.id)
        step.forgetRemovedMembers(leavingRoom: true)
        step.put(
            RemovedMemberRecord(
                other, at: step.now, keepUntil: step.now + Self.leftBehindSeconds, index: step.index, isLeftBehind: true
            ))
    }
}
