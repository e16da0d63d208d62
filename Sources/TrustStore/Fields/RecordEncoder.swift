import JOSE

/// Writes a record's text, which is that of its `json`, without making that first: every member does so three times for each change.
struct RecordEncoder: FieldVisitor {
    /// Of a row or a command, which then is not moved while it grows.
    private static let usualBytes = 320

    private var bytes: [UInt8] = []
    /// What comes before the next member: an object is begun by its first.
    private var mark = UInt8(ascii: "{")

    static func encode(_ record: some Record) -> [UInt8] {
        var record = record
        return encode { record.fields(&$0) }
    }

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

    mutating func put(_ name: String, record: some Record) {
        var record = record
        put(name) { record.fields(&$0) }
    }

    mutating func put(_ name: String, _ members: (inout RecordEncoder) -> Void) {
        begin(name)
        object(members)
    }

    private mutating func object(_ members: (inout RecordEncoder) -> Void) {
        mark = UInt8(ascii: "{")
        members(&self)
        if mark == UInt8(ascii: "{") { bytes.append(mark) }
        bytes.append(UInt8(ascii: "}"))
        mark = UInt8(ascii: ",")
    }

    /// Names of fields are our own words, in which nothing needs an escape.
    private mutating func begin(_ name: String) {
        let letters = name.utf8.span
        let first = mark
        bytes.append(addingCapacity: letters.count + 4) { (output: inout OutputSpan<UInt8>) in
            output.append(first)
            output.append(UInt8(ascii: "\""))
            for place in letters.indices { output.append(letters[place]) }
            output.append(UInt8(ascii: "\""))
            output.append(UInt8(ascii: ":"))
        }
        mark = UInt8(ascii: ",")
    }
}
