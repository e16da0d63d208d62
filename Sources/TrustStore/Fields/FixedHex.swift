/// Sixteen lower hexadecimal digits, so that text order is number order.
enum FixedHex {
    static func digits(_ value: UInt64) -> String {
        let digits = (0..<UInt64(16)).map { place -> UInt8 in
            let digit = UInt8(truncatingIfNeeded: value >> (60 - 4 * place)) & 15
            return digit + (digit < 10 ? UInt8(ascii: "0") : UInt8(ascii: "a") - 10)
        }
        return String(decoding: digits, as: UTF8.self)
    }
}
