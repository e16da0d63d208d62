import HashTreeCollections
package import Raft

/// Updates a member's record. Nil fields are left unchanged.
package struct ChangeMember: AppliedChange {
    static let kind = ChangeKind("change_member", event: "cluster-member-updated")
    var facts: ChangeFacts { isLeaving == true ? .removal : .neutral }

    package var member = MemberID(high: 0, low: 0)
    /// The change is rejected if the record has a different version. Nil skips the check.
    package var expectedVersion: LogIndex?
    package var name: String?
    package var addresses: [String]?
    package var role: RoleWish?
    /// True starts the member's removal, which the leader completes. False cancels a removal that is not yet complete.
    package var isLeaving: Bool?
    package var summary: String?
    package var failureDomain: String?

    init() {}

    package init(
        _ member: MemberID, expectedVersion: LogIndex? = nil, name: String? = nil, addresses: [String]? = nil,
        role: RoleWish? = nil, isLeaving: Bool? = nil, summary: String? = nil, failureDomain: String? = nil
    ) {
        self.member = member
        self.expectedVersion = expectedVersion
        self.name = name
        self.addresses = addresses
        self.role = role
        self.isLeaving = isLeaving
        self.summary = summary
        self.failureDomain = failureDomain
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("member", &member, shown: true)
        visit("expected_version", &expectedVersion)
        visit("name", &name, .memberName, shown: true)
        visit("addresses", &addresses, .addresses, shown: true, max: StateLimits.addressesMax)
        visit("role", &role, shown: true)
        visit("is_leaving", &isLeaving, shown: true)
        visit("summary", &summary, .remark, shown: true)
        visit("failure_domain", &failureDomain, .text, shown: true)
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("cluster/members") }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        var record = try step.member(member)
        guard expectedVersion == nil || expectedVersion == record.version else {
            throw CommandRefusal(
                .memberChanged, "the member was changed meanwhile; look at it again, then repeat the change")
        }
        let mayBecomeVoter = role == .voter || role == .automatic
        // A verifier never votes and has no addresses.
        if addresses != nil || mayBecomeVoter { try record.checkIsNoVerifier() }
        if let name, name != record.name {
            try claim(name, in: &step)
            record.name = name
        }
        if let addresses { record.addresses = addresses }
        if let role {
            try checkVotersFit(role, of: record, in: step)
            record.role = role
        }
        if let isLeaving {
            if isLeaving { try step.checkIsNotLast(record) }
            record.isLeaving = isLeaving
        }
        if let summary { record.summary = summary }
        if let failureDomain { record.failureDomain = failureDomain }
        record.version = step.index
        step.put(record)
        return step.done(member.description)
    }

    /// Checks that no member has the name, and removes a join token for it. That token could not be used once the name
    /// is taken. A token for ephemeral verifiers is kept.
    private func claim(_ name: String, in step: inout Step) throws(CommandRefusal) {
        try step.checkIsUnused(memberName: name)
        if let token = step.state.joinToken(forMember: name), !token.admission.isEphemeral {
            step.remove(JoinTokenRecord.self, token.id)
        }
    }

    /// Rejects a role that would request too many voters, or leave no member that can vote.
    private func checkVotersFit(_ role: RoleWish, of member: MemberRecord, in step: Step) throws(CommandRefusal) {
        let others = step.remainingMembers(besides: member)
        let votersMax = Int(step.state.settings.votersMax)
        if role == .voter, others.count(where: { $0.role == .voter }) >= votersMax {
            throw CommandRefusal(
                .memberRole,
                "\(votersMax) members are set to vote already, which is voters_max: set one of them to replica or automatic, or raise voters_max"
            )
        }
        if role == .replica, others.allSatisfy({ $0.role == .replica }) {
            throw CommandRefusal(
                .memberRole, "no other member could vote then; set another one to voter or automatic first")
        }
    }
}
