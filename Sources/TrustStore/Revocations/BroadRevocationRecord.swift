import HashTreeCollections
package import Raft

/// A revocation of anything other than a single token.
package struct BroadRevocationRecord: Sendable, Equatable {
    package var target = RevocationTarget()
    package var reason: String?
    package var createdAt: Int64 = 0
    package var createdBy = ""
    /// The index of the log entry that created the revocation.
    package var index = LogIndex.zero
    /// True while another revocation of the same target is stored under the target's key. That one has the same
    /// cutoff or a later one. This one is kept, so that it still applies if the other is undone.
    var isCovered: Bool = false
    /// The role whose quota the revocation counts against. Nil if it counts against none.
    package var roleID: String?
    /// The cutoff for API keys, if a revocation of all tokens has an earlier one for them. Zero keeps all API keys. Nil
    /// means that the cutoff in `target` applies to them too.
    package var apiKeysBefore: Int64?
    package var group: RevocationGroup?
    /// The latest cutoff among the revocations of the same target that have no record, because this one covers them.
    /// It is zero for a certificate. Undoing this revocation stores one in their place.
    package var absorbedCutoff: Int64?
    /// Set for a revocation of all tokens that can be undone.
    package var isReversible: Bool = false
    /// The cutoffs that a revocation of all tokens was given, if the record includes those of other revocations.
    var ownCutoffs: EverythingCutoffs?
    /// Whether a reversible revocation of all tokens has deleted the cluster's own imported key.
    package var hasRemovedClusterKey: Bool = false
    /// The name and key of the CA, if the target is one of its certificates or its former name.
    package var authority: String?

    package var id: String { String(index.rawValue) }

    package var canBeWithdrawn: Bool { target.canAlwaysBeWithdrawn || isReversible }
}

extension BroadRevocationRecord: TableRow {
    static let collection = StateCollection.broadRevocations
    static var table: WritableKeyPath<TrustState, TreeDictionary<String, BroadRevocationRecord>>? { \.broadRevocations }
    var key: String { isCovered ? "\(target.name):\(id)" : target.name }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("target", &target)
        visit("reason", &reason)
        visit("created_at", &createdAt)
        visit("created_by", &createdBy)
        visit("index", &index)
        visit("is_covered", &isCovered, absent: false)
        visit("role_id", &roleID)
        visit("api_keys_before", &apiKeysBefore)
        visit("group", &group)
        visit("absorbed_cutoff", &absorbedCutoff)
        visit("is_reversible", &isReversible, absent: false)
        visit("own_cutoffs", &ownCutoffs)
        visit("has_removed_cluster_key", &hasRemovedClusterKey, absent: false)
        visit("authority", &authority)
    }
}

extension TrustState {
    /// The capacity of the table, without `SignOuts.reservedRows`.
    package var broadRevocationsMax: Int {
        follows(.manyBroadRevocations) ? StateLimits.broadRevocationsMax : StateLimits.earlierBroadRevocationsMax
    }
}

extension Step {
    /// Removes expired session revocations. They accumulate, because each sign-out adds one.
    mutating func forgetEndedSessions() {
        removeAll(in: BroadRevocationRecord.sessionsByEnd, below: now)
    }

    /// Stores a revocation, in place of any earlier one with the same name. Only a new name needs room in the table.
    ///
    /// - Parameter owner: The role in whose share the revocation counts. The default is the acting role.
    mutating func putRevocation(
        of target: RevocationTarget, reason: String? = nil, roleID owner: String? = nil
    ) throws(CommandRefusal) {
        try putRevocation(newRevocation(of: target, reason: reason, roleID: owner))
    }

    mutating func putRevocation(_ record: BroadRevocationRecord) throws(CommandRefusal) {
        try checkRoom(forRevocationOf: record.target)
        put(record)
    }

    /// The record of a revocation that this entry makes.
    func newRevocation(of target: RevocationTarget, reason: String?, roleID owner: String? = nil)
        -> BroadRevocationRecord
    {
        BroadRevocationRecord(
            target: target, reason: reason, createdAt: now, createdBy: author, index: index,
            roleID: shareOwner(owner ?? roleID))
    }

    func checkRoom(forRevocationOf target: RevocationTarget) throws(CommandRefusal) {
        guard state.broadRevocations[target.name] == nil else { return }
        // Back-channel logouts cannot use the reserve, so they cannot take all the room from other revocations.
        let mayUseReserve = state.follows(.signOutLimits) && command.actor.method != SignOuts.method
        let limit: Int = state.broadRevocationsMax + (mayUseReserve ? SignOuts.reservedRows : 0)
        try checkRoom(state.broadRevocations.count, below: limit, "revocations of subjects, keys and certificates")
    }
}
