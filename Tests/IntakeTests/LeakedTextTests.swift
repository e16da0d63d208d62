import Intake
import Notation
import Testing

@Suite("Secrets in leaked text")
struct LeakedTextTests {
    private static let jwt =
        Base64URL.encode(Array(#"{"alg":"HS256"}"#.utf8)) + ".eyJhIjoxfQ." + String(repeating: "A", count: 43)
    private static let secrets = [
        jwt, "crd_" + String(repeating: "x", count: 49), "0123456789abcdef01", "a1b2c3d4.0123456789abcdef",
        "63|0123456789ABCDEFG", "q+/0123456789abcdefg==",
    ]

    @Test("every secret is a candidate in any surroundings", arguments: 0..<UInt64(20))
    func surroundings(seed: UInt64) {
        var random = SplitMix64(seed: seed)
        let forms = [
            "@", "KEY=@", "export A='@'", #"{"a":"b","key":"@"}"#, #""line\n@\n""#, "GET /x?a=1&key=@&b=2", "It was @.",
            "\u{1B}[31m@\u{1B}[0m", "-H X-API-Key:@", "(@)", "“@”", "a,@,b",
        ]
        let lines = Self.secrets.map { forms[Int.random(in: forms.indices, using: &random)].replacing("@", with: $0) }
        let noise = (0..<9).map { _ in
            String(decoding: (0..<60).map { _ in UInt8.random(in: 0...255, using: &random) }, as: UTF8.self)
        }
        #expect(
            Set(Self.secrets).subtracting(
                LeakedText.candidates(in: (lines + noise).shuffled(using: &random).joined(separator: "\n"))) == [])
    }

    @Test("encoded and wrapped secrets are found")
    func encodings() {
        for secret in Self.secrets {
            let escaped = secret.utf8.map { "%" + Hex.encode([$0]) }.joined()
            for text in ["Basic " + Base64.encode(Array("user:\(secret)".utf8)), "?key=" + escaped] {
                #expect(LeakedText.candidates(in: text).contains(secret))
            }
        }
        #expect(LeakedText.candidates(in: "> \(Self.jwt.prefix(40))\n> \(Self.jwt.dropFirst(40))").contains(Self.jwt))
    }

    @Test("ordinary words, times and private keys are no candidates")
    func omitted() {
        #expect(
            LeakedText.candidates(
                in:
                    "2030-01-01T00:00:00.123Z alice signed in\n-----BEGIN PRIVATE KEY-----\n0123456789abcdef0123\n-----END PRIVATE KEY-----"
            ) == [])
    }
}
