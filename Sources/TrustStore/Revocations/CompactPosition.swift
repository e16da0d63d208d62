import Raft

/// The entry of a compact revocation in the index that lists revocations in log order.
///
/// A revocation's *place* is the index of its log entry and its ordinal within that entry. `RevocationTable` is divided
/// into *parts* by the hash of the token ID, and each part stores its revocations in short lists.
///
/// A position takes 12 bytes, because it stores 16 bits of the ID's hash instead of the ID. Those bits narrow the
/// search to a few lists of one part, where the place identifies the revocation.
struct CompactPosition: Sendable, Comparable {
    /// The low bits of `hashBits` select lists of `CompactRevocations`. The remaining six bits select the table's part.
    static let listBitsCount: Int = 10
    private static var listBitsMask: Int { (1 << listBitsCount) - 1 }

    // Two halves, because a 64-bit field would pad the entry to 16 bytes.
    private let indexHigh: UInt32
    private let indexLow: UInt32
    private let ordinal: UInt16
    private let hashBits: UInt16

    init(_ entry: CompactRevocation, hash: UInt64) {
        indexHigh = UInt32(truncatingIfNeeded: entry.index >> 32)
        indexLow = UInt32(truncatingIfNeeded: entry.index)
        ordinal = entry.ordinal
        let listBits = Int(truncatingIfNeeded: hash) & Self.listBitsMask
        hashBits = UInt16(RevocationTable.place(hash) << Self.listBitsCount | listBits)
    }

    var index: UInt64 { UInt64(indexHigh) << 32 | UInt64(indexLow) }
    var place: RevocationPlace { RevocationPlace(index: LogIndex(index), ordinal: ordinal) }
    var part: Int { Int(hashBits) >> Self.listBitsCount }
    var listBits: Int { Int(hashBits) & Self.listBitsMask }

    /// Whether this is the position of `element`.
    func isOf(_ element: CompactRevocations.Element) -> Bool {
        // Comparing the place first avoids hashing the ID of most elements.
        guard element.value.index == index, element.value.ordinal == ordinal else { return false }
        return CompactPosition(element.value, hash: RevocationKey.hash(element.key)) == self
    }

    static func < (first: CompactPosition, second: CompactPosition) -> Bool {
        (first.index, first.ordinal, first.hashBits) < (second.index, second.ordinal, second.hashBits)
    }
}
