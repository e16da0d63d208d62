import HashTreeCollections
import Raft

extension Step {
    /// The records to store if the change succeeds. Call it before the change is applied.
    func trustChanges(of change: any AppliedChange) -> [TrustChangeRecord] {
        guard state.supports(.trustChangeRecords) else { return [] }
        var records: [TrustChangeRecord] = change.remnant(in: state).map { [$0] } ?? []
        if !trace.isEmpty, let kind: TrustChangeRecord.Kind = change.facts.recordedKind, !isRenewalOnly(change) {
            let id: String = change.subject(nil).id ?? ""
            let stableID: String = (kind == .certificate ? state.certificates[id]?.firstFingerprint : nil) ?? id
            records.append(TrustChangeRecord(kind: kind, id: stableID, trace: trace))
        }
        return records
    }

    mutating func store(_ change: TrustChangeRecord) {
        var record: TrustChangeRecord = change
        record.changedAt = now
        record.changedBy = author
        record.index = index
        for earlier in state.records(TrustChangeRecord.byResource, at: IndexRank(hashing: record.identity))
        where earlier.identity == record.identity {
            record.trace = record.trace.merging(earlier.trace)
            remove(TrustChangeRecord.self, earlier.key)
        }
        if state[TrustChangeRecord.self].count >= TrustChangeRecord.countMax,
            let oldest = state.trustChanges.makeIterator().next()
        {
            remove(TrustChangeRecord.self, oldest.key)
            put(TrustChangeRecord(kind: .gap, changedAt: oldest.changedAt))
        }
        put(record)
    }

    /// Called when the feature level reaches that of the records. A cluster that starts at that level has no gap.
    mutating func beginRecordingTrustChanges() {
        guard let cluster = state.cluster, cluster.createdAt < now else { return }
        put(TrustChangeRecord(kind: .gap, changedAt: now))
    }

    private func isRenewalOnly(_ change: any Change) -> Bool {
        guard let update = change as? ChangeCertificate, update.replacement?.allowance != nil else { return false }
        return update.name == nil || update.name == state.certificates[update.fingerprint]?.name
    }

}

extension TrustedCertificateRecord {
    /// What remains of an administrator's certificate after it is deleted or replaced.
    var remnant: TrustChangeRecord? {
        guard !isRestricted, type == .client else { return nil }
        return TrustChangeRecord(
            kind: .deletedCertificate, id: fingerprint, name: previousNames.first ?? name,
            firstFingerprint: renewal?.former.first ?? firstFingerprint, trace: trace)
    }
}
