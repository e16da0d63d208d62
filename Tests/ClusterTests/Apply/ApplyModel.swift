import JOSE
import Notation
import Testing

/// Edits the files of two teams, changes the cluster by hand, and runs `apply`. It reads the results through the API.
///
/// 1. After a run that exits with 0, each resource in the files has the access that they describe.
/// 2. The drift check exits with 0 exactly if the cluster matches the files.
/// 3. Concurrent runs end as if one had followed the other.
/// 4. The plan names everything that is removed, and says truly whether that can be undone.
struct ApplyModel {
    enum Kind: String, CaseIterable { case client, role, rule }

    struct Resource: Hashable, CustomStringConvertible {
        let kind: Kind
        let name: String

        var description: String { kind == .rule ? "rule \(name)" : "\(kind) \"\(name)\"" }
    }

    /// The one scope of each resource.
    typealias Access = [Resource: String]

    private static let steps = 6
    private static let names = ["a1", "a2", "b1", "b2"]
    private static let scopes = ["orders:read", "orders:write", "stock:read"]

    private var random: SplitMix64
    private let member: Member
    private let issuerKey: String
    /// Version 0.8.0 reads only one file, so half of the seeds use one.
    private let hasTeamFiles: Bool
    private var files: Access = [:]
    private var versions = 0
    private var violations: [String] = []

    init(seed: UInt64, member: Member) async throws {
        random = SplitMix64(seed: seed)
        self.member = member
        hasTeamFiles = seed.isMultiple(of: 2)
        let certificate = try await member.callLocally("GET", "/1.0/cluster/authority").metadata["certificate"]
        issuerKey = try #require(certificate).encodedString
    }

    mutating func run() async throws -> [String] {
        for _ in 0..<6 { files = edited(files) }
        try await apply(prunes: true)
        for _ in 0..<Self.steps {
            switch Int.random(in: 0..<6, using: &random) {
            case 0, 1:
                files = edited(edited(files))
                try await apply(prunes: Bool.random(using: &random))
            case 2, 3: try await changeByHand()
            case 4: try await applyConcurrently()
            default: try await applyInterrupted()
            }
            try await checkDrift()
        }
        return violations
    }

    // MARK: Steps

    private mutating func pick<Value>(_ values: [Value]) -> Value {
        values[Int.random(in: values.indices, using: &random)]
    }

    private mutating func edited(_ access: Access) -> Access {
        var result = access
        let resource = Resource(kind: pick(Kind.allCases), name: pick(Self.names))
        let isRemoved = result[resource] != nil && Bool.random(using: &random)
        result[resource] = isRemoved ? nil : pick(Self.scopes)
        return result
    }

    private mutating func changeByHand() async throws {
        let resource = Resource(kind: pick(Kind.allCases), name: pick(Self.names))
        let scope = pick(Self.scopes)
        let exists = try await observed()[resource] != nil
        let command: String =
            switch (resource.kind, exists) {
            case (.client, true): "client edit NAME --scope \(scope)"
            case (.client, false): "client create NAME --scope \(scope) --audience api"
            case (.role, true): "role remove NAME"
            case (.role, false): "role create NAME --allow tokens --subject s --scope \(scope) --audience api"
            case (.rule, true): "issuer rule remove corp NAME"
            case (.rule, false): "issuer rule add corp --name NAME --match sub=NAME --scope \(scope) --audience api"
            }
        let result = try await member.operate(
            command.replacing("NAME", with: resource.name).split(separator: " ").map(String.init))
        try #require(result.exitCode == 0, "\(result.transcript)")
    }

    private mutating func apply(prunes: Bool) async throws {
        let before = try await observed()
        let result = try await member.operate(try arguments(for: files) + (prunes ? ["--prune", "--yes"] : []))
        guard result.exitCode == 0 else { return violations.append("1: a run on its own fails: \(result.transcript)") }
        let after = try await observed()
        let kept = before.filter { !prunes && $0.key.kind != .rule }
        let expected = files.merging(kept) { listed, _ in listed }
        if after != expected { violations.append("1: the cluster has \(after) instead of \(expected)") }

        let removed = before.keys.filter { after[$0] == nil }
        for resource in removed where !result.output.contains(resource.description) {
            violations.append("4: the plan does not name \(resource)")
        }
        let isPermanent = removed.contains { $0.kind != .rule }
        let plan = (result.output + result.errorOutput).lowercased()
        let endsSessions = before.contains { $0.key.kind == .rule && after[$0.key] != $0.value }
        if plan.contains("cannot be undone") != isPermanent
            || (!isPermanent && plan.contains("permanently ends") != endsSessions)
        {
            violations.append("4: the plan is wrong about what can be undone: \(plan)")
        }
    }

