import HashTreeCollections
package import Raft

/// A stored OAuth client, with the hashes of its current secret and of those that rotations replaced.
package struct OAuthClientRecord: Sendable, Equatable {
    /// A replaced secret that remains valid during an overlap period.
    package struct FormerSecret: Sendable, Equatable, Record {
        package var hash: [UInt8] = []
        /// The secret is rejected from this second on.
        package var goodUntil: Int64 = 0
        package var lastUsedOn: UTCDay?

        mutating func fields(_ visit: inout some FieldVisitor) {
            visit("hash", &hash)
            visit("good_until", &goodUntil)
            visit("last_used_on", &lastUsedOn)
        }
    }

    /// The client's own fields, in the form of the change that creates it.
    var client = NewOAuthClient()
    /// Newest first. Below feature level 5, there is at most one.
    package var formerSecrets: [FormerSecret] = []
    /// When the current secret was set.
    package var secretSince: Int64 = 0
    /// The last use of the current secret. Updating this does not change `version`.
    package var lastUsedOn: UTCDay?
    package var createdAt: Int64 = 0
    package var createdBy = ""
    package var trace = IssuanceTrace()
    package var previousNames: [String] = []
    /// The index of the log entry that last changed the record.
    package var version = LogIndex.zero

    package var id: String { client.id }
    package var name: String { client.name }
    package var scopes: [String] { client.scopes }
    package var secretHash: [UInt8] { client.secretHash }
    package var audiences: [String]? { client.audiences }
    package var exchangeFrom: [String]? { client.exchangeFrom }
    package var claims: ClientClaims? { client.claims }
    package var tokenType: ClientTokenType? { client.tokenType }

    /// The hashes of the secrets that are valid at `now`.
    package func secretHashes(at now: Int64) -> [[UInt8]] {
        [secretHash] + formerSecrets.filter { now < $0.goodUntil }.map(\.hash)
    }
}

extension OAuthClientRecord: TableRow {
    static let collection = StateCollection("oauth_clients")
    static var table: WritableKeyPath<TrustState, TreeDictionary<String, OAuthClientRecord>>? { \.oauthClients }
    var key: String { id }

    mutating func fields(_ visit: inout some FieldVisitor) {
        client.fields(&visit)
        // The newest replaced secret has its own field, because members below feature level 5 store only that one.
        var newest: FormerSecret? = formerSecrets.first
        var earlier: [FormerSecret] = Array(formerSecrets.dropFirst())
        visit("former_secret", &newest)
        visit("earlier_secrets", &earlier, absent: [], max: StateLimits.previousSecretsMax)
        formerSecrets = earlier
        if let newest { formerSecrets.insert(newest, at: 0) }
        visit("secret_since", &secretSince)
        visit("last_used_on", &lastUsedOn)
        visit("created_at", &createdAt)
        visit("created_by", &createdBy)
        visit("trace", &trace, absent: IssuanceTrace())
        visit("previous_names", &previousNames, absent: [], max: PreviousNames.countMax)
        visit("version", &version)
    }
}

extension Step {
    func oauthClient(withID id: String) throws(CommandRefusal) -> OAuthClientRecord {
        guard let record: OAuthClientRecord = state.oauthClients[id] else {
            throw CommandRefusal(.clientUnknown, "there is no client with this id")
        }
        return record
    }
}
