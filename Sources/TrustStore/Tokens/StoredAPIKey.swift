import HashTreeCollections
import Notation

/// The part of a stored token that makes it an API key. The key itself is never stored.
package struct StoredAPIKey: Sendable, Equatable {
    /// The secret that a rotation replaced.
    package struct PreviousSecret: Sendable, Equatable, Record {
        package var hash = APIKeyHash()
        /// The secret is rejected from this second on.
        package var expiresAt: Int64 = 0

        mutating func fields(_ visit: inout some FieldVisitor) {
            visit("hash", &hash)
            visit("expires_at", &expiresAt, .time)
        }
    }

    package static let featureLevel: Int64 = 4
    package static let metadataBytesMax: Int = 1_024
    /// The expiry time of a key that does not expire. Released clients require a time in `expires_at`.
    package static let neverExpiresAt: Int64 = RFC3339.secondsMax

    package internal(set) var hash = APIKeyHash()
    /// Nil for an imported key.
    package internal(set) var prefix: String?
    /// Nil for an imported key whose file did not have them.
    package internal(set) var lastFour: String?
    /// A JSON object.
    package private(set) var metadata: [UInt8]?
    /// At most one element. An empty array takes less memory than an optional.
    var previousSecrets: [PreviousSecret] = []

    init() {}

    package init(hash: APIKeyHash, prefix: String?, lastFour: String?, metadata: [UInt8]?) {
        (self.hash, self.prefix, self.lastFour, self.metadata) = (hash, prefix, lastFour, metadata)
    }

    package var previousSecret: PreviousSecret? { previousSecrets.first }

    /// Whether the scope would open Credence's own API, which a key never does.
    package static func isForbidden(scope: String) -> Bool {
        ["read", "write", "sign", "admin"].contains(scope) || RoleScope.isRole(scope)
    }

    static func checkGrant(scopes: [String], audiences: [String]) throws(CommandRefusal) {
        guard !audiences.isEmpty else { throw .invalid("audiences", "must not be empty for an API key") }
        guard !scopes.contains(where: isForbidden) else {
            throw .invalid("scopes", "must not give an API key access to the cluster")
        }
    }
}

extension StoredAPIKey: Record {
    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("hash", &hash)
        visit("prefix", &prefix, .key, shown: true)
        visit("last_four", &lastFour, .key, shown: true)
        visit("metadata", &metadata, max: Self.metadataBytesMax)
        visit("previous", &previousSecrets, absent: [], max: 1)
    }

    /// A proposer's record never passes through the decoder, which has the same limit.
    func checkWhole() throws(CommandRefusal) {
        guard metadata?.count ?? 0 <= Self.metadataBytesMax else {
            throw .invalid("metadata", "must be at most \(Self.metadataBytesMax) bytes")
        }
    }
}

extension TrustState {
    /// The API key that has or had a secret with this hash. The caller decides whether that secret is still valid.
    package func apiKey(withHash hash: APIKeyHash) -> NamedTokenRecord? {
        if let record: NamedTokenRecord = namedTokens[hash.tokenID], record.apiKey != nil { return record }
        let rotated: [NamedTokenRecord] =
            records(NamedTokenRecord.byRotatedSecret, at: hash.rank)
            + records(NamedTokenRecord.byPreviousSecret, at: hash.rank)
        return rotated.first { $0.apiKey?.hash == hash || $0.apiKey?.previousSecret?.hash == hash }
    }

    package var hasAPIKeys: Bool { namedTokens.count > indexes.count(of: NamedTokenRecord.byStatusIndex.name) }
}

extension Step {
    /// Called when the cluster's time is set back and all tokens are revoked. A key has no signing key that is retired
    /// then, so it would become valid again once the time passed its issue time.
    mutating func redateAPIKeys() {
        let now: Int64 = now
        for var record in state.namedTokens.values.filter({ $0.apiKey != nil && $0.issuedAt > now })
            .sorted(by: { $0.id < $1.id })
        {
            record.token.issuedAt = now
            put(record)
        }
    }
}
