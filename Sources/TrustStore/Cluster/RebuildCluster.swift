import HashTreeCollections
import Raft

/// Restarts the cluster with a single member, from a backup or from a surviving member's state. The command is created
/// offline, without a quorum. A running member never proposes it.
package struct RebuildCluster: AppliedChange {
    static let kind = ChangeKind("rebuild_cluster", event: "cluster-rebuilt", since: TrustState.firstFeatureLevel)
    var facts: ChangeFacts { ChangeFacts(access: .removed, trust: .added) }

    /// Where the state of the rebuilt cluster comes from.
    package enum Origin: String, Sendable, CaseIterable, FieldValue {
        case backup
        /// A member that lost its quorum.
        case survivor
    }

    package var origin = Origin.backup
    /// The only member of the rebuilt cluster. A survivor keeps its identity.
    package var member = NewMember()
    /// Tokens issued in this second (Unix time) or earlier are revoked, because revocations may have been lost. Nil
    /// revokes no tokens.
    package var revokeBefore: Int64?

    /// The number of status list indexes to skip. That many tokens may have been recorded after the backup, and a new
    /// token that reused one of their indexes would be confused with the old token.
    static let statusIndexesSkipped: Int64 = 65_536
    /// The maximum lifetime of a member certificate.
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

    /// Removes all other members. Also removes all join and enrollment tokens, because they may have been used or
    /// revoked in the lost log entries. Ephemeral verifiers keep theirs, so that they can join again.
    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        let survivor: MemberRecord? = step.state.members[member.id]
        removeOtherMembers(&step)
        step.removeAll(JoinTokenRecord.self) { !$0.admission.isEphemeral }
        step.removeAll(AddTokenRecord.self)
        readmit(survivor?.publicKey ?? member.publicKey, &step)

        var record = survivor ?? MemberRecord(member, joinedAt: step.now, joinedIndex: step.index)
        // Reset the role and any pending removal, which only made sense while there were other members.
        record.role = .automatic
        record.isLeaving = false
        record.version = step.index
        step.put(record)

        step.putMeta { $0.statusIndexesUsed += Self.statusIndexesSkipped }
        step.restartUseTracking()
        step.recordRebuild()
        if let revokeBefore {
            let revocation = Revoke(
                .everything(before: revokeBefore), reason: "the cluster was rebuilt; later revocations may be lost")
            _ = try revocation.apply(to: &step)
        }
        return step.done(member.id.description)
    }

    private func removeOtherMembers(_ step: inout Step) {
        let others: [MemberRecord] = step.state.members.values.filter { $0.id != member.id }
        // Sorted, because the order of a hash map differs from process to process.
        for other in others.sorted(by: { $0.id < $1.id }) {
            if other.isEphemeral {
                step.remove(ephemeral: other)
            } else {
                leaveBehind(other, &step)
            }
        }
    }

    /// The last entries of a survivor's log may include its own removal. While that record exists, the member rejects
    /// itself and the cluster's CRL lists its certificate.
    private func readmit(_ publicKey: [UInt8], _ step: inout Step) {
        step.removeAll(RemovedMemberRecord.self) { $0.id == member.id || $0.publicKey == publicKey }
    }

    /// Removes a member, and keeps a record of it for as long as its certificate can be valid.
    private func leaveBehind(_ other: MemberRecord, _ step: inout Step) {
        step.remove(MemberRecord.self, other.id)
        step.forgetRemovedMembers(leavingRoom: true)
        var record = RemovedMemberRecord(
            other, at: step.now, keepUntil: step.now + Self.leftBehindSeconds, index: step.index, isLeftBehind: true)
        record.mayBeRunning = step.state.follows(.runningPreviousMembers)
        if other.isVerifier, step.state.follows(.previousVerifiers) { record.trace = other.trace }
        if step.state.follows(.secondClusters) { record.addresses = other.addresses }
        step.put(record)
    }
}
