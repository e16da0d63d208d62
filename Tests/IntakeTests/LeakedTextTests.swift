import Crypto
import Intake
import JOSE
import Notation
import TestTraits
import Testing

@Suite("Secrets in leaked text")
struct LeakedTextTests {
    private static let jwt =
        Base64URL.encode(Array(#"{"alg":"HS256"}"#.utf8)) + ".eyJhIjoxfQ." + String(repeating: "A", count: 43)
    private static let secrets = [
        jwt, "crd_" + String(repeating: "x", count: 49), "0123456789abcdef01", "a1b2c3d4.0123456789abcdef",
        "63|0123456789ABCDEFG", "q+/0123456789abcdefg==",
    ]

    @Test(
        "joined logs are searched in each of their encodings",
        arguments: [[0xFF, 0xFE], [1, 0], [0xFF, 0xFE, 0x20]] as [[UInt8]])
    func mixedEncodings(start: [UInt8]) {
        let wide: [UInt8] = "key=\(Self.secrets[0]) ".utf8.flatMap { [$0, 0] }
        let bytes = start + wide + Array("\nkey=\(Self.secrets[1])\n".utf8)
        let candidates = LeakedText(PlainText.searchable(bytes), decodedFrom: bytes).candidates
        #expect(Self.secrets.prefix(2).allSatisfy(candidates.contains))
    }

    @Test("every secret is a candidate in any surroundings", arguments: 0..<UInt64(20))
    func surroundings(seed: UInt64) {
        var random = SplitMix64(seed: seed)
        let forms = [
            "@", "KEY=@", "export A='@'", #"{"a":"b","key":"@"}"#, #""line\n@\n""#, "GET /x?a=1&key=@&b=2", "It was @.",
            "\u{1B}[31m@\u{1B}[0m", "-H X-API-Key:@", "(@)", "“@”", "a,@,b", "KEY=${KEY:-@}",
        ]
        let lines = Self.secrets.map { forms[Int.random(in: forms.indices, using: &random)].replacing("@", with: $0) }
        let noise = (0..<9).map { _ in
            String(decoding: (0..<60).map { _ in UInt8.random(in: 0...255, using: &random) }, as: UTF8.self)
        }
        #expect(
            Set(Self.secrets).subtracting(
                LeakedText((lines + noise).shuffled(using: &random).joined(separator: "\n")).candidates) == [])
    }

    @Test("a JWK is a private key only if its own object has the private part")
    func privateJWK() {
        let value = String(repeating: "A", count: 43)
        for text in [#"{"kty":"EC","ext":{},"d":"\#(value)"}"#, "{'d': '\(value)', 'kty': 'EC'}"] {
            #expect(LeakedText(text).hasUnreadableKey)
        }
        #expect(!LeakedText(#"{"kty":"EC"}\#n{"d":"\#(value)"}"#).hasUnreadableKey)
    }

    @Test("encoded and wrapped secrets are found")
    func encodings() {
        for secret in Self.secrets {
            let escaped = secret.utf8.map { "%" + Hex.encode([$0]) }.joined()
            for text in ["Basic " + Base64.encode(Array("user:\(secret)".utf8)), "?key=" + escaped] {
                #expect(LeakedText(text).candidates.contains(secret))
            }
        }
        #expect(LeakedText("> \(Self.jwt.prefix(40))\n> \(Self.jwt.dropFirst(40))").candidates.contains(Self.jwt))
    }

    @Test("ordinary words and times are no candidates")
    func omitted() {
        #expect(LeakedText("2030-01-01T00:00:00.123Z alice signed in").candidates == [])
    }

    @Test("a whole API key is in only one candidate, however often the text has it")
    func repeatedKey() {
        let key = APIKeyText.make(prefix: "crd") { count in (0..<count).map { UInt8(truncatingIfNeeded: 37 * $0) } }
        let text = "GET /cus_Ab1Cd2Ef3Gh4Ij5/x?key=\(key) 200\nrejected token=\(key.prefix(24))... \(key.suffix(49))"
        #expect(LeakedText(text).candidates.filter { $0.contains(key.dropFirst(4).prefix(12)) } == [key])
    }

    @Test("a single key or JWT is the only candidate")
    func single() {
        let claims = Base64URL.encode(Array(#"{"jti":"0123456789abcdefghijkl"}"#.utf8))
        for secret in [Self.secrets[1], Self.jwt.replacing("eyJhIjoxfQ", with: claims)] {
            #expect(LeakedText(secret).candidates == [secret])
        }
    }

    @Test("Credence's own formats are found between letters and digits", arguments: 0..<UInt64(10))
    func substrings(seed: UInt64) {
        var random = SplitMix64(seed: seed)
        for secret in [LeakSamples.apiKey(using: &random), Self.jwt, LeakSamples.hex(64, using: &random)] {
            #expect(LeakedText("x22ab\(secret)e9X").candidates.contains(secret))
        }
    }

    @Test("every kind of secret is found under a random stack of encodings", .slow, arguments: 0..<UInt64(150))
    func stacks(seed: UInt64) throws {
        var random = SplitMix64(seed: seed)
        let joinSecret = LeakSamples.hex(64, using: &random)
        let joinToken = JoinToken(
            serverName: "m2", fingerprint: "ab", addresses: ["a:1"], secret: joinSecret, expiresAt: 9)
        let key = try LeakSamples.privateKey(using: &random)
        let plain = [
            LeakSamples.apiKey(using: &random), Self.jwt, LeakSamples.hex(64, using: &random),
            "sk_live_" + LeakSamples.hex(32, using: &random),
        ]
        var samples = plain.map { (text: "KEY=\"\($0)\" # café", candidate: $0) }
        samples.append(("join \(joinToken.text)", joinSecret))
        samples.append((LeakSamples.pem(key), PEM.encode(label: "PUBLIC KEY", key.publicKey.spki)))
        for sample in samples {
            let stack = (0..<Int.random(in: 1...4, using: &random)).compactMap { _ in
                LeakEncoding.allCases.randomElement(using: &random)
            }
            let text = stack.reduce(sample.text) { "step 1 of 2\nvalue: \($1.encode($0, using: &random))\ndone." }
            let leak = LeakedText(text)
            let isFound = leak.all.contains(sample.candidate)
            #expect(isFound, "\(stack): \(text)")
            #expect(
                leak.isComplete && !leak.hasUnreadableKey && leak.cutJWTs.isEmpty,
                "\(stack): \(text)")
        }
    }

    @Test("a JWT that is cut short is reported, unless the text also has all of it")
    func cutJWT() {
        let payload = Base64URL.encode(Array(#"{"sub":"customer/42","scope":"orders:read"}"#.utf8))
        let signed = Self.jwt.prefix { $0 != "." } + "." + payload
        let jwt = signed + "." + String(repeating: "aB", count: 21) + "A"
        for (text, claims) in [(jwt.dropLast(), JSON.string("customer/42")), (signed.dropLast(), nil)] {
            let line = "GET /?token=\(text)... 200"
            #expect(LeakedText(line).cutJWTs.map { $0["sub"] } == [claims])
            #expect(LeakedText(line + "\nBearer " + jwt).cutJWTs.isEmpty)
            #expect(LeakedText(line + "\nBearer " + Self.jwt).cutJWTs.count == 1)
        }
        for harmless in [signed, signed + ".[REDACTED]", signed + ".SIGNATURE_WAS_REDACTED", signed.prefix(40) + "..."]
        {
            #expect(LeakedText("Bearer " + harmless).cutJWTs.isEmpty, "\(harmless)")
        }
    }

    @Test(
        "a secret is found if source code joins it from several strings",
        arguments: [
            #"  "@" +"#, "    '@'", #"$token .= "@";"#, #"  + f"@""#, "  `@`,", #""@" & _"#, #""@"  # it's "prod""#,
        ])
    func concatenated(form: String) {
        var random = SplitMix64(seed: 1)
        for secret in [Self.jwt, LeakSamples.apiKey(using: &random)] {
            for width in [10, 25, 40] {
                let pieces = stride(from: 0, to: secret.count, by: width).map { secret.dropFirst($0).prefix(width) }
                let leak = LeakedText(
                    "token =\n" + pieces.map { form.replacing("@", with: $0) }.joined(separator: "\n"))
                #expect(leak.candidates.contains(secret) && leak.cutJWTs.isEmpty, "width \(width)")
                for text in [
                    #"h["key"] = '\#(pieces.joined(separator: "' + '"))'"#,
                    #"{"key": "Bearer " + "\#(pieces.joined(separator: "\" +\n \""))", "accept": "x"}"#,
                    #"{"code":"t = \"\#(pieces.joined(separator: #"\" +\n \""#))\""}"#,
                ] {
                    #expect(LeakedText(text).candidates.contains(secret), "\(text)")
                }
            }
        }
    }

    @Test("a JWT is found across the soft line breaks of a mail")
    func softBreaks() {
        let text = "Here is the token that you need: " + Self.jwt + " Thanks"
        #expect(LeakedText(text.prefix(75) + "=\r\n" + text.dropFirst(75)).candidates.contains(Self.jwt))
    }

    @Test("a PKCS #12 file in base64 is reported, with a plain or an encrypted key", arguments: [1, 2])
    func pkcs12(bagType: UInt8) {
        let der: [UInt8] =
            [0x30, 0x82, 4, 0, 0x2A, 0x86, 0x48, 0x86, 0xF7, 0x0D, 1, 12, 10, 1, bagType] + (0..<60).map { $0 &* 37 }
        #expect(LeakedText("P12=" + Base64.encode(der)).hasUnreadableKey)
    }

    @Test("an encrypted key in base64 is reported, but an encoded digest is not", arguments: [64, 72])
    func encryptedDER(length: UInt8) {
        let algorithm: [UInt8] = [0x30, 13, 6, 9, 0x60, 0x86, 0x48, 1, 0x65, 3, 4, 2, 3, 5, 0]
        let der = [0x30, 17 + length] + algorithm + [4, length] + (0..<length).map { $0 &* 37 }
        #expect(LeakedText("KEY=" + Base64.encode(der)).hasUnreadableKey == (length > 64))
    }

    @Test("a skipped certificate is named, unless it is the issuer of another one")
    func skippedCertificates() throws {
        let key = try PrivateKey.generate(.p256)
        func issue(_ name: String, by issuer: Certificate? = nil) throws -> Certificate {
            var template = CertificateTemplate(commonName: name, notBeforeAt: 1, notAfterAt: 9)
            template.isAuthority = issuer == nil
            return try Certificate.issue(template, publicKey: key.publicKey, issuer: issuer, key: key)
        }
        func warning(_ text: String) -> String { LeakedText(text).skippedCertificatesWarning ?? "" }
        let office = try issue("office")
        let chain = try issue("ann", by: office).pem + office.pem
        #expect(warning(chain).isEmpty)
        #expect(warning("Please revoke:\n" + chain).contains(#"skipped: "ann"."#))
        #expect(try warning(chain + issue("laptop").pem).contains(#"skipped: "laptop" (marked as a CA)."#))
        #expect(
            try warning((1...7).map { try issue("c\($0)").pem }.joined()).contains(
                #""c5" (marked as a CA) and 2 more."#))
    }

    @Test("a certificate counts only with its key, and no part of the key is a candidate")
    func certificates() throws {
        let keys = [try PrivateKey.generate(.p256), try PrivateKey.generate(.p256)]
        let certificates = try keys.map { key in
            try Certificate.issue(
                CertificateTemplate(commonName: "c", notBeforeAt: 1, notAfterAt: 9), publicKey: key.publicKey,
                issuer: nil, key: key
            ).pem
        }
        let bundle = "-----BEGIN CERTIFICATE-----\ndamaged\n" + certificates.joined() + LeakSamples.pem(keys[1])
        #expect(LeakedText("seen: " + certificates.joined()).certificates == [])
        let logged = bundle.split(separator: "\n").map { "2030-01-01 INFO msg=\"\($0)\" pid=7" }.joined(separator: "\n")
        let secretPart = LeakSamples.pem(keys[1]).split(separator: "\n")[2].prefix(12)
        let diff = bundle.split(separator: "\n").map { "+" + $0 }.joined(separator: "\n")
        let page = bundle.replacing("\n", with: "<br>")
        for text in [bundle, logged, diff, page, "tls.key: " + Base64.encode(Array(bundle.utf8))] {
            let leak = LeakedText(text)
            #expect(leak.certificates == [certificates[1]] && leak.publicKeys.count == 1)
            #expect(!leak.candidates.contains { $0.contains(secretPart) })
        }
        let withEncryptedKey = certificates[0] + PEM.encode(label: "ENCRYPTED PRIVATE KEY", [1, 2, 3])
        #expect(LeakedText(withEncryptedKey).certificates == [certificates[0]])
        let inLog = LeakedText("x\n" + withEncryptedKey)
        #expect(inLog.hasUnreadableKey && inLog.certificates == [])
    }

    @Test(
        "a wrapped secret is found if each line has a prefix", arguments: ["+", "0040: ", "2030-01-01 INFO [build] "])
    func prefixes(prefix: String) {
        var random = SplitMix64(seed: 1)
        for secret in [LeakSamples.apiKey(using: &random), Self.jwt, LeakSamples.hex(64, using: &random)] {
            for encoding in [LeakEncoding.wrappedBase64, .folded] {
                let text = encoding.encode(String(repeating: "x", count: 99) + "=\(secret)", using: &random)
                let lines = text.split(separator: "\n").map { prefix + $0 }
                #expect(LeakedText(lines.joined(separator: "\n")).candidates.contains(secret))
            }
        }
    }

    @Test("a search that stops at the limit of nested encodings says so")
    func limit() {
        let nested = "%" + String(repeating: "25", count: 40) + "41 0123456789abcdef"
        #expect(!LeakedText(nested).isComplete)
    }

    @Test("arbitrary mixtures of markers and escapes are searched without a crash", arguments: 0..<UInt64(40))
    func arbitrary(seed: UInt64) {
        var random = SplitMix64(seed: seed)
        let pieces = [
            "-----BEGIN ", "PRIVATE KEY", "CERTIFICATE", "-----", "\n", "\\", "\\u00", "\\x", "%", "&#", "&#x", ";",
            "#0",
            "=3D", "=", "\u{1B}", "[", "eyJ", ".", "_", "0", "777", "AAAAAAAAAAAAAAAAAAAA", " ", "> ", "\0", "é",
            Self.jwt,
        ]
        let text = (0..<200).compactMap { _ in pieces.randomElement(using: &random) }.joined()
        #expect(LeakedText(text + " \(Self.secrets[1])").candidates.contains(Self.secrets[1]))
    }

    @Test("compressed and random data are recognized, and logs in any encoding are not", arguments: 0..<UInt64(20))
    func binary(seed: UInt64) {
        var random = SplitMix64(seed: seed)
        let log = Array(String(repeating: "GET /café \u{1B}[32m200\u{1B}[0m\r\n", count: 100).utf8)
        let noise = (0..<2_000).map { _ in UInt8.random(in: 0...255, using: &random) }
        #expect(BinaryInput.detected(in: log + [0x1F, 0x8B, 0x08, 0])?.description == "compressed with gzip")
        let gzip: [UInt8] = [0x1F, 0x8B, 0x08] + noise + [0]
        let xz: [UInt8] = [0xFD, 0x37, 0x7A, 0x58, 0x5A] + noise
        let binaries: [[[UInt8]]] = [
            [log, noise], [gzip], [log, gzip], [log, gzip, log], [log, xz], [log, [0x50, 0x4B, 3, 4], noise],
            [[0xEF, 0xBB, 0xBF], log, gzip], [[1], noise],
        ]
        for parts in binaries { #expect(BinaryInput.detected(in: Array(parts.joined())) != nil) }
        let framed: [UInt8] = (20..<120).flatMap { (length: Int) -> [UInt8] in
            [1, 0, 0, 0, 0, 0, 0, UInt8(length)] + log.prefix(length)
        }
        let latin1 = log.map { $0 < 0x80 ? $0 : 0xE9 }
        let utf16: [UInt8] = log.flatMap { [$0, 0] }
        #expect(BinaryInput.detected(in: [0xFF, 0xFE] + utf16 + gzip) != nil)
        for text in [log, latin1, framed, [UInt8](repeating: 0, count: 999) + log, utf16] {
            #expect(BinaryInput.detected(in: text) == nil)
        }
    }
}
