package import Raft

/// Replaces a member's addresses. It is rejected for a verifier, which has none because no member dials it.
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
