import Notation

/// Reads a certificate's expiry without decoding the rest, because lists of 100,000 certificates are sorted by it.
package enum CertificateEnd {
    /// Returns Unix seconds, or nil if the data does not have the structure of a certificate (RFC 5280 §4.1).
    package static func seconds(ofDER der: [UInt8]) -> Int64? { validity(ofDER: der)?.notAfterAt }

    /// Both ends of the validity period.
    package static func validity(ofDER der: [UInt8]) -> (notBeforeAt: Int64, notAfterAt: Int64)? {
        guard var fields = DERReader(fieldsOfCertificate: der) else { return nil }
        // The serial number, the signature algorithm and the issuer precede the validity period.
        guard fields.next(.integer) != nil, fields.next(.sequence) != nil, fields.next(.sequence) != nil,
            let validity = fields.next(.sequence)
        else { return nil }
        var times = DERReader(validity.content)
        guard let notBeforeAt: Int64 = nextTime(&times), let notAfterAt: Int64 = nextTime(&times) else { return nil }
        return (notBeforeAt, notAfterAt)
    }

    private static func nextTime(_ reader: inout DERReader) -> Int64? {
        let isUTCTime: Bool = reader.begins(with: .utcTime)
        guard let time = reader.next(isUTCTime ? .utcTime : .generalizedTime) else { return nil }
        return seconds(time.content, yearDigits: isUTCTime ? 2 : 4)
    }

    /// `YYMMDDHHMMSSZ` until 2049, `YYYYMMDDHHMMSSZ` from then on.
    private static func seconds(_ text: ArraySlice<UInt8>, yearDigits: Int) -> Int64? {
        guard text.count == yearDigits + "MMDDHHMMSSZ".utf8.count, text.last == UInt8(ascii: "Z") else { return nil }
        let digits: [Int64] = text.dropLast().map { Int64($0) - Int64(UInt8(ascii: "0")) }
        guard digits.allSatisfy({ (0...9).contains($0) }) else { return nil }
        func number(at offset: Int, count: Int = 2) -> Int64 {
            digits[offset..<offset + count].reduce(0) { $0 * 10 + $1 }
        }
        var year: Int64 = number(at: 0, count: yearDigits)
        if yearDigits == 2 { year += year < 50 ? 2000 : 1900 }
        let month: Int64 = number(at: yearDigits)
        let day: Int64 = number(at: yearDigits + 2)
        let hour: Int64 = number(at: yearDigits + 4)
        let minute: Int64 = number(at: yearDigits + 6)
        let second: Int64 = number(at: yearDigits + 8)
        guard (1...12).contains(month), (1...31).contains(day), hour < 24, minute < 60, second <= 60 else { return nil }
        let days: Int64 = CivilDate(year: year, month: month, day: day).daysSince1970
        return ((days * 24 + hour) * 60 + minute) * 60 + second
    }
}
