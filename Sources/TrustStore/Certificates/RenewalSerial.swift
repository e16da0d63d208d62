import Notation

/// The place of a renewed certificate among all certificates of its entry.
package struct RenewalPosition: Sendable, Hashable, Comparable, Record {
    /// The time of the cluster's last restore or recovery when the certificate was signed, or 0 if there had been none.
    package var epoch: Int64 = 0
    /// The number of renewals in that epoch.
    package var count: Int64 = 0

    package init() {}

    package init(epoch: Int64, count: Int64) {
        self.epoch = epoch
        self.count = count
    }

    package static func < (first: Self, second: Self) -> Bool {
        (first.epoch, first.count) < (second.epoch, second.count)
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("epoch", &epoch)
        visit("count", &count)
    }
}

/// The serial number of a renewed certificate. It names the entry and the position, so the CA's signature proves a
/// renewal that a restore has removed from the state.
///
/// The layout is a marker byte, the first 8 bytes of the entry's first fingerprint, the epoch, the count and random
/// bytes. All other serial numbers of the cluster CA are shorter.
package struct RenewalSerial: Sendable, Equatable {
    package static let randomByteCount: Int = 3
    static let entryDigitsCount: Int = 16

    private static let marker: UInt8 = 1
    private static let entryBytes: Range<Int> = 1..<9
    private static let epochBytes: Range<Int> = 9..<13
    private static let countBytes: Range<Int> = 13..<16

    /// The first digits of the entry's first fingerprint.
    package let entryPrefix: String
    package let position: RenewalPosition

    package init(firstFingerprint: String, position: RenewalPosition) {
        entryPrefix = String(firstFingerprint.prefix(Self.entryDigitsCount))
        self.position = position
    }

    /// Nil for the serial number of any other certificate.
    package init?(_ octets: [UInt8]) {
        guard octets.count == Self.countBytes.upperBound + Self.randomByteCount, octets[0] == Self.marker else {
            return nil
        }
        entryPrefix = Hex.encode(Array(octets[Self.entryBytes]))
        position = RenewalPosition(
            epoch: Self.number(bigEndian: octets[Self.epochBytes]),
            count: Self.number(bigEndian: octets[Self.countBytes]))
    }

    /// Encodes the serial number. An epoch or count that is too large stays at its maximum, so an earlier certificate
    /// never appears to be later.
    package func octets(random: [UInt8]) -> [UInt8] {
        let entry = Int64(bitPattern: UInt64(entryPrefix, radix: 16) ?? 0)
        var octets: [UInt8] = [Self.marker]
        octets += Self.bigEndianBytes(of: entry, count: Self.entryBytes.count)
        octets += Self.bigEndianBytes(clamping: position.epoch, count: Self.epochBytes.count)
        octets += Self.bigEndianBytes(clamping: position.count, count: Self.countBytes.count)
        return octets + random
    }

    private static func number(bigEndian bytes: ArraySlice<UInt8>) -> Int64 {
        bytes.reduce(0) { number, byte in (number << 8) | Int64(byte) }
    }

    private static func bigEndianBytes(of number: Int64, count: Int) -> [UInt8] {
        (0..<count).reversed().map { UInt8(truncatingIfNeeded: number >> Int64(8 * $0)) }
    }

    private static func bigEndianBytes(clamping number: Int64, count: Int) -> [UInt8] {
        let largest: Int64 = (1 << Int64(8 * count)) - 1
        return bigEndianBytes(of: min(number, largest), count: count)
    }
}
