import Crypto
import JOSE
import Notation
import Testing

@testable import Tokens
@testable import TrustStore

@Suite("Files of API keys to import")
struct APIKeyFileTests {
    private static let now: Int64 = 1_800_000_000
    private static let key = "sk_0123456789abcdef0123456789abcdef"
    private static let digest = SHA256.hash(Array(key.utf8))
    private static let hex = Hex.encode(digest)

    private static func keys(_ bytes: [UInt8], secondsMax: Int64 = 0) throws -> [ImportAPIKeys.Key] {
        var file = APIKeyFile(defaults: ["audience": ["api"]], secondsMax: secondsMax, now: now)
        let size = bytes.count > 10_000 ? 4_099 : 3
        for start in stride(from: 0, to: bytes.count, by: size) { try file.read(Array(bytes[start...].prefix(size))) }
        var batches = try file.finish()
        var entries: [JSON] = []
        while case let batch = batches.next(countMax: 7, bytesMax: 500), !batch.isEmpty { entries += batch }
        #expect(entries.count == batches.count)
        return try entries.map { try APIKeyEntry.key($0, secondsMax: secondsMax, now: now) }
    }

    private static func batches(_ text: String, secondsMax: Int64 = 0) throws -> APIKeyBatches {
        var file = APIKeyFile(defaults: ["audience": ["api"]], secondsMax: secondsMax, now: now)
        try file.read(Array(text.utf8))
        return try file.finish()
    }

    private static let exports = [
        #"{"sha256":"\#(hex)","subject":"Zoë","scopes":["a","b"],"expires_at":"2030-01-01T00:00:00Z","metadata":{"p":1}}"#,
        #"\#r\#n{"sha256":"\#(Base64.encode(digest))","subject":"Zoë","name":null,"audience":null,"scopes":["a","b"],"expires_at":1893456000,"metadata":{"p":1}}\#r\#n"#,
        // PostgreSQL's COPY in CSV format.
        #"sha256,subject,scopes,expires_at,metadata\#n\x\#(hex),Zoë,"{a,b}",2030-01-01 01:00:00.5+01,"{""p"": 1}"\#n"#,
        // psql --csv, with extract(epoch from expires_at).
        #"sha256,subject,scopes,expires_at,metadata\#n\#(hex),Zoë,a b,1893456000.000000,"{""p"": 1}"\#n"#,
        // sqlite3 -json, after jq -c '.[]'.
        #"{"sha256":"\#(hex)","subject":"Zoë","scopes":"[\"a\",\"b\"]","expires_at":1893456000,"metadata":"{\"p\":1}"}"#,
        // PostgreSQL's COPY in text format.
        #"sha256\#tsubject\#tscopes\#texpires_at\#tmetadata\#n\\x\#(hex)\#tZoë\#t{a,b}\#t2030-01-01 00:00:00+00\#t{"p": 1}\#n"#,
        #"SHA256,Subject,Scopes,Expires At,Metadata\#n\#(hex),Zoë,a b,2030-01-01,"{""p"":1}""#,
        // Excel in a German locale.
        #"\#u{FEFF}SHA256;Subject;Name;Scopes;Expires_At;Metadata;\#r\#n;;;;;;\#r\#n\#(hex.uppercased());Zoë ;;a,b;2030-01-01;"{""p"":1}";\#r\#n"#,
        #"sha256\#tsubject\#tname\#tscopes\#texpires_at\#tmetadata\#r\#(Base64URL.encode(digest))\#tZoë\#t\N\#ta b\#t1893456000\#t{"p":1}"#,
    ]

