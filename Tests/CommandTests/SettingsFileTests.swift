import API
import ArgumentParser
import FoundationEssentials
import JOSE
import Logging
import Testing
import TrustStore

@testable import Commands
@testable import credence

@Suite("The file of options")
struct SettingsFileTests {
    private static let names = OptionSources.names + ["join"]

    private static func parse(_ text: String) throws -> JSONObject { try SettingsFile.parse(text, names: names) }

    @Test("YAML as people write it, and JSON")
    func parses() throws {
        let text = """
            # a comment
            listen: "[::]:8443"   # behind a value
            name: m1

            advertise: [10.0.0.1:8443, "b#c:1",'d''e']
            request-loops: 3
            encrypt-keystore: false
            data: /var/lib/credence#not-a-comment
            log-level: "a \\"quote\\" # inside"
            join: ~
            """
        #expect(try Self.parse(text) == [
            "listen": "[::]:8443", "name": "m1", "advertise": ["10.0.0.1:8443", "b#c:1", "d'e"], "request-loops": "3", "encrypt-keystore": false,
            "data": "/var/lib/credence#not-a-comment", "log-level": "a \"quote\" # inside", "join": .null,
        ])
        #expect(try Self.parse(" \n {\"name\": \"m1\"}") == ["name": "m1"])
        for nothing in ["", "# only this\n", "---\n", "\r\n"] { #expect(try Self.parse(nothing).isEmpty, "\(nothing)") }
        #expect(try Self.parse("name:").names == ["name"] && Self.parse("peer: []\r\n") == ["peer": .array([])])
    }

    @Test("the same options in other ways of writing them", arguments: [
        "---\nname: m1\npeer:\n  - a:1\n  - b:1\n", "name: 'm1'\npeer:\n- a:1\n- b:1\n...\n", "name: &n m1\npeer: [a:1, b:1]\n", "  name: m1\n  peer: [ a:1 , b:1 ]",
        "{name: m1, peer: [a:1, b:1]}", "%YAML 1.2\n---\nname: !!str m1\npeer:\n    - \"a:1\"   # one\n\n    - b:1", "name: >\n  m1\npeer: [a:1,\n  b:1]", "\u{FEFF}name: m1\r\npeer: [a:1, b:1]\r\n",
        "name:\u{A0}m1\npeer:\n\u{A0}\u{A0}- a:1\n\u{A0}\u{A0}- b:1",
    ])
    func ways(text: String) throws {
        #expect(try Self.parse(text) == ["name": "m1", "peer": ["a:1", "b:1"]])
    }

    @Test("what cannot be meant is refused where it stands, with what to write", arguments: [
        ("listen: [::]:8443", 2, "put quotes around"), ("name: m1\n log-level: info", 3, ""), ("name m1", 2, "NAME: VALUE"), ("name: {a: b}", 2, "string or a list"),
        ("peer: [[a]]", 2, "list of strings"), ("name: \"m1", 2, ""), ("name: *x", 2, "alias"), ("name: a\nname: b", 2, "twice, here and on line 3"), ("- name", 2, "NAME: VALUE"),
        ("loglevel: debug", 2, "did you mean log-level?"), ("\nlog_level: debug", 3, "did you mean log-level?"), ("name: m1\nxyz: 1", 3, "the options are data, name"),
        ("name: “m1”", 2, "typographic"), ("name: m\u{FFFD}", 2, "UTF-8"), ("name:\n  first: m1", 3, "string or a list"),
    ])
    func refuses(text: String, line: Int, word: String) throws {
        let error = #expect(throws: SettingsFile.Failure.self, "\(text)") { try Self.parse("# first\n" + text) }
        #expect(error?.line == line && error?.description.contains(word) == true, "\(text): \(String(describing: error))")
    }

    @Test("a name twice is refused in JSON too")
    func twice() {
        #expect(throws: (any Error).self) { try Self.parse(#"{"name":"b","name":"c"}"#) }
    }

    @Test("words that have one meaning may be written large or small")
    func capitals() throws {
        let path = "/tmp/credence-config-\(UInt64.random(in: 0 ... .max)).yaml"
        defer { TemporaryDirectory.remove(path) }
        try Data("log-level: Info \nlog-format: JSON\nencrypt-keystore: No\nhold-feature-level: TRUE\nscrub-every: 6 hours\naudit-keep: 4 weeks\nadvertise:\n  - a:1\n  - b:1\n".utf8).write(to: URL(filePath: path))
        let settings = try ServeSettings(try #require(try Credence.parseAsRoot(["serve", "--config", path]) as? Serve))
        #expect(settings.logLevel == .info && settings.logFormat == .json && !settings.encryptsKeystore && settings.holdsFeatureLevel)
        #expect(settings.scrubSeconds == 21_600 && settings.auditRetention == .seconds(28 * 86_400) && settings.advertise == ["a:1", "b:1"])
    }

    @Test("a value that does not do is named by its place in the file, unless a flag gave it")
    func places() throws {
        let path = "/tmp/credence-config-\(UInt64.random(in: 0 ... .max)).yaml"
        defer { TemporaryDirectory.remove(path) }
        try Data("name: m1\nlog-level:   loud\n".utf8).write(to: URL(filePath: path))
        func failure(_ flags: [String]) throws -> CommandFailure? {
            let serve = try #require(try Credence.parseAsRoot(["serve", "--config", path] + flags) as? Serve)
            do throws(CommandFailure) { _ = try ServeSettings(serve) } catch { return error }
            return nil
        }
        #expect(try failure([])?.message.hasPrefix("--config \(path): line 2, column 14: log-level must be one of trace,") == true)
        #expect(try failure(["--log-level", "quiet"])?.message.hasPrefix("--log-level must be one of") == true)
        #expect(try failure(["--log-level", "info"]) == nil)
    }

    @Test("flag, file and environment, in this order")
    func order() throws {
        let path = "/tmp/credence-config-\(UInt64.random(in: 0 ... .max)).yaml"
        defer { TemporaryDirectory.remove(path) }
        try Data("log-level: debug\nlog-keep: 5\n".utf8).write(to: URL(filePath: path))
        let sources = try OptionSources(file: path) { ["CREDENCE_LOG_LEVEL": "error", "CREDENCE_SCRUB_EVERY": "9"][$0] }
        #expect(try sources.value("log-level", "trace") == "trace" && sources.value("log-level", nil) == "debug")
        #expect(try sources.value("log-keep", nil) == "5" && sources.value("scrub-every", nil) == "9" && sources.value("name", nil) == nil)
    }

    @Test("the file that packages install parses, and so does each option that it only mentions; all options are in it")
    func shipped() throws {
        let path = URL(filePath: #filePath).deletingLastPathComponent().appending(path: "../../cluster/systemd/credence.yaml").standardized.path
        let text = try String(decoding: Data(contentsOf: URL(filePath: path)), as: UTF8.self)
        #expect(try Self.parse(text) == ["data": "/var/lib/credence"])
        // `# name: value`, without a capital at its start, is an option that is switched off.
        let mentioned = text.split(separator: "\n").filter { $0.hasPrefix("# ") && $0.dropFirst(2).prefix { $0.isLowercase || $0 == "-" }.count > 2 }
            .map { $0.dropFirst(2) }.filter { $0.drop { $0.isLowercase || $0 == "-" }.first == ":" }
        let whole = try Self.parse((mentioned + ["data: /var/lib/credence"]).joined(separator: "\n"))
        #expect(Set(whole.names) == Set(OptionSources.names))
        let everything = "/tmp/credence-config-\(UInt64.random(in: 0 ... .max)).yaml"
        defer { TemporaryDirectory.remove(everything) }
        try Data((mentioned + ["data: /var/lib/credence"]).joined(separator: "\n").utf8).write(to: URL(filePath: everything))
        let serve = try #require(try Credence.parseAsRoot(["serve", "--config", everything]) as? Serve)
        let settings = try ServeSettings(serve)
        #expect(settings.listen == "[::]:8443" && settings.encryptsKeystore && settings.logKeptEntries == 16_384)
    }

    @Test("every option of the file is one of serve's, and every option of serve that describes the member is in the file")
    func namesAgree() throws {
        let serve = try #require(CommandDescription.root.subcommands.first { $0.name == "serve" })
        let once: Set = ["join", "save-token", "exit-after-init", "config", "dev", "format"]
        #expect(Set(serve.ownArguments.map(\.name)).subtracting(once) == Set(OptionSources.names))
    }
}
