import Crypto
import Notation
package import TrustStore

/// The cluster's CRL in DER format.
///
/// The state has the entries as rows, and the rest of the signed CRL as bytes. DER has one encoding for each value, so
/// every member assembles exactly what the leader signed.
package struct ClusterListBytes: Sendable, Equatable {
    /// The entries do not belong to the signed CRL.
    package struct Mismatch: Error, CustomStringConvertible {
        package let description: String = "the entries of the cluster's CRL differ from those that were signed"
    }

    package let der: [UInt8]
    /// The same CRL signed by the previous CA, during a CA rotation.
    package let formerDER: [UInt8]?

    /// Assembles the CRL. The time that this takes grows with the CRL, so it must not run on a loop.
    package init(_ list: ClusterListRecord, entries: [ClusterListEntry]) throws(Mismatch) {
        guard let layout: ClusterListLayout = list.layout else {
            // A record without a layout holds the whole CRL.
            der = list.der
            formerDER = list.formerDER
            return
        }
        let encoded: [UInt8] = Self.encoded(entries)
        func assembled(_ frame: [UInt8], at offset: Int64) -> [UInt8] {
            Array(frame.prefix(Int(offset))) + encoded + frame.dropFirst(Int(offset))
        }
        der = assembled(list.der, at: layout.offset)
        formerDER = list.formerDER.map { assembled($0, at: layout.formerOffset ?? 0) }
        guard SHA256.hash(der) == layout.sha256 else { throw Mismatch() }
    }

    /// Takes the entries out of a whole CRL, and records where they belong.
    static func split(_ whole: ClusterListRecord, _ entries: [ClusterListEntry]) throws(Mismatch) -> ClusterListRecord {
        let encoded: [UInt8] = encoded(entries)
        /// Removes the entries from `der`, and returns the offset at which they were.
        func cut(_ der: inout [UInt8]) throws(Mismatch) -> Int64 {
            guard !encoded.isEmpty else { return 0 }
            guard let start: Int = der.indices.first(where: { der[$0...].starts(with: encoded) }) else {
                throw Mismatch()
            }
            der.removeSubrange(start..<start + encoded.count)
            return Int64(start)
        }
        var list: ClusterListRecord = whole
        var layout = ClusterListLayout(
            offset: try cut(&list.der), formerOffset: nil, byteCount: Int64(whole.der.count),
            sha256: SHA256.hash(whole.der))
        if var former: [UInt8] = list.formerDER {
            layout.formerOffset = try cut(&former)
            list.formerDER = former
        }
        list.layout = layout
        return list
    }

    /// The contents of `revokedCertificates` (RFC 5280 §5.1), ordered by serial number as OpenSSL signs them.
    private static func encoded(_ entries: [ClusterListEntry]) -> [UInt8] {
        func isBefore(_ left: ClusterListEntry, _ right: ClusterListEntry) -> Bool {
            guard left.serial.count == right.serial.count else { return left.serial.count < right.serial.count }
            return left.serial.lexicographicallyPrecedes(right.serial)
        }
        var bytes: [UInt8] = []
        for entry in entries.sorted(by: isBefore) {
            bytes += element(Tag.sequence, element(Tag.integer, entry.serial) + time(entry.revokedAt))
        }
        return bytes
    }

    /// RFC 5280 §5.1.2.6: UTCTime through 2049, and GeneralizedTime afterwards.
    private static func time(_ seconds: Int64) -> [UInt8] {
        // The text has the form YYYYMMDDHHMMSSZ. UTCTime omits the century.
        let text: [UInt8] = RFC3339.text(seconds).utf8.filter { !"-:T".utf8.contains($0) }
        let isUTCTime: Bool = text.lexicographicallyPrecedes("2050".utf8)
        return isUTCTime ? element(Tag.utcTime, Array(text.dropFirst(2))) : element(Tag.generalizedTime, text)
    }

    /// No part of an entry is long enough to need a length of several bytes.
    private static func element(_ tag: Tag, _ contents: [UInt8]) -> [UInt8] {
        [tag.rawValue, UInt8(truncatingIfNeeded: contents.count)] + contents
    }

    private enum Tag: UInt8 {
        case integer = 0x02
        case utcTime = 0x17
        case generalizedTime = 0x18
        case sequence = 0x30
    }
}
