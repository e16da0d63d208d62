import Crypto
import JOSE
import Notation
import Testing

@testable import Commands
@testable import credence

@Suite("The configuration file of export and apply")
struct ConfigurationFileTests {
    private static let sample: String = """
        version: 1
        settings:
          token_seconds_default: 10m
        roles:
          - name: shop
            allow: [tokens, revoke]
            subjects: shop/*
            audiences: [shop.example]
            expires_in_max: 30d
        issuers:
          - name: corp
            issuer: https://corp.example
            client_id: console
            rules:
              - name: staff
                match: {groups: [b, a], level: 007}
                scopes: [read]
        clients:
          - name: portal
            scopes: ["role:shop"]
        """

    private static func problems(_ text: String) -> [ConfigurationProblem] {
        do {
            _ = try ConfigurationReader.read(text)
            return []
        } catch {
            return error.all
        }
    }

    @Test("a surrogate pair is decoded in a JSON file without moving a line, and stays text in any other")
    func surrogatePairs() {
        let json = #"{"a": "\ud83d\uDE00!",\#n"b": "\\ud83d\\ude00\""}"#
        #expect(ConfigurationReader.withoutSurrogateEscapes(json) == #"{"a": "😀!",\#n"b": "\\ud83d\\ude00\""}"#)
        let yaml = #"{"a": '"\ud83d\ude00"'}"#
        #expect(ConfigurationReader.withoutSurrogateEscapes(yaml) == yaml)
    }

    @Test("a Markdown fence and a no-break space are named with their lines")
    func pasted() {
        let problems = ConfigurationReader.pastingProblems(
            in: "```yaml\r\nroles:\r\n\u{A0}- name: a\r\n```", named: "f")
        #expect(problems.map(\.line) == [1, 3])
    }

    @Test("values are read by their field's type, and omitted fields get their default")
    func reading() throws {
        let file: TrustConfiguration = try ConfigurationReader.read(Self.sample)
        #expect(file.settings == ["token_seconds_default": 600])
        #expect(file[.roles].first?.values["expires_in_max"] == 2_592_000)
        #expect(file[.roles].first?.texts("subjects") == ["shop/*"])
        let issuer: ConfigurationEntry = try #require(file[.issuers].first)
        #expect(issuer.texts("audiences") == ["console"] && issuer.values["refresh_seconds"] == 300)
        #expect(issuer.rules.first?["match"] == ["groups": ["a", "b"], "level": ["007"]])
        #expect(file.entries[.certificates] == nil)
    }

    @Test(
        "a mistake is reported with its line",
        arguments: [
            ("version: 1", "version: 3", 1, "version must be 2"),
            ("token_seconds_default", "token_second_default", 3, "did you mean token_seconds_default?"),
            ("10m", "soon", 3, "token_seconds_default"),
            ("[tokens, revoke]", "[tokens, everything]", 6, "allow"),
            ("[shop.example]", "[]", 8, "audiences"),
            ("    issuer: https://corp.example\n", "", 11, "needs the field issuer"),
            ("name: corp", "name: Corp!", 11, "lower-case"),
            ("client_id: console", "keys: nonsense", 13, "keys cannot be used"),
            ("client_id: console", "ca: -----BEGIN PRIVATE KEY-----", 13, "contains a private key"),
            ("{groups: [b, a], level: 007}", "{}", 16, "match"),
            ("scopes: [read]", "scopes: [two words]", 17, "scopes"),
            ("[b, a]", "{{ team }}", 16, "template variable"),
            ("client_id: console", "client_id: console\n    rules:\n  - name: other\n    issuer: b", 14, "write []"),
            ("[b, a]", "[b, ~]", 16, "has no value"),
            ("version: 1", "manages: [shop, corp]", 19, "matches no pattern"),
            ("name: portal", "name: portal\n    name: again", 20, "set twice"),
            ("name: portal", "name: portal\n    client_secret: x", 20, "unknown field"),
            ("name: portal", "name: [portal", 20, "expected"),
        ])
    func mistakes(original: String, replacement: String, line: Int, message: String) {
        let found: [ConfigurationProblem] = Self.problems(Self.sample.replacing(original, with: replacement))
        #expect(found.contains { $0.line == line && $0.message.contains(message) }, "\(found)")
    }

