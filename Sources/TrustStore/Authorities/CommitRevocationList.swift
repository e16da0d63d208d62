import HashTreeCollections

/// Activates or stages a CRL whose upload is complete, or whose changes fit into this log entry.
package struct CommitRevocationList: AppliedChange {
    static let kind = ChangeKind("commit_revocation_list", event: "crl-updated")
    var facts: ChangeFacts { ChangeFacts(access: .edited(narrows: narrows), trust: .unchanged) }

    /// The ID of the upload, which `BeginRevocationList` returned.
    package var id = ""
    /// The IDs of further CRLs that this one replaces: those of the CA's other certificates, and retained ones.
    package var superseded: [String] = []
    /// The CA's name and key, if the revocations that this CRL omits are retained. Only feature level 8 needs it.
    var retainedFor: String?
    /// The ID of the active CRL, if the new one consists of its serial numbers and `toggled`.
    var base: String?
    var toggled: [ToggledSerials] = []
    /// The fingerprint of the CA, for the audit log.
    private var authority: String?

    private static let supersededMax: Int = StateLimits.authoritiesMax + StateLimits.earlierRetainedRevocationListsMax

    init() {}

    package init(id: String, superseded: [String] = []) {
        self.id = id
        self.superseded = superseded
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("id", &id, .key, shown: "list")
        visit(
            "superseded", &superseded, absent: [], max: Self.supersededMax)
        visit("retained_for", &retainedFor, .text)
        visit("base", &base, .key)
        visit("toggled", &toggled, absent: [], max: RevocationSet.markedLength)
        visit("authority", &authority, shown: true)
    }

    func checkWhole() throws(CommandRefusal) {
        guard base == nil || retainedFor == nil else { throw .invalid("base", "cannot be combined with retained_for") }
    }

    mutating func nameSubject(in state: TrustState) {
        authority = state.revocationLists[id]?.authority
    }

    func summarize(to writer: inout RecordWriter) {
        guard base != nil else { return }
        writer.put("changed", toggled.reduce(0) { $0 + Int64($1.bytes.count) / max(1, $1.length) })
    }

    /// Whether the active CRL of any CA has changed.
    private func narrows(from before: TrustState, to after: TrustState) -> Bool {
        before.authorities.keys.contains {
            before.revocationList(ofAuthority: $0) != after.revocationList(ofAuthority: $0)
        }
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("crls") }

    /// The new CRL replaces the previous one atomically, at this log entry.
    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        var list = try step.pendingList(id)
        let amended: RevocationListRecord? = try base.map { (base) throws(CommandRefusal) in
            try step.baseList(base, ofAuthority: list.authority)
        }
        var count: Int = step.state.serials(of: list).count
        if let amended {
            guard count == 0 else { throw .invalid("base", "cannot be combined with uploaded serial numbers") }
            count = amend(amended, in: &step)
        }
        guard count == list.contents.count else { throw .invalid("list", "has not come whole") }
        if list.merged == nil { try step.checkIsNotOlder(list.contents, thanListOf: list.authority) }
        list.narrowedAt = narrowingTime(of: list, in: step.state, at: step.now)
        // A new delta CRL leaves the complete CRL, and so its origin, as it is.
        if let active = step.state.revocationList(ofAuthority: list.authority),
            active.contents.hash == list.contents.hash
        {
            list.isInherited = active.isInherited
        }
        if let amended {
            // Only the record is removed, so its serial numbers stay.
            step.remove(RevocationListRecord.self, amended.id)
            list.amends = amended.serialsID
        }
        if let retainedFor, let active = step.state.revocationList(ofAuthority: list.authority) {
            step.retain(active, omittedBy: list, for: retainedFor)
        }
        step.forgetLists { $0.isInForce && ($0.authority == list.authority || superseded.contains($0.id)) }
        list.isInForce = true
        list.changedAt = step.now
        step.put(list)
        return step.done(id)
    }

    private func narrowingTime(of list: RevocationListRecord, in state: TrustState, at now: Int64) -> Int64? {
        guard state.follows(.partialRevocationLists), let active = state.revocationList(ofAuthority: list.authority)
        else { return nil }
        guard list.contents.covers(active.contents) else { return now }
        return list.contents.hasScope(of: active.contents) ? active.narrowedAt : nil
    }

    /// Stores the changes, and returns how many serial numbers are revoked afterwards.
    private func amend(_ active: RevocationListRecord, in step: inout Step) -> Int {
        var count = Int(active.contents.count)
        for group in toggled {
            let stored: RevokedSerials = step.state.serials(of: active)
            let changed: PackedSerials = group.packed
            for position in 0..<changed.count {
                count += stored.contains(Array(changed.serial(at: position))) ? -1 : 1
            }
            step.put(
                RevokedSerialsAmendment(list: active.serialsID, sequence: Int64(stored.amendmentCount), toggled: group))
        }
        return count
    }
}