    @Test("every export of the same key gives the same record, also in UTF-16", arguments: exports)
    func forms(text: String) throws {
        let secret = StoredAPIKey(
            hash: APIKeyHash(ofKey: Self.key.utf8.span), prefix: nil, lastFour: nil,
            metadata: Array(#"{"p":1}"#.utf8))
        let expected = ImportAPIKeys.Key(
            secret, name: "Zoë", subject: "Zoë", scopes: ["a", "b"], audiences: ["api"], expiresAt: 1_893_456_000)
        #expect(try Self.keys(Array(text.utf8)) == [expected])
        let units = (text.hasPrefix("\u{FEFF}") ? text : "\u{FEFF}" + text).utf16
        #expect(try Self.keys(units.flatMap { [UInt8($0 & 0xFF), UInt8($0 >> 8)] }) == [expected])
    }

    @Test(
        "a bad line is reported by its number, without its content",
        arguments: [
            ("sha256,subject\n\n\(key),a", 3, "sha256"),
            ("\(key),a\n", 1, "column 1"),
            ("sha256\tsubject\n\(hex)\tCORP\\\\bob", 2, "doubled"),
            (#"{"sha256":"\#(hex)","subject":"CORP\\\\bob"}"#, 1, "doubled"),
            (#"{"sha256":"\#(hex)","subject":"a","metadata":{"o":"M\\u00fcller"}}"#, 1, "doubled"),
            (#"sha256,subject,scopes\#n\#(hex),a,"{""files"":[""view""]}""#, 2, "objects"),
            ("sha256|subject|scopes\n\(hex)|a|{a,NULL}", 2, "nulls"),
            ("sha256|subject|scopes\n\(hex)|a|{\"x y\"}", 2, "spaces"),
            ("sha256|subject\n\(hex)|a\n(1 row)", 3, "psql --csv"),
            ("sha256,subject\n\(hex + hex),a", 2, "sha512"),
            ("sha256,subject\n$2b$12$abc,a", 2, "salted"),
            ("sha256,subject,revoked\n\(hex),a,t", 1, "column 3 has an unknown name (\"revoked\")"),
            ("\(key),name\n", 1, "column 1"),
            ("sha256,subject\n\(hex),a\n\(hex),b", 3, "line 2"),
            ("sha256,subject\n\(hex),a,b", 2, "3 values"),
            ("sha256,subject\n\(hex),\(key)", 2, "the key itself"),
            ("sha256,subject\n\(hex),", 2, "subject"),
            ("sha256,subject,scopes\n\(hex),a,admin", 2, "scopes"),
            ("sha256,subject,last_four\n\(hex),a,\(key)", 2, "last_four"),
            ("sha256,subject,expires_at\n\(hex),a,30d", 2, "expires_at"),
            ("sha256,subject,expires_at\n\(hex),a,2030-01-01 00:00:00", 2, "zone"),
            ("sha256,subject,metadata\n\(hex),a,plan", 2, "metadata"),
            ("sha256,subject\n\(hex),\"a", 2, "quote"),
            ("{\"sha256\":\"\(hex)\",\"subject\":\"a\"}\n{\"\(key)\":1}", 2, "only these fields"),
            ("[{\"sha256\":\"\(key)\"}]", 1, "one JSON object"),
        ])
    func flaws(text: String, line: Int, hint: String) throws {
        let flaw = try #require(throws: APIKeyFile.Flaw.self) { try Self.keys(Array(text.utf8)) }
        #expect(flaw.line == line && flaw.message.contains(hint) && !flaw.message.contains(Self.key), "\(flaw)")
    }

    @Test(
        "backslashes that can be literal are kept, with a warning if they can also be escapes",
        arguments: [
            (#"{"sha256":"\#(hex)","subject":"CORP\\u123456"}"#, #"CORP\u123456"#, 1),
            (#"{"sha256":"\#(hex)","subject":"\\\\host\\share"}"#, #"\\host\share"#, nil),
            (#"{"sha256":"\#(hex)","subject":"a","metadata":{"s":"{\"c\":\"Z\\u00fcrich\"}"}}"#, "a", nil),
            (#"sha256\#tsubject\#n\#(hex)\#tCORP\alice"#, #"CORP\alice"#, nil),
            (#"sha256\#tsubject\#n\#(hex)\#tCORP\tom"#, #"CORP\tom"#, 2),
            (#"sha256\#tsubject\#tmetadata\#n\#(hex)\#ta\#t{"path":"C:\\data"}"#, "a", 2),
        ] as [(String, String, Int?)])
    func backslashes(text: String, subject: String, warnedLine: Int?) throws {
        var file = APIKeyFile(defaults: ["audience": ["api"]], secondsMax: 0, now: Self.now)
        try file.read(Array(text.utf8))
        let batches = try file.finish()
        #expect(batches.preview.map(\.subject) == [subject])
        #expect(batches.possiblyEscapedLine == warnedLine)
    }

    @Test(
        "a list can have spaces around its names, apostrophes and placeholders",
        arguments: [
            ("{one, two}", ["one", "two"]), (#"{ "one" , "two" }"#, ["one", "two"]), ("{o'hare}", ["o'hare"]),
            ("{tenant}:read", ["{tenant}:read"]), (#"{"users/{id}",b}"#, ["users/{id}", "b"]),
            ("{one two}", ["one", "two"]),
        ])
    func lists(cell: String, names: [String]) throws {
        let keys = try Self.keys(Array("sha256|subject|scopes|audience\n\(Self.hex)|a|\(cell)|\(cell)".utf8))
        #expect(keys.map(\.scopes) == [names])
        #expect(keys.map(\.audiences) == [names])
    }

    @Test(
        "metadata can contain a replacement character, but no invalid UTF-8",
        arguments: [
            (#"sha256|subject|metadata\#n\#(hex)|a|{"n":"caf"#, #""}"#),
            (#"{"sha256":"\#(hex)","subject":"a","metadata":{"n":"caf"#, #""}}"#),
        ])
    func replacementCharacter(before: String, after: String) throws {
        let keys = try Self.keys(Array("\(before)\u{FFFD}\(after)".utf8))
        #expect(keys.map(\.secret.metadata) == [Array("{\"n\":\"caf\u{FFFD}\"}".utf8)])
        #expect(throws: APIKeyFile.Flaw.self) { try Self.keys(Array(before.utf8) + [0xE9] + Array(after.utf8)) }
    }

    @Test("every key is sent once, in the order of the IDs")
    func order() throws {
        let hashes = (0..<100).map { number in
            let key = Array("key \(number)".utf8)
            return APIKeyHash(ofKey: key.span)
        }
        let text = "sha256,subject\n" + hashes.map { "\($0.text),a\n" }.joined()
        #expect(try Self.keys(Array(text.utf8)).map(\.hash.tokenID) == hashes.map(\.tokenID).sorted())
    }

    @Test("rows and characters that span two pieces of a long file stay whole")
    func pieces() throws {
        let text =
            "sha256,subject\r\n"
            + (0..<2_000).map { "\(Hex.encode(SHA256.hash(Array("\($0)".utf8)))),\"🔑🔑,\($0)\"\r\n" }.joined()
        for bytes in [Array(text.utf8), ("\u{FEFF}" + text).utf16.flatMap { [UInt8($0 >> 8), UInt8($0 & 0xFF)] }] {
            #expect(Set(try Self.keys(bytes).map(\.subject)) == Set((0..<2_000).map { "🔑🔑,\($0)" }))
        }
        var file = APIKeyFile(secondsMax: 0, now: Self.now)
        #expect(throws: APIKeyFile.Flaw.self) { try file.read(Array(repeating: 0, count: 1 << 17)) }
    }

    @Test("a file in UTF-16 is refused beyond its size limit")
    func largeUTF16() throws {
        var file = APIKeyFile(secondsMax: 0, now: Self.now)
        try file.read([0xFF, 0xFE])
        let flaw = #expect(throws: APIKeyFile.Flaw.self) {
            try file.read(Array(repeating: 0, count: APIKeyFile.utf16BytesMax))
        }
        #expect(flaw?.message.contains("too large") == true)
    }

    @Test("a subject in a legacy encoding is an error, because it would become another subject")
    func encoding() {
        #expect(throws: APIKeyFile.Flaw.self) { try Self.keys(Array("sha256,subject\n\(Self.hex),Zo".utf8) + [0xEB]) }
        let line: [UInt8] = Array(#"{"sha256":"\#(Self.hex)","subject":"Zo"#.utf8) + [0xEB] + Array(#""}"#.utf8)
        let unmarked: [UInt8] = "sha256,subject\n".utf8.flatMap { [$0, 0] }
        for bytes in [line, unmarked] {
            let flaw = #expect(throws: APIKeyFile.Flaw.self) { try Self.keys(bytes) }
            #expect(flaw?.message.contains("UTF-8") == true)
        }
    }

    @Test("api_key_seconds_max is the default lifetime and the limit")
    func lifetime() throws {
        #expect(
            try Self.keys(Array("sha256,subject\n\(Self.hex),a".utf8), secondsMax: 60).map(\.expiresAt) == [
                Self.now + 60
            ])
        let flaw = try Self.batches(Self.exports[0], secondsMax: 60).excessiveLifetime
        #expect(flaw?.line == 1 && flaw?.message.contains("api_key_seconds_max") == true)
        #expect(try Self.batches(Self.exports[0]).excessiveLifetime == nil)
    }

    @Test("PostgreSQL's infinity means no expiry", arguments: ["infinity", "Infinity"])
    func infinity(text: String) throws {
        let keys = try Self.keys(Array("sha256,subject,expires_at\n\(Self.hex),a,\(text)".utf8))
        #expect(keys.map(\.expiresAt) == [StoredAPIKey.neverExpiresAt])
    }

    @Test("a replacement character is accepted in a name, and in a subject only in JSON and with a warning")
    func damagedText() throws {
        #expect(try Self.batches("sha256,subject,name\n\(Self.hex),a,caf\u{FFFD}").possiblyDamagedLine == nil)
        let line = "{\"sha256\":\"\(Self.hex)\",\"subject\":\"caf\u{FFFD}\"}"
        #expect(try Self.batches(line).possiblyDamagedLine == 1)
        #expect(throws: APIKeyFile.Flaw.self) { try Self.batches("sha256,subject\n\(Self.hex),caf\u{FFFD}") }
    }

    @Test("the secrets of one key are in the same batch, wherever their lines are")
    func rotatedKeys() throws {
        func hash(_ text: String) -> APIKeyHash { APIKeyHash(ofKey: text.utf8.span) }
        var text = "sha256,subject,rotated_from\n"
        for generation in 0..<3 {
            for number in 0..<20 {
                let id = generation == 0 ? "" : hash("key \(number), 0").tokenID
                text += "\(hash("key \(number), \(generation)").text),\(number),\(id)\n"
            }
        }
        var batches = try Self.batches(text)
        #expect(batches.hasRotatedKeys)
        for _ in 0..<20 {
            let subjects = batches.next(countMax: 2, bytesMax: 1_000).map { $0["subject"]?.stringValue }
            #expect(subjects.count == 3 && Set(subjects).count == 1)
        }
    }

    @Test("a damaged file gives an error, or keys that the log accepts", arguments: 0..<UInt64(10))
    func damaged(seed: UInt64) throws {
        var random = SplitMix64(seed: seed)
        for text in Self.exports {
            for _ in 0..<60 {
                var bytes = Array(text.utf8)
                bytes[Int.random(in: bytes.indices, using: &random)] = UInt8.random(in: 0...255, using: &random)
                guard let keys = try? Self.keys(bytes) else { continue }
                for part in ImportAPIKeys.parts(of: keys) { try part.check() }
            }
        }
    }
}
