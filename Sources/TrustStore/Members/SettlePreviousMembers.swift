import HashTreeCollections
package import Raft

/// Records what is known about members that a restore or a recovery has left behind.
package struct SettlePreviousMembers: AppliedChange {
    static let kind = ChangeKind("settle_previous_members", event: "cluster-previous-members-updated")
    var facts: ChangeFacts { .neutral }

    /// Member IDs. Only previous members, members of a second cluster and removed members that may serve count.
    package private(set) var members: [String] = []
    /// True if they have reported that they stopped verifying tokens, or if an operator has declared it.
    var haveStopped: Bool = false
    /// The operator has agreed to lose these members' log entries up to this index, including any revocations in them.
    /// Zero keeps the stored value.
    var discardThrough: LogIndex = .zero
    /// True if they may have joined again in entries that a later rebuild has lost. That cancels their reports of having
    /// stopped, and any agreement to lose all of their entries.
    package var mayHaveFollowed: Bool?
    /// A member that has just proved that it is running in a second cluster.
    var foundRunning: SecondClusterMember?

    /// A value for `discardThrough` that covers every entry, because no log reaches this index.
    package static let allEntries = LogIndex(1 << 52)

    init() {}

    package init(_ members: [MemberID], haveStopped: Bool = false, discardThrough: LogIndex = .zero) {
        self.members = members.map(\.description)
        self.haveStopped = haveStopped
        self.discardThrough = discardThrough
    }

    package init(foundRunning: SecondClusterMember) {
        members = [foundRunning.id.description]
        self.foundRunning = foundRunning
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit(
            "members", &members, .keys(1...StateLimits.removedMembersMax), shown: true,
            max: StateLimits.removedMembersMax)
        visit("have_stopped", &haveStopped, shown: true)
        visit("discard_through", &discardThrough, shown: true)
        visit("may_have_followed", &mayHaveFollowed, shown: true)
        visit("found_running", &foundRunning, shown: true)
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("cluster/members") }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        let ids: [MemberID] = members.compactMap { MemberID($0) }
        if let foundRunning { step.record(foundRunning) }
        if haveStopped { step.forgetSecondClusterMembers(ids) }
        for id in ids {
            guard var record = step.state.removedMembers[id], record.isLeftBehind || record.mayServe else { continue }
            if haveStopped { record.mayServe = false }
            if mayHaveFollowed == true {
                record.mayBeRunning = true
                if record.discardThrough == Self.allEntries { record.discardThrough = .zero }
            }
            if haveStopped { record.mayBeRunning = false }
            record.discardThrough = max(record.discardThrough, discardThrough)
            step.put(record)
        }
        return step.done("")
    }
}

extension TrustState {
    /// The members that a restore or a recovery has left behind, sorted by name.
    package var previousMembers: [RemovedMemberRecord] {
        removedMembers.values.filter(\.isLeftBehind).sorted { ($0.name, $0.id) < ($1.name, $1.id) }
    }
}
