internal import Crypto
internal import Intake
internal import JOSE
package import TrustStore

/// The first step in verifying an API key. It replaces the signature check of a JWT, and `TokenRules` does the rest.
enum APIKeyLookup {
    case found(VerifiedToken, NamedTokenRecord)
    /// The secret belonged to this key until a rotation.
    case replaced(NamedTokenRecord)
    /// The text could be an API key, but no stored key has this secret.
    case unknown
    /// The text has Credence's key format, but its checksum is wrong.
    case wrongChecksum

    static let keyBytesMax: Int = 512
    /// A shorter text cannot hold 128 random bits.
    private static let importedBytesMin: Int = 20

    /// Returns nil for a text that must be read as a JWT.
    init?(_ text: Span<UInt8>, in view: TokenView, at now: Int64) {
        guard text.count <= Self.keyBytesMax, !Self.beginsLikeJWT(text) else { return nil }
        if let (record, hash) = view.apiKey(withSecret: text) {
            self.init(record, presented: hash, in: view, at: now)
            return
        }
        let bytes: ArraySlice<UInt8> = Self.copy(text)
        if APIKeyText.hasShape(bytes) {
            self = APIKeyText.isWellFormed(bytes) ? .unknown : .wrongChecksum
        } else {
            guard view.hasAPIKeys, Self.mayBeImported(text) else { return nil }
            self = .unknown
        }
    }

    private init(_ record: NamedTokenRecord, presented hash: APIKeyHash, in view: TokenView, at now: Int64) {
        if record.apiKey?.hash == hash {
            self = .found(VerifiedToken(stored: record, issuer: view.issuer), record)
        } else if let previous = record.previousSecrets(at: now).first(where: { $0.hash == hash }) {
            self = .found(VerifiedToken(stored: record, previous: previous, issuer: view.issuer), record)
        } else {
            self = .replaced(record)
        }
    }

    func token() throws(RejectionReason) -> VerifiedToken {
        switch self {
        case .found(let token, _): return token
        case .replaced, .unknown: throw .unknownKey
        case .wrongChecksum: throw .malformed
        }
    }

    /// Whether another system could have issued this text as a key. Such keys have no common format.
    static func mayBeImported(_ text: Span<UInt8>) -> Bool {
        guard (importedBytesMin...keyBytesMax).contains(text.count), !beginsLikeJWT(text) else { return false }
        let bytes: ArraySlice<UInt8> = copy(text)
        guard bytes.allSatisfy({ isKeyCharacter($0) }), !APIKeyText.hasShape(bytes) else { return false }
        return (try? JWSCompact(parsing: text)) == nil
    }

    /// Visible ASCII characters, except for quotation marks and the opening brace.
    private static func isKeyCharacter(_ byte: UInt8) -> Bool {
        (0x21...0x7E).contains(byte) && !"\"'`{".utf8.contains(byte)
    }

    /// A random key can begin with `eyJ` too, so the period is required.
    private static func beginsLikeJWT(_ text: Span<UInt8>) -> Bool {
        guard text.count > 3, text[0] == UInt8(ascii: "e"), text[1] == UInt8(ascii: "y"), text[2] == UInt8(ascii: "J")
        else { return false }
        for position in text.indices where text[position] == UInt8(ascii: ".") { return true }
        return false
    }

    private static func copy(_ text: Span<UInt8>) -> ArraySlice<UInt8> { text.indices.map { text[$0] }[...] }
}

extension APIKeyHash {
    /// The hashes under which a key with this secret can be stored. The list is empty if the text cannot be a secret.
    package static func candidates(ofSecret text: String) -> [APIKeyHash] {
        let bytes = [UInt8](text.utf8)
        if APIKeyText.hasShape(bytes[...]) { return [APIKeyHash(ofKey: bytes.span)] }
        guard APIKeyLookup.mayBeImported(bytes.span) else { return [] }
        return [APIKeyHash(ofKey: bytes.span), APIKeyHash(sha512Of: bytes.span)].compactMap(\.self)
    }

    init(ofKey key: Span<UInt8>) {
        var stream = SHA256Stream()
        stream.update(key)
        self.init(stream.finalizeAndRestart())
    }

    /// The first `byteCount` bytes of the SHA-512 hash. Only imported keys have such a hash.
    init?(sha512Of key: Span<UInt8>) {
        let digest: [UInt8] = SHA512.hash(key)
        self.init(digest.span.extracting(first: Self.byteCount))
    }
}

extension TokenView {
    /// Whether the text contains a key in Credence's format, or is the secret of a stored key.
    package func isAPIKey(_ text: String) -> Bool {
        !APIKeyText.all(in: text).isEmpty
            || apiKey(withSecret: text.utf8.span) != nil
    }

    /// The key that has or had this secret.
    package func apiKey(withSecret text: String) -> NamedTokenRecord? { apiKey(withSecret: text.utf8.span)?.record }

    /// The same, with the hash that matched.
    func apiKey(withSecret text: Span<UInt8>) -> (record: NamedTokenRecord, hash: APIKeyHash)? {
        guard hasAPIKeys else { return nil }
        let hash = APIKeyHash(ofKey: text)
        if let record: NamedTokenRecord = state.apiKey(withHash: hash) { return (record, hash) }
        guard hasSHA512Keys, let sha512 = APIKeyHash(sha512Of: text) else { return nil }
        return state.apiKey(withHash: sha512).map { ($0, sha512) }
    }
}
