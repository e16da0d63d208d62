import Crypto

/// A certificate's serial number as tools print it: `serial=1F4A`, `1f:4a`, `1f-4a`, `0x1f4a` or `8010`.
package enum SerialText {
    /// More than any notation of 20 bytes needs.
    static let bytesMax: Int = 100

    /// The numbers that the text can mean, each as the content of a DER INTEGER. A text of only digits has two meanings.
    package static func meanings(of text: String) -> [[UInt8]] {
        guard text.utf8.count <= bytesMax else { return [] }
        let number: Substring = text.lowercased().trimmingPrefix("serial=")
        let digits: Substring = number.trimmingPrefix("0x").filter { !":- ".contains($0) }[...]
        let radixes: [Int] = number.count == text.count && digits == number ? [16, 10] : [16]
        return radixes.compactMap { octets(of: digits, radix: $0) }
    }

    private static func octets(of digits: Substring, radix: Int) -> [UInt8]? {
        guard !digits.isEmpty else { return nil }
        var octets: [UInt8] = [0]
        for digit in digits {
            guard digit.isASCII, var carry: Int = digit.hexDigitValue, carry < radix else { return nil }
            for position in octets.indices.reversed() {
                carry += Int(octets[position]) * radix
                octets[position] = UInt8(truncatingIfNeeded: carry)
                carry >>= 8
            }
            if carry > 0 { octets.insert(UInt8(carry), at: 0) }
        }
        guard octets.count <= SerialNumber.octetsMax else { return nil }
        // A leading one bit would make the number negative.
        return octets[0] < 0x80 ? octets : [0] + octets
    }
}
