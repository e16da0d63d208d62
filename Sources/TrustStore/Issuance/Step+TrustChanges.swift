import HashTreeCollections
import Raft

extension Step {
    /// The records to store if the change succeeds. Call it before the change is applied.
    func trustChanges(of change: any AppliedChange) -> [TrustChangeRecord] {
        guard state.follows(.trustChangeRecords) else { return [] }
        var records: [TrustChangeRecord] = []
        if let remnant: TrustChangeRecord = change.remnant(in: state) { records.append(remnant) }
        if !trace.isEmpty, let kind: TrustChangeRecord.Kind = change.facts.recordedKind, !isRenewalOnly(change) {
            records.append(TrustChangeRecord(kind: kind, id: resourceID(of: change, kind: kind), trace: trace))
        }
        return records
    }

    /// Stores a record in place of any earlier one with the same kind, ID and principals. If the table is full, the
    /// oldest record is dropped. A `gap` record then notes up to which time records are missing.
    mutating func store(_ change: TrustChangeRecord) {
        var record: TrustChangeRecord = change
        record.changedAt = now
        record.changedBy = author
        record.index = index
        let identity: String = record.identity
        let sameHash = state.records(TrustChangeRecord.byResource, at: IndexRank(hashing: identity))
        for earlier in sameHash where earlier.identity == identity {
            record.trace = record.trace.merging(earlier.trace)
            remove(TrustChangeRecord.self, earlier.key)
        }
        if state[TrustChangeRecord.self].count >= TrustChangeRecord.countMax { replaceOldestTrustChangeWithGap() }
        put(record)
    }

    /// Called when the feature level reaches that of the records. A cluster that starts at that level has no gap.
    mutating func beginRecordingTrustChanges() {
        guard let cluster = state.cluster, cluster.createdAt < now else { return }
        put(TrustChangeRecord(kind: .gap, changedAt: now))
    }

    private mutating func replaceOldestTrustChangeWithGap() {
        guard let oldest: TrustChangeRecord = state.trustChanges.makeIterator().next() else { return }
        remove(TrustChangeRecord.self, oldest.key)
        put(TrustChangeRecord(kind: .gap, changedAt: oldest.changedAt))
    }

    /// A certificate is identified by its first fingerprint, because each renewal changes the current one.
    private func resourceID(of change: any AppliedChange, kind: TrustChangeRecord.Kind) -> String {
        let id: String = change.subject(nil).id ?? ""
        guard kind == .certificate, let certificate = state.certificates[id] else { return id }
        return certificate.firstFingerprint
    }

    /// Whether the owner of a certificate renews it without changing its name.
    private func isRenewalOnly(_ change: any Change) -> Bool {
        guard let update = change as? ChangeCertificate else { return false }
        let isRenewalByOwner: Bool = update.replacement?.allowance != nil
        guard isRenewalByOwner else { return false }
        return update.name == nil || update.name == state.certificates[update.fingerprint]?.name
    }
}

extension TrustedCertificateRecord {
    /// The record that keeps an administrator's certificate identifiable after it is deleted or replaced. Nil for any
    /// other certificate.
    var remnant: TrustChangeRecord? {
        guard access == .administrator else { return nil }
        return TrustChangeRecord(
            kind: .deletedCertificate, id: fingerprint, name: previousNames.first ?? name,
            firstFingerprint: renewal?.former.first ?? firstFingerprint, trace: trace)
    }
}
