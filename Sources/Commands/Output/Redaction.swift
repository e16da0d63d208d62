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

    package static func applied(to message: String) -> String {
        let withoutKeys: String = APIKeyText.all(in: message).reduce(message) { $0.replacing($1, with: placeholder) }
        var rest = Array(withoutKeys.utf8)[...]
        var output: [UInt8] = []
        while let byte = rest.first {
            if rest.starts(with: tokenStart), case let run = rest.prefix(while: isTokenByte), run.count >= tokenBytesMin
            {
                output += placeholder.utf8
                rest = rest.dropFirst(run.count)
            } else if rest.starts(with: keyLabel),
                String(decoding: output.suffix(20), as: UTF8.self).contains("BEGIN")
            {
                output += keyLabel + Array(placeholder.utf8)
                rest = rest.firstRange(of: Array("-----END".utf8)).map { rest[$0.lowerBound...] } ?? []
            } else {
                output.append(byte)
                rest = rest.dropFirst()
            }
        }
        return String(decoding: output, as: UTF8.self)
    }

    private static func isTokenByte(_ byte: UInt8) -> Bool {
        switch Unicode.Scalar(byte) {
        case "a"..."z", "A"..."Z", "0"..."9", "-", "_", ".", "+", "/", "=": true
        default: false
        }
    }
}
