import Crypto
import Intake
import JOSE
import Notation

enum LeakSamples {
    static func hex(_ count: Int, using random: inout SplitMix64) -> String {
        Hex.encode((0..<count / 2).map { _ in UInt8.random(in: 0...255, using: &random) })
    }

    static func apiKey(using random: inout SplitMix64) -> String {
        let bytes = (0..<64).map { _ in UInt8.random(in: 0...200, using: &random) }
        return APIKeyText.make(prefix: ["crd", "acme_live"].randomElement(using: &random) ?? "") { _ in bytes }
    }

    /// A P-256 key in PKCS #8. It comes from the seed, because its escapes decide where lines are wrapped.
    static func privateKey(using random: inout SplitMix64) throws -> PrivateKey {
        let header = "3041020100301306072a8648ce3d020106082a8648ce3d030107042730250201010420"
        return try PrivateKey(pkcs8: SecretBytes(Hex.decode(header + "01" + hex(62, using: &random)) ?? []))
    }

    static func pem(_ key: PrivateKey) -> String {
        PEM.encode(label: "PRIVATE KEY", key.pkcs8().withSpan { span in span.indices.map { span[$0] } })
    }
}

/// The ways in which ordinary programs write a text into a log, a file or a message.
enum LeakEncoding: CaseIterable {
    case json, phpJSON, url, form, shellQuotes, shellBackslashes, nginx, rsyslog, html, color
    case base64, base64URL, wrappedBase64, folded, quotedMail, continuedLines

    func encode(_ text: String, using random: inout SplitMix64) -> String {
        let bytes = Array(text.utf8)
        let width = Int.random(in: 40...120, using: &random)
        func escaping(_ characters: String, _ escape: (UInt8) -> String) -> String {
            let escaped = bytes.flatMap { byte in
                characters.utf8.contains(byte) || byte >= 0x80 ? Array(escape(byte).utf8) : [byte]
            }
            return String(decoding: escaped, as: UTF8.self)
        }
        func octal(_ byte: UInt8) -> String { String(String(Int(byte) + 512, radix: 8).dropFirst()) }
        switch self {
        case .json: return JSON.string(text).encodedString
        case .phpJSON:
            return JSON.string(text).encodedString.replacing("/", with: "\\/").replacing("=", with: "\\u003d")
        case .url: return "/a?b=" + escaping(" \n\t\"#$%&'+,/:;<=>?@[\\]{|}\u{1B}") { "%" + Hex.encode([$0]) } + "&c=1"
        case .form: return Self.url.encode(text, using: &random).replacing("%20", with: "+")
        case .shellQuotes: return "'" + text.replacing("'", with: "'\\''") + "'"
        case .shellBackslashes: return "$'" + escaping("\n'\\\u{1B}") { "\\" + octal($0) } + "'"
        case .nginx: return "\"" + escaping("\n\"\\\u{1B}") { "\\x" + Hex.encode([$0]).uppercased() } + "\""
        case .rsyslog: return text.replacing("\n", with: "#012").replacing("\u{1B}", with: "#033")
        case .html: return "<pre>" + escaping("\"&'<>") { "&#\($0);" } + "</pre>"
        case .color: return "\u{1B}[1;31m" + text + "\u{1B}[0m"
        case .base64: return Base64.encode(bytes)
        case .base64URL: return Base64URL.encode(bytes)
        case .wrappedBase64: return "\n" + Self.pieces(of: Base64.encode(bytes), width: 76).joined(separator: "\n")
        case .folded: return "\n" + Self.pieces(of: text, width: width).joined(separator: "\n")
        case .quotedMail: return Self.pieces(of: text, width: width).map { "\n> " + $0 }.joined()
        case .continuedLines:
            let lines = text.split(separator: "\n").map { Self.pieces(of: String($0), width: width) }
            return lines.map { "\n" + $0.joined(separator: "\\\n") }.joined()
        }
    }

    /// Wraps each line as `fold` does.
    private static func pieces(of text: String, width: Int) -> [String] {
        text.utf8.split(separator: UInt8(ascii: "\n")).map(Array.init).flatMap { line in
            stride(from: 0, to: line.count, by: width).map {
                String(decoding: line[$0...].prefix(width), as: UTF8.self)
            }
        }
    }
}
