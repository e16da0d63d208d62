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
    /// A token's `jti`, the first fingerprint of a certificate's entry, or `ID:TAG` for a client secret or for a
    /// replaced secret of an API key.
    package let id: String

    package init(_ kind: Kind, _ id: String) {
        self.kind = kind
        self.id = id
    }

    /// The secret is identified by its hash, because it can be rotated before its use reaches the log.
    package init(client: String, secretHash: [UInt8]) {
        self.init(.clientSecret, "\(client):\(Hex.encode(Array(secretHash.prefix(8))))")
    }

    package init(apiKey id: String, previousSecret hash: APIKeyHash) { self.init(.token, "\(id):\(hash.tokenID)") }

    /// Whether the log accepts the ID.
    package var isWellFormed: Bool { (try? Check.key(id, "id")) != nil }

    var recordID: String { String(id.prefix { $0 != ":" }) }

    /// Whether the credential is stored, and the state knows of no use on `day` or later.
    package func isNews(on day: UTCDay, in state: borrowing TrustState) -> Bool {
        let known: UTCDay?
        switch kind {
        case .token:
            guard let (record, secret) = token(in: state) else { return false }
            known = secret.map { record.apiKey?.previousSecrets[$0].lastUsedOn } ?? record.lastUsedOn
        case .certificate:
            guard let record: TrustedCertificateRecord = state.certificateEntry(everNamed: id) else { return false }
            known = record.lastUsedOn
        case .clientSecret:
            guard let record: OAuthClientRecord = state.oauthClients[recordID] else { return false }
            let secret: Int? = previousSecret(of: record)
            guard isCurrentSecret(of: record) || secret != nil else { return false }
            known = secret.map { record.formerSecrets[$0].lastUsedOn } ?? record.lastUsedOn
        }
        return known.map { $0 < day } ?? true
    }

    private func isCurrentSecret(of client: OAuthClientRecord) -> Bool {
        self == UsedCredential(client: client.id, secretHash: client.secretHash)
    }

    func previousSecret(of client: OAuthClientRecord) -> Int? {
        isCurrentSecret(of: client)
            ? nil : client.formerSecrets.firstIndex { self == UsedCredential(client: client.id, secretHash: $0.hash) }
    }

    /// The token's record, and the position of the replaced secret that was used, if any.
    func token(in state: borrowing TrustState) -> (record: NamedTokenRecord, secret: Int?)? {
        if let record: NamedTokenRecord = state.namedTokens[id] { return (record, nil) }
        guard state.supports(.severalPreviousSecrets), let record: NamedTokenRecord = state.namedTokens[recordID],
            let key = record.apiKey
        else { return nil }
        return (
            record,
            key.previousSecrets.firstIndex { self == UsedCredential(apiKey: record.id, previousSecret: $0.hash) }
        )
    }
}
