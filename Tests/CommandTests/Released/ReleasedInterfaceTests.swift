import ArgumentParser
import FoundationEssentials
import JOSE
import TestTraits
import Testing

@testable import API
@testable import Commands
@testable import TrustStore
@testable import credence

@Suite("Interfaces of the previous release")
struct ReleasedInterfaceTests {
    private let release: String
    private let breaks: [IntendedBreak]

    init() throws {
        release = try #require(try Self.fixture("releases.json").arrayValue?.last?["commit"]?.stringValue)
        breaks = try IntendedBreak.all()
    }

    private static func fixture(_ path: String) throws -> JSON {
        let file = URL(filePath: #filePath).deletingLastPathComponent().appending(path: "../../Released/\(path)")
            .standardized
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

    @Test(
        "every released route, parameter, field, status and type still exists, and nothing new is required")
    func interface() throws {
        let lost = InterfaceComparison.lost(
            from: try Self.fixture("\(release)/openapi.json"), in: OpenAPIDocument.document)
        #expect(breaks.mismatches(with: lost, in: .api) == [])
    }

    @Test(
        "every released command, option, value and default still exists, and nothing new is required")
    func commandLine() throws {
        let lost = CommandComparison.lost(from: try Self.fixture("\(release)/commands.json"), in: Self.commands)
        #expect(breaks.mismatches(with: lost, in: .cli) == [])
    }

    @Test("no command is ambiguous, and the check reports one that is")
    func unambiguous() throws {
        #expect(CommandComparison.ambiguities(in: try #require(Self.commands["command"])) == [])
        let changed = Self.commands.encodedString.replacing(#""name":"audience""#, with: #""name":"scope""#)
        let found = CommandComparison.ambiguities(in: try #require(JSON(parsing: changed)["command"]))
        #expect(found.contains("create has --scope twice"))
    }

    @Test(
        "a breaking change to the API is reported",
        arguments: [
            (#""/1.0/tokens/verify":"#, #""/1.0/tokens/check":"#, "POST /1.0/tokens/verify is gone"),
            (#""audience":{"#, #""audiences":{"#, "POST /1.0/tokens audience is gone"),
            (
                #""required":["subject","scopes"]"#, #""required":["subject","scopes","name"]"#,
                "POST /1.0/tokens name is required now"
            ),
            (#""429":"#, #""430":"#, "POST /1.0/tokens/verify answers no 429"),
            (
                #""x-credence-scope":"admin or unix-socket""#, #""x-credence-scope":"admin""#,
                "POST /1.0/certificates/explain needs another scope"
            ),
            (#""x-credence-scope":"read""#, #""x-credence-scope":"write""#, "GET /1.0/keys needs another scope"),
            (#""error_code":"#, #""code":"#, "Envelope error_code is gone"),
            (#""name":"limit""#, #""name":"count""#, "GET /1.0/tokens parameter limit is gone"),
        ])
    func interfaceLoss(text: String, other: String, loss: String) throws {
        let released = try Self.fixture("\(release)/openapi.json")
        let changed = try JSON(parsing: released.encodedString.replacing(text, with: other))
        #expect(InterfaceComparison.lost(from: released, in: changed).contains(loss))
        #expect(InterfaceComparison.lost(from: released, in: released) == [])
    }

    @Test(
        "a breaking change to a result is reported",
        arguments: [
            (#""revoked":{"type":"boolean"}"#, #""ended":{"type":"boolean"}"#, "Token revoked is gone"),
            (
                #""revoked":{"type":"boolean"}"#, #""revoked":{"type":["boolean","null"]}"#,
                "Token revoked has another type"
            ),
            (#""required":["token","id","#, #""required":["id","#, "IssuedToken token may be absent now"),
            ("schemas/IssuedTokenResponse", "schemas/TokenResponse", "POST /1.0/tokens 201 metadata token is gone"),
        ])
    func resultLoss(text: String, other: String, loss: String) throws {
        let current: JSON = OpenAPIDocument.document
        let changed = try JSON(parsing: current.encodedString.replacing(text, with: other))
        #expect(InterfaceComparison.lost(from: current, in: changed).contains(loss))
    }

    @Test(
        "a breaking change to the command line is reported",
        arguments: [
            (#""commandName":"verify""#, #""commandName":"check""#, "credence token verify is gone"),
            (#""name":"audience""#, #""name":"for""#, "credence token create --audience is gone"),
            (#""isOptional":true"#, #""isOptional":false"#, "credence serve --listen must be given now"),
            (#""defaultValue":"#, #""formerDefault":"#, "credence snapshot restore --listen has another default"),
        ])
    func commandLoss(text: String, other: String, loss: String) throws {
        let released = try Self.fixture("\(release)/commands.json")
        let changed = try JSON(parsing: released.encodedString.replacing(text, with: other))
        #expect(CommandComparison.lost(from: released, in: changed).contains(loss))
        #expect(CommandComparison.lost(from: released, in: released) == [])
    }

    @Test("every released option is read from a file and from the environment")
    func configuration() throws {
        let members = try #require(try Self.fixture("\(release)/configuration.json")["options"]?.objectValue).members
        let options = Dictionary(uniqueKeysWithValues: members.map { ($0.name, $0.value.stringValue ?? "") })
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

    @Test(
        "exit codes, environment variables, and cluster settings and their defaults are unchanged")
    func surroundings() throws {
        let released = try Self.fixture("\(release)/configuration.json")
        #expect([ExitStatus.done, .refused, .usage, .unreachable, .tokenInvalid].map(\.rawValue) == [0, 1, 2, 3, 4])
        let variables = Set(Surroundings.variables.map(\.0))
        let lostVariables = try #require(released["variables"]?.arrayValue).compactMap(\.stringValue)
            .filter { !variables.contains($0) }
        var lost = lostVariables.map { "\($0) is gone" }
        for (name, value) in try #require(released["setting_defaults"]?.objectValue).members.map({ ($0.name, $0.value) }
        ) {
            let setting = ClusterSetting.current.first { $0.rawValue == name }
            guard setting.map({ ClusterSettings()[$0] }) != value else { continue }
            lost.append(setting == nil ? "\(name) is gone" : "\(name) has another default")
        }
        #expect(breaks.mismatches(with: lost, in: .configuration) == [])
    }
}
