import Crypto
import JOSE
import Notation

/// Finds the strings in a log, a configuration file or a command line that could be secrets. An imported API key has no
/// format, so every long word is a candidate. Only a member can tell which of them are secrets.
package enum LeakedText {
    package static let bytesMax: Int = 4 << 20
    /// A shorter word cannot have enough random bits.
    private static let wordBytesMin: Int = 16
    private static let keyBytesMax: Int = 512
    /// Each of these can also be part of a secret, so the text is divided in stages, and each stage gives candidates.
    private static let separators: [[UInt8]] = ["\"'`<>\\", ",;&()[]{}", "?@#*!", "=:", "/|+", "."].map {
        Array($0.utf8)
    }

    package static func candidates(in leak: String) -> [String] {
        let text: String = PlainText.visible(leak)
        var found: Set<String> = PastedToken.wrapped(in: text)
        let bytes: [UInt8] = withoutPEMBodies(Array(text.utf8))
        for form in Set([bytes, unescaped(bytes)]) {
            for word in form.split(whereSeparator: { $0 <= 0x20 || $0 >= 0x7F }) {
                collect(word, stage: 0, into: &found)
            }
        }
        // HTTP Basic, Kubernetes Secrets, join tokens and enrollment tokens are in base64.
        for word in found {
            guard let plain: [UInt8] = Base64.decode(word) ?? Base64URL.decode(word),
                plain.allSatisfy({ (0x09..<0x7F).contains($0) })
            else { continue }
            for part in plain.split(whereSeparator: { $0 <= 0x20 }) { collect(part, stage: 0, into: &found) }
        }
        return Set(found.compactMap(secret)).sorted()
    }

    /// The client certificates in PEM, if the text begins with a PEM block or has a private key. A certificate in a log is no secret.
    package static func certificates(in text: String) -> [String] {
        guard text.hasPrefix("-----BEGIN") || text.utf8.contains("PRIVATE KEY-----".utf8) else { return [] }
        let all: [Certificate] = text.split(separator: "-----BEGIN CERTIFICATE-----").compactMap {
            try? Certificate(pem: "-----BEGIN CERTIFICATE-----" + $0)
        }
        // A self-signed client certificate is often marked as a CA.
        return all.filter { !$0.isAuthority || all.count == 1 }.map(\.pem)
    }

    private static func secret(in word: String) -> String? {
        if word.hasPrefix("eyJ"), let secret: String = PastedToken.object(sent: word)?.object["secret"]?.stringValue {
            return secret.utf8.count <= keyBytesMax ? secret : nil
        }
        return word.utf8.count <= keyBytesMax || (try? JWSCompact(parsing: word.utf8.span)) != nil ? word : nil
    }

    private static func collect(_ word: ArraySlice<UInt8>, stage: Int, into found: inout Set<String>) {
        guard word.count >= wordBytesMin else { return }
        if stage > 0 {
            let trimmed: ArraySlice<UInt8> = word.dropLast(word.reversed().prefix { $0 == UInt8(ascii: ".") }.count)
            // The value of an assignment can contain further separators.
            let value: ArraySlice<UInt8> = trimmed.drop { !"=:".utf8.contains($0) }.dropFirst()
            let token: ArraySlice<UInt8> = trimmed.firstRange(of: "eyJ".utf8).map { trimmed[$0.lowerBound...] } ?? []
            for part in [trimmed, value, token] where part.count >= wordBytesMin && !isTime(part) {
                found.insert(String(decoding: part, as: UTF8.self))
            }
            // The parts of a JWT are no secrets.
            if (try? JWSCompact(parsing: trimmed.span)) != nil { return }
        }
        guard
            let next: Int = separators[stage...].firstIndex(where: { stage == 0 || word.contains(where: $0.contains) })
        else {
            return found.formUnion(APIKeyText.all(in: String(decoding: word, as: UTF8.self)))
        }
        for part in word.split(whereSeparator: separators[next].contains) {
            collect(part, stage: next + 1, into: &found)
        }
    }

    /// The lines of a private key must not be sent anywhere.
    private static func withoutPEMBodies(_ bytes: [UInt8]) -> [UInt8] {
        let parts: [ArraySlice<UInt8>] = bytes.split(
            separator: Array("-----BEGIN ".utf8), omittingEmptySubsequences: false)
        return parts.enumerated().flatMap { position, part in
            [0x20]
                + (position == 0 ? part : part.firstRange(of: "-----END ".utf8).map { part[$0.upperBound...] } ?? part)
        }
    }

    /// Each line of a log has another one.
    private static func isTime(_ word: ArraySlice<UInt8>) -> Bool {
        word.contains(UInt8(ascii: ":")) && word.allSatisfy("0123456789-:.,+/[]TZ".utf8.contains)
    }

    /// Reverses the escapes of URLs and JSON strings, and removes the colors of a terminal.
    private static func unescaped(_ bytes: [UInt8]) -> [UInt8] {
        var plain: [UInt8] = []
        var rest: ArraySlice<UInt8> = bytes[...]
        func hex(after count: Int) -> UInt8? {
            UInt8(String(decoding: rest.dropFirst(count).prefix(2), as: UTF8.self), radix: 16)
        }
        while var byte: UInt8 = rest.popFirst() {
            if byte == UInt8(ascii: "%"), let value: UInt8 = hex(after: 0) {
                byte = value
                rest = rest.dropFirst(2)
            } else if byte == UInt8(ascii: "\\"), rest.starts(with: "u00".utf8), let value: UInt8 = hex(after: 3) {
                byte = value
                rest = rest.dropFirst(5)
            } else if byte == UInt8(ascii: "\\"), let next: UInt8 = rest.first, "nrt/".utf8.contains(next) {
                byte = next == UInt8(ascii: "/") ? next : 0x20
                rest = rest.dropFirst()
            }
            if byte == 0x1B {
                rest = rest.drop(while: "[0123456789;".utf8.contains).dropFirst()
            } else {
                plain.append(byte)
            }
        }
        return plain
    }
}
