/// A part of a word that could be an API key, or the beginning of one: an underscore, and random characters after it.
package struct APIKeyFragment {
    /// Fewer characters cannot be told from an identifier.
    private static let digitsMin: Int = 12
    /// Enough to find the fragment in a text, and of no use for guessing the key.
    private static let shownDigitCount: Int = 4
    private static let optionLettersMax: Int = 4

    private let head: ArraySlice<UInt8>
    private let digits: ArraySlice<UInt8>

    package static func all(in word: String) -> [APIKeyFragment] {
        word.utf8.contains(UInt8(ascii: "_")) ? all(in: ArraySlice<UInt8>(word.utf8)) : []
    }

    static func all(in bytes: ArraySlice<UInt8>) -> [APIKeyFragment] {
        bytes.positions(of: "_").compactMap { position in
            let digits: ArraySlice<UInt8> = bytes[(position + 1)...].prefix(while: ByteClass.alphanumeric.contains)
            guard digits.count >= digitsMin else { return nil }
            let fragment = APIKeyFragment(head: bytes[..<position], digits: digits)
            let mayBeKey: Bool = fragment.isRandom && !beginsWithBase64URL(bytes[digits.endIndex...])
            return mayBeKey || fragment.wholeKey != nil ? fragment : nil
        }
    }

    /// Random text in base64url, such as a cookie, has many underscores. Unlike a key that is cut short, it continues.
    private static func beginsWithBase64URL(_ bytes: ArraySlice<UInt8>) -> Bool {
        let start: ArraySlice<UInt8> = bytes.prefix(digitsMin).prefix(while: ByteClass.base64URL.contains)
        return start.count == digitsMin && !SecretFormats.isPlaceholder(start)
    }

    /// Equal for all fragments of one key.
    package var start: ArraySlice<UInt8> { digits.prefix(Self.digitsMin) }
    package var shownDigits: String { String(decoding: digits.prefix(Self.shownDigitCount), as: UTF8.self) }

    /// The fragment, with as much of the word as a key and the byte before it can take up.
    var text: ArraySlice<UInt8> {
        head.suffix(APIKeyText.prefixBytesMax + 1) + "_".utf8 + digits.prefix(APIKeyText.tailCount)
    }

    /// The key, if it is complete and has a correct checksum.
    package var wholeKey: String? {
        APIKeyText.embedded(in: text).last.map { String(decoding: $0, as: UTF8.self) }
    }

    /// The longest one that precedes the underscore. It may be the end of a longer word only after options, as in
    /// `-pcrd_`, or if enough follows to compute the key.
    package func prefix(among prefixes: Set<String>) -> String? {
        let starts: [Int] = head.suffix(APIKeyText.prefixBytesMax).indices.filter { start in
            let beginsWord: Bool = start == head.startIndex || !ByteClass.alphanumeric.contains(head[start - 1])
            return beginsWord || Self.isShortOptions(head[..<start]) || digits.count >= APIKeyText.randomCount
        }
        return starts.map { String(decoding: head[$0...], as: UTF8.self) }.first(where: prefixes.contains)
    }

    /// Whether the text is a hyphen and a few letters, such as `-p` or `-vp`.
    private static func isShortOptions(_ text: ArraySlice<UInt8>) -> Bool {
        text.first == UInt8(ascii: "-") && text.dropFirst().count <= optionLettersMax
    }

    private var isRandom: Bool {
        !SecretFormats.isPlaceholder(digits) && !isCamelCase
    }

    /// Whether each capital begins a word of at least three letters, as in `YourApiKeyGoesHere`.
    private var isCamelCase: Bool {
        let capitals: ClosedRange<UInt8> = UInt8(ascii: "A")...UInt8(ascii: "Z")
        let words: [ArraySlice<UInt8>] = digits.split(
            omittingEmptySubsequences: false, whereSeparator: capitals.contains)
        return digits.allSatisfy { $0 >= capitals.lowerBound } && words.dropFirst().allSatisfy { $0.count >= 2 }
    }
}
