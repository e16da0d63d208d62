internal import JOSE
internal import Synchronization

/// The digests of tokens whose signature was valid, shared by all threads of a member.
///
/// A hit means only that this public key verified these bytes before. The verifier still chooses the key from the current
/// state, parses the claims and applies every rule. A removed or replaced key therefore needs no invalidation.
package final class SharedSignatureCache: Sendable {
    package struct Statistics: Equatable, Sendable {
        /// Tokens that a thread found in its own `SignatureCache`.
        package var threadHits: UInt64 = 0
        package var sharedHits: UInt64 = 0
        /// Signatures that had to be checked, whether they were valid or not.
        package var misses: UInt64 = 0
        package var evictions: UInt64 = 0
        package var count: Int = 0
        package var byteCount: Int = 0
    }

    package static let mebibytesDefault: Int = 64
    package static let mebibytesRange: ClosedRange<Int> = 0...4_096
    package static let saltByteCount: Int = 32
    /// Many small tables keep lock contention low and each rebuild short.
    private static let shardCount: Int = 256

    private final class Shard: Sendable {
        let table: Mutex<SignatureDigestTable>

        init(bytesMax: Int) { table = Mutex(SignatureDigestTable(bytesMax: bytesMax)) }
    }

    package let bytesMax: Int
    private let salt: [UInt8]
    private let shards: [Shard]
    private let lookups: Mutex<[SignatureLookups]> = Mutex([])

    /// - Parameters:
    ///   - bytesMax: zero disables the cache.
    ///   - salt: `saltByteCount` secret random bytes.
    package init(bytesMax: Int, salt: [UInt8]) {
        precondition(salt.count == Self.saltByteCount, "the salt has the wrong length")
        self.bytesMax = bytesMax
        self.salt = salt
        shards = (0..<Self.shardCount).map { _ in Shard(bytesMax: bytesMax / Self.shardCount) }
    }

    package var statistics: Statistics {
        var total = Statistics()
        for thread in lookups.withLock({ $0 }) {
            total.threadHits += thread.threadHits.value
            total.sharedHits += thread.sharedHits.value
            total.misses += thread.misses.value
        }
        for shard in shards {
            shard.table.withLock { table in
                total.evictions += table.evictedCount
                total.count += table.count
                total.byteCount += table.byteCount
            }
        }
        return total
    }

    /// Includes one thread's lookups in `statistics`.
    func register(_ thread: SignatureLookups) { lookups.withLock { $0.append(thread) } }

    /// Nil if signatures by this key are not cached.
    func digest(of token: Span<UInt8>, key: JWSVerificationKey) -> SignatureDigest? {
        bytesMax == 0 ? nil : SignatureDigest(of: token, key: key, salt: salt)
    }

    func contains(_ digest: SignatureDigest) -> Bool { shard(of: digest).table.withLock { $0.contains(digest) } }

    func contains(_ token: Span<UInt8>, key: JWSVerificationKey) -> Bool {
        guard let digest: SignatureDigest = digest(of: token, key: key) else { return false }
        return contains(digest)
    }

    /// The caller must have verified the signature.
    func insert(_ digest: SignatureDigest, expiresAt: Int64?, now: Int64) {
        shard(of: digest).table.withLock { $0.insert(digest, expiresAt: expiresAt, now: now) }
    }

    private func shard(of digest: SignatureDigest) -> Shard { shards[Int(digest.second % UInt64(Self.shardCount))] }
}
