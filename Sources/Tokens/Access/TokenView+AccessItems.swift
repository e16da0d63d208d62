internal import Crypto
internal import HashTreeCollections
internal import Raft
internal import TrustStore

extension TokenView {
    /// Every stored item of the cluster, except for its stored tokens and its `CertificateItems`, which are too many and
    /// have indexes instead.
    ///
    /// Pass an item through `judged` before you read its standing.
    func accessItems(at now: Int64) -> [AccessItem] {
        let groups: [[AccessItem]] = [
            clientItems, addTokenItems(at: now), joinTokenItems(at: now), authorityItems(at: now), issuerItems,
            importedKeyItems,
            memberItems, roleItems, deletedItems,
        ]
        return Array(groups.joined())
    }

    /// Pass the item through `judged` before you read its standing.
    func item(of record: NamedTokenRecord) -> AccessItem {
        AccessItem(
            kind: .token, id: record.id, name: record.name, subject: record.subject, scopes: record.scopes,
            standing: .works, createdAt: record.createdAt, createdBy: record.createdBy, trace: record.trace,
            expiresAt: record.neverExpires ? nil : record.expiresAt)
    }

    /// Adds the facts that are too expensive to compute for every item of the cluster: the standing of a stored token,
    /// and the standing and expiry of a trust store entry. Until then, their standing is the placeholder `works`.
    func judged(_ item: AccessItem, at now: Int64) -> AccessItem {
        var item: AccessItem = item
        if item.kind == .certificate, let record = state.certificates[item.id] {
            item.standing = standing(of: record, at: now)
            item.expiresAt = keys.trustedKey(for: record)?.open()?.validity.upperBound
        } else if item.kind == .token, let record = state.namedTokens[item.id] {
            item.standing = standing(of: record, at: now)
        }
        return item
    }

    // MARK: Items of each kind

    private var clientItems: [AccessItem] {
        state.oauthClients.values.map { record in
            AccessItem(
                kind: .oauthClient, id: record.id, name: record.name, scopes: record.scopes, standing: .works,
                createdAt: record.createdAt, createdBy: record.createdBy, trace: record.trace)
        }
    }

    private func addTokenItems(at now: Int64) -> [AccessItem] {
        state.addTokens.values.map { record in
            AccessItem(
                kind: .addToken, id: record.id, name: record.name,
                standing: standing(of: record, at: now), createdAt: record.createdAt,
                createdBy: record.createdBy, trace: record.trace, expiresAt: record.expiresAt)
        }
    }

    private func joinTokenItems(at now: Int64) -> [AccessItem] {
        state.joinTokens.values.map { record in
            AccessItem(
                kind: .joinToken, id: record.id, name: record.memberName,
                standing: record.expiresAt <= now ? .expired : .works, createdAt: record.createdAt,
                createdBy: record.createdBy, trace: record.trace,
                expiresAt: record.admission.isEphemeral ? nil : record.expiresAt)
        }
    }

    private func authorityItems(at now: Int64) -> [AccessItem] {
        state.authorities.values.map { record in
            AccessItem(
                kind: .authority, id: record.fingerprint, name: record.name, standing: standing(of: record, at: now),
                createdAt: record.createdAt, createdBy: record.createdBy, trace: record.trace)
        }
    }

    private var issuerItems: [AccessItem] {
        state.issuers.values.map { record in
            AccessItem(
                kind: .issuer, id: record.name, name: record.name, standing: .works, createdAt: record.createdAt,
                createdBy: record.createdBy, trace: record.trace)
        }
    }

    /// Omits the key that the cluster generated for node tokens, which has never left the cluster.
    private var importedKeyItems: [AccessItem] {
        state.importedKeys.values.filter { $0.origin != .cluster }.map { record in
            AccessItem(
                kind: .importedKey, id: record.id, name: record.name ?? record.origin.rawValue, standing: .works,
                createdAt: record.createdAt, createdBy: record.createdBy, trace: record.trace)
        }
    }

    private var memberItems: [AccessItem] {
        let members: [AccessItem] = state.members.values.filter { !$0.trace.isEmpty }.map { record in
            AccessItem(
                kind: .member, id: record.id.description, name: record.name, standing: .works,
                createdAt: record.joinedAt, createdBy: "", trace: record.trace, isVerifier: record.isVerifier)
        }
        // These can still join again automatically.
        let previousVerifiers: [AccessItem] = state.previousMembers.filter { $0.isOpen && !$0.trace.isEmpty }.map {
            AccessItem(
                kind: .member, id: $0.id.description, name: $0.name, standing: .works, createdAt: $0.removedAt,
                createdBy: "", trace: $0.trace, isVerifier: true)
        }
        return members + previousVerifiers
    }

    private var roleItems: [AccessItem] {
        state.roles.values.map { record in
            AccessItem(
                kind: .role, id: record.id, name: record.name, standing: .works, createdAt: record.createdAt,
                createdBy: record.createdBy, trace: record.trace)
        }
    }

    /// Deleted tokens and clients that could issue credentials. The last record of each ID counts.
    private var deletedItems: [AccessItem] {
        var items: [String: AccessItem] = [:]
        for record in state.trustChanges where record.kind == .deletedToken || record.kind == .deletedClient {
            items[record.id] = AccessItem(deleted: record.kind == .deletedToken ? .token : .oauthClient, record)
        }
        return Array(items.values)
    }
}

extension AccessItem {
    /// A credential that could issue others, and of which only this record is left. The record has no scopes, so the
    /// item is given the admin scope. Its creation time and its creator are unknown.
    init(deleted kind: Kind, _ record: TrustChangeRecord) {
        self.init(
            kind: kind, id: record.id, name: record.name, subject: record.subject, scopes: [ScopeSet.administration],
            standing: .revoked, createdAt: 0, createdBy: "", trace: record.trace, isDeleted: true,
            firstFingerprint: record.firstFingerprint)
    }
}
