import Crypto

/// Parses a certificate's SHA-256 fingerprint as openssl, browsers, Windows and Credence display it: `3f9a…`,
/// `3F:9A:…`, `3F 9A …`, `sha256:3f9a…`, `SHA-256 Fingerprint=3F:9A:…`.
package enum FingerprintText {
    /// Returns the lowercase hex digits of a fingerprint or a fingerprint prefix, or nil for any other input.
    package static func digits(_ text: String) -> String? {
        var rest = PlainText.trimmed(PlainText.visible(text)).lowercased()[...]
        for label in ["sha-256", "sha256"] where rest.hasPrefix(label) {
            rest = rest.dropFirst(label.count).drop { $0 == " " }
            for word in ["fingerprints", "fingerprint"] where rest.hasPrefix(word) { rest = rest.dropFirst(word.count) }
        }
        let digits = rest.filter { !($0 == ":" || $0 == "=" || $0 == "-" || $0.isWhitespace) }
        guard !digits.isEmpty, digits.utf8.count <= wholeCount, digits.utf8.allSatisfy(isDigit) else { return nil }
        return digits
    }

    /// Like `digits`, but returns nil for a prefix.
    package static func whole(_ text: String) -> String? {
        digits(text).flatMap { $0.utf8.count == wholeCount ? $0 : nil }
    }

    /// Returns a hint if an invalid or unmatched fingerprint looks like SHA-1, which many tools also display, often
    /// first.
    package static func hint(for text: String) -> String? {
        let shown = PlainText.visible(text).lowercased()
        let digits = shown.utf8.filter(isDigit)
        guard
            shown.contains("sha1") || shown.contains("sha-1")
                || digits.count == sha1Count && digits.count >= shown.utf8.count * 2 / 3
        else { return nil }
        return
            "this looks like a SHA-1 fingerprint (40 digits); use the SHA-256 fingerprint: openssl x509 -in FILE -noout -fingerprint -sha256"
    }

    private static let wholeCount = SHA256.byteCount * 2
    private static let sha1Count = 40

    private static func isDigit(_ byte: UInt8) -> Bool {
        (UInt8(ascii: "0")...UInt8(ascii: "9")).contains(byte) || (UInt8(ascii: "a")...UInt8(ascii: "f")).contains(byte)
    }
}
