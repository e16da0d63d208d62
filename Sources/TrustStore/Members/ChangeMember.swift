import HashTreeCollections
package import Raft

/// New values of some members of a member's record; the others stay as they are.
package struct ChangeMember: AppliedChange {
    static let kind = ChangeKind("change_member", event: "cluster-member-updated")

    package var member = MemberID(high: 0, low: 0)
    /// The version that the change was decided by; another one by then refuses it. Nil changes whatever is there.
    package var expectedVersion: LogIndex?
    package var name: String?
    package var addresses: [String]?
    package var role: RoleWish?
    /// True begins its removal; the leader finishes it. False takes that back, while it is still a member.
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
        if addresses != nil || role ?? .replica != .replica { try record.checkIsNoVerifier() }
        if let name, name != record.name {
            guard step.state.member(named: name) == nil else {
                throw CommandRefusal(.memberNameTaken, "The cluster already has a member with name: \(name)")
            }
            // Its token would admit nobody any more.
            if let token = step.state.joinToken(forMember: name) { step.remove(JoinTokenRecord.self, token.id) }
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

/// The end of a removal: the member is leaving, as an operator asked, and votes no more, as the leader has seen to.
package struct RemoveMember: AppliedChange {
    static let kind = ChangeKind("remove_member", event: "cluster-member-removed")

    package var member = MemberID(high: 0, low: 0)
    /// When its certificate expires, in seconds since 1970: until then it is remembered as removed.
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

    /// Only of one that is leaving: a leader's late proposal must not take out a member whose removal was taken back.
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

/// A new certificate for the key that a member has. By the leader, before the former one expires.
package struct RenewMemberCertificate: AppliedChange {
    static let kind = ChangeKind("renew_member_certificate", event: "cluster-member-certificate-renewed")

    package var member = MemberID(high: 0, low: 0)
    /// SPKI of the key that the certificate is for; another one by then refuses it.
    package var publicKey: [UInt8] = []
    /// DER.
    package var certificate: [UInt8] = []
    /// The one that it replaces; nil for one that has expired.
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
