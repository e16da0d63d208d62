import ArgumentParser
import FoundationEssentials
import JOSE
import Testing

@testable import API
@testable import TrustStore
@testable import credence

/// `Tests/Released/41cbdf6` holds what the released program said of itself: its OpenAPI document, and its commands without the words.
@Suite("What programs and scripts rely on since 41cbdf6")
struct ReleasedInterfaceTests {
    private static func released(_ name: String) throws -> JSON {
        let file = URL(filePath: #filePath).deletingLastPathComponent().appending(
            path: "../../Released/41cbdf6/\(name)"
        ).standardized
        return try JSON(parsing: String(decoding: Data(contentsOf: file), as: UTF8.self))
    }

    private static let commands: JSON = {
        do {
            _ = try Credence.parseAsRoot(["--experimental-dump-help"])
        } catch {
            if let dump = try? JSON(parsing: Credence.fullMessage(for: error)) { return dump }
        }
        return .null
    }()

    @Test("every route, parameter, field, status and type of the API is still there, and nothing more is required")
    func interface() throws {
        let lost = InterfaceComparison.lost(from: try Self.released("openapi.json"), in: OpenAPIDocument.document)
        #expect(lost == [])
    }

    @Test("every command, option, value and default of the command line is still there, and nothing more must be given")
    func commandLine() throws {
        let lost = CommandComparison.lost(from: try Self.released("commands.json"), in: Self.commands)
        #expect(lost == [])
    }

    @Test("no command can be read in two ways, and one that could is named")
    func unambiguous() throws {
        #expect(CommandComparison.ambiguities(in: try #require(Self.commands["command"])) == [])
        let changed = Self.commands.encodedString.replacing(#""name":"audience""#, with: #""name":"scope""#)
        let found = CommandComparison.ambiguities(in: try #require(JSON(parsing: changed)["command"]))
        #expect(found.contains("create has --scope twice"))
    }

    @Test(
        "what is missing is named",
        arguments: [
            (#""/1.0/tokens/verify":"#, #""/1.0/tokens/check":"#, "POST /1.0/tokens/verify is gone"),
            (#""audience":{"type":"array""#, #""audiences":{"type":"array""#, "POST /1.0/tokens audience is gone"),
            (
                #""required":["subject","scopes"]"#, #""required":["subject","scopes","name"]"#,
                "POST /1.0/tokens name is required now"
            ),
            (#""429":"#, #""430":"#, "POST /1.0/tokens/verify answers no 429"),
            (
                #""x-credence-scope":"admin or unix-socket""#, #""x-credence-scope":"admin""#,
                "POST /1.0/tokens/explain needs another scope"
            ),
            (#""x-credence-scope":"read""#, #""x-credence-scope":"write""#, "GET /1.0/keys needs another scope"),
            (#""error_code":"#, #""code":"#, "Envelope error_code is gone"),
            (#""name":"limit""#, #""name":"count""#, "GET /1.0/tokens parameter limit is gone"),
        ])
    func interfaceLoss(text: String, other: String, loss: String) throws {
        let released = try Self.released("openapi.json")
        let changed = try JSON(parsing: released.encodedString.replacing(text, with: other))
        #expect(InterfaceComparison.lost(from: released, in: changed).contains(loss))
        #expect(InterfaceComparison.lost(from: released, in: released) == [])
    }

    @Test(
        "what is missing on the command line is named",
        arguments: [
            (#""commandName":"verify""#, #""commandName":"check""#, "credence token verify is gone"),
            (#""name":"audience""#, #""name":"for""#, "credence token create --audience is gone"),
            (#""isOptional":true"#, #""isOptional":false"#, "credence serve --listen must be given now"),
            (#""defaultValue":"#, #""formerDefault":"#, "credence snapshot restore --listen has another default"),
        ])
    func commandLoss(text: String, other: String, loss: String) throws {
        let released = try Self.released("commands.json")
        let changed = try JSON(parsing: released.encodedString.replacing(text, with: other))
        #expect(CommandComparison.lost(from: released, in: changed).contains(loss))
        #expect(CommandComparison.lost(from: released, in: released) == [])
    }

    @Test("a configuration with every option of then is read, and so is the same in the environment")
    func configuration() throws {
        let options = [
            "data": "/d", "name": "n", "listen": "127.0.0.1:1", "advertise": "a:1", "listen-loopback": "2",
            "encrypt-keystore": "false",
            "keystore-passphrase-file": "/p", "request-loops": "3", "log-format": "json", "log-level": "error",
            "log-keep": "4", "scrub-every": "5",
            "disk-reserve": "6", "audit-keep": "7d",
        ]
        let file = "/tmp/credence-test-\(UInt64.random(in: .min ... .max)).yaml"
        defer { TemporaryDirectory.remove(file) }
        try Data(options.map { "\($0.key): \"\($0.value)\"\n" }.joined().utf8).write(to: URL(filePath: file))
        let sources = try OptionSources(file: file) { _ in nil }
        let environment = Dictionary(
            uniqueKeysWithValues: options.map {
                ("CREDENCE_" + $0.key.uppercased().replacing("-", with: "_"), $0.value)
            })
        let variables = try OptionSources(file: nil) { environment[$0] }
        for (name, value) in options {
            #expect(try sources.value(name, nil) == value)
            #expect(try variables.value(name, nil) == value)
        }
    }

    @Test("exit codes, variables, and the settings of the cluster with their defaults are those of then")
    func surroundings() {
        #expect([ExitStatus.done, .refused, .usage, .unreachable, .tokenInvalid].map(\.rawValue) == [0, 1, 2, 3, 4])
        let variables = Set(Surroundings.variables.map(\.0))
        for name in ["ADDRESS", "TOKEN", "FINGERPRINT", "API_INFO", "REMOTE", "DATA", "KEYSTORE_PASSPHRASE"] {
            #expect(variables.contains("CREDENCE_\(name)"))
        }
        let settings: [String: JSON] = [
            "nbf_leeway_seconds": 5, "max_staleness_milliseconds": 5_000, "staleness_policy": "refuse",
            "join_token_seconds": 10_800, "add_token_seconds": 0,
            "token_seconds_default": 3_600, "token_seconds_max": 31_536_000, "key_rotation_seconds": 7_776_000,
            "voters_max": 3, "replace_after_seconds": 600,
        ]
        for (name, value) in settings {
            #expect(ClusterSetting(rawValue: name).map { ClusterSettings()[$0] } == value, "\(name)")
        }
    }
}
