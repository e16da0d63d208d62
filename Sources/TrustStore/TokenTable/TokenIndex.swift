/// An order of the stored tokens. A token's *rank* is the number by which an index sorts it, such as a time or the hash
/// of a string. Tokens with the same rank are sorted by creation time and then by ID, unless the index
/// `ignoresCreation`.
enum TokenIndex: Int, CaseIterable {
    case id, creation, name, subject, expiry, role, certificate, lastFour
    /// Groups the tokens that have the same creator and the same principals in their traces.
    case issuer
    /// Has only JWTs, because API keys are not in status lists.
    case statusIndex
    /// Has only the tokens with the admin scope, all with rank zero.
    case administrators
    /// The secrets of rotated keys. The first secret of a key is found by its ID.
    case secret
    /// Has only the API keys that were imported by a SHA-512 hash, all with rank zero.
    case sha512

    /// Takes 12 bytes. A 64-bit field would pad it to 16.
    struct Entry: Equatable, Sendable {
        private let high: Int32
        private let low: UInt32
        var slot: UInt32

        init(rank: Int64, slot: UInt32) {
            high = Int32(truncatingIfNeeded: rank >> 32)
            low = UInt32(truncatingIfNeeded: rank)
            self.slot = slot
        }

        var rank: Int64 { Int64(high) << 32 | Int64(low) }
    }

    /// These sort equal ranks by ID alone. The order of `expiry` decides which tokens the log removes, so it is fixed.
    var ignoresCreation: Bool { self == .id || self == .expiry }

    /// The rank differs between processes, so the order of two different strings must not affect a result.
    static func rank(_ text: String) -> Int64 { Int64(text.hashValue) }

    static func issuerRank(of record: NamedTokenRecord) -> Int64 {
        var hasher = Hasher()
        // Principals are digests of bytes, so two normalizations of a name are different creators.
        let creator: String = record.createdBy
        unsafe creator.utf8.span.withUnsafeBytes { unsafe hasher.combine(bytes: $0) }
        hasher.combine(creator.utf8.count)
        for step in record.trace.steps { hasher.combine(step.principal) }
        return Int64(hasher.finalize())
    }

    /// Calls `add` for each entry that the record has in an index. It can have several in `secret` and `lastFour`.
    static func forEachRank(of record: NamedTokenRecord, _ add: (TokenIndex, Int64) -> Void) {
        add(.id, rank(record.id))
        add(.creation, record.createdAt)
        add(.name, rank(record.name))
        add(.subject, rank(record.subject))
        add(.issuer, issuerRank(of: record))
        if !record.neverExpires { add(.expiry, record.expiresAt) }
        if let id: String = record.roleID { add(.role, rank(id)) }
        if let fingerprint: String = record.certificateFingerprint { add(.certificate, rank(fingerprint)) }
        if record.scopes.contains("admin") { add(.administrators, 0) }
        guard let key: StoredAPIKey = record.apiKey else { return add(.statusIndex, record.statusIndex) }
        if key.isSHA512 { add(.sha512, 0) }
        if let text: String = key.lastFour { add(.lastFour, rank(text)) }
        // Only rotated keys need further entries.
        guard !key.previousSecrets.isEmpty || key.hash.tokenID != record.id else { return }
        for value in Set(key.previousSecrets.map(\.hash.rank) + [key.hash.rank]) { add(.secret, value) }
        for text in Set(key.previousSecrets.compactMap(\.lastFour)) where text != key.lastFour {
            add(.lastFour, rank(text))
        }
    }
}