    @Test("one run reports every mistake, and an empty file or section is one")
    func severalMistakes() throws {
        #expect(Self.problems("roles:\nclients: 3\nissuer: []").map(\.line).sorted() == [1, 2, 3])
        #expect(Self.problems("# nothing\n").first?.message.contains("empty") == true)
        let twice: String = "roles:\n- {name: a, allow: audit}\n- {name: a, allow: backup}"
        #expect(ConfigurationRules.duplicates(in: try ConfigurationReader.read(twice)[.roles]).map(\.line) == [3])
    }

    @Test(
        "a field without a value is an error if its default can grant more",
        arguments: [
            "certificates: [{restricted: VALUE}]", "certificates: [{type: VALUE}]",
            "authorities: [{restricted: VALUE}]",
            "authorities: [{crl_url: VALUE}]", "authorities: [{crl_refresh_seconds: VALUE}]",
            "roles: [{expires_in_max: VALUE}]", "clients: [{audiences: VALUE}]", "issuers: [{keys: VALUE}]",
            "issuers: [{ca: VALUE}]", "issuers: [{keys_url: VALUE}]", "issuers: [{discovery_url: VALUE}]",
            "issuers: [{rules: [{projects: VALUE}]}]", "issuers: [{rules: [{audiences: VALUE}]}]",
            "issuers: [{rules: [{version: VALUE}]}]", "settings: {issuer: VALUE}",
        ])
    func blankValues(template: String) {
        for blank in ["", "~", "null", "''"] {
            let found: [ConfigurationProblem] = Self.problems(template.replacing("VALUE", with: blank))
            #expect(found.contains { $0.message.contains("has no value") }, "\(blank): \(found)")
            #expect(!found.contains { $0.message.hasSuffix("remove the line") }, "\(blank): \(found)")
        }
    }

    @Test("a field without a value gets its default if that grants nothing")
    func harmlessBlanks() {
        #expect(Self.problems("clients:\n- name: c\n  scopes: [a]\n  client_id:\n  exchange_from:\n").isEmpty)
    }

