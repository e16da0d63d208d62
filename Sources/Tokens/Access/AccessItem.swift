internal import Crypto
internal import HashTreeCollections
internal import Raft
internal import TrustStore

/// A stored credential, or a stored source of trust such as a CA.
package struct AccessItem: Sendable, Equatable {
    package enum Kind: String, Sendable, CaseIterable {
        case certificate, token
        case oauthClient = "client"
        case addToken = "add_token"
        case joinToken = "join_token"
        case authority, issuer
        case importedKey = "imported_key"
        case member, role

        /// Other people's credentials depend on these, so a revocation reports them and does not remove them.
        package var isShared: Bool { [.authority, .issuer, .importedKey, .member, .role].contains(self) }
    }

    package enum Standing: String, Sendable { case works, revoked, expired }

    package let kind: Kind
    /// The fingerprint, `jti` or id by which it is revoked.
    package let id: String
    package let name: String
    /// The subject of a token.
    package var subject: String?
    package var scopes: [String]?
    package internal(set) var standing: Standing
    package let createdAt: Int64
    package let createdBy: String
    let trace: IssuanceTrace
    package var expiresAt: Int64?
    /// True for a descendant of the holder, false for one of the holder's own credentials.
    package var isMade = false

    package var afterRevocation: AccessItem {
        var item = self
        item.standing = .revoked
        return item
    }
}

extension TokenView {
    /// Every stored item of the cluster.
    func accessItems(at now: Int64) -> [AccessItem] {
        let certificates = state.certificates.values.map { record in
            AccessItem(
                kind: .certificate, id: record.fingerprint, name: record.name, standing: standing(of: record, at: now),
                createdAt: record.createdAt, createdBy: record.createdBy, trace: record.trace,
                expiresAt: keys.trustedKey(for: record)?.open()?.validity.upperBound)
        }
        let tokens = state.namedTokens.values.map { record in
            let isExpired = TokenRules.isExpired(record.expiresAt, at: now)
            return AccessItem(
                kind: .token, id: record.id, name: record.name, subject: record.subject, scopes: record.scopes,
                standing: isExpired ? .expired : StatusList.isGood(record, in: self, at: now) ? .works : .revoked,
                createdAt: record.createdAt, createdBy: record.createdBy, trace: record.trace,
                expiresAt: record.expiresAt)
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
                createdBy: record.createdBy, trace: record.trace, expiresAt: record.expiresAt)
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
                createdAt: record.joinedAt, createdBy: "", trace: record.trace)
        }
        let roles = state.roles.values.map { record in
            AccessItem(
                kind: .role, id: record.id, name: record.name, standing: .works, createdAt: record.createdAt,
                createdBy: record.createdBy, trace: record.trace)
        }
        return Array(
            [certificates, tokens, clients, addTokens, joinTokens, authorities, issuers, importedKeys, members, roles]
                .joined())
    }

    /// A certificate that is not valid yet counts as working, because it must be revoked before its time comes.
    private func standing(of record: TrustedCertificateRecord, at now: Int64) -> AccessItem.Standing {
        if isRevoked(record) { return .revoked }
        guard let validity = keys.trustedKey(for: record)?.open()?.validity else { return .works }
        return now <= validity.upperBound ? .works : .expired
    }
}
