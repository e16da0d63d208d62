import HashTreeCollections
import Notation

/// A chunk of the serial numbers of one CRL. They all have the same length, and are packed in strictly ascending order.
/// The type is also the change that appends the chunk to an upload in progress.
package struct RevokedSerialsRecord: AppliedChange {
    static let kind = ChangeKind("add_revoked_serials", event: "crl-continued")
    var facts: ChangeFacts { .neutral }

    /// The ID of the CRL.
    package var list = ""
    /// The chunk number. Chunks are numbered from 0 without gaps.
    package var sequence: Int64 = 0
    /// The length of each serial number in bytes.
    private var octets: Int64 = 1
    package var bytes: [UInt8] = []

    /// The maximum length of a serial number in bytes.
    package static let lengthMax = 20

    init() {}

    package init(list: String, sequence: Int64, length: Int, bytes: [UInt8]) {
        self.list = list
        self.sequence = sequence
        octets = Int64(length)
        self.bytes = bytes
    }

    package var length: Int { Int(octets) }
    package var count: Int { length > 0 ? bytes.count / length : 0 }

    func serial(at position: Int) -> ArraySlice<UInt8> { bytes[position * length..<(position + 1) * length] }

    /// Whether the serial numbers ascend and follow the last one of the previous chunk. They are ordered by length,
    /// then by bytes.
    func follows(_ previous: RevokedSerialsRecord?) -> Bool {
        guard PackedSerials(length: length, bytes: bytes).isAscending else { return false }
        guard let previous else { return true }
        guard previous.length == length else { return previous.length < length }
        return previous.serial(at: previous.count - 1).lexicographicallyPrecedes(serial(at: 0))
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("list", &list, .key, shown: true)
        visit(
            "sequence", &sequence, .range(0...Int64(StateLimits.revokedSerialsChunksMax - 1)),
            max: StateLimits.revokedSerialsChunksMax)
        visit("length", &octets, .range(1...Int64(RevocationSet.markedLength)), max: RevocationSet.markedLength)
        visit("serials", &bytes, max: StateLimits.revokedSerialsBytesMax)
    }

    func checkWhole() throws(CommandRefusal) {
        let hasValidSize = !bytes.isEmpty && bytes.count <= StateLimits.revokedSerialsBytesMax
        let hasWholeSerials = length > 0 && bytes.count % length == 0
        guard hasValidSize, hasWholeSerials else {
            throw .invalid(
                "serials", "must be 1 to \(StateLimits.revokedSerialsBytesMax) bytes, and a multiple of the length")
        }
    }

    func summarize(to writer: inout RecordWriter) { writer.put("count", Int64(count)) }

    func subject(_ result: CommandResult?) -> Subject { Subject("crls") }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        var record = try step.pendingList(list)
        let uploaded = step.state.revokedSerials[list] ?? RevokedSerials()
        guard sequence == Int64(uploaded.chunks.count) else {
            throw .invalid("sequence", "must be \(uploaded.chunks.count) now")
        }
        guard follows(uploaded.chunks.last) else { throw .invalid("serials", "must be ascending") }
        guard uploaded.count + count <= record.contents.count else {
            throw .invalid("serials", "must be \(record.contents.count) of all chunks together")
        }
        step.put(self)
        record.changedAt = step.now
        step.put(record)
        return step.done(list)
    }
}

extension RevokedSerialsRecord: Row {
    static let collection = StateCollection("revoked_serials")
    var rowKey: String { "\(list)/\(Hex.digits(UInt64(clamping: sequence)))" }
    func put(into state: inout TrustState) { state.revokedSerials[list, default: RevokedSerials()].insert(self) }
}

extension Check {
    /// Checks the length of a certificate's serial number, which is in the field `serial`.
    static func serial(_ serial: [UInt8]) throws(CommandRefusal) {
        guard (1...RevokedSerialsRecord.lengthMax).contains(serial.count) else {
            throw .invalid("serial", "must be 1 to \(RevokedSerialsRecord.lengthMax) bytes")
        }
    }
}
