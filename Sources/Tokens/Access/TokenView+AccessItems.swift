internal import Crypto
internal import HashTreeCollections
internal import Raft
internal import TrustStore

extension TokenView {
    /// Every stored item of the cluster, except for its stored tokens, which are too many and have indexes instead.
    ///
    /// Pass an item through `judged` before you read its standing.
    func accessItems(at now: Int64) -> [AccessItem] {
        let certificates = state.certificates.values.map { record in
            AccessItem(
                kind: .certificate, id: record.fingerprint, name: record.name, standing: .works,
                createdAt: record.createdAt, createdBy: record.createdBy, trace: record.trace)
        }
        let addTokens = state.addTokens.values.map { record in
            AccessItem(
                kind: .addToken, id: record.id, name: record.name,
                standing: record.isExpired(at: now) ? .expired : .works, createdAt: record.createdAt,
                createdBy: record.createdBy, trace: record.trace, expiresAt: record.expiresAt)
        }
        let joinTokens = state.joinTokens.values.map { record in
            AccessItem(
                kind: .joinToken, id: record.id, name: record.memberName,
                standing: record.expiresAt <= now ? .expired : .works, createdAt: record.createdAt,
                createdBy: record.createdBy, trace: record.trace,
                expiresAt: record.admission.isEphemeral ? nil : record.expiresAt)
        }
        let authorities = state.authorities.values.map { record in
            AccessItem(
                kind: .authority, id: record.fingerprint, name: record.name, standing: .works,
                createdAt: record.createdAt, createdBy: record.createdBy, trace: record.trace)
        }
        // The key that the cluster generated for node tokens has never left it.
        let importedKeys = state.importedKeys.values.filter { $0.origin != .cluster }.map { record in
            AccessItem(
                kind: .importedKey, id: record.id, name: record.name ?? record.origin.rawValue, standing: .works,
                createdAt: record.createdAt, createdBy: record.createdBy, trace: record.trace)
        }
        let clients = state.oauthClients.values.map { record in
            AccessItem(
                kind: .oauthClient, id: record.id, name: record.name, scopes: record.scopes, standing: .works,
                createdAt: record.createdAt, createdBy: record.createdBy, trace: record.trace)
        }
        let issuers = state.issuers.values.map { record in
            AccessItem(
                kind: .issuer, id: record.name, name: record.name, standing: .works, createdAt: record.createdAt,
                createdBy: record.createdBy, trace: record.trace)
        }
        let members = state.members.values.filter { !$0.trace.isEmpty }.map { record in
            AccessItem(
                kind: .member, id: record.id.description, name: record.name, standing: .works,
                createdAt: record.joinedAt, createdBy: "", trace: record.trace, isVerifier: record.isVerifier)
        }
        let roles = state.roles.values.map { record in
            AccessItem(
                kind: .role, id: record.id, name: record.name, standing: .works, createdAt: record.createdAt,
                createdBy: record.createdBy, trace: record.trace)
        }
        return Array(
            [certificates, clients, addTokens, joinTokens, authorities, issuers, importedKeys, members, roles]
                .joined()) + deletedItems(at: now)
    }

    func item(of record: NamedTokenRecord) -> AccessItem {
        AccessItem(
            kind: .token, id: record.id, name: record.name, subject: record.subject, scopes: record.scopes,
            standing: .works, createdAt: record.createdAt, createdBy: record.createdBy, trace: record.trace,
            expiresAt: record.neverExpires ? nil : record.expiresAt)
    }

    /// Adds the facts that are too expensive to compute for every item of the cluster.
    func judged(_ item: AccessItem, at now: Int64) -> AccessItem {
        var item: AccessItem = item
        if item.kind == .certificate, let record = state.certificates[item.id] {
            item.standing = standing(of: record, at: now)
            item.expiresAt = keys.trustedKey(for: record)?.open()?.validity.upperBound
        } else if item.kind == .token, let record = state.namedTokens[item.id] {
            let isExpired: Bool = TokenRules.isExpired(record.expiresAt, at: now)
            item.standing = isExpired ? .expired : StatusList.isGood(record, in: self, at: now) ? .works : .revoked
        }
        return item
    }

    private func deletedItems(at now: Int64) -> [AccessItem] {
        var items: [String: AccessItem] = [:]
        let kinds: [TrustChangeRecord.Kind: AccessItem.Kind] = [
            .deletedToken: .token, .deletedCertificate: .certificate, .deletedClient: .oauthClient,
        ]
        for record in state.trustChanges {
            guard let kind = kinds[record.kind], state.certificates[record.id] == nil else { continue }
            items[record.id] = AccessItem(
                kind: kind, id: record.id, name: record.name, subject: record.subject,
                scopes: [ScopeSet.administration],
                standing: .revoked, createdAt: 0, createdBy: "", trace: record.trace, isDeleted: true,
                firstFingerprint: record.firstFingerprint)
        }
        for record in state.issuedCertificates.values where state.certificateEntry(everNamed: record.fingerprint) == nil
        {
            // Its entry may still exist under a newer fingerprint.
            if record.isSuperseded, record.expiresAt < now { continue }
            let isRevoked: Bool = revocation(ofCertificate: record.fingerprint) != nil
            items[record.fingerprint] = AccessItem(
                kind: .certificate, id: record.fingerprint, name: record.subject,
                scopes: items[record.fingerprint]?.scopes,
                standing: isRevoked ? .revoked : now <= record.expiresAt ? .works : .expired,
                createdAt: record.issuedAt,
                createdBy: record.issuedBy, trace: record.trace, expiresAt: record.expiresAt, isDeleted: true,
                firstFingerprint: items[record.fingerprint]?.firstFingerprint)
        }
        return Array(items.values)
    }

    /// A certificate that is not valid yet counts as working, because it must be revoked before its time comes.
    /// So does an expired one that is renewable, because a setting or a lost renewal can bring it back.
    func standing(of record: TrustedCertificateRecord, at now: Int64) -> AccessItem.Standing {
        if isRevoked(record) { return .revoked }
        guard !record.isRenewable, let validity = keys.trustedKey(for: record)?.open()?.validity else { return .works }
        return now <= validity.upperBound ? .works : .expired
    }
}
