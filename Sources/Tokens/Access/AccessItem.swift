internal import Crypto
internal import HashTreeCollections
internal import TrustStore

/// A `StoredItem` with its standing. Only `TokenView.judged` creates one, so no list can show a placeholder.
@dynamicMemberLookup
package struct AccessItem: Sendable, Equatable {
    package typealias Kind = StoredItem.Kind

    let stored: StoredItem
    package private(set) var standing: CredentialStanding
    /// True for a descendant of the holder, and false for one of the holder's own credentials.
    package var isMade: Bool = false
    /// True for one of the holder's own credentials that the holder also issued.
    var isSelfIssued: Bool = false
    /// More than 1 for an API key that also stands for similar keys, which were too many to list.
    package internal(set) var count: Int = 1

    fileprivate init(_ stored: StoredItem, standing: CredentialStanding) {
        self.stored = stored
        self.standing = standing
    }

    package subscript<Value>(dynamicMember path: KeyPath<StoredItem, Value>) -> Value { stored[keyPath: path] }

    package var afterRevocation: AccessItem {
        var item = self
        item.standing = .revoked
        return item
    }
}

extension [AccessItem] {
    /// The number of credentials, including those that are not listed.
    package var total: Int64 { reduce(0) { $0 + Int64($1.count) } }

    var sortedByKindAndName: [AccessItem] {
        sorted { ($0.kind.rawValue, $0.name, $0.id) < ($1.kind.rawValue, $1.name, $1.id) }
    }
}

extension TokenView {
    /// Adds the facts that are too expensive to compute for every item: its standing, and the expiry of a certificate.
    func judged(_ item: StoredItem, at now: Int64) -> AccessItem {
        var stored: StoredItem = item
        if item.kind == .certificate, let record = state.certificates[item.id] {
            stored.expiresAt = CertificateEnd.seconds(ofDER: record.certificate)
        }
        if item.kind == .authority { stored.expiresAt = keys.authorities.certificate(item.id)?.notAfterAt }
        return AccessItem(stored, standing: standing(of: item, at: now) ?? .revoked)
    }

    /// Nil if the item has been deleted.
    private func standing(of item: StoredItem, at now: Int64) -> CredentialStanding? {
        switch item.kind {
        case .token: return state.namedTokens[item.id].map { standing(of: $0, at: now) }
        case .authority: return state.authorities[item.id].map { standing(of: $0, at: now) }
        case .addToken: return state.addTokens[item.id].map { standing(of: $0, at: now) }
        case .joinToken: return state.joinTokens[item.id].map { $0.expiresAt <= now ? .expired : .works }
        case .oauthClient, .issuer, .importedKey, .member, .role: return item.isDeleted ? nil : .works
        case .certificate:
            if let record = state.certificates[item.id] { return standing(of: record, at: now) }
            // Other software accepts a certificate of the cluster CA even without its entry.
            guard let expiresAt: Int64 = item.expiresAt else { return nil }
            if revocation(ofCertificate: item.id) != nil { return .revoked }
            return now <= expiresAt ? .works : .expired
        }
    }
}
