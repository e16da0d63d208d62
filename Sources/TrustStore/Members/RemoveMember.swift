package import Raft

/// Completes a removal that an operator requested, after the leader has ensured that the member is not a voter.
package struct RemoveMember: AppliedChange {
    static let kind = ChangeKind("remove_member", event: "cluster-member-removed")
    var facts: ChangeFacts { .removal }

    package var member = MemberID(high: 0, low: 0)
    /// The expiry of the member's certificate, in Unix seconds. The member is remembered as removed until then.
    package var keepUntil: Int64 = 0
    /// An index that the member has reported as applied. It matters only if the cluster has left the policy `serve`.
    private var appliedIndex: LogIndex = .zero

    init() {}

    package init(_ member: MemberID, keepUntil: Int64) {
        self.member = member
        self.keepUntil = keepUntil
    }

    /// - Parameter appliedIndex: The member's latest report, if the leader has one.
    package init(_ member: MemberID, keepUntil: Int64, appliedIndex: LogIndex?, in state: TrustState) {
        self.init(member, keepUntil: keepUntil)
        self.appliedIndex = min(appliedIndex ?? .zero, state.cluster?.servedUntil ?? .zero)
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("member", &member, shown: true)
        visit("keep_until", &keepUntil, .time)
        visit("applied_index", &appliedIndex, absent: .zero)
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("cluster/members") }

    /// The member must be leaving. A delayed proposal from a leader must not remove a member whose removal was
    /// canceled.
    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        let record = try step.member(member)
        guard record.isLeaving else {
            throw CommandRefusal(.memberChanged, "the member is not leaving any more")
        }
        try step.checkIsNotLast(record)
        step.remove(MemberRecord.self, member)
        step.forgetRemovedMembers(leavingRoom: true)
        var removed = RemovedMemberRecord(record, at: step.now, keepUntil: keepUntil, index: step.index)
        let servedUntil: LogIndex = step.state.cluster?.servedUntil ?? .zero
        let mayHaveMissedEnd: Bool = max(appliedIndex, record.joinedIndex) < servedUntil
        let mayServe: Bool = step.state.settings.stalenessPolicy == .serve || mayHaveMissedEnd
        removed.mayServe = mayServe && !record.isEphemeral && step.state.follows(.servingRemovedMembers)
        step.put(removed)
        return step.done(member.description)
    }
}
