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

    /// Documentation abbreviates a JWT to less than this.
    private static let cutPayloadBytesMin: Int = 32

    static func isPlaceholder(_ digits: ArraySlice<UInt8>) -> Bool {
        let text = String(decoding: digits, as: UTF8.self)
        return text == text.lowercased() || text == text.uppercased()
    }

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

    /// The header and payload of each JWT that ends inside its payload or its signature. One whose signature was removed or
    /// replaced, as in a redacted log, is not a secret.
    static func cutJWTs(in line: ArraySlice<UInt8>) -> [ArraySlice<UInt8>] {
        ByteClass.compactJWS.runs(in: line, lengthMin: LeakSearch.wordBytesMin).flatMap { run in
            let parts: [ArraySlice<UInt8>] = run.split(separator: UInt8(ascii: "."), omittingEmptySubsequences: false)
            return parts.indices.dropLast().flatMap { (position: Int) -> [ArraySlice<UInt8>] in
                let payload: ArraySlice<UInt8> = parts[position + 1]
                let signature: ArraySlice<UInt8> = parts.dropFirst(position + 2).first ?? []
                return headers(in: parts[position])
                    .filter { isCut(payload: payload) || isCut(signature: signature, algorithm: $0.algorithm) }
                    .map { run[$0.start..<payload.endIndex] }
            }
        }
    }

    private static func isCut(payload: ArraySlice<UInt8>) -> Bool {
        payload.count >= cutPayloadBytesMin && payload.starts(with: PastedToken.encodedObjectPrefix.utf8)
            && (try? JSON(parsing: EmbeddedBase64.decode(payload))) == nil
    }

    private static func isCut(signature: ArraySlice<UInt8>, algorithm: String) -> Bool {
        signature.count >= LeakSearch.wordBytesMin && !isPlaceholder(signature)
            && PastedToken.signatureLengths(of: algorithm).allSatisfy { signature.count < $0 }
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
