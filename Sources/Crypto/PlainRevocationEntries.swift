/// Takes the ordinary entries out of a CRL, because OpenSSL makes several allocations for each entry that it decodes.
///
/// An ordinary entry has a serial number, a date and at most a reason code. Everything else stays in
/// the CRL for OpenSSL, so this type rejects nothing.
struct PlainRevocationEntries {
    /// A sequence with only the extension reasonCode (RFC 5280 §5.3.1), without its last byte, which is the reason.
    private static let reasonPrefix: [UInt8] = [0x30, 12, 0x30, 10, 0x06, 3, 0x55, 0x1D, 0x15, 0x04, 3, 0x0A, 1]

    private(set) var serials = RevocationEntries.Builder()
    /// The CRL without those entries, in DER format. Its signature is no longer valid.
    private(set) var remainder: [UInt8]

    init(_ der: [UInt8]) {
        remainder = der
        var outer = DERReader(der[...])
        guard let list = outer.next(.sequence), outer.isAtEnd else { return }
        var parts = DERReader(list.content)
        guard let signed = parts.next(.sequence), let entries = Self.entries(in: signed.content) else { return }
        var fields = Array(signed.content[..<entries.whole.startIndex])
        fields += Self.sequence(take(from: entries.content))
        fields += signed.content[entries.whole.endIndex...]
        remainder = Self.sequence(Self.sequence(fields) + der[signed.whole.endIndex...])
    }

    /// They follow the version, the algorithm, the issuer and the two times (RFC 5280 §5.1).
    private static func entries(in signed: ArraySlice<UInt8>) -> DERReader.Element? {
        var fields = DERReader(signed)
        if fields.begins(with: .integer), fields.next(.integer) == nil { return nil }
        guard fields.next(.sequence) != nil, fields.next(.sequence) != nil, time(&fields) != nil, time(&fields) != nil
        else { return nil }
        return fields.next(.sequence)
    }

    /// Returns the entries that are left.
    private mutating func take(from entries: ArraySlice<UInt8>) -> [UInt8] {
        var reader = DERReader(entries)
        var left: [UInt8] = []
        var end: Int = entries.startIndex
        while let entry: DERReader.Element = reader.next(.sequence) {
            end = entry.whole.endIndex
            if add(plain: entry.content) { continue }
            left += entry.whole
        }
        return left + entries[end...]
    }

    /// Returns false if the entry is not an ordinary one.
    private mutating func add(plain entry: ArraySlice<UInt8>) -> Bool {
        var fields = DERReader(entry)
        guard let serial = fields.next(.integer)?.content, Self.isShortest(serial), let date = Self.time(&fields)
        else { return false }
        let extensions: ArraySlice<UInt8> = entry[date.whole.endIndex...]
        guard extensions.isEmpty || extensions.dropLast().elementsEqual(Self.reasonPrefix) else { return false }
        return serials.add(serial, reasonCode: extensions.last)
    }

    /// X.690 §8.3.2: the first nine bits of an integer are not all equal.
    private static func isShortest(_ integer: ArraySlice<UInt8>) -> Bool {
        guard integer.count > 1 else { return true }
        let padding: UInt8 = integer[integer.startIndex + 1] < 0x80 ? 0x00 : 0xFF
        return integer.first != padding
    }

    private static func time(_ reader: inout DERReader) -> DERReader.Element? {
        reader.next(reader.begins(with: .utcTime) ? .utcTime : .generalizedTime)
    }

    static func sequence(_ content: [UInt8]) -> [UInt8] {
        let tag: UInt8 = DERReader.Tag.sequence.rawValue
        guard content.count >= 0x80 else { return [tag, UInt8(content.count)] + content }
        let padded: [UInt8] = [24, 16, 8, 0].map { UInt8(truncatingIfNeeded: content.count >> $0) }
        let length = Array(padded.drop { $0 == 0 })
        return [tag, 0x80 | UInt8(length.count)] + length + content
    }
}