    /// A run that fails is repeated, as the manual says.
    private mutating func applyConcurrently() async throws {
        files = edited(edited(edited(files)))
        let contents = [files, Bool.random(using: &random) ? files : edited(edited(files))]
        var commands: [[String]] = []
        for content in contents { commands.append(try arguments(for: content) + ["--prune", "--yes"]) }
        let member = member
        let firstCommand = commands[0]
        async let first = member.operate(firstCommand)
        let second = try await member.operate(commands[1])
        for (command, result) in zip(commands, [try await first, second]) where result.exitCode != 0 {
            let repeated = try await member.operate(command)
            if repeated.exitCode != 0 { violations.append("3: a repeated run fails: \(repeated.transcript)") }
        }
        let after = try await observed()
        if !contents.contains(after) { violations.append("3: the cluster has \(after), which is none of \(contents)") }
    }

    private mutating func applyInterrupted() async throws {
        for _ in 0..<4 { files = edited(files) }
        let seconds = "0.0\(Int.random(in: 10..<70, using: &random))"
        _ = try await Command.run(
            "timeout",
            ["--foreground", "--signal=KILL", seconds, Binary.path] + arguments(for: files) + ["--prune", "--yes"],
            environment: ["CREDENCE_ADDRESS": "unix:\(member.socket)", "CREDENCE_TOKEN": nil])
        // The last request of the interrupted run may still be in progress. This write waits for it.
        _ = try await member.operate(
            "token", "create", "--name", "marker-\(versions)", "--subject", "s", "--scope", "a", "--audience", "api")
        try await checkDrift()
        try await apply(prunes: true)
    }

    private mutating func checkDrift() async throws {
        let prunes = Bool.random(using: &random)
        let isOrdered = try await hasOrderedRules()
        let matches = try await observed() == files && isOrdered
        let result = try await member.operate(
            try arguments(for: files) + ["--dry-run", "--exit-code"] + (prunes ? ["--prune"] : []))
        if result.exitCode != (matches ? 0 : 5) {
            violations.append("2: the drift check is wrong: \(result.transcript)")
        }
    }

    // MARK: Files and cluster

    /// Writes the files, and returns the command that applies them.
    private mutating func arguments(for access: Access) throws -> [String] {
        func list(_ kind: Kind, of team: String, _ fields: (String) -> String) -> String {
            let entries = access.filter { $0.key.kind == kind && $0.key.name.hasPrefix(team) }.sorted {
                $0.key.name < $1.key.name
            }
            return "["
                + entries.map {
                    "{name: \($0.key.name), scopes: ['\($0.value)'], audiences: [api]\(fields($0.key.name))}"
                }.joined(separator: ", ") + "]"
        }
        var arguments = ["apply"]
        for team in hasTeamFiles ? ["a", "b"] : [""] {
            var lines = [
                "clients: \(list(.client, of: team) { _ in "" })",
                "roles: \(list(.role, of: team) { _ in ", allow: [tokens], subjects: [s]" })",
            ]
            if team != "b" {
                let rules = list(.rule, of: "") { ", match: {sub: \($0)}" }
                lines.append(
                    "issuers: [{name: corp, issuer: 'https://corp.example', audiences: [api], keys: \(issuerKey), rules: \(rules)}]"
                )
            }
            versions += 1
            let path = "\(member.directory)/team-\(versions).yaml"
            try Files.write(lines.joined(separator: "\n"), to: path)
            arguments += ["-f", path]
        }
        return arguments
    }

    /// The order of rules matters, and the files sort them by name.
    private func hasOrderedRules() async throws -> Bool {
        let issuers = try await member.callLocally("GET", "/1.0/issuers").metadata.arrayValue
        let names = (issuers?.first?["rules"]?.arrayValue ?? []).compactMap { $0["name"]?.stringValue }
        return names == names.sorted()
    }

    private mutating func observed() async throws -> Access {
        var access: Access = [:]
        for (kind, path) in [(Kind.client, "/1.0/clients"), (.role, "/1.0/roles"), (.rule, "/1.0/issuers")] {
            let items = try #require(try await member.callLocally("GET", path).metadata.arrayValue)
            for item in kind == .rule ? items.flatMap({ $0["rules"]?.arrayValue ?? [] }) : items {
                let resource = Resource(kind: kind, name: item["name"]?.stringValue ?? "")
                let scopes = (item["scopes"]?.arrayValue ?? []).compactMap(\.stringValue).joined(separator: " ")
                if access.updateValue(scopes, forKey: resource) != nil {
                    violations.append("3: \(resource) exists twice")
                }
            }
        }
        return access
    }
}
