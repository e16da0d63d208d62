import Intake

/// Removes credentials from error messages.
///
/// Many messages repeat an argument, and users pass a token or a key where an address or a file name belongs.
package enum Redaction {
    static let placeholder = "[redacted]"

    /// A shorter run is too short to contain a signature or a secret.
    private static let tokenBytesMin = 32
    /// JWTs, join tokens and add tokens all start with `{"` in base64.
    private static let tokenStart = Array("eyJ".utf8)
    private static let keyLabel = Array("PRIVATE KEY-----".utf8)
    private static let blockEnd = Array("-----END".utf8)
    /// How far before `keyLabel` the word BEGIN can be, as in `BEGIN ENCRYPTED PRIVATE KEY`.
    private static let labelPrefixBytesMax = 20

    package static func applied(to message: String) -> String {
        let withoutKeys: String = APIKeyText.all(in: message).reduce(message) { $0.replacing($1, with: placeholder) }
        var rest = Array(withoutKeys.utf8)[...]
        var output: [UInt8] = []
        while let byte = rest.first {
            if let length = tokenLength(atStartOf: rest) {
                output += placeholder.utf8
                rest = rest.dropFirst(length)
            } else if rest.starts(with: keyLabel), endsInBeginLine(output) {
                output += keyLabel + Array(placeholder.utf8)
                let keyEnd = rest.firstRange(of: blockEnd)?.lowerBound ?? rest.endIndex
                rest = rest[keyEnd...]
            } else {
                output.append(byte)
                rest = rest.dropFirst()
            }
        }
        return String(decoding: output, as: UTF8.self)
    }

    private static func tokenLength(atStartOf bytes: ArraySlice<UInt8>) -> Int? {
        guard bytes.starts(with: tokenStart) else { return nil }
        let length = bytes.prefix(while: isTokenByte).count
        return length >= tokenBytesMin ? length : nil
    }

    private static func endsInBeginLine(_ bytes: [UInt8]) -> Bool {
        String(decoding: bytes.suffix(labelPrefixBytesMax), as: UTF8.self).contains("BEGIN")
    }

    private static func isTokenByte(_ byte: UInt8) -> Bool {
        switch Unicode.Scalar(byte) {
        case "a"..."z", "A"..."Z", "0"..."9", "-", "_", ".", "+", "/", "=": true
        default: false
        }
    }
}
