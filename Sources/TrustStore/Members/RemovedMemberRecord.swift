import HashTreeCollections
package import Raft

/// A removed member. If the member reconnects, it is informed of its removal.
///
/// The cluster's CRL lists its certificate, and the record is kept until that certificate expires, unless the table is
/// full. An ephemeral verifier is not listed, and its record is kept only while it may still accept tokens.
package struct RemovedMemberRecord: Sendable, Equatable {
    package var id = MemberID(high: 0, low: 0)
    package var name = ""
    /// SPKI.
    package var publicKey: [UInt8] = []
    /// DER.
    package var certificate: [UInt8] = []
    package var removedAt: Int64 = 0
    /// The time after which the record may be deleted. It is ignored for an ephemeral verifier.
    package var keepUntil: Int64 = 0
    /// The index of the log entry that removed the member.
    package var index = LogIndex.zero
    package var formerCertificates: [FormerCertificateRecord] = []
    /// True if the cluster was rebuilt without this member and without contacting it (`RebuildCluster`).
    package var isLeftBehind = false
    /// True until a member that was left behind is known to have stopped. It may be part of another quorum.
    package var mayBeRunning: Bool = false
    /// The operator has agreed to lose this member's log entries up to this index.
    package var discardThrough: LogIndex = .zero
    /// True for an ephemeral verifier. `ForgetVerifiers` deletes its record once it is too stale to accept tokens.
    package var isEphemeral: Bool = false
    /// For an ephemeral verifier, the entry that added it. It has applied all earlier settings.
    package var joinedIndex: LogIndex = .zero
    /// For a verifier that was left behind, the trace that it keeps when it follows.
    package var trace: IssuanceTrace = IssuanceTrace()
    /// For a member that was left behind, the entry that removed it or gave its name to a new member. Its key admits
    /// no verifier after that.
    package var closedIndex: LogIndex = .zero
    /// For a member that was left behind, the addresses at which a second cluster may be running.
    package var addresses: [String] = []
    /// True if the member may have missed the end of the staleness policy `serve`, and so may never become stale. Only an
    /// operator clears this.
    package var mayServe: Bool = false

    init() {}

    init(_ member: MemberRecord, at now: Int64, keepUntil: Int64, index: LogIndex, isLeftBehind: Bool = false) {
        id = member.id
        name = member.name
        publicKey = member.publicKey
        certificate = member.certificate
        formerCertificates = member.formerCertificates
        removedAt = now
        self.keepUntil = keepUntil
        self.index = index
        self.isLeftBehind = isLeftBehind
        isEphemeral = member.isEphemeral
        if isEphemeral { joinedIndex = member.joinedIndex }
    }
}

extension RemovedMemberRecord: TableRow {
    static let collection = StateCollection("removed_members")
    static var table: WritableKeyPath<TrustState, TreeDictionary<MemberID, RemovedMemberRecord>>? { \.removedMembers }
    var key: MemberID { id }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("id", &id)
        visit("name", &name)
        visit("public_key", &publicKey)
        visit("certificate", &certificate)
        visit("removed_at", &removedAt)
        visit("keep_until", &keepUntil)
        visit("index", &index)
        visit("former_certificates", &formerCertificates, absent: [], max: StateLimits.formerCertificatesMax)
        visit("is_left_behind", &isLeftBehind, absent: false)
        visit("may_be_running", &mayBeRunning, absent: false)
        visit("discard_through", &discardThrough, absent: .zero)
        visit("joined_index", &joinedIndex, absent: .zero)
        visit("is_ephemeral", &isEphemeral, absent: false)
        visit("trace", &trace, absent: IssuanceTrace())
        visit("closed_index", &closedIndex, absent: .zero)
        visit("addresses", &addresses, absent: [])
        visit("may_serve", &mayServe, absent: false)
    }
}

extension TrustState {
    /// The removed members that may accept tokens indefinitely, under any policy. They are sorted by name.
    package var servingRemovedMembers: [RemovedMemberRecord] {
        removedMembers.values.filter(\.mayServe).sorted { ($0.name, $0.id) < ($1.name, $1.id) }
    }
}

extension Step {
    /// Marks the members that were removed below `ReplayRule.servingRemovedMembers`, if they may have the current policy `serve`.
    mutating func noteServingMembers() {
        guard state.settings.stalenessPolicy == .serve else { return }
        for var record in state.removedMembers.values.sorted(by: { $0.id < $1.id }) {
            guard !record.isEphemeral, !record.isLeftBehind else { continue }
            record.mayServe = true
            put(record)
        }
    }

    /// Deletes the records of removed members whose certificates have expired. With `leavingRoom`, it also deletes the
    /// oldest records if the table is full, so that removing a member is always possible. The records of ephemeral
    /// verifiers are neither deleted nor counted.
    mutating func forgetRemovedMembers(leavingRoom: Bool) {
        let now = now
        // Also sort by ID, because one entry may remove many members and the order of a hash map differs between
        // processes.
        let oldestFirst = state.removedMembers.values
            .filter { !$0.isEphemeral }
            .sorted { ($0.index, $0.id) < ($1.index, $1.id) }
        for record in oldestFirst where record.keepUntil < now { remove(RemovedMemberRecord.self, record.id) }

        guard leavingRoom else { return }
        let unexpired = oldestFirst.filter { $0.keepUntil >= now }
        let excessCount = max(0, unexpired.count + 1 - StateLimits.removedMembersMax)
        for record in unexpired.prefix(excessCount) { remove(RemovedMemberRecord.self, record.id) }
    }
}
