import JOSE

/// Encodes a record to the same bytes as its `json`, without building the JSON value first. Speed matters, because
/// every member encodes three records for each change.
struct RecordEncoder: FieldVisitor {
    /// Enough capacity for a typical row or command, so that the buffer is not reallocated.
    private static let usualBytes = 320

    private var bytes: [UInt8] = []
    /// The byte that precedes the next field: `{` for the first field of an object, otherwise `,`.
    private var separator = UInt8(ascii: "{")

    static func encode(_ record: some Record) -> [UInt8] { encode { record.encodeFields(into: &$0) } }

    static func encode(_ members: (inout RecordEncoder) -> Void) -> [UInt8] {
        var encoder = RecordEncoder()
        encoder.bytes.reserveCapacity(usualBytes)
        encoder.object(members)
        return encoder.bytes
    }

    @inline(__always)
    mutating func visit<Value: FieldValue>(_ field: Field<Value>, _ value: inout Value) {
        if field.absent != value { value.encode(as: field.name, into: &self) }
    }

    mutating func put(_ name: String, _ value: JSON) {
        begin(name)
        value.encode(into: &bytes)
    }

    mutating func put(_ name: String, record: some Record) { put(name) { record.encodeFields(into: &$0) } }

    /// Compiled once instead of being specialized for each record type, few of which appear in lists.
    @inline(never) @_semantics("optimize.sil.specialize.generic.never")
    mutating func put(_ name: String, records: [some Record]) {
        begin(name)
        bytes.append(UInt8(ascii: "["))
        for position in records.indices {
            if position > 0 { bytes.append(UInt8(ascii: ",")) }
            object { records[position].encodeFields(into: &$0) }
        }
        bytes.append(UInt8(ascii: "]"))
    }

    mutating func put(_ name: String, _ members: (inout RecordEncoder) -> Void) {
        begin(name)
        object(members)
    }

    private mutating func object(_ members: (inout RecordEncoder) -> Void) {
        separator = UInt8(ascii: "{")
        members(&self)
        // The first field writes the opening brace, so an empty object still lacks it.
        let isEmpty: Bool = separator == UInt8(ascii: "{")
        if isEmpty { bytes.append(separator) }
        bytes.append(UInt8(ascii: "}"))
        separator = UInt8(ascii: ",")
    }

    /// Writes everything that precedes a field's value. Field names are constants that never need escaping.
    private mutating func begin(_ name: String) {
        let nameBytes = name.utf8.span
        let firstByte: UInt8 = separator
        bytes.append(addingCapacity: nameBytes.count + 4) { (output: inout OutputSpan<UInt8>) in
            output.append(firstByte)
            output.append(UInt8(ascii: "\""))
            for position in nameBytes.indices { output.append(nameBytes[position]) }
            output.append(UInt8(ascii: "\""))
            output.append(UInt8(ascii: ":"))
        }
        separator = UInt8(ascii: ",")
    }
}