    @Test("a merge key adds the fields that the mapping and earlier merges do not set")
    func mergeKeys() throws {
        let text: String = """
            roles:
              - &a {name: a, allow: [audit], expires_in_max: 60}
              - &b {<<: *a, name: b, allow: [backup]}
              - {name: c, <<: [*b, *a]}
            """
        let roles: [ConfigurationEntry] = try ConfigurationReader.read(text)[.roles]
        #expect(roles.map(\.name) == ["a", "b", "c"] && roles.allSatisfy { $0.values["expires_in_max"] == 60 })
        #expect(roles.map { $0.texts("allow") } == [["audit"], ["backup"], ["backup"]])
        for (merge, message) in [("<<: 3", "NAME: VALUE"), ("<<: {nme: x}", "unknown field"), ("'<<': *a", "unknown")] {
            #expect(
                Self.problems(text + "\n  - {name: d, allow: audit, \(merge)}").first?.message.contains(message) == true
            )
        }
    }

    @Test("a key that begins with x- can hold anchors")
    func anchors() throws {
        let text: String = "x-common: &common {allow: [audit]}\nroles: [{name: a, <<: *common}]"
        #expect(try ConfigurationReader.read(text)[.roles].first?.texts("allow") == ["audit"])
    }

    @Test("an unquoted boolean in a condition may have capitals")
    func booleans() throws {
        let file = try ConfigurationReader.read(Self.sample.replacing("007", with: "[True, FALSE, 'True']"))
        #expect(file[.issuers].first?.rules.first?["match"]?["level"] == ["True", "false", "true"])
    }

    @Test("the limit on values is checked before the rest of the file is parsed")
    func valueLimit() {
        let error: ConfigurationProblems? = #expect(throws: ConfigurationProblems.self) {
            try ConfigurationReader.read("roles: [1, 2, 3, 4, *undefined]", valuesMax: 3)
        }
        #expect(error?.all.map(\.message) == ["the file has more than 3 values"])
    }

    @Test(
        "reading stops after too many problems",
        arguments: [("{", "unknown: 1,", "}"), ("roles: [", "1,", "]"), ("roles: [{name: a, allow: [", "[],", "]}]")])
    func problemLimit(start: String, mistake: String, end: String) {
        let countedMax: Int = ConfigurationProblems.countedMax
        let all: [ConfigurationProblem] = Self.problems(start + String(repeating: mistake, count: 2 * countedMax) + end)
        #expect(all.count == countedMax)
        let message: String = ConfigurationProblems(all: all).failure(in: "file", status: .usage).message
        #expect(message.hasSuffix("at least 950 more problems are not shown"))
    }

    @Test("merge keys cannot expand a file beyond the limit")
    func mergeLimit() {
        var text: String = "roles:\n- &r0 {name: a}\n"
        for level in 1...14 { text += "- &r\(level) {<<: [*r\(level - 1), *r\(level - 1), *r\(level - 1)]}\n" }
        let error: ConfigurationProblems? = #expect(throws: ConfigurationProblems.self) {
            try ConfigurationReader.read(text, valuesMax: 1_000)
        }
        #expect(error?.all.first?.message.contains("more than 1000 values") == true)
    }

    @Test("the value of a setting may have another letter case, except for the issuer URL")
    func letterCase() throws {
        let text: String = "settings: {staleness_policy: Serve, token_algorithm: eddsa, issuer: 'https://A.example'}"
        #expect(
            try ConfigurationReader.read(text).settings == [
                "staleness_policy": "serve", "token_algorithm": "EdDSA", "issuer": "https://A.example",
            ])
    }

    @Test("aliases cannot expand a file beyond the limit")
    func aliases() {
        var text: String = "issuers:\n- name: a\n  issuer: b\n  keys:\n    k0: &k0 [x, x]\n"
        for level in 1...24 { text += "    k\(level): &k\(level) [*k\(level - 1), *k\(level - 1), *k\(level - 1)]\n" }
        let error: ConfigurationProblems? = #expect(throws: ConfigurationProblems.self) {
            try ConfigurationReader.read(text, valuesMax: 1_000)
        }
        #expect(error?.all.first?.message.contains("more than 1000 values") == true)
    }

    @Test("any text survives export and apply, in YAML and in JSON", arguments: UInt64(0)..<20)
    func roundTrip(seed: UInt64) throws {
        var random = SplitMix64(seed: seed)
        let key: PrivateKey = try PrivateKey.generate(.p256)
        let template = CertificateTemplate(
            commonName: "CA", notBeforeAt: 1_700_000_000, notAfterAt: 4_000_000_000, isAuthority: true, usages: [])
        let pem: JSON = .string(try Certificate.issue(template, publicKey: key.publicKey, issuer: nil, key: key).pem)
        let rule: JSON = [
            "name": "1", "match": ["sub": .strings([random.text(), random.text()])], "scopes": ["a:b"], "version": 1,
        ]
        var original = TrustConfiguration()
        original.entries[.clients] = (0..<5).map { _ in
            ConfigurationEntry(.clients, ["name": .string(random.text()), "scopes": ["read"]])
        }
        original.entries[.authorities] = [
            ConfigurationEntry(.authorities, ["name": "ca", "description": .string(random.text()), "certificate": pem])
        ]
        original.entries[.issuers] = [
            ConfigurationEntry(
                .issuers,
                [
                    "name": "on", "issuer": "https://a", "audiences": [.string(random.text())], "ca": pem,
                    "rules": [rule],
                ])
        ]
        for text in [ConfigurationText.yaml(original), ConfigurationText.json(original).encodedString] {
            #expect(
                ConfigurationText.json(try ConfigurationReader.read(text)) == ConfigurationText.json(original),
                "\(text)")
        }
    }

    @Test("a damaged file is read or rejected with a line of the file", arguments: UInt64(0)..<10)
    func damage(seed: UInt64) {
        var random = SplitMix64(seed: seed)
        for _ in 0..<30 {
            var bytes: [UInt8] = Array(Self.sample.utf8)
            let start: Int = Int.random(in: bytes.indices, using: &random)
            let end: Int = min(bytes.count, start + Int.random(in: 0...12, using: &random))
            bytes.replaceSubrange(start..<end, with: random.text().utf8)
            for problem in Self.problems(String(decoding: bytes, as: UTF8.self)) {
                #expect((1...21).contains(problem.line) && !problem.message.isEmpty, "\(problem)")
            }
        }
    }
}

extension SplitMix64 {
    fileprivate mutating func text() -> String {
        let pieces: [String] = [
            "a", "no", "null", "~", "007", ": ", " #", "\"", "'", "\\", "[", "{", ",", "*", "&", "-", "|", "é", "日本",
            "😀",
        ]
        return (0..<Int.random(in: 1...4, using: &self)).compactMap { _ in pieces.randomElement(using: &self) }.joined()
    }
}
