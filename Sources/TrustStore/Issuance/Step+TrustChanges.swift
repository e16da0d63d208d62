import HashTreeCollections
import Raft

extension TrustChangeRecord {
    /// The resource for which a change is recorded with its actor's trace, or nil if it is not recorded.
    static func resource(of change: any Change) -> (kind: Kind, id: String)? {
        guard type(of: change) != RevokeToken.self else { return nil }
        let kind: Kind
        switch change {
        case is NewAuthority, is ChangeAuthority: kind = .authority
        case is NewIssuer, is ChangeIssuer, is AddIssuerRule, is RemoveIssuerRule: kind = .issuer
        case is PutRole: kind = .role
        case is NewSigningKey: kind = .key
        case let key as ImportKey where key.origin != .cluster: kind = .key
        case is ChangeOAuthClient: kind = .client
        case is ChangeCertificate: kind = .certificate
        case let backup as RecordBackup where backup.keyProtection != .keystore: kind = .backup
        case let certificate as SetServerCertificate where certificate.isOperators: kind = .serverCertificate
        case is ResumeSubject: kind = .resumption
        case is ChangeSettings: kind = .settings
        case is WithdrawRevocation: kind = .revocation
        default: return nil
        }
        return (kind, change.subject(nil).id ?? "")
    }
}

extension Step {
    /// The records to store if the change succeeds. Call it before the change is applied.
    func trustChanges(of change: any Change) -> [TrustChangeRecord] {
        // The most frequent changes skip the casts below.
        guard state.featureLevel >= TrustChangeRecord.featureLevel, type(of: change) != RevokeToken.self,
            type(of: change) != RecordToken.self
        else { return [] }
        var records: [TrustChangeRecord] = [redemption(by: change), deletion(by: change)].compactMap(\.self)
        if !trace.isEmpty, !isRenewalOnly(change), let (kind, id) = TrustChangeRecord.resource(of: change) {
            let stableID: String = (kind == .certificate ? state.certificates[id]?.firstFingerprint : nil) ?? id
            records.append(TrustChangeRecord(kind: kind, id: stableID, trace: trace))
        }
        return records
    }

    mutating func store(_ change: TrustChangeRecord) {
        var record: TrustChangeRecord = change
        (record.changedAt, record.changedBy, record.index) = (now, author, index)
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

    private func redemption(by change: any Change) -> TrustChangeRecord? {
        guard let use = change as? RedeemAddToken,
            let token = state.addTokens.values.first(where: { $0.secretHash == use.secretHash })
        else { return nil }
        return TrustChangeRecord(kind: .enrollment, id: token.roleID ?? "", name: use.fingerprint, trace: token.trace)
    }

    private func deletion(by change: any Change) -> TrustChangeRecord? {
        switch change {
        case let removal as RemoveNamedToken:
            guard let token = state.namedTokens[removal.id],
                token.scopes.contains(where: { $0 == "admin" || RoleScope.name(in: $0) != nil })
            else { return nil }
            return TrustChangeRecord(kind: .deletedToken, id: token.id, name: token.name, subject: token.subject)
        case let removal as RemoveOAuthClient:
            guard let client = state.oauthClients[removal.id], client.scopes.contains("admin") else { return nil }
            return TrustChangeRecord(kind: .deletedClient, id: client.id, name: client.name, trace: client.trace)
        case let removal as RemoveCertificate: return deletion(ofCertificate: removal.fingerprint)
        case let update as ChangeCertificate
        where update.recordsTrace && update.replacement?.fingerprint != update.fingerprint:
            return deletion(ofCertificate: update.fingerprint)
        default: return nil
        }
    }

    private func deletion(ofCertificate fingerprint: String) -> TrustChangeRecord? {
        guard let entry = state.certificates[fingerprint], !entry.isRestricted, entry.type == .client else {
            return nil
        }
        return TrustChangeRecord(
            kind: .deletedCertificate, id: fingerprint, name: entry.previousNames.first ?? entry.name,
            firstFingerprint: entry.renewal?.former.first ?? entry.firstFingerprint, trace: entry.trace)
    }
}
