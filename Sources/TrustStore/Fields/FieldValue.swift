import JOSE
import Notation
import Raft

/// A type that a field can have.
protocol FieldValue: Equatable, Sendable {
    /// The type that rules validate. For an optional, it is the wrapped type.
    associatedtype Ruled = Self
    /// Nil if there is no value to validate.
    var ruled: Ruled? { get }
    /// Nil if the field is omitted.
    var stored: JSON? { get }
    /// Writes the same value as `stored`.
    func encode(as name: String, into encoder: inout RecordEncoder)
    static func read(_ name: String, max: Int?, from reader: inout JSONObjectReader) throws(JSONFieldError) -> Self
    /// Visits the fields of any nested records.
    mutating func visitInside(_ visit: inout some FieldVisitor)
}

extension FieldValue where Ruled == Self {
    var ruled: Self? { self }
}

extension FieldValue {
    func encode(as name: String, into encoder: inout RecordEncoder) {
        if let stored { encoder.put(name, stored) }
    }

    mutating func visitInside(_ visit: inout some FieldVisitor) {}
}

/// A type that a list can contain. This includes `UInt8`, whose lists have their own encoding.
protocol FieldElement: Equatable, Sendable {
    static func readAll(_ name: String, max: Int?, from reader: inout JSONObjectReader) throws(JSONFieldError) -> [Self]
    static func stored(_ all: [Self]) -> JSON
    /// Writes the same value as `stored`.
    static func encode(_ all: [Self], as name: String, into encoder: inout RecordEncoder)
    static func visitInside(_ all: inout [Self], _ visit: inout some FieldVisitor)
}

extension FieldElement {
    static func encode(_ all: [Self], as name: String, into encoder: inout RecordEncoder) {
        encoder.put(name, stored(all))
    }

    static func visitInside(_ all: inout [Self], _ visit: inout some FieldVisitor) {}
}

// MARK: - Values

extension String: FieldValue, FieldElement {
    var stored: JSON? { .string(self) }
    static func read(_ name: String, max: Int?, from reader: inout JSONObjectReader) throws(JSONFieldError) -> String {
        try reader.string(name)
    }

    static func stored(_ all: [String]) -> JSON { .strings(all) }
    static func readAll(_ name: String, max: Int?, from reader: inout JSONObjectReader) throws(JSONFieldError)
        -> [String]
    {
        try reader.strings(name, max: max ?? JSONObjectReader.stringsCountMax)
    }
}

extension Bool: FieldValue {
    var stored: JSON? { .bool(self) }
    static func read(_ name: String, max: Int?, from reader: inout JSONObjectReader) throws(JSONFieldError) -> Bool {
        try reader.bool(name)
    }
}

extension Int64: FieldValue {
    var stored: JSON? { .integer(self) }
    static func read(_ name: String, max: Int?, from reader: inout JSONObjectReader) throws(JSONFieldError) -> Int64 {
        guard let max else { return try reader.integer(name, in: Int64.min...Int64.max) }
        return try reader.integer(name, in: 0...Int64(max))
    }
}

extension UInt16: FieldValue {
    var stored: JSON? { .integer(Int64(self)) }
    static func read(_ name: String, max: Int?, from reader: inout JSONObjectReader) throws(JSONFieldError) -> UInt16 {
        UInt16(try reader.integer(name, in: 0...Int64(UInt16.max)))
    }
}

extension LogIndex: FieldValue {
    /// No hardware lasts long enough to reach an index above `Int64.max`. Such an index is clamped instead of trapping.
    var stored: JSON? { .integer(Int64(clamping: rawValue)) }
    static func read(_ name: String, max: Int?, from reader: inout JSONObjectReader) throws(JSONFieldError) -> LogIndex
    {
        LogIndex(UInt64(try reader.integer(name, in: 0...Int64(LogIndex.max.rawValue))))
    }
}

extension MemberID: FieldValue {
    var stored: JSON? { .string(description) }
    static func read(_ name: String, max: Int?, from reader: inout JSONObjectReader) throws(JSONFieldError) -> MemberID
    {
        guard let id = MemberID(try reader.string(name, max: 32)) else {
            throw reader.error(name, "must be 32 lowercase hexadecimal digits")
        }
        return id
    }
}

