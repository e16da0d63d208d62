import HashTreeCollections

/// Activates a CRL whose upload is complete.
package struct CommitRevocationList: AppliedChange {
    static let kind = ChangeKind("commit_revocation_list", event: "crl-updated")
    var facts: ChangeFacts { ChangeFacts(access: .edited(narrows: narrows), trust: .unchanged) }

    /// The ID of the upload, which `BeginRevocationList` returned.
    package var id = ""
    /// The IDs of further CRLs that this one replaces: those of the CA's other certificates, and retained ones.
    package var superseded: [String] = []

    private static let supersededMax: Int = StateLimits.authoritiesMax + StateLimits.retainedRevocationListsMax

    init() {}

    package init(id: String, superseded: [String] = []) {
        self.id = id
        self.superseded = superseded
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("id", &id, .key, shown: "list")
        visit(
            "superseded", &superseded, absent: [], max: Self.supersededMax, since: Feature.sharedRevocationLists.level)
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
        // A CRL that revokes no certificate has no stored serial numbers.
        let uploadedCount = step.state.revokedSerials[id]?.count ?? 0
        guard uploadedCount == list.contents.count else {
            throw .invalid("list", "has not come whole")
        }
        try step.checkIsNotOlder(list.contents, thanListOf: list.authority)
        step.forgetLists { $0.isInForce && ($0.authority == list.authority || superseded.contains($0.id)) }
        list.isInForce = true
        list.changedAt = step.now
        step.put(list)
        return step.done(id)
    }
}
