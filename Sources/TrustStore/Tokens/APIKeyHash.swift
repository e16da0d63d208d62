import JOSE
import Notation

/// The SHA-256 hash of an API key. It is stored inline, because a cluster can have a million of them.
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
    package var tokenID: String { Base64URL.encode(bytes(Self.idByteCount)) }

    package var text: String { Base64URL.encode(bytes(Self.byteCount)) }

    var rank: IndexRank { IndexRank(Int64(truncatingIfNeeded: words.0)) }

    /// Takes the same time wherever the hashes differ.
    package static func == (one: APIKeyHash, other: APIKeyHash) -> Bool {
        let upper: UInt64 = (one.words.0 ^ other.words.0) | (one.words.1 ^ other.words.1)
        return upper | (one.words.2 ^ other.words.2) | (one.words.3 ^ other.words.3) == 0
    }

    package func hash(into hasher: inout Hasher) { hasher.combine(words.0) }

    private func bytes(_ count: Int) -> [UInt8] {
        let all: InlineArray<4, UInt64> = [words.0, words.1, words.2, words.3]
        return (0..<count).map { UInt8(truncatingIfNeeded: all[$0 / 8] >> UInt64(56 - $0 % 8 * 8)) }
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
