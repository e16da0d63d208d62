/// Writes values without field names. The bytes exist only in memory, so their layout can change in any version.
///
/// A length or a day is written plus one, so that 0 means nil.
struct PackedWriter {
    private static let usualBytes: Int = 192
    private(set) var bytes: [UInt8] = []

    init() { bytes.reserveCapacity(Self.usualBytes) }

    /// Writes seven bits per byte, beginning with the lowest (LEB128).
    mutating func number(_ value: some BinaryInteger) {
        var rest = UInt64(truncatingIfNeeded: value)
        while rest >= 0x80 {
            bytes.append(UInt8(truncatingIfNeeded: rest) | 0x80)
            rest >>= 7
        }
        bytes.append(UInt8(rest))
    }

    mutating func blob(_ value: Span<UInt8>) {
        number(value.count + 1)
        unsafe value.withUnsafeBufferPointer { unsafe bytes.append(contentsOf: $0) }
    }

    mutating func optionalBlob(_ value: [UInt8]?) {
        guard let value else { return number(0) }
        blob(value.span)
    }

    mutating func text(_ value: String?) {
        guard let value else { return number(0) }
        blob(value.utf8.span)
    }

    mutating func texts(_ values: [String]?) {
        guard let values else { return number(0) }
        number(values.count + 1)
        for value in values { text(value) }
    }

    mutating func day(_ value: UTCDay?) {
        guard let value else { return number(0) }
        number(value.daysSince1970 + 1)
    }

    mutating func hash(_ value: APIKeyHash) {
        let digest: InlineArray<32, UInt8> = value.digest
        blob(digest.span)
    }
}

/// Reads what `PackedWriter` wrote, in the same order.
struct PackedReader {
    let bytes: [UInt8]
    var position: Int

    mutating func number() -> Int64 {
        var value: Int64 = 0
        var shift: Int64 = 0
        while true {
            let byte: UInt8 = bytes[position]
            position += 1
            value |= Int64(byte & 0x7F) &<< shift
            if byte < 0x80 { return value }
            shift += 7
        }
    }

    mutating func blob() -> ArraySlice<UInt8>? {
        let count: Int = Int(number()) - 1
        guard count >= 0 else { return nil }
        position += count
        return bytes[position - count..<position]
    }

    mutating func text() -> String? { blob().map { String(decoding: $0, as: UTF8.self) } }

    mutating func day() -> UTCDay? {
        let value: Int64 = number()
        return value == 0 ? nil : UTCDay(containing: (value - 1) * UTCDay.seconds)
    }

    mutating func hash() -> APIKeyHash {
        let digest: ArraySlice<UInt8> = blob() ?? []
        return APIKeyHash(digest.span) ?? APIKeyHash()
    }
}
