import HashTreeCollections
import Notation

/// Changed serial numbers of one length. Those that a CRL has are removed from it, and the others are added.
struct ToggledSerials: Sendable, Equatable, Record {
    /// The length of each serial number in bytes.
    var length: Int64 = 1
    /// Packed in ascending order.
    var bytes: [UInt8] = []

    var packed: PackedSerials { PackedSerials(length: Int(length), bytes: bytes) }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("length", &length, max: RevocationSet.markedLength)
        visit("serials", &bytes, max: StateLimits.revokedSerialsBytesMax)
    }

    func checkWhole() throws(CommandRefusal) {
        try Check.range(length, 1...Int64(RevocationSet.markedLength), "length")
        let hasValidSize: Bool = bytes.count <= StateLimits.revokedSerialsBytesMax && bytes.count % Int(length) == 0
        guard hasValidSize, packed.isAscending else {
            throw .invalid(
                "toggled", "must be at most \(StateLimits.revokedSerialsBytesMax) bytes of ascending serial numbers")
        }
    }
}

/// A stored change to the serial numbers of a CRL. It spares rewriting the chunks.
struct RevokedSerialsAmendment: Sendable, Equatable, Row {
    static let collection: StateCollection = StateCollection("revoked_serial_amendments")

    /// The ID under which the chunks are stored.
    var list: String = ""
    /// Amendments are numbered from 0 without gaps. Their order does not affect the result.
    var sequence: Int64 = 0
    var toggled: ToggledSerials = ToggledSerials()

    var rowKey: String { "\(list)/\(Hex.digits(UInt64(clamping: sequence)))" }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("list", &list)
        visit("sequence", &sequence)
        visit("toggled", &toggled)
    }

    func put(into state: inout TrustState) { state.revokedSerials[list, default: RevokedSerials()].insert(self) }
}
