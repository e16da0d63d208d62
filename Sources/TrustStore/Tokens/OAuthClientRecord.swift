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
    /// The role through which the client was created.
    package var roleID: String?
    package var trace = IssuanceTrace()
    package var previousNames: [String] = []
    /// The index of the log entry that last changed the record.
    package var version = LogIndex.zero

    package var id: String { client.id }
    package var chosenID: String? { client.chosenID }
    /// The ID with which the client authenticates, and the subject of its tokens.
    package var subject: String { chosenID ?? id }
    package var name: String { client.name }
    /// It begins with the client's first name.
    package var allNames: [String] { previousNames + [name] + [chosenID].compactMap { $0 == name ? nil : $0 } }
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
        visit("role_id", &roleID)
    }
}

extension TrustState {
    /// Finds a client by the ID with which it authenticates.
    package func oauthClient(withSubject id: String) -> OAuthClientRecord? {
        if let record: OAuthClientRecord = oauthClients[id], record.chosenID == nil { return record }
        return records(OAuthClientRecord.byChosenID, at: IndexRank(hashing: id)).first { $0.chosenID == id }
    }
}

extension Step {
    /// Commands accept a name or an ID, so neither may be that of another client.
    func checkIsFree(_ text: String, forClient id: String) throws(CommandRefusal) {
        guard state.supports(.teamClients) else { return }
        let isTaken: Bool = state.oauthClients.values.contains {
            $0.id != id && ($0.name.utf8.elementsEqual(text.utf8) || $0.subject.utf8.elementsEqual(text.utf8))
        }
        if isTaken { throw CommandRefusal(.clientNameTaken) }
    }

    func oauthClient(withID id: String) throws(CommandRefusal) -> OAuthClientRecord {
        guard let record: OAuthClientRecord = state.oauthClients[id] else {
            throw CommandRefusal(.clientUnknown, "there is no client with this id")
        }
        return record
    }
}
