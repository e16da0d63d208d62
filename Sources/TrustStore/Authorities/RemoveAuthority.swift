import HashTreeCollections
package import Raft

/// Removes one certificate of a trusted client CA. Without `identity`, its CRL is deleted.
package struct RemoveAuthority: AppliedChange, ConditionalChange {
    static let kind = ChangeKind("remove_authority", event: "authority-deleted")
    var facts: ChangeFacts { .removal }

    package var fingerprint = ""
    /// The name under which the CA issues certificates, set only if the CA is revoked. A revocation of that name is
    /// then stored, so that no CA above it accepts its clients after the removal.
    package var name: String?
    package var expectedVersion: LogIndex?
    /// The CA's name and key, under which the CRL is retained unless `heir` takes it.
    package var identity: String?
    /// The fingerprint of another certificate with the same name and key. It takes over the CRL and its URL.
    package var heir: String?
    /// Retains even an empty CRL, which shows that a later CA with the same name needs one.
    package var retainsEmptyList: Bool = false
    /// For the audit log.
    private var displayName: String?

    init() {}

    package init(fingerprint: String, name: String? = nil) {
        self.fingerprint = fingerprint
        self.name = name
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("fingerprint", &fingerprint, .fingerprint, shown: true)
        visit("name", &name, .key)
        visit("expected_version", &expectedVersion)
        visit("identity", &identity, .text)
        visit("heir", &heir, .fingerprint)
        visit("unchecked_namesake", &retainsEmptyList, absent: false)
        visit("display_name", &displayName, shown: "name")
    }

    mutating func nameSubject(in state: TrustState) {
        displayName = state.authorities[fingerprint]?.name
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("authorities", fingerprint) }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        let record = try step.authority(fingerprint)
        try checkVersion(record.version)
        if let successor: AuthorityRecord = heir.flatMap({ step.state.authorities[$0] }) {
            moveURL(from: record, to: successor, in: &step)
            moveList(to: successor.fingerprint, in: &step)
        }
        if let identity, let list = step.state.revocationList(ofAuthority: fingerprint) {
            step.retain(list, for: identity, evenIfEmpty: retainsEmptyList)
        }
        step.forgetLists { $0.authority == fingerprint }
        step.remove(AuthorityRecord.self, fingerprint)
        try keepRevoked(in: &step)
        return step.done(fingerprint)
    }

    /// A revocation that names only this certificate would otherwise no longer reach the CA.
    private func keepRevoked(in step: inout Step) throws(CommandRefusal) {
        let revokedIdentity: String? = step.state.supports(.lastingRevocations) ? identity : nil
        for var revocation in step.state.revocations(named: RevocationTarget.name(ofCertificate: fingerprint))
        where revocation.authority == nil && revokedIdentity != nil {
            revocation.authority = revokedIdentity
            step.put(revocation)
        }
        guard let name else { return }
        var former: BroadRevocationRecord = step.newRevocation(of: .formerAuthority(name: name), reason: nil)
        former.authority = revokedIdentity
        try step.putRevocation(former)
    }

    private func moveURL(from record: AuthorityRecord, to successor: AuthorityRecord, in step: inout Step) {
        guard record.listURL != nil else { return }
        var updated: AuthorityRecord = successor
        updated.requiresList = successor.requiresList || record.requiresList
        if successor.listURL == nil {
            updated.authority.listURL = record.listURL
            updated.authority.listRefreshSeconds = successor.listRefreshSeconds ?? record.listRefreshSeconds
            updated.fetchFailure = record.fetchFailure
            updated.deltaFetchError = record.deltaFetchError
            updated.version = step.index
        }
        if updated.listURL == record.listURL, updated.listServerAuthorities == nil, record.listServerAuthorities != nil
        {
            updated.authority.listServerAuthorities = record.listServerAuthorities
            updated.version = step.index
        }
        step.put(updated)
    }

    /// If the successor has a CRL too, the newer one remains. Nothing moves if they cover different certificates.
    private func moveList(to successor: String, in step: inout Step) {
        guard var list: RevocationListRecord = step.state.revocationList(ofAuthority: fingerprint) else { return }
        if let other: RevocationListRecord = step.state.revocationList(ofAuthority: successor) {
            // Either may have revocations that the other lacks, so this one is retained.
            if step.state.supports(.lastingRevocations) { return }
            if other.contents.supersedes(list.contents) { return step.forgetLists { $0.id == list.id } }
            guard list.contents.supersedes(other.contents) else { return }
        }
        // This also cancels an upload, whose scope has not been compared with this CRL's.
        step.forgetLists { $0.authority == successor }
        list.authority = successor
        list.isInherited = true
        step.put(list)
    }
}
