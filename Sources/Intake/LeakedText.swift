import Crypto
import JOSE
import Notation

/// Finds the strings in a log, a configuration file or a command line that could be secrets. An imported API key has no
/// format, so every long word is a candidate. Only a member can tell which of them are secrets.
package enum LeakedText {
    package static let bytesMax: Int = 4 << 20
    /// A shorter word cannot have enough random bits.
    private static let wordBytesMin: Int = 16
    /// A longer word is a candidate only if it is a JWT.
    private static let keyBytesMax: Int = 512
    /// Each of these can also be part of a secret, so the text is divided in stages, and each stage gives candidates.
    private static let separators: [[UInt8]] = ["\"'`<>\\", ",;&()[]{}", "?@#*!", "=:", "/|+", "."].map {
        Array($0.utf8)
    }
    private static let space = UInt8(ascii: " ")
    private static let asciiDelete: UInt8 = 0x7F
    private static let asciiEscape: UInt8 = 0x1B

    /// Returns the possible secrets, sorted and without duplicates.
    package static func candidates(in leak: String) -> [String] {
        let text: String = PlainText.visible(leak)
        var found: Set<String> = PastedToken.wrapped(in: text)
        let bytes: [UInt8] = withoutPEMBodies(Array(text.utf8))
        // Both forms are searched, because a secret can itself contain what looks like an escape.
        for form in Set([bytes, unescaped(bytes)]) {
            collectWords(of: form, into: &found)
        }
        // HTTP Basic, Kubernetes Secrets, join tokens and enrollment tokens are in base64. The loop iterates over a
        // copy of the set, so only one layer is decoded.
        for word in found {
            guard let decoded: [UInt8] = asciiText(inBase64: word) else { continue }
            collectWords(of: decoded, into: &found)
        }
        return Set(found.compactMap(secret)).sorted()
    }

    /// The client certificates in PEM, if the text begins with a PEM block or has a private key. A certificate in a log
    /// is not a secret.
    package static func certificates(in text: String) -> [String] {
        guard text.hasPrefix("-----BEGIN") || text.utf8.contains("PRIVATE KEY-----".utf8) else { return [] }
        let all: [Certificate] = text.split(separator: "-----BEGIN CERTIFICATE-----").compactMap {
            try? Certificate(pem: "-----BEGIN CERTIFICATE-----" + $0)
        }
        // A self-signed client certificate is often marked as a CA.
        return all.filter { !$0.isAuthority || all.count == 1 }.map(\.pem)
    }

    /// Returns the secret inside a join or enrollment token, and any other word unchanged. Returns nil if the result is
    /// too long for a key and is not a JWT.
    private static func secret(in word: String) -> String? {
        if word.hasPrefix(PastedToken.encodedObjectPrefix),
            let secret: String = PastedToken.object(sent: word)?.object["secret"]?.stringValue
        {
            return secret.utf8.count <= keyBytesMax ? secret : nil
        }
        guard word.utf8.count <= keyBytesMax || isJWT(word.utf8.span) else { return nil }
        return word
    }

    private static func isJWT(_ bytes: Span<UInt8>) -> Bool { (try? JWSCompact(parsing: bytes)) != nil }

    // MARK: - Dividing the text

    private static func collectWords(of text: [UInt8], into found: inout Set<String>) {
        for word in text.split(whereSeparator: { $0 <= space || $0 >= asciiDelete }) where word.count >= wordBytesMin {
            // A word becomes a candidate only after the quotes around it have been removed.
            divide(word, atStage: 0, into: &found)
        }
    }

    /// Splits the word at the separators of one stage, and collects each part.
    private static func divide(_ word: ArraySlice<UInt8>, atStage stage: Int, into found: inout Set<String>) {
        for part in word.split(whereSeparator: separators[stage].contains) where part.count >= wordBytesMin {
            collect(part, nextStage: stage + 1, into: &found)
        }
    }

    /// Adds the word's candidates, and divides it further at the first remaining stage that has a separator in it.
    private static func collect(_ word: ArraySlice<UInt8>, nextStage: Int, into found: inout Set<String>) {
        let trimmed: ArraySlice<UInt8> = withoutTrailingPeriods(word)
        for candidate in [trimmed, assignedValue(in: trimmed), embeddedToken(in: trimmed)] {
            guard candidate.count >= wordBytesMin, !isTimestamp(candidate) else { continue }
            found.insert(String(decoding: candidate, as: UTF8.self))
        }
        // The parts of a JWT are not secrets.
        if isJWT(trimmed.span) { return }

        let stage: Int? = separators[nextStage...].firstIndex { group in word.contains(where: group.contains) }
        if let stage {
            divide(word, atStage: stage, into: &found)
        } else {
            found.formUnion(APIKeyText.all(in: String(decoding: word, as: UTF8.self)))
        }
    }

    private static func withoutTrailingPeriods(_ word: ArraySlice<UInt8>) -> ArraySlice<UInt8> {
        let periodCount: Int = word.reversed().prefix { $0 == UInt8(ascii: ".") }.count
        return word.dropLast(periodCount)
    }

    /// Everything after the first `=` or `:`, because the value of an assignment can contain further separators.
    private static func assignedValue(in word: ArraySlice<UInt8>) -> ArraySlice<UInt8> {
        word.drop { !"=:".utf8.contains($0) }.dropFirst()
    }

    /// Everything from the first place where a token could begin. It is empty if there is no such place.
    private static func embeddedToken(in word: ArraySlice<UInt8>) -> ArraySlice<UInt8> {
        guard let prefix: Range<Int> = word.firstRange(of: PastedToken.encodedObjectPrefix.utf8) else { return [] }
        return word[prefix.lowerBound...]
    }

    /// Timestamps are skipped, because each line of a log would add a different one.
    private static func isTimestamp(_ word: ArraySlice<UInt8>) -> Bool {
        word.contains(UInt8(ascii: ":")) && word.allSatisfy("0123456789-:.,+/[]TZ".utf8.contains)
    }

    // MARK: - Decoding the text

    /// Returns nil unless the word is text in either base64 alphabet.
    private static func asciiText(inBase64 word: String) -> [UInt8]? {
        guard let decoded: [UInt8] = Base64.decode(word) ?? Base64URL.decode(word) else { return nil }
        let textBytes: Range<UInt8> = UInt8(ascii: "\t")..<asciiDelete
        return decoded.allSatisfy(textBytes.contains) ? decoded : nil
    }

    /// Removes the text between each BEGIN and END marker, because the lines of a private key must not be sent
    /// anywhere. A block without an END marker is kept.
    private static func withoutPEMBodies(_ bytes: [UInt8]) -> [UInt8] {
        let parts: [ArraySlice<UInt8>] = bytes.split(
            separator: Array("-----BEGIN ".utf8), omittingEmptySubsequences: false)
        var kept: [UInt8] = []
        for (position, part) in parts.enumerated() {
            kept.append(space)
            let followsBeginMarker: Bool = position > 0
            if followsBeginMarker, let endMarker: Range<Int> = part.firstRange(of: "-----END ".utf8) {
                kept += part[endMarker.upperBound...]
            } else {
                kept += part
            }
        }
        return kept
    }

    /// Reverses the escapes of URLs and JSON strings, and removes the colors of a terminal.
    private static func unescaped(_ bytes: [UInt8]) -> [UInt8] {
        var plain: [UInt8] = []
        var rest: ArraySlice<UInt8> = bytes[...]
        while let byte: UInt8 = takeUnescapedByte(from: &rest) {
            if byte == asciiEscape {
                // A color sequence such as `[1;31m` has parameters and one final character.
                rest = rest.drop(while: "[0123456789;".utf8.contains).dropFirst()
            } else {
                plain.append(byte)
            }
        }
        return plain
    }

    /// Removes one byte or one escape sequence, and returns the byte that it stands for. `\n`, `\r` and `\t` become a
    /// space.
    private static func takeUnescapedByte(from rest: inout ArraySlice<UInt8>) -> UInt8? {
        guard let byte: UInt8 = rest.popFirst() else { return nil }
        if byte == UInt8(ascii: "%"), let value: UInt8 = hexByte(startOf: rest) {
            rest = rest.dropFirst(2)
            return value
        }
        guard byte == UInt8(ascii: "\\") else { return byte }
        if rest.starts(with: "u00".utf8), let value: UInt8 = hexByte(startOf: rest.dropFirst(3)) {
            rest = rest.dropFirst(5)
            return value
        }
        if let escaped: UInt8 = rest.first, "nrt/".utf8.contains(escaped) {
            rest = rest.dropFirst()
            return escaped == UInt8(ascii: "/") ? escaped : space
        }
        return byte
    }

    private static func hexByte(startOf text: ArraySlice<UInt8>) -> UInt8? {
        UInt8(String(decoding: text.prefix(2), as: UTF8.self), radix: 16)
    }
}
