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

    /// A stored token that was used.
    struct UsedToken {
        var record: NamedTokenRecord
        /// The position of the replaced secret of an API key that was used, if any.
        let previousSecretPosition: Int?
    }

    /// The number of bytes of a client secret's hash that form its `TAG`.
    private static let tagByteCount: Int = 8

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
        let tag = Hex.encode(Array(secretHash.prefix(Self.tagByteCount)))
        self.init(.clientSecret, "\(client):\(tag)")
    }

    package init(apiKey id: String, previousSecret hash: APIKeyHash) { self.init(.token, "\(id):\(hash.tokenID)") }

    /// Whether the log accepts the ID.
    package var isWellFormed: Bool { (try? Check.key(id, "id")) != nil }

    /// The `ID` of an `id` of the form `ID:TAG`.
    var recordID: String { String(id.prefix { $0 != ":" }) }

    /// Whether the credential is stored, and the state knows of no use on `day` or later.
    package func isNews(on day: UTCDay, in state: borrowing TrustState) -> Bool {
        let lastUsedOn: UTCDay?
        switch kind {
        case .token:
            guard let used = token(in: state) else { return false }
            if let position = used.previousSecretPosition {
                lastUsedOn = used.record.apiKey?.previousSecrets[position].lastUsedOn
            } else {
                lastUsedOn = used.record.lastUsedOn
            }
        case .certificate:
            guard let record = state.certificateEntry(everNamed: id) else { return false }
            lastUsedOn = record.lastUsedOn
        case .clientSecret:
            guard let record = state.oauthClients[recordID] else { return false }
            if isCurrentSecret(of: record) {
                lastUsedOn = record.lastUsedOn
            } else if let position = previousSecretPosition(in: record) {
                lastUsedOn = record.formerSecrets[position].lastUsedOn
            } else {
                return false
            }
        }
        guard let lastUsedOn else { return true }
        return lastUsedOn < day
    }

    private func isCurrentSecret(of client: OAuthClientRecord) -> Bool {
        self == UsedCredential(client: client.id, secretHash: client.secretHash)
    }

    /// The position of this secret among the client's replaced secrets. Nil for the current secret or an unknown one.
    func previousSecretPosition(in client: OAuthClientRecord) -> Int? {
        guard !isCurrentSecret(of: client) else { return nil }
        return client.formerSecrets.firstIndex { self == UsedCredential(client: client.id, secretHash: $0.hash) }
    }

    /// Finds the token by its `jti`, or the API key by the `ID:TAG` of a replaced secret.
    func token(in state: borrowing TrustState) -> UsedToken? {
        if let record = state.namedTokens[id] { return UsedToken(record: record, previousSecretPosition: nil) }
        guard state.follows(.severalPreviousSecrets) else { return nil }
        guard let record = state.namedTokens[recordID], let key = record.apiKey else { return nil }
        let position = key.previousSecrets.firstIndex { secret in
            self == UsedCredential(apiKey: record.id, previousSecret: secret.hash)
        }
        return UsedToken(record: record, previousSecretPosition: position)
    }
}
