import Notation

/// The part of a stored token that makes it an API key. The key itself is never stored.
package struct StoredAPIKey: Sendable, Equatable {
    /// A secret that a rotation replaced.
    package struct PreviousSecret: Sendable, Equatable, Record {
        package var hash = APIKeyHash()
        /// The secret is rejected from this second on.
        package var expiresAt: Int64 = 0
        package var lastFour: String?
        /// The last use since the rotation.
        package var lastUsedOn: UTCDay?

        mutating func fields(_ visit: inout some FieldVisitor) {
            visit("hash", &hash)
            visit("expires_at", &expiresAt, .time)
            visit("last_four", &lastFour)
            visit("last_used_on", &lastUsedOn)
        }
    }

    package static let metadataBytesMax: Int = 1_024
    /// The expiry time of a key that does not expire. Released clients require a time in `expires_at`.
    package static let neverExpiresAt: Int64 = RFC3339.secondsMax

    package internal(set) var hash = APIKeyHash()
    /// The visible start of the secret. Nil if the current secret was imported.
    package internal(set) var prefix: String?
    /// The last four characters of the secret. Nil for an imported key whose file did not have them.
    package internal(set) var lastFour: String?
    /// A JSON object.
    package internal(set) var metadata: [UInt8]?
    /// Newest first. Below feature level 5, there is at most one.
    package internal(set) var previousSecrets: [PreviousSecret] = []
    /// True if the key was imported by its SHA-512 hash.
    package var isSHA512: Bool = false
    /// The hold of a disabled key. There is at most one element. An empty array is cheaper to copy than an optional.
    var holds: [Hold] = []
    /// True while an import has delivered only replaced secrets. `hash` is then one of them, and the key expires with it.
    package internal(set) var awaitsCurrentSecret: Bool = false
    /// True once all valid secrets of an imported key are known. A replaced secret that arrives alone has then ended.
    package internal(set) var isComplete: Bool = false

    init() {}

    package init(hash: APIKeyHash, prefix: String?, lastFour: String?, metadata: [UInt8]?) {
        self.hash = hash
        self.prefix = prefix
        self.lastFour = lastFour
        self.metadata = metadata
    }

    /// Who disabled the key. Nil while the key is enabled.
    package var disabled: Hold? { holds.first }
    /// Whether the key has no replaced secrets and is not disabled. A key must be created in this state.
    var isNew: Bool { previousSecrets.isEmpty && holds.isEmpty }

    /// The hashes of the current secret and of the replaced ones, including those that have expired.
    package var hashes: [APIKeyHash] { [hash] + previousSecrets.map(\.hash) }

    package func hasSecret(endingIn text: String) -> Bool {
        lastFour == text || previousSecrets.contains { $0.lastFour == text }
    }

    /// Whether the scope grants access to Credence's own API. An API key never has such a scope.
    package static func isForbidden(scope: String) -> Bool {
        BuiltInScopes.all.contains(scope) || RoleScope.isRole(scope)
    }

    /// Throws unless there is at least one audience, and none of the scopes is forbidden for an API key.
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
        visit("previous", &previousSecrets, absent: [], max: StateLimits.previousSecretsMax)
        visit("sha512", &isSHA512, absent: false)
        visit("disabled", &holds, absent: [], max: 1)
        visit("awaits_current", &awaitsCurrentSecret, absent: false)
        visit("complete", &isComplete, absent: false)
    }

    /// The decoder enforces the same limit, but a record that a proposer builds does not pass through the decoder.
    func checkWhole() throws(CommandRefusal) {
        if let metadata, metadata.count > Self.metadataBytesMax {
            throw .invalid("metadata", "must be at most \(Self.metadataBytesMax) bytes")
        }
    }
}

extension NamedTokenRecord {
    /// The replaced secrets that are still valid. None of them outlasts the key.
    package func previousSecrets(at now: Int64) -> [StoredAPIKey.PreviousSecret] {
        (apiKey?.previousSecrets ?? []).compactMap { stored in
            var secret: StoredAPIKey.PreviousSecret = stored
            secret.expiresAt = min(secret.expiresAt, expiresAt)
            return now < secret.expiresAt ? secret : nil
        }
    }

    /// Makes the key a descendant of a caller, so that a revocation of that caller's descendants covers it. Throws if
    /// the trace becomes too long.
    mutating func descend(from caller: IssuanceTrace) throws(CommandRefusal) {
        trace = trace.merging(caller)
        guard trace.steps.count <= IssuanceTrace.stepsMax else { throw CommandRefusal(.apiKeyTraceFull) }
    }
}
