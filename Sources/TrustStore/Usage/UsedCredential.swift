import HashTreeCollections
import Notation

/// Identifies a stored credential whose last use the cluster tracks.
package struct UsedCredential: Hashable, Sendable {
    /// The raw values appear in frames between members.
    package enum Kind: UInt8, Sendable {
        case token = 1
        case certificate = 2
        case clientSecret = 3
    }

    package let kind: Kind
    /// A token's `jti`, the first fingerprint of a certificate's entry, or `CLIENT_ID:TAG` for a client secret.
    package let id: String

    package init(_ kind: Kind, _ id: String) {
        self.kind = kind
        self.id = id
    }

    /// The secret is identified by its hash, because it can be rotated before its use reaches the log.
    package init(client: String, secretHash: [UInt8]) {
        self.init(.clientSecret, "\(client):\(Hex.encode(Array(secretHash.prefix(8))))")
    }

    /// Whether the log accepts the ID.
    package var isWellFormed: Bool { (try? Check.key(id, "id")) != nil }

    var clientID: String { String(id.prefix { $0 != ":" }) }

    /// Whether the credential is stored, and the state knows of no use on `day` or later.
    package func isNews(on day: UTCDay, in state: borrowing TrustState) -> Bool {
        let known: UTCDay?
        switch kind {
        case .token:
            guard let record: NamedTokenRecord = state.namedTokens[id] else { return false }
            known = record.lastUsedOn
        case .certificate:
            guard let record: TrustedCertificateRecord = state.certificateEntry(everNamed: id) else { return false }
            known = record.lastUsedOn
        case .clientSecret:
            guard let record: OAuthClientRecord = state.oauthClients[clientID] else { return false }
            guard isCurrentSecret(of: record) || isPreviousSecret(of: record) else { return false }
            known = isCurrentSecret(of: record) ? record.lastUsedOn : record.formerSecret?.lastUsedOn
        }
        return known.map { $0 < day } ?? true
    }

    func isCurrentSecret(of client: OAuthClientRecord) -> Bool {
        self == UsedCredential(client: client.id, secretHash: client.secretHash)
    }

    private func isPreviousSecret(of client: OAuthClientRecord) -> Bool {
        self == client.formerSecret.map { UsedCredential(client: client.id, secretHash: $0.hash) }
    }
}
