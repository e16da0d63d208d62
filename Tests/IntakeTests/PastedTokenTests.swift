import Crypto
import Intake
import JOSE
import Notation
import Testing

@Suite("Pasted tokens")
struct PastedTokenTests {
    private static let jws = token("HS256", byteCount: 32), other = token("ES256", byteCount: 64)
    private static let object = Base64.encode(
        Array(
            #"{"client_name":"ab","fingerprint":"ab","addresses":["10.0.0.1:8443"],"secret":"0123456789","expires_at":"2027-01-01T00:00:00Z"}"#
                .utf8))

    private static func token(_ algorithm: String, byteCount: Int) -> String {
        let header = Base64URL.encode(Array(#"{"alg":"\#(algorithm)","typ":"JWT"}"#.utf8))
        let claims = Base64URL.encode(
            Array(#"{"sub":"alice","scope":"read write and some more words to make it long","exp":1800000000}"#.utf8))
        return "\(header).\(claims).\(Base64URL.encode((0..<byteCount).map { UInt8($0 * 7 & 0xFF) }))"
    }

    private static func wrapped(_ text: String, _ width: Int, _ between: String) -> String {
        var lines: [Substring] = []
        var rest: Substring = text[...]
        while !rest.isEmpty {
            lines.append(rest.prefix(width))
            rest = rest.dropFirst(width)
        }
        return lines.joined(separator: between)
    }

    /// Returns the token with typical text around it and line breaks inside it.
    private static func pasted(_ token: String) -> [String] {
        [
            token, " \(token)\r\n", "\"\(token)\"", "'\(token)'", "“\(token)”", "Bearer \(token)", "\(token).",
            "Your token is \(token). It ends soon.",
            "authorization: bearer   \(token)", #"{"type":"sync","metadata":{"token":"\#(token)","id":"x"}}"#,
            #"{"access_token": "\#(token)","expires_in":60}"#,
            "curl -sS --cacert ca.crt https://127.0.0.1:8441/1.0 -H 'Authorization: Bearer \(token)' -i",
            "TOKEN=\(token)", "export T=\"\(token)\" # mine",
            wrapped(token, 40, "\n"), wrapped(token, 76, "=\r\n"), wrapped(token, 60, "\n> "),
            wrapped(token, 50, " \n    "), wrapped(token, 64, "\u{200B}"),
            "curl -H \"Authorization: Bearer \(wrapped(token, 72, "\n"))\" \\\n  https://host",
            "\(wrapped(token, 72, "\n"))\nThanks\nAlice",
            "\(token)\n\(token)\n",
        ]
    }

    @Test("a signed token is extracted from the surrounding text")
    func jws() throws {
        for text in Self.pasted(Self.jws) { #expect(try PastedToken.jws(in: text) == Self.jws, "\(text)") }
        for text in Self.pasted(Self.other) { #expect(try PastedToken.jws(in: text) == Self.other, "\(text)") }
    }

    @Test("a join or add token is extracted and restored to its original form")
    func objects() throws {
        #expect(Self.object.hasSuffix("="))
        for text in Self.pasted(Self.object) + [
            String(Self.object.filter { $0 != "=" }), Self.object.replacing("=", with: "=3D"),
            "incus remote add x \(Self.object)",
        ] {
            let found = try #require(try PastedToken.object(in: text), "\(text)")
            #expect(found.text == Self.object && found.object["secret"] == "0123456789")
        }
    }

    @Test("a name, an ID or a damaged token is only trimmed of white space")
    func others() throws {
        for text in ["backup job", "eyJ-is-a-name", "a.b.c", Self.jws + "x", String(Self.jws.dropLast(3)), ""] {
            #expect(try PastedToken.jws(in: " \(text)\n") == text)
            #expect(try PastedToken.object(in: text) == nil)
        }
    }

    @Test("text with two different tokens is rejected")
    func several() {
        #expect(throws: PastedToken.Flaw.several(2)) {
            try PastedToken.jws(in: "old: \(Self.jws)\nnew: \(Self.other)\n")
        }
    }

    @Test("a truncated token is never considered complete")
    func cut() {
        for count in 1..<Self.jws.count { #expect(!PastedToken.isWhole(in: String(Self.jws.prefix(count)))) }
        #expect(PastedToken.isWhole(in: Self.jws) && PastedToken.isWhole(in: Self.object))
    }

    @Test("the search stops after too many false starts, and untrusted input is only parsed as a whole")
    func bounded() throws {
        let token = Base64.encode(Array(#"{"client_name":"a","secret":"s"}"#.utf8))
        let beginnings = String(repeating: "eyJ ", count: PastedToken.triesMax)
        #expect(try PastedToken.object(in: "eyJ, eyJ, \(token)")?.text == token)
        #expect(try PastedToken.object(in: "\(beginnings), \(token)") == nil)
        #expect(PastedToken.object(sent: "\(token.prefix(9))\n \(token.dropFirst(9))\n")?.text == token)
        #expect(PastedToken.object(sent: "token: \(token)") == nil)
    }
}
