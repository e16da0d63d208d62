/// A set of signature digests with a size limit: a hash table with open addressing and linear probing.
///
/// Entries leave only when the table is rebuilt, which happens when it is three quarters full. A rebuild drops expired
/// tokens and leaves the table half full, so a digest takes 32 to 48 bytes. A table at its size limit cannot grow, so
/// its rebuild may also evict unexpired entries.
struct SignatureDigestTable: Sendable {
    /// The digest's words are stored inline, because a nested struct would be padded to 32 bytes.
    private struct Slot: Sendable {
        var first: UInt64 = 0
        var second: UInt64 = 0
        var third: UInt32 = 0
        /// Unix seconds. Zero marks an empty slot.
        var expiresAt: UInt32 = 0

        var digest: SignatureDigest { SignatureDigest(first: first, second: second, third: third) }
    }

    /// A table at its limit evicts one entry in this many when it is rebuilt.
    private static let evictedOneIn: Int = 16

    private let slotsMax: Int
    private var slots: [Slot] = []
    private(set) var count: Int = 0
    /// The number of unexpired entries that were dropped because of the limit.
    private(set) var evictedCount: UInt64 = 0

    init(bytesMax: Int) { slotsMax = bytesMax / MemoryLayout<Slot>.stride }

    var byteCount: Int { slots.count * MemoryLayout<Slot>.stride }

    func contains(_ digest: SignatureDigest) -> Bool { !slots.isEmpty && slots[place(of: digest)].expiresAt != 0 }

    /// Does nothing if the token has expired, or if the size limit leaves no room for any entry.
    ///
    /// - Parameter expiresAt: Unix seconds, or nil for a token that does not expire.
    mutating func insert(_ digest: SignatureDigest, expiresAt: Int64?, now: Int64) {
        let expiresAt = UInt32(clamping: expiresAt ?? .max)
        guard Int64(expiresAt) > max(0, now), Self.countMax(slots: slotsMax) > 0, !contains(digest) else { return }
        if count == Self.countMax(slots: slots.count) { rebuild(now: now) }
        slots[place(of: digest)] = Slot(
            first: digest.first, second: digest.second, third: digest.third, expiresAt: expiresAt)
        count += 1
    }

    /// Always less than `slots`, so every probe reaches an empty slot.
    private static func countMax(slots: Int) -> Int { slots * 3 / 4 }

    /// The slot that holds the digest, or the empty slot in which it belongs.
    private func place(of digest: SignatureDigest) -> Int {
        // The high half of this product maps the hash to a slot without a division.
        var place: Int = Int(digest.first.multipliedFullWidth(by: UInt64(slots.count)).high)
        while slots[place].expiresAt != 0, slots[place].digest != digest {
            place = place + 1 == slots.count ? 0 : place + 1
        }
        return place
    }

    /// Makes room for at least one entry.
    ///
    /// Evicted entries are chosen pseudo-randomly. Evicting the oldest would make every lookup miss when slightly more
    /// tokens than fit are presented in turn.
    private mutating func rebuild(now: Int64) {
        var kept: [Slot] = slots.filter { Int64($0.expiresAt) > max(0, now) }
        let countMax: Int = Self.countMax(slots: slotsMax)
        while kept.count > countMax - max(1, countMax / Self.evictedOneIn) {
            evictedCount += 1
            // Fibonacci hashing spreads consecutive evictions over the whole array.
            let spread: UInt64 = evictedCount &* 0x9E37_79B9_7F4A_7C15
            kept.swapAt(Int(spread.multipliedFullWidth(by: UInt64(kept.count)).high), kept.count - 1)
            kept.removeLast()
        }
        slots = Array(repeating: Slot(), count: min(slotsMax, 2 * (kept.count + 1)))
        for slot in kept { slots[place(of: slot.digest)] = slot }
        count = kept.count
    }
}
