import JOSE

/// The content of a token file. The token may be surrounded by other text, as in `TOKEN=…`, which a renewal keeps.
struct TokenDocument {
    private let bytes: [UInt8]
    /// The bytes that the next token replaces.
    private let range: Range<Int>

    /// Nil if the file has no token yet.
    var claims: JWTClaims? { Self.claims(of: Array(bytes[range])) }

    var token: String? { claims == nil ? nil : String(decoding: bytes[range], as: UTF8.self) }

    /// Nil if it is unclear where the token belongs. Without a token, the file may only have a placeholder of one line.
    init?(_ bytes: [UInt8]) {
        let words = bytes.split { !Self.isOfToken($0) }
        let tokens = words.filter { Self.claims(of: Array($0)) != nil }
        let isPlaceholder = tokens.isEmpty && bytes.split(separator: UInt8(ascii: "\n")).count <= 1
        guard tokens.count == 1 || isPlaceholder else { return nil }
        self.bytes = bytes
        range = tokens.first?.indices ?? bytes.indices
    }

    func replacingToken(with token: String) -> [UInt8] {
        var result: [UInt8] = bytes
        result.replaceSubrange(range, with: token.utf8)
        return result
    }

    /// The signature is not checked. The claims only decide when to request the next token.
    static func claims(of token: [UInt8]) -> JWTClaims? {
        guard let jws = try? JWSCompact(parsing: token.span) else { return nil }
        return try? JWTClaims(parsing: jws.payload)
    }

    private static func isOfToken(_ byte: UInt8) -> Bool {
        switch Unicode.Scalar(byte) {
        case "A"..."Z", "a"..."z", "0"..."9", "-", "_", ".": true
        default: false
        }
    }
}
