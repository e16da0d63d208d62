/// The format of the API keys that Credence generates: a prefix, `_`, 43 random base62 characters and a checksum.
///
/// The checksum is the CRC-32 (ISO 3309) of everything before it, in 6 base62 digits. It detects typing errors, and
/// lets a secret scanner discard false matches.
package enum APIKeyText {
    package static let defaultPrefix: String = "crd"
    package static let prefixBytesMax: Int = 24
    /// 43 base62 characters hold 256 bits.
    static let randomCount: Int = 43
    private static let checksumCount: Int = 6
    /// The highest first digit of a checksum, which has only 32 bits.
    private static let checksumDigitMax = UInt8(ascii: "4")
    /// The number of characters after the underscore that ends the prefix.
    static let tailCount: Int = randomCount + checksumCount
    /// The number of letters and digits that may adjoin one end of a key without its prefix, as in `-p` or `%20`.
    static let adjoiningCountMax: Int = 8
    private static let digits = [UInt8]("0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz".utf8)
    private static let underscore = UInt8(ascii: "_")
    /// The largest multiple of 62 in a byte. Random bytes from this value on are discarded, because they would make
    /// some characters more likely than others.
    private static let unbiasedByteLimit: UInt8 = 248
    /// The CRC-32 polynomial, with its bits reversed.
    private static let crcPolynomial: UInt32 = 0xEDB8_8320

    package static let prefixRule: String =
        "must begin with a letter, end with a letter or digit, and have at most \(prefixBytesMax) letters, digits and underscores"

    package static func isValid(prefix: String) -> Bool { isValid(prefix: Array(prefix.utf8)[...]) }

    /// - Parameter randomBytes: returns this many bytes from a secure source. It may be called more than once.
    package static func make(prefix: String, randomBytes: (Int) -> [UInt8]) -> String {
        var random: [UInt8] = []
        while random.count < randomCount {
            let unbiased: [UInt8] = randomBytes(64).filter { $0 < unbiasedByteLimit }
            random += unbiased.map { digits[Int($0) % digits.count] }
        }
        let body: [UInt8] = Array(prefix.utf8) + [underscore] + random.prefix(randomCount)
        return String(decoding: body + checksum(of: body[...]), as: UTF8.self)
    }

    /// Whether the text has the form of a key, whatever its checksum is.
    package static func hasShape(_ text: ArraySlice<UInt8>) -> Bool {
        guard text.count > tailCount + 1, text[text.endIndex - tailCount - 1] == underscore else { return false }
        return isValid(prefix: text.dropLast(tailCount + 1)) && text.suffix(tailCount).allSatisfy(isBase62)
    }

    /// Whether the text has the form of a key and a correct checksum.
    package static func isWellFormed(_ text: ArraySlice<UInt8>) -> Bool {
        hasShape(text) && text.suffix(checksumCount).elementsEqual(checksum(of: text.dropLast(checksumCount)))
    }

    /// The words of a text that have the form of a key. A mistyped key counts, because it is almost the whole secret.
    package static func all(in text: String) -> [String] {
        guard text.utf8.count > tailCount + 1 else { return [] }
        let words: [ArraySlice<UInt8>] = Array(text.utf8).split { !isKeyCharacter($0) }
        return words.filter(hasShape).map { String(decoding: $0, as: UTF8.self) }
    }

    /// The keys with a correct checksum inside a word, even if other letters or digits adjoin them.
    static func embedded(in word: ArraySlice<UInt8>) -> [ArraySlice<UInt8>] {
        word.indices.dropLast(tailCount).compactMap { position in
            guard word[position] == underscore else { return nil }
            let end: Int = position + 1 + tailCount
            guard word[end - checksumCount] <= checksumDigitMax, word[position + 1..<end].allSatisfy(isBase62) else {
                return nil
            }
            let starts: Range<Int> = max(word.startIndex, position - prefixBytesMax)..<position
            return starts.reversed().lazy.map { word[$0..<end] }.first(where: isWellFormed)
        }
    }

    /// The keys in a text, even if hyphens, spaces or other punctuation divide them.
    static func divided(in text: ArraySlice<UInt8>) -> [ArraySlice<UInt8>] {
        text.contains(underscore) ? embedded(in: ArraySlice(text.filter(isKeyCharacter))) : []
    }

    /// The parts of a word that have the form of a key without its prefix and underscore.
    static func tails(in word: ArraySlice<UInt8>) -> [ArraySlice<UInt8>] {
        let runs: [ArraySlice<UInt8>] = ByteClass.alphanumeric.runs(in: word, lengthMin: tailCount).filter {
            $0.count <= tailCount + adjoiningCountMax && !SecretFormats.isPlaceholder($0)
        }
        return runs.flatMap { [$0.prefix(tailCount), $0.suffix(tailCount)] }
    }

    /// The keys that these words contain, or that they become with one of the prefixes. Each has a correct checksum.
    package static func completed(from words: [String], prefixes: @autoclosure () -> Set<String>) -> [String] {
        let contained: [String] = words.flatMap { word in
            APIKeyFragment.all(in: word).compactMap(\.wholeKey).filter { $0 != word }
        }
        let tails: [ArraySlice<UInt8>] = words.filter { $0.utf8.count == tailCount && $0.utf8.allSatisfy(isBase62) }.map
        {
            ArraySlice($0.utf8)
        }
        guard !tails.isEmpty else { return contained }
        let joined: [ArraySlice<UInt8>] = prefixes().sorted().flatMap { prefix in
            tails.lazy.map { ArraySlice(prefix.utf8) + [underscore] + $0 }.filter(isWellFormed)
        }
        return contained + joined.map { String(decoding: $0, as: UTF8.self) }
    }

    private static func isValid(prefix: ArraySlice<UInt8>) -> Bool {
        guard let first: UInt8 = prefix.first, prefix.count <= prefixBytesMax else { return false }
        return isLetter(first) && prefix.last != underscore && prefix.allSatisfy(isKeyCharacter)
    }

    private static func isKeyCharacter(_ byte: UInt8) -> Bool { isBase62(byte) || byte == underscore }

    private static func isBase62(_ byte: UInt8) -> Bool {
        (UInt8(ascii: "0")...UInt8(ascii: "9")).contains(byte) || isLetter(byte)
    }

    private static func isLetter(_ byte: UInt8) -> Bool {
        let lowercased: UInt8 = byte | 0x20
        return (UInt8(ascii: "a")...UInt8(ascii: "z")).contains(lowercased)
    }

    /// The CRC-32 in base62, with the most significant digit first.
    private static func checksum(of bytes: ArraySlice<UInt8>) -> [UInt8] {
        var rest = Int(crc32(of: bytes))
        var text = [UInt8](repeating: 0, count: checksumCount)
        for position in text.indices.reversed() {
            text[position] = digits[rest % digits.count]
            rest /= digits.count
        }
        return text
    }

    private static func crc32(of bytes: ArraySlice<UInt8>) -> UInt32 {
        var remainder: UInt32 = .max
        for byte in bytes {
            remainder ^= UInt32(byte)
            for _ in 0..<8 {
                let lowestBit: UInt32 = remainder & 1
                remainder = (remainder >> 1) ^ (lowestBit &* crcPolynomial)
            }
        }
        return ~remainder
    }
}
