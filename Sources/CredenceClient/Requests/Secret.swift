/// A token or a password. It does not appear in string interpolation, `dump` or test failure messages.
struct Secret: Sendable, Hashable, CustomStringConvertible, CustomReflectable {
    /// The largest token that a member accepts.
    static let tokenBytesMax = 16 << 10
    static let messageCharactersMax = 600

    let value: String

    init(_ value: String) { self.value = value }

    var description: String { "<redacted>" }
    var customMirror: Mirror { Mirror(self, children: []) }

    /// True if the value can be sent as a bearer token without changing the meaning of the header.
    var fitsInHeader: Bool {
        (1...Self.tokenBytesMax).contains(value.utf8.count) && value.utf8.allSatisfy { (0x21...0x7E).contains($0) }
    }

    /// Prepares text from a member or a transport for an error or a log line. It removes the secrets, anything that
    /// looks like a JWT, and control characters.
    static func redact(_ text: String, removing secrets: [Secret]) -> String {
        var scalars = Array(text.unicodeScalars)
        let marker = Array("<redacted>".unicodeScalars)
        for secret in secrets where !secret.value.isEmpty {
            scalars.replace(Array(secret.value.unicodeScalars), with: marker)
        }
        // A JWT begins with a JSON object in base64url, and therefore with these letters.
        while let start = scalars.firstRange(of: "eyJ".unicodeScalars)?.lowerBound {
            let end: Int = scalars[start...].firstIndex { !isTokenCharacter($0) } ?? scalars.endIndex
            scalars.replaceSubrange(start..<end, with: marker)
        }
        let visible = scalars.prefix(messageCharactersMax).map { $0.properties.generalCategory == .control ? " " : $0 }
        return String(String.UnicodeScalarView(visible))
    }

    private static func isTokenCharacter(_ scalar: Unicode.Scalar) -> Bool {
        scalar.isASCII && PercentEncoding.isUnreserved(UInt8(scalar.value))
    }
}
