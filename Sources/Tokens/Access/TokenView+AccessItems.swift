internal import Crypto
internal import HashTreeCollections
internal import Raft
internal import TrustStore

extension TokenView {
    /// Every stored item of the cluster, except for its stored tokens and its `CertificateItems`, which are too many and
    /// have indexes instead.
    var accessItems: [StoredItem] {
        let groups: [[StoredItem]] = [
            clientItems, addTokenItems, joinTokenItems, authorityItems, issuerItems,
            importedKeyItems,
            memberItems, roleItems, deletedItems,
        ]
        return Array(groups.joined())
    }

    func item(of record: NamedTokenRecord) -> StoredItem {
        StoredItem(
            kind: .token, id: record.id, name: record.name, subject: record.subject, scopes: record.scopes,
            createdAt: record.createdAt, createdBy: record.createdBy, trace: record.trace,
            expiresAt: record.neverExpires ? nil : record.expiresAt)
    }

    // MARK: Items of each kind

    private var clientItems: [StoredItem] {
        state.oauthClients.values.map { record in
            StoredItem(
                kind: .oauthClient, id: record.id, name: record.name, scopes: record.scopes,
                createdAt: record.createdAt, createdBy: record.createdBy, trace: record.trace)
        }
    }

    private var addTokenItems: [StoredItem] {
        state.addTokens.values.map { record in
            StoredItem(
                kind: .addToken, id: record.id, name: record.name,
                createdAt: record.createdAt,
                createdBy: record.createdBy, trace: record.trace, expiresAt: record.expiresAt)
        }
    }

    private var joinTokenItems: [StoredItem] {
        state.joinTokens.values.map { record in
            StoredItem(
                kind: .joinToken, id: record.id, name: record.memberName,
                createdAt: record.createdAt,
                createdBy: record.createdBy, trace: record.trace,
                expiresAt: record.admission.isEphemeral ? nil : record.expiresAt)
        }
    }

    var authorityItems: [StoredItem] {
        state.authorities.values.map { record in
            StoredItem(
                kind: .authority, id: record.fingerprint, name: record.name, createdAt: record.createdAt,
                createdBy: record.createdBy, trace: record.trace)
        }
    }

    private var issuerItems: [StoredItem] {
        state.issuers.values.map { record in
            StoredItem(
                kind: .issuer, id: record.name, name: record.name, createdAt: record.createdAt,
                createdBy: record.createdBy, trace: record.trace)
        }
    }

    /// Omits the key that the cluster generated for node tokens, which has never left the cluster.
    private var importedKeyItems: [StoredItem] {
        state.importedKeys.values.filter { $0.origin != .cluster }.map { record in
            StoredItem(
                kind: .importedKey, id: record.id, name: record.name ?? record.origin.rawValue,
                createdAt: record.createdAt, createdBy: record.createdBy, trace: record.trace)
        }
    }

    private var memberItems: [StoredItem] {
        let members: [StoredItem] = state.members.values.filter { !$0.trace.isEmpty }.map { record in
            StoredItem(
                kind: .member, id: record.id.description, name: record.name, createdAt: record.joinedAt, createdBy: "",
                trace: record.trace, isVerifier: record.isVerifier)
        }
        // These can still join again automatically.
        let previousVerifiers: [StoredItem] = state.previousMembers.filter { $0.isOpen && !$0.trace.isEmpty }.map {
            StoredItem(
                kind: .member, id: $0.id.description, name: $0.name, createdAt: $0.removedAt,
                createdBy: "", trace: $0.trace, isVerifier: true)
        }
        return members + previousVerifiers
    }

    private var roleItems: [StoredItem] {
        state.roles.values.map { record in
            StoredItem(
                kind: .role, id: record.id, name: record.name, createdAt: record.createdAt,
                createdBy: record.createdBy, trace: record.trace)
        }
    }

    /// Deleted tokens and clients that could issue credentials. The last record of each ID counts.
    private var deletedItems: [StoredItem] {
        var items: [String: StoredItem] = [:]
        for record in state.trustChanges where record.kind == .deletedToken || record.kind == .deletedClient {
            items[record.id] = StoredItem(deleted: record.kind == .deletedToken ? .token : .oauthClient, record)
        }
        return Array(items.values)
    }
}

extension StoredItem {
    /// A credential that could issue others, and of which only this record is left. The record has no scopes, so the
    /// item is given the admin scope. Its creation time and its creator are unknown.
    init(deleted kind: Kind, _ record: TrustChangeRecord) {
        self.init(
            kind: kind, id: record.id, name: record.name, subject: record.subject, scopes: [ScopeSet.administration],
            createdAt: 0, createdBy: "", trace: record.trace, isDeleted: true,
            firstFingerprint: record.firstFingerprint)
    }
}
