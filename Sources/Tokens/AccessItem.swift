internal import Crypto
internal import HashTreeCollections
internal import Intake
internal import TrustStore

/// One thing by which somebody gets in: himself, or others whom he let in.
package struct AccessItem: Sendable, Equatable {
    package enum Kind: String, Sendable, CaseIterable {
        case certificate, token
        case oauthClient = "client"
        case addToken = "add_token"
        case joinToken = "join_token"
        case authority, issuer
        case importedKey = "imported_key"
    }

    package enum Standing: String, Sendable { case works, revoked, expired }

    package let kind: Kind
    /// The fingerprint, `jti` or id by which it is revoked.
    package let id: String
    package let name: String
    /// Whom a token speaks for.
    package var subject: String?
    package var scopes: [String]?
    package let standing: Standing
    package let createdAt: Int64
    package let createdBy: String
    package var expiresAt: Int64?
    /// Made by him, or by something that he made, for whomever; else it is his own.
    package var isMade = false
}

extension TokenView {
    /// All that is on record of somebody's access: certificates under his name, tokens for him as a subject, unused add tokens for
    /// him; and what he made with any of them, to the end of the line.
    ///
    /// What was made with an administrator's token is recorded under the token's subject. Others may make things under the same
    /// subject: they are listed too, if they are younger than the token.
    ///
    /// - Parameter holder: a subject, the name of a certificate, or its fingerprint or the beginning of it.
    package func access(of holder: String, at now: Int64) -> [AccessItem] {
        let all = accessItems(at: now)
        let digits = FingerprintText.digits(holder) ?? ""
        let own = all.filter { isOwn($0, of: holder, digits) }
        // Since when what was made under these names counts.
        var makers: [String: Int64] = [holder: 0]
        for item in own where item.kind == .certificate || item.kind == .oauthClient {
            for name in [item.id] + formerFingerprints(of: item) { makers[name] = 0 }
        }
        var found = own
        var rest = all.filter { !isOwn($0, of: holder, digits) }
        while true {
            let made = rest.filter { item in makers[item.createdBy].map { $0 <= item.createdAt } ?? false }
            guard !made.isEmpty else { break }
            // With their kinds: an issuer may be given the name that is another thing's id.
            let ids = Set(made.map { [$0.kind.rawValue, $0.id] })
            rest.removeAll { ids.contains([$0.kind.rawValue, $0.id]) }
            for var item in made {
                item.isMade = true
                found.append(item)
                guard let maker = item.maker else { continue }
                for name in [maker] + formerFingerprints(of: item) {
                    makers[name] = min(makers[name] ?? .max, item.createdAt)
                }
            }
        }
        return found.sorted { ($0.isMade ? 1 : 0, $0.createdAt, $0.id) < ($1.isMade ? 1 : 0, $1.createdAt, $1.id) }
    }

    /// What a certificate made before it was renewed is on record under these.
    private func formerFingerprints(of item: AccessItem) -> [String] {
        item.kind == .certificate ? state.certificates[item.id]?.renewal?.former ?? [] : []
    }

    /// So many digits of a fingerprint are no word.
    private static let prefixCountMin = 12

    /// - Parameter digits: the holder, read as a fingerprint in any of its forms.
    private func isOwn(_ item: AccessItem, of holder: String, _ digits: String) -> Bool {
        switch item.kind {
        case .certificate:
            return item.name == holder || digits.utf8.count >= Self.prefixCountMin && item.id.hasPrefix(digits)
        case .token: return item.subject == holder
        case .addToken: return item.name == holder
        case .oauthClient: return item.id == holder || item.name == holder
        case .joinToken, .authority, .issuer, .importedKey: return false
        }
    }

    private func accessItems(at now: Int64) -> [AccessItem] {
        let certificates = state.certificates.values.map { record in
            AccessItem(
                kind: .certificate, id: record.fingerprint, name: record.name, standing: standing(of: record, at: now),
                createdAt: record.createdAt, createdBy: record.createdBy,
                expiresAt: keys.trustedKey(for: record)?.open()?.validity.upperBound)
        }
        let tokens = state.namedTokens.values.map { record in
            let isOver = TokenRules.isExpired(record.expiresAt, at: now)
            return AccessItem(
                kind: .token, id: record.id, name: record.name, subject: record.subject, scopes: record.scopes,
                standing: isOver ? .expired : StatusList.isGood(record, in: self, at: now) ? .works : .revoked,
                createdAt: record.createdAt, createdBy: record.createdBy, expiresAt: record.expiresAt)
        }
        let invitations = state.addTokens.values.map { record in
            AccessItem(
                kind: .addToken, id: record.id, name: record.name,
                standing: (record.expiresAt ?? .max) <= now ? .expired : .works,
                createdAt: record.createdAt, createdBy: record.createdBy, expiresAt: record.expiresAt)
        }
        let joins = state.joinTokens.values.map { record in
            AccessItem(
                kind: .joinToken, id: record.id, name: record.memberName,
                standing: record.expiresAt <= now ? .expired : .works,
                createdAt: record.createdAt, createdBy: record.createdBy, expiresAt: record.expiresAt)
        }
        let authorities = state.authorities.values.map { record in
            AccessItem(
                kind: .authority, id: record.fingerprint, name: record.name, standing: .works,
                createdAt: record.createdAt, createdBy: record.createdBy)
        }
        // Nobody but the cluster has seen its own one.
        let secrets = state.importedKeys.values.filter { $0.origin != .cluster }.map { record in
            AccessItem(
                kind: .importedKey, id: record.id, name: record.name ?? record.origin.rawValue, standing: .works,
                createdAt: record.createdAt,
                createdBy: record.createdBy)
        }
        let clients = state.oauthClients.values.map { record in
            AccessItem(
                kind: .oauthClient, id: record.id, name: record.name, scopes: record.scopes, standing: .works,
                createdAt: record.createdAt,
                createdBy: record.createdBy)
        }
        let issuers = state.issuers.values.map { record in
            AccessItem(
                kind: .issuer, id: record.name, name: record.name, standing: .works, createdAt: record.createdAt,
                createdBy: record.createdBy)
        }
        return Array([certificates, tokens, clients, invitations, joins, authorities, issuers, secrets].joined())
    }

    private func standing(of record: TrustedCertificateRecord, at now: Int64) -> AccessItem.Standing {
        if isRevoked(record) { return .revoked }
        guard let validity = keys.trustedKey(for: record)?.open()?.validity else { return .works }
        return validity.contains(now) ? .works : .expired
    }
}

extension AccessItem {
    /// Under which name the log has what is made with it; nil for what makes nothing.
    fileprivate var maker: String? {
        switch kind {
        case .certificate, .oauthClient: id
        case .token: ScopeSet(scopes ?? []).permits(ScopeSet.administration) ? subject : nil
        case .addToken, .joinToken, .authority, .issuer, .importedKey: nil
        }
    }
}
