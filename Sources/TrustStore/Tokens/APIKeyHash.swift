import JOSE
import Notation

/// The SHA-256 hash of an API key. For a key that was imported by its SHA-512 hash, it is the first half of that hash.
package struct APIKeyHash: Sendable, Hashable {
    package static let byteCount: Int = 32
    /// The length of the IDs of other stored tokens, before encoding.
    private static let idByteCount: Int = 16

    private var words: (UInt64, UInt64, UInt64, UInt64) = (0, 0, 0, 0)

    init() {}

    /// Returns nil unless there are exactly 32 bytes.
    package init?(_ bytes: Span<UInt8>) {
        guard bytes.count == Self.byteCount else { return nil }
        words = (Self.word(0, bytes), Self.word(8, bytes), Self.word(16, bytes), Self.word(24, bytes))
    }

    package init(_ digest: InlineArray<32, UInt8>) { self = APIKeyHash(digest.span) ?? APIKeyHash() }

    /// The ID of the stored token whose first secret has this hash.
    ///
    /// The ID follows from the hash, so a lookup needs no index, and a revoked ID also blocks a second import of the key.
    package var tokenID: String { encoded(Self.idByteCount) }

    package var text: String { encoded(Self.byteCount) }

    var rank: Int64 { Int64(truncatingIfNeeded: words.0) }

    /// Takes the same time wherever the hashes differ.
    package static func == (one: APIKeyHash, other: APIKeyHash) -> Bool {
        let upper: UInt64 = (one.words.0 ^ other.words.0) | (one.words.1 ^ other.words.1)
        return upper | (one.words.2 ^ other.words.2) | (one.words.3 ^ other.words.3) == 0
    }

    package func hash(into hasher: inout Hasher) { hasher.combine(words.0) }

    var digest: InlineArray<32, UInt8> {
        let all: InlineArray<4, UInt64> = [words.0, words.1, words.2, words.3]
        return InlineArray { UInt8(truncatingIfNeeded: all[$0 / 8] >> UInt64(56 - $0 % 8 * 8)) }
    }

    /// Reads a SHA-256 or SHA-512 hash in hexadecimal or base64, with the prefix that a database or Django gives it.
    package static func parsing(_ text: String) -> (hash: APIKeyHash, isSHA512: Bool)? {
        let prefixes: [String] = ["\\x", "\\\\x", "sha512$$"] + ([66, 130].contains(text.utf8.count) ? ["0x"] : [])
        let digits = String(text.dropFirst(prefixes.first { text.utf8.starts(with: $0.utf8) }?.utf8.count ?? 0))
        let bytes: [UInt8] =
            switch digits.utf8.count {
            case 64, 128: Hex.decode(digits) ?? Hex.decode(digits.lowercased()) ?? []
            case 43, 86: Base64URL.decode(digits) ?? Base64.decode(digits + "=") ?? Base64.decode(digits + "==") ?? []
            case 44, 88: Base64.decode(digits) ?? Base64URL.decode(String(digits.prefix { $0 != "=" })) ?? []
            default: []
            }
        guard bytes.count.isMultiple(of: byteCount), let hash = APIKeyHash(bytes.span.extracting(first: byteCount))
        else { return nil }
        return (hash, bytes.count > byteCount)
    }

    private func encoded(_ count: Int) -> String {
        let bytes: InlineArray<32, UInt8> = digest
        return Base64URL.encode(bytes.span.extracting(first: count))
    }

    private static func word(_ start: Int, _ bytes: Span<UInt8>) -> UInt64 {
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
