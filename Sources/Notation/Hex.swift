/// Base 16 (RFC 4648 §8). The output is lowercase.
package enum Hex {
    package static func encode(_ bytes: [UInt8]) -> String {
        unsafe String(unsafeUninitializedCapacity: bytes.count * 2) { buffer in
            for (index, byte) in bytes.enumerated() {
                unsafe buffer[index * 2] = digit(byte >> 4)
                unsafe buffer[index * 2 + 1] = digit(byte & 15)
            }
            return bytes.count * 2
        }
    }

    /// Returns 16 digits, so that the strings sort in numeric order.
    package static func digits(_ value: UInt64) -> String {
        unsafe String(unsafeUninitializedCapacity: 16) { unsafe write(value, into: $0, from: 0) }
    }

    /// Returns 32 digits, starting with those of `high`.
    package static func digits(high: UInt64, low: UInt64) -> String {
        unsafe String(unsafeUninitializedCapacity: 32) { buffer in
            let middle: Int = unsafe write(high, into: buffer, from: 0)
            return unsafe write(low, into: buffer, from: middle)
        }
    }

    /// Parses the 16 lowercase digits that `digits(_:)` writes. Returns nil for any other input.
    package static func number(ofLowerDigits digits: Span<UInt8>) -> UInt64? {
        guard digits.count == 16 else { return nil }
        var number = UInt64(0)
        var difference = UInt8(0)
        for place in digits.indices {
            // This is branchless, because a branch on random digits would often be mispredicted.
            // The low four bits of `a` to `f` are 1 to 6, and only letters have bit 6 set.
            let isLetter: UInt8 = digits[place] >> 6
            let value: UInt8 = ((digits[place] & 15) &+ 9 &* isLetter) & 15
            // A byte is a valid digit if encoding its value gives the same byte.
            difference |= digit(value) ^ digits[place]
            number = number << 4 | UInt64(value)
        }
        return difference == 0 ? number : nil
    }

    /// - Returns: The offset after the last digit.
    private static func write(_ value: UInt64, into buffer: UnsafeMutableBufferPointer<UInt8>, from start: Int) -> Int {
        for place in 0..<16 { unsafe buffer[start + place] = digit(of: value, at: place) }
        return start + 16
    }

    private static func digit(of value: UInt64, at place: Int) -> UInt8 {
        digit(UInt8(truncatingIfNeeded: value >> (60 - 4 * place)) & 15)
    }

    /// Accepts uppercase and lowercase digits. Returns nil for an odd length or any other character.
    package static func decode(_ text: String) -> [UInt8]? {
        let digits: Span<UInt8> = text.utf8.span
        guard digits.count.isMultiple(of: 2) else { return nil }
        var bytes: [UInt8] = []
        bytes.reserveCapacity(digits.count / 2)
        for start in stride(from: 0, to: digits.count, by: 2) {
            guard let high = value(of: digits[start]), let low = value(of: digits[start + 1]) else { return nil }
            bytes.append(high << 4 | low)
        }
        return bytes
    }

    private static func digit(_ value: UInt8) -> UInt8 {
        value &+ (value < 10 ? UInt8(ascii: "0") : UInt8(ascii: "a") - 10)
    }

    private static func value(of digit: UInt8) -> UInt8? {
        switch digit {
        case UInt8(ascii: "0")...UInt8(ascii: "9"): digit - UInt8(ascii: "0")
        case UInt8(ascii: "a")...UInt8(ascii: "f"): digit - UInt8(ascii: "a") + 10
        case UInt8(ascii: "A")...UInt8(ascii: "F"): digit - UInt8(ascii: "A") + 10
        default: nil
        }
    }
}
