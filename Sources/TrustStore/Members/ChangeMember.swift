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

    func repetition(in state: TrustState) -> Repetition { .implied }

    func subject(_ result: CommandResult?) -> Subject { Subject("cluster/members") }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        var record = try step.member(member)
        guard expectedVersion == nil || expectedVersion == record.version else {
            throw CommandRefusal(
                .memberChanged, "the member was changed meanwhile; look at it again, then repeat the change")
        }
        if addresses != nil || role ?? .replica != .replica { try record.checkIsNoVerifier() }
        if let name, name != record.name {
            guard step.state.member(named: name) == nil else {
                throw CommandRefusal(.memberNameTaken, "The cluster already has a member with name: \(name)")
            }
            // A join token for this name cannot be used once the name is taken.
            if let token = step.state.joinToken(forMember: name), !token.admission.isEphemeral {
                step.remove(JoinTokenRecord.self, token.id)
            }
            record.name = name
        }
        if let addresses { record.addresses = addresses }
        if let role {
            try checkVotersFit(role, of: record, in: step.state)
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

    private func checkVotersFit(_ role: RoleWish, of member: MemberRecord, in state: TrustState) throws(CommandRefusal)
    {
        let others = state.members.values.filter { $0.id != member.id && !$0.isLeaving }
        let max = Int(state.settings.votersMax)
        if role == .voter, others.count(where: { $0.role == .voter }) >= max {
            throw CommandRefusal(
                .memberRole,
                "\(max) members are set to vote already, which is voters_max: set one of them to replica or automatic, or raise voters_max"
            )
        }
        if role == .replica, others.allSatisfy({ $0.role == .replica }) {
            throw CommandRefusal(
                .memberRole, "no other member could vote then; set another one to voter or automatic first")
        }
    }
}

package struct ChangeMemberAddresses: AppliedChange {
    static let kind = ChangeKind("change_member_addresses", event: "cluster-member-updated")
    var facts: ChangeFacts { .neutral }

    package var member = MemberID(high: 0, low: 0)
    package var addresses: [String] = []

    init() {}

    package init(member: MemberID, addresses: [String]) {
        self.member = member
        self.addresses = addresses
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("member", &member, shown: true)
        visit("addresses", &addresses, .addresses, shown: true)
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("cluster/members") }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        var record = try step.member(member)
        try record.checkIsNoVerifier()
        record.addresses = addresses
        record.version = step.index
        step.put(record)
        return step.done(member.description)
    }
}

/// Completes a removal that an operator requested, after the leader has ensured that the member is not a voter.
package struct RemoveMember: AppliedChange {
    static let kind = ChangeKind("remove_member", event: "cluster-member-removed")
    var facts: ChangeFacts { .removal }

    package var member = MemberID(high: 0, low: 0)
    /// The expiry of the member's certificate, in Unix seconds. The member is remembered as removed until then.
    package var keepUntil: Int64 = 0

    init() {}

    package init(_ member: MemberID, keepUntil: Int64) {
        self.member = member
        self.keepUntil = keepUntil
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("member", &member, shown: true)
        visit("keep_until", &keepUntil, .time)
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
        step.put(RemovedMemberRecord(record, at: step.now, keepUntil: keepUntil, index: step.index))
        return step.done(member.description)
    }
}

/// Stores a new certificate for a member's existing key. The leader proposes it before the current certificate expires.
package struct RenewMemberCertificate: AppliedChange {
    static let kind = ChangeKind("renew_member_certificate", event: "cluster-member-certificate-renewed")
    var facts: ChangeFacts { .neutral }

    package var member = MemberID(high: 0, low: 0)
    /// The SPKI of the certificate's key. The change is rejected if the member has a different key.
    package var publicKey: [UInt8] = []
    /// DER.
    package var certificate: [UInt8] = []
    /// The certificate that is replaced. Nil if it has expired.
    package var former: FormerCertificateRecord?

    init() {}

    package init(_ member: MemberID, publicKey: [UInt8], certificate: [UInt8], former: FormerCertificateRecord? = nil) {
        self.member = member
        self.publicKey = publicKey
        self.certificate = certificate
        self.former = former
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("member", &member, shown: true)
        visit("public_key", &publicKey, .blob)
        visit("certificate", &certificate, .blob)
        visit("former", &former)
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("cluster/members") }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        var record = try step.member(member)
        guard record.publicKey == publicKey else {
            throw CommandRefusal(.memberChanged, "the certificate is for another key than the member has")
        }
        record.certificate = certificate
        let now = step.now
        let kept = record.formerCertificates.filter { $0.expiresAt >= now } + (former.map { [$0] } ?? [])
        record.formerCertificates = kept.suffix(StateLimits.formerCertificatesMax)
        step.put(record)
        return step.done(member.description)
    }
}

extension MemberRecord {
    fileprivate func checkIsNoVerifier() throws(CommandRefusal) {
        guard isVerifier else { return }
        throw CommandRefusal(
            .memberRole,
            "\(name) is a verifier, which has neither a vote nor an address; remove it, and add it without --verifier")
    }
}

extension Step {
    fileprivate func member(_ id: MemberID) throws(CommandRefusal) -> MemberRecord {
        guard let member = state.members[id] else { throw CommandRefusal(.memberUnknown, "Cluster member not found") }
        return member
    }

    fileprivate func checkIsNotLast(_ member: MemberRecord) throws(CommandRefusal) {
        let others = state.members.values.filter { $0.id != member.id && !$0.isLeaving }
        guard !others.isEmpty else { throw CommandRefusal(.memberIsLast, "Member is the only member in the cluster") }
        guard others.contains(where: { $0.role != .replica }) else {
            throw CommandRefusal(
                .memberRole, "all other members are set to be replicas; set one of them to voter or automatic first")
        }
    }
}