extension RequestID: FieldValue {
    var stored: JSON? { .string(description) }
    static func read(_ name: String, max: Int?, from reader: inout JSONObjectReader) throws(JSONFieldError) -> RequestID
    {
        guard let id = RequestID(try reader.string(name, max: 32)) else {
            throw reader.error(name, "must be 32 lowercase hexadecimal digits")
        }
        return id
    }
}

/// Enumerations are stored as their raw string value.
extension FieldValue where Self: RawRepresentable, RawValue == String {
    var stored: JSON? { .string(rawValue) }
    static func read(_ name: String, max: Int?, from reader: inout JSONObjectReader) throws(JSONFieldError) -> Self {
        guard let value = Self(rawValue: try reader.string(name)) else {
            throw reader.error(name, "has a value that this version does not support")
        }
        return value
    }
}

// MARK: - Lists

/// A byte array is stored as one base64url string.
extension UInt8: FieldElement {
    static func stored(_ all: [UInt8]) -> JSON { .string(Base64URL.encode(all)) }
    static func readAll(_ name: String, max: Int?, from reader: inout JSONObjectReader) throws(JSONFieldError)
        -> [UInt8]
    {
        try reader.base64URL(name, maxBytes: max ?? StateLimits.blobBytesMax)
    }
}

/// A list of byte arrays, such as a certificate chain, is stored as an array of base64url strings.
extension Array: FieldElement where Element == UInt8 {
    static func stored(_ all: [[UInt8]]) -> JSON { .strings(all.map { Base64URL.encode($0) }) }
    static func readAll(_ name: String, max: Int?, from reader: inout JSONObjectReader) throws(JSONFieldError)
        -> [[UInt8]]
    {
        let texts: [String] = try reader.strings(
            name, max: max ?? StateLimits.chainCountMax, each: StateLimits.blobBytesMax * 2)
        var blobs: [[UInt8]] = []
        for text in texts {
            guard let blob = Base64URL.decode(text), blob.count <= StateLimits.blobBytesMax else {
                throw reader.error(name, "must hold at most \(StateLimits.blobBytesMax) bytes in unpadded base64url")
            }
            blobs.append(blob)
        }
        return blobs
    }
}

extension Array: FieldValue where Element: FieldElement {
    var stored: JSON? { Element.stored(self) }
    func encode(as name: String, into encoder: inout RecordEncoder) { Element.encode(self, as: name, into: &encoder) }
    static func read(_ name: String, max: Int?, from reader: inout JSONObjectReader) throws(JSONFieldError) -> [Element]
    {
        try Element.readAll(name, max: max, from: &reader)
    }
    mutating func visitInside(_ visit: inout some FieldVisitor) {
        if visit.entersLists { Element.visitInside(&self, &visit) }
    }
}

extension Optional: FieldValue where Wrapped: FieldValue {
    var ruled: Wrapped.Ruled? { self?.ruled }
    var stored: JSON? { self?.stored }
    func encode(as name: String, into encoder: inout RecordEncoder) { self?.encode(as: name, into: &encoder) }
    static func read(_ name: String, max: Int?, from reader: inout JSONObjectReader) throws(JSONFieldError) -> Wrapped?
    {
        guard reader.has(name) else { return nil }
        return try Wrapped.read(name, max: max, from: &reader)
    }
    mutating func visitInside(_ visit: inout some FieldVisitor) {
        guard var value = self else { return }
        value.visitInside(&visit)
        self = value
    }
}

// MARK: - Records

extension RecordCodable {
    var stored: JSON? { json }
    static func read(_ name: String, max: Int?, from reader: inout JSONObjectReader) throws(JSONFieldError) -> Self {
        try Self(json: try reader.value(name), context: reader.path(name))
    }

    // Compiled once instead of being specialized for about ninety record types, few of which appear in lists.
    @inline(never) @_semantics("optimize.sil.specialize.generic.never")
    static func stored(_ all: [Self]) -> JSON { .array(all.map { $0.json }) }
    @inline(never) @_semantics("optimize.sil.specialize.generic.never")
    static func readAll(_ name: String, max: Int?, from reader: inout JSONObjectReader) throws(JSONFieldError) -> [Self]
    {
        let path: String = reader.path(name)
        var records: [Self] = []
        for element in try reader.array(name, max: max ?? JSONObjectReader.stringsCountMax) {
            records.append(try Self(json: element, context: path))
        }
        return records
    }
}
