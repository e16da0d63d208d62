import Notation

/// Decodes base64 in either alphabet that other characters may adjoin.
enum EmbeddedBase64 {
    /// The encoding of the shortest secret.
    private static let runBytesMin: Int = LeakSearch.wordBytesMin * 4 / 3
    private static let digitsPerGroup: Int = 4
    /// Everything but control characters. Tabs, line breaks, terminal colors and the zeros of UTF-16 occur in text.
    private static let textBytes = ByteClass { ($0 >= 0x20 && $0 != 0x7F) || "\0\t\n\r\u{1B}".utf8.contains($0) }
    private static let asciiText = ByteClass { $0 < 0x80 }

    static func runs(in word: ArraySlice<UInt8>) -> [ArraySlice<UInt8>] {
        ByteClass.base64.runs(in: word, lengthMin: runBytesMin)
    }

    /// The stretches of text that the run encodes. The encoding may begin anywhere in the run.
    static func texts(in run: ArraySlice<UInt8>) -> [ArraySlice<UInt8>] {
        (0..<digitsPerGroup).flatMap { offset in
            let bytes: [UInt8] = decode(run.dropFirst(offset))
            return textBytes.runs(in: bytes[...], lengthMin: LeakSearch.wordBytesMin).filter { text in
                !asciiText.runs(in: text, lengthMin: LeakSearch.wordBytesMin).isEmpty
            }
        }
    }

    /// Needs no padding, and ignores the bits of an incomplete last byte.
    static func decode(_ digits: ArraySlice<UInt8>) -> [UInt8] {
        var text: [UInt8] = digits.map { digit in
            switch digit {
            case UInt8(ascii: "+"): UInt8(ascii: "-")
            case UInt8(ascii: "/"): UInt8(ascii: "_")
            default: digit
            }
        }
        // The strict decoder accepts any whole groups, so the last one is filled with zeros.
        while !text.count.isMultiple(of: digitsPerGroup) { text.append(UInt8(ascii: "A")) }
        var bytes: [UInt8] = Base64URL.decode(text.span) ?? []
        bytes.removeLast(max(0, bytes.count - digits.count * 3 / 4))
        return bytes
    }
}
