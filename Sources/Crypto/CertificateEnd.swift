import Notation

/// Reads a certificate's expiry without decoding the rest, because lists of 100,000 certificates are sorted by it.
package enum CertificateEnd {
    /// Returns Unix seconds, or nil if the data does not have the structure of a certificate (RFC 5280 §4.1).
    package static func seconds(ofDER der: [UInt8]) -> Int64? {
        guard var fields = DERReader(fieldsOfCertificate: der), fields.next(.integer) != nil,
            fields.next(.sequence) != nil, fields.next(.sequence) != nil,
            let validity = fields.next(.sequence)
        else { return nil }
        var times = DERReader(validity.content)
        guard time(&times) != nil else { return nil }
        return time(&times)
    }

    private static func time(_ reader: inout DERReader) -> Int64? {
        if reader.begins(with: .utcTime) { return reader.next(.utcTime).flatMap { seconds($0.content, yearDigits: 2) } }
        return reader.next(.generalizedTime).flatMap { seconds($0.content, yearDigits: 4) }
    }

    /// `YYMMDDHHMMSSZ` until 2049, `YYYYMMDDHHMMSSZ` from then on.
    private static func seconds(_ text: ArraySlice<UInt8>, yearDigits: Int) -> Int64? {
        guard text.count == yearDigits + 11, text.last == UInt8(ascii: "Z") else { return nil }
        let digits = text.dropLast().map { Int64($0) - 0x30 }
        guard digits.allSatisfy({ (0...9).contains($0) }) else { return nil }
        func number(_ range: Range<Int>) -> Int64 { digits[range].reduce(0) { $0 * 10 + $1 } }
        let written = number(0..<yearDigits)
        let year = yearDigits == 4 ? written : written < 50 ? 2000 + written : 1900 + written
        let rest = stride(from: yearDigits, to: digits.count, by: 2).map { number($0..<$0 + 2) }
        guard (1...12).contains(rest[0]), (1...31).contains(rest[1]), rest[2] < 24, rest[3] < 60, rest[4] <= 60 else {
            return nil
        }
        let days = CivilDate(year: year, month: rest[0], day: rest[1]).daysSince1970
        return ((days * 24 + rest[2]) * 60 + rest[3]) * 60 + rest[4]
    }
}
