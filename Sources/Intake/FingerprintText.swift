import Crypto

/// Parses a certificate's SHA-256 fingerprint as openssl, browsers, Windows and Credence display it: `3f9a…`,
/// `3F:9A:…`, `3F 9A …`, `sha256:3f9a…`, `SHA-256 Fingerprint=3F:9A:…`.
package enum FingerprintText {
    /// Returns the lowercase hex digits of a fingerprint or a fingerprint prefix, or nil for any other input.
    package static func digits(_ text: String) -> String? {
        let lowercased: String = PlainText.trimmed(PlainText.visible(text)).lowercased()
        var digits: String = ""
        for character in withoutLabel(lowercased) where !isSeparator(character) {
            guard character.utf8.allSatisfy(isHexDigit) else { return nil }
            digits.append(character)
        }
        guard (1...wholeCount).contains(digits.utf8.count) else { return nil }
        return digits
    }

    /// Like `digits`, but returns nil for a prefix.
    package static func whole(_ text: String) -> String? {
        guard let digits = digits(text), digits.utf8.count == wholeCount else { return nil }
        return digits
    }

    /// Returns a hint if an invalid or unmatched fingerprint looks like SHA-1, which many tools also display, often
    /// first.
    package static func hint(for text: String) -> String? {
        guard looksLikeSHA1(PlainText.visible(text).lowercased()) else { return nil }
        return
            "this looks like a SHA-1 fingerprint (40 digits); use the SHA-256 fingerprint: openssl x509 -in FILE -noout -fingerprint -sha256"
    }

    private static let wholeCount: Int = SHA256.byteCount * 2
    private static let sha1Count: Int = 40

    /// Removes a leading label such as `sha256` or `sha-256 fingerprint`.
    private static func withoutLabel(_ lowercased: String) -> Substring {
        var rest = lowercased[...]
        for label in ["sha-256", "sha256"] where rest.hasPrefix(label) {
            rest = rest.dropFirst(label.count).drop { $0 == " " }
            for word in ["fingerprints", "fingerprint"] where rest.hasPrefix(word) { rest = rest.dropFirst(word.count) }
        }
        return rest
    }

    private static func looksLikeSHA1(_ lowercased: String) -> Bool {
        if lowercased.contains("sha1") || lowercased.contains("sha-1") { return true }
        let digitCount: Int = lowercased.utf8.count(where: isHexDigit)
        // With a separator after each pair, two thirds of the characters are digits.
        let isMostlyDigits: Bool = digitCount >= lowercased.utf8.count * 2 / 3
        return digitCount == sha1Count && isMostlyDigits
    }

    private static func isSeparator(_ character: Character) -> Bool {
        character == ":" || character == "=" || character == "-" || character.isWhitespace
    }

    private static func isHexDigit(_ byte: UInt8) -> Bool {
        (UInt8(ascii: "0")...UInt8(ascii: "9")).contains(byte) || (UInt8(ascii: "a")...UInt8(ascii: "f")).contains(byte)
    }
}
