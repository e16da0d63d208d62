import JOSE
import Notation

/// The SHA-256 hash of an API key. For a key that was imported by its SHA-512 hash, it is the first half of that hash.
package struct APIKeyHash: Sendable, Hashable {
    package static let byteCount: Int = 32
    /// The length of a key's ID before encoding. The IDs of other stored tokens have the same length.
    private static let idByteCount: Int = 16

    /// The 32 bytes as four big-endian numbers.
    private var words: (UInt64, UInt64, UInt64, UInt64) = (0, 0, 0, 0)

    init() {}

    /// Returns nil unless there are exactly 32 bytes.
    package init?(_ bytes: Span<UInt8>) {
        guard bytes.count == Self.byteCount else { return nil }
        words.0 = Self.word(at: 0, in: bytes)
        words.1 = Self.word(at: 8, in: bytes)
        words.2 = Self.word(at: 16, in: bytes)
        words.3 = Self.word(at: 24, in: bytes)
    }

    package init(_ digest: InlineArray<32, UInt8>) { self = APIKeyHash(digest.span) ?? APIKeyHash() }

    /// The ID of the stored token whose first secret has this hash.
    ///
    /// The ID follows from the hash, so a lookup needs no index, and a revoked ID also blocks a second import of the key.
    package var tokenID: String { base64URL(ofFirst: Self.idByteCount) }

    /// The whole hash in base64url.
    package var text: String { base64URL(ofFirst: Self.byteCount) }

    package var hexadecimal: String {
        let bytes: InlineArray<32, UInt8> = digest
        return Hex.encode(bytes.indices.map { bytes[$0] })
    }

    /// The position of the hash in `TokenIndex.secret`. Different hashes can have the same rank.
    var rank: Int64 { Int64(truncatingIfNeeded: words.0) }

    /// Compares in constant time, so that the timing does not reveal where the hashes differ.
    package static func == (left: APIKeyHash, right: APIKeyHash) -> Bool {
        let firstHalfDifference: UInt64 = (left.words.0 ^ right.words.0) | (left.words.1 ^ right.words.1)
        let secondHalfDifference: UInt64 = (left.words.2 ^ right.words.2) | (left.words.3 ^ right.words.3)
        return (firstHalfDifference | secondHalfDifference) == 0
    }

    package func hash(into hasher: inout Hasher) { hasher.combine(words.0) }

    var digest: InlineArray<32, UInt8> {
        let allWords: InlineArray<4, UInt64> = [words.0, words.1, words.2, words.3]
        var bytes = InlineArray<32, UInt8>(repeating: 0)
        for position in bytes.indices {
            let shift = UInt64(56 - (position % 8) * 8)
            bytes[position] = UInt8(truncatingIfNeeded: allWords[position / 8] >> shift)
        }
        return bytes
    }

    /// Reads a SHA-256 or SHA-512 hash in hexadecimal or base64, with the prefix that a database or Django gives it.
    package static func parsing(_ text: String) -> (hash: APIKeyHash, isSHA512: Bool)? {
        guard let bytes: [UInt8] = decodeDigest(removingPrefix(from: text)),
            bytes.count.isMultiple(of: byteCount),
            let hash = APIKeyHash(bytes.span.extracting(first: byteCount))
        else { return nil }
        return (hash: hash, isSHA512: bytes.count > byteCount)
    }

    private static func removingPrefix(from text: String) -> String {
        var prefixes: [String] = ["\\x", "\\\\x", "sha512$$"]
        // A hash in base64 can also begin with "0x", so this is a prefix only before 64 or 128 more characters.
        if [64, 128].contains(text.utf8.count - 2) { prefixes.append("0x") }
        guard let prefix: String = prefixes.first(where: { text.utf8.starts(with: $0.utf8) }) else { return text }
        return String(text.dropFirst(prefix.utf8.count))
    }

    /// Chooses the encoding by the length. Each case lists the length of a SHA-256 hash, then that of a SHA-512 hash.
    private static func decodeDigest(_ digits: String) -> [UInt8]? {
        switch digits.utf8.count {
        case 64, 128:
            return Hex.decode(digits) ?? Hex.decode(digits.lowercased())
        case 43, 86:
            // Base64 without padding, in either alphabet.
            return Base64URL.decode(digits) ?? Base64.decode(digits + "=") ?? Base64.decode(digits + "==")
        case 44, 88:
            // Base64 with padding, in either alphabet.
            return Base64.decode(digits) ?? Base64URL.decode(String(digits.prefix { $0 != "=" }))
        default:
            return nil
        }
    }

    private func base64URL(ofFirst count: Int) -> String {
        let bytes: InlineArray<32, UInt8> = digest
        return Base64URL.encode(bytes.span.extracting(first: count))
    }

    private static func word(at start: Int, in bytes: Span<UInt8>) -> UInt64 {
        var word: UInt64 = 0
        for position in start..<start + 8 { word = word << 8 | UInt64(bytes[position]) }
        return word
    }
}

extension APIKeyHash: FieldValue {
    var stored: JSON? { .string(text) }

    static func read(_ name: String, max: Int?, from reader: inout JSONObjectReader) throws(JSONFieldError) -> Self {
        let bytes: [UInt8] = try reader.base64URL(name, maxBytes: byteCount)
        guard let hash = APIKeyHash(bytes.span) else { throw reader.error(name, "must be a SHA-256 hash") }
        return hash
    }
}
