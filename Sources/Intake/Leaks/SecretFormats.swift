import JOSE
import Notation

/// Finds Credence's own secrets inside a word, whatever precedes or follows them. `APIKeyText` finds API keys.
enum SecretFormats {
    /// The secrets of OAuth clients, join tokens and enrollment tokens are this many hexadecimal digits.
    private static let randomSecretLength: Int = 2 * JoinToken.secretBytes
    /// Up to this many other hexadecimal digits may adjoin such a secret on each side.
    private static let adjoiningDigitsMax: Int = 8
    /// The most places before a JWT's first period at which its header is looked for.
    private static let headerStartsMax: Int = 8

    static func randomSecrets(in word: ArraySlice<UInt8>) -> [ArraySlice<UInt8>] {
        ByteClass.lowercaseHex.runs(in: word, lengthMin: randomSecretLength).flatMap { run in
            let starts: ClosedRange<Int> = run.startIndex...(run.endIndex - randomSecretLength)
            let isShort: Bool = run.count <= randomSecretLength + 2 * adjoiningDigitsMax
            let tried: [Int] = isShort ? Array(starts) : [starts.lowerBound, starts.upperBound]
            return tried.map { run[$0...].prefix(randomSecretLength) }
        }
    }

    static func jwts(in word: ArraySlice<UInt8>) -> [ArraySlice<UInt8>] {
        guard word.contains(UInt8(ascii: ".")) else { return [] }
        var tokens: [ArraySlice<UInt8>] = []
        for run in ByteClass.compactJWS.runs(in: word, lengthMin: LeakSearch.wordBytesMin) {
            let parts: [ArraySlice<UInt8>] = run.split(separator: UInt8(ascii: "."), omittingEmptySubsequences: false)
            for (header, signature) in zip(parts, parts.dropFirst(2)) {
                tokens += jwts(in: run, headerWithin: header, signatureWithin: signature)
            }
        }
        return tokens
    }

    /// The JWTs that end inside their signature. Without a signature, as in a redacted log, a JWT is not a secret.
    static func cutJWTs(in line: ArraySlice<UInt8>) -> [ArraySlice<UInt8>] {
        ByteClass.compactJWS.runs(in: line, lengthMin: LeakSearch.wordBytesMin).flatMap { run in
            let parts: [ArraySlice<UInt8>] = run.split(separator: UInt8(ascii: "."), omittingEmptySubsequences: false)
            return zip(parts, parts.dropFirst(2)).flatMap { (header, signature) -> [ArraySlice<UInt8>] in
                guard signature.count >= LeakSearch.wordBytesMin else { return [] }
                return headers(in: header)
                    .filter { PastedToken.signatureLengths(of: $0.algorithm).allSatisfy { signature.count < $0 } }
                    .map { run[$0.start..<signature.endIndex] }
            }
        }
    }

    /// The places in a part at which a JOSE header begins that ends with the part.
    private static func headers(in part: ArraySlice<UInt8>) -> [(start: Int, algorithm: String)] {
        let starts = part.suffix(JWSCompact.bytesMax).positions(of: PastedToken.encodedObjectPrefix)
        return starts.suffix(headerStartsMax).compactMap { start in
            let bytes: [UInt8]? = Base64URL.decode(String(decoding: part[start...], as: UTF8.self))
            return bytes.flatMap { (try? JSON(parsing: $0))?["alg"]?.stringValue }.map { (start, $0) }
        }
    }

    /// The header ends where its part ends, and its algorithm determines where the signature ends.
    private static func jwts(
        in run: ArraySlice<UInt8>, headerWithin header: ArraySlice<UInt8>, signatureWithin signature: ArraySlice<UInt8>
    ) -> [ArraySlice<UInt8>] {
        headers(in: header).flatMap { (start: Int, algorithm: String) -> [ArraySlice<UInt8>] in
            PastedToken.signatureLengths(of: algorithm)
                .filter { $0 <= signature.count }
                .map { run[start..<signature.startIndex + $0] }
                .filter { $0.count <= JWSCompact.bytesMax }
        }
    }
}
