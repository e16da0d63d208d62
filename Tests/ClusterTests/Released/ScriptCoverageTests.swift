import JOSE
import TestTraits
import Testing

extension ClusterTests {
    @Suite("The commands that the compatibility script runs")
    struct ScriptCoverageTests {
        /// The commands that have no line in the script, each with the reason.
        private static let exemptions: [String: String] = [
            "credence login": "It needs an identity provider, and a user who signs in there."
        ]

        private let root: JSON

        init() throws {
            root = try #require(try Release.previous.document("commands.json")["command"])
        }

        @Test("every command of the previous release has a line in the script or an exemption, but not both")
        func coverage() throws {
            let used = try ScriptStep.all().flatMap { commands(in: $0.line) }
            let removed = try IntendedBreak.all().compactMap { $0.finding.wholeMatch(of: #/(.+) is gone/#)?.1 }
            let kept = Self.commands(below: root).filter { command in
                !removed.contains { "\(command) ".hasPrefix("\($0) ") }
            }
            let unused = Set(kept).subtracting(used)
            let missing = unused.subtracting(Self.exemptions.keys).sorted()
            let stale = Set(Self.exemptions.keys).subtracting(unused).sorted()
            #expect(missing == [], "Add a line for each of these commands to Tests/Released/script.txt.")
            #expect(stale == [], "Remove the exemptions of these commands.")
        }

        @Test(
            "a line counts for exactly the commands that it calls",
            arguments: [
                ("credence trust list-tokens --format csv", ["credence trust list-tokens"]),
                ("credence key delete unknown", ["credence key remove"]),
                ("credence revoke vpn", ["credence revoke credential"]),
                (#"credence cluster show "$(credence names members)""#, ["credence cluster show", "credence names"]),
                ("credence issuer add ci --audience credence --keys export", ["credence issuer add"]),
                ("echo token list", []),
            ])
        func recognition(line: String, expected: [String]) {
            #expect(commands(in: line) == expected)
        }

        /// The full names of the commands that have no subcommands.
        private static func commands(below command: JSON) -> [String] {
            let name = command["commandName"]?.stringValue ?? ""
            let subcommands = command["subcommands"]?.arrayValue ?? []
            return subcommands.isEmpty ? [name] : subcommands.flatMap(commands).map { "\(name) \($0)" }
        }

        private func commands(in line: String) -> [String] {
            let words = line.split { " ();".contains($0) }.map(String.init)
            return words.indices.filter { words[$0] == "credence" }.compactMap {
                Self.command(below: root, calledWith: words[($0 + 1)...])
            }
        }

        /// Returns nil if the words name only a group of commands.
        private static func command(below parent: JSON, calledWith words: ArraySlice<String>) -> String? {
            let name = parent["commandName"]?.stringValue ?? ""
            guard let subcommands = parent["subcommands"]?.arrayValue else { return name }
            let word = JSON.string(words.first ?? "")
            let named = subcommands.first {
                $0["commandName"] == word || $0["aliases"]?.arrayValue?.contains(word) == true
            }
            let chosen = named ?? subcommands.first { $0["commandName"] == parent["defaultSubcommand"] }
            return chosen.flatMap { command(below: $0, calledWith: words.dropFirst()) }.map { "\(name) \($0)" }
        }
    }
}
