import Crypto
package import JOSE
import Notation

/// Extracts a token from pasted text. The token may be quoted, follow `Bearer `, or end with a period. It may be
/// wrapped by a terminal or mail client, or be part of a JSON response or a command line.
///
/// This type only locates the token. Exactly the extracted string is verified afterwards.
package enum PastedToken {
    package enum Flaw: Error, Equatable, Sendable {
        /// The text contains several different tokens.
        case several(Int)
    }

    /// Longer input is not searched for a token.
    private static let textBytesMax: Int = 256 << 10
    /// The maximum number of lines that a token may be wrapped into.
    private static let piecesMax: Int = 400
    /// The maximum number of candidates to check across all start positions. It bounds the time spent on input that
    /// consists only of token prefixes.
    package static let triesMax: Int = 2_000
    /// A JWS and a join or enrollment token both start with a JSON object in base64. This is how `{"` and a letter
    /// begin in that encoding.
    static let encodedObjectPrefix: String = "eyJ"

    /// Returns the compact JWS or the API key in the text. If there is none, returns the trimmed text, which may be a token's name.
    package static func jws(in text: String) throws(Flaw) -> String {
        if let token: String = try find(in: text, isWhole: isWholeJWS) { return token }
        guard text.utf8.count <= textBytesMax else { return PlainText.trimmed(text) }
        let keys = Set<String>(APIKeyText.all(in: PlainText.visible(text)))
        guard keys.count <= 1 else { throw .several(keys.count) }
        return keys.first ?? PlainText.trimmed(text)
    }

    /// Returns a join or enrollment token in its original encoding together with its decoded JSON, or nil if there is
    /// none.
    package static func object(in text: String) throws(Flaw) -> (text: String, object: JSON)? {
        let token: String? = try find(in: text) { object(ofToken: $0) != nil }
        guard let token, let object = object(ofToken: token) else { return nil }
        return (standardBase64(token), object)
    }

    /// Like `object(in:)`, but for untrusted input. It only removes whitespace, and then makes one attempt to parse the
    /// whole text.
    package static func object(sent text: String) -> (text: String, object: JSON)? {
        let joined = text.filter { !$0.isWhitespace }
        guard let object = object(ofToken: joined) else { return nil }
        return (standardBase64(joined), object)
    }

    /// Returns true if the text contains a complete JWS, API key, join token or enrollment token, so that no more input
    /// is needed.
    package static func isWhole(in text: String) -> Bool {
        do throws(Flaw) {
            let token: String? = try find(in: text) { isWholeJWS($0) || object(ofToken: $0) != nil }
            return token != nil || !APIKeyText.all(in: text).isEmpty
        } catch {
            // The text has several complete tokens.
            return true
        }
    }

    // MARK: - Recognizing a complete token

    /// A complete JWS has three parts. The signature length of its algorithm determines where it ends.
    package static func isWholeJWS(_ text: String) -> Bool {
        let parts = text.utf8.split(separator: UInt8(ascii: "."), omittingEmptySubsequences: false)
        guard parts.count == 3, text.allSatisfy(isJWSCharacter) else { return false }
        guard let headerBytes = Base64URL.decode(Array(parts[0]).span), let header = try? JSON(parsing: headerBytes),
            let algorithm = header["alg"]?.stringValue
        else { return false }
        return signatureLengths(of: algorithm).contains(parts[2].count)
    }

    /// The possible numbers of base64url characters.
    static func signatureLengths(of algorithm: String) -> [Int] {
        switch algorithm {
        case "HS256": [43]
        case "HS384": [64]
        case "HS512", "ES256", "EdDSA", "Ed25519": [86]
        case "ES384": [128]
        case "ES512": [176]
        // RSA signatures of 2048, 3072 and 4096 bits.
        default: [342, 512, 683]
        }
    }

    /// Decodes a join or enrollment token, which is a JSON object with a `secret`.
    private static func object(ofToken text: String) -> JSON? {
        guard let bytes = Base64.decode(standardBase64(text)), let json = try? JSON(parsing: bytes) else { return nil }
        guard json["secret"]?.stringValue != nil else { return nil }
        return json
    }

    /// Restores standard base64. Mail clients and address bars replace `+` and `/`, and drop the padding.
    private static func standardBase64(_ text: String) -> String {
        let digits: [UInt8] = text.utf8.compactMap { byte in
            switch Unicode.Scalar(byte) {
            case "=": nil
            case "-": UInt8(ascii: "+")
            case "_": UInt8(ascii: "/")
            default: byte
            }
        }
        let paddingCount: Int = (4 - digits.count % 4) % 4
        return String(decoding: digits, as: UTF8.self) + String(repeating: "=", count: paddingCount)
    }

    // MARK: - Searching

    /// Returns the only token in the text that `isWhole` accepts, or nil if there is none.
    private static func find(in text: String, isWhole: (String) -> Bool) throws(Flaw) -> String? {
        guard text.utf8.count <= textBytesMax else { return nil }
        let trimmed = PlainText.trimmed(text)
        if isWhole(trimmed) { return trimmed }
        let found: Set<String> = all(in: text, isWhole: isWhole)
        guard found.count <= 1 else { throw .several(found.count) }
        return found.first
    }

    private static func all(in text: String, isWhole: (String) -> Bool) -> Set<String> {
        let visible: String = PlainText.visible(text)
        let bytes: [UInt8] = Array(visible.utf8)
        guard bytes.indices.contains(where: { bytes[$0...].starts(with: encodedObjectPrefix.utf8) }) else { return [] }
        // Quoted-printable email encodes `=` as `=3D`.
        let pieces = pieces(of: visible.replacing("=3D", with: "="))
        var found: Set<String> = []
        var index = 0
        var triesLeft = triesMax
        while index < pieces.count, triesLeft > 0 {
            if let match = shortestToken(in: pieces, from: index, triesLeft: &triesLeft, isWhole: isWhole) {
                found.insert(match.token)
                index = match.nextPieceIndex
            } else {
                index += 1
            }
        }
        return found
    }

    private struct Match {
        let token: String
        let nextPieceIndex: Int
    }

    /// A run of token characters. `continues` is true if only whitespace or line-wrapping marks separate it from the
    /// previous run.
    private struct Piece {
        let text: Substring
        let continues: Bool
    }

    private static func pieces(of text: String) -> [Piece] {
        var pieces: [Piece] = []
        var rest = text[...]
        while !rest.isEmpty {
            let between = rest.prefix { !isTokenCharacter($0) }
            rest = rest.dropFirst(between.count)
            let piece = rest.prefix(while: isTokenCharacter)
            rest = rest.dropFirst(piece.count)
            let continues = !pieces.isEmpty && between.allSatisfy(isWrappingMark)
            if !piece.isEmpty { pieces.append(Piece(text: piece, continues: continues)) }
        }
        return pieces
    }

    /// Returns the shortest complete token that begins in the piece at index `first`. Each piece that is added to the
    /// candidate uses up one try.
    private static func shortestToken(
        in pieces: [Piece], from first: Int, triesLeft: inout Int, isWhole: (String) -> Bool
    ) -> Match? {
        guard let start = pieces[first].text.firstRange(of: encodedObjectPrefix)?.lowerBound else { return nil }
        var token = ""
        for index in first..<min(pieces.count, first + piecesMax) {
            guard triesLeft > 0, index == first || pieces[index].continues else { return nil }
            triesLeft -= 1
            let piece = index == first ? pieces[index].text[start...] : pieces[index].text
            token += piece.filter { $0 != "=" }
            guard token.utf8.count <= 2 * JWSCompact.bytesMax else { return nil }
            // Ignore a period that ends the sentence.
            let candidate = token.hasSuffix(".") ? String(token.dropLast()) : token
            if isWhole(candidate) { return Match(token: candidate, nextPieceIndex: index + 1) }
        }
        return nil
    }

    /// Quoted email lines start with an angle bracket, and continued shell lines end with a backslash.
    private static func isWrappingMark(_ character: Character) -> Bool {
        character.isWhitespace || character == ">" || character == "\\" || character == "|"
    }

    /// A JWS uses base64url without padding, and periods.
    private static func isJWSCharacter(_ character: Character) -> Bool {
        isTokenCharacter(character) && !"+/=".contains(character)
    }

    private static func isTokenCharacter(_ character: Character) -> Bool {
        character.isASCII && (character.isLetter || character.isNumber || "-_.+/=".contains(character))
    }
}

extension PastedToken.Flaw: CustomStringConvertible {
    package var description: String {
        switch self {
        case .several(let count): "the input contains \(count) different tokens; pass only one"
        }
    }
}
