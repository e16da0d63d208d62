import TrustStore

/// The time from which each secret of a credential is rejected, in Unix seconds. An unknown secret has always been rejected.
struct SecretEnds<Hash: Hashable> {
    private let current: Hash
    private let ends: [Hash: Int64]

    private init(current: Hash, previous: [(hash: Hash, end: Int64)]) {
        self.current = current
        ends = Dictionary(previous.map { ($0.hash, $0.end) } + [(current, Int64.max)], uniquingKeysWith: max)
    }

    /// The secrets that still work here, although another history has ended them or shortened their overlap.
    func lasting(beyond new: SecretEnds, shortenedFrom old: SecretEnds, now: Int64) -> [Hash] {
        ends.filter { hash, end in
            let newEnd: Int64 = new.end(of: hash)
            return newEnd < old.end(of: hash) && RepeatedDeadline.isMissed(newEnd, by: end, now: now)
        }.map(\.key)
    }

    /// Whether both histories have rotated the secret, with different results. The other one may have had this secret
    /// in between.
    func isRival(of new: SecretEnds, after old: SecretEnds) -> Bool {
        Set([old.current, new.current, current]).count == 3 && new.ends[current] == nil && ends[new.current] == nil
    }

    func remainingSeconds(of hash: Hash, now: Int64) -> Int64 { max(0, end(of: hash) - now) }

    private func end(of hash: Hash) -> Int64 { ends[hash] ?? 0 }
}

extension SecretEnds<APIKeyHash> {
    init(_ key: StoredAPIKey) {
        self.init(current: key.hash, previous: key.previousSecrets.map { ($0.hash, $0.expiresAt) })
    }
}

extension SecretEnds<[UInt8]> {
    init(_ client: OAuthClientRecord) {
        self.init(current: client.secretHash, previous: client.formerSecrets.map { ($0.hash, $0.goodUntil) })
    }
}

/// A restore repeats a deadline as a duration, which starts when the entry is written.
enum RepeatedDeadline {
    /// How much later a repeated deadline in the future may be.
    private static let toleranceSeconds: Int64 = 60

    /// Whether something that lasts until `end` outlives the deadline. All times are Unix seconds.
    static func isMissed(_ deadline: Int64, by end: Int64, now: Int64) -> Bool {
        guard deadline > now else { return end > now }
        return end - toleranceSeconds > deadline
    }
}
