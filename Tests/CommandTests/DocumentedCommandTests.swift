import FoundationEssentials
import Testing

@Suite("Commands in the manual and the examples")
struct DocumentedCommandTests {
    private static let root = URL(filePath: #filePath).resolvingSymlinksInPath().deletingLastPathComponent().appending(
        path: "../.."
    ).standardized
        .path

    private func files(below directory: String) throws -> [String] {
        try FileManager.default.subpathsOfDirectory(atPath: "\(Self.root)/\(directory)").map { "\(directory)/\($0)" }
            .filter {
                (try? FileManager.default.attributesOfItem(atPath: "\(Self.root)/\($0)"))?[.type] as? FileAttributeType
                    == .typeRegular
            }
    }

    /// Returns the number of commands that were checked.
    private func check(_ paths: [String], find: (String) -> [DocumentedCommand]) throws -> Int {
        var count = 0
        for path in paths.sorted() {
            for command in find(
                try String(decoding: Data(contentsOf: URL(filePath: "\(Self.root)/\(path)")), as: UTF8.self))
            {
                count += 1
                if let problem = command.problem {
                    Issue.record(
                        "\(path):\(command.line): credence \(command.arguments.joined(separator: " ")): \(problem)")
                }
            }
        }
        print("Parsed \(count) commands in \(paths.count) files")
        return count
    }

    @Test("every command in the manual parses")
    func manual() throws {
        // The command reference is generated from the parser and contains synopses instead of commands.
        let pages = try files(below: "docs").filter { $0.hasSuffix(".md") && $0 != "docs/reference/commands.md" }
        let count = try check(
            pages + ["README.md", "CONTRIBUTING.md", "SECURITY.md", "CHANGELOG.md"],
            find: DocumentedCommand.all(inMarkdown:))
        #expect(count > 200)
    }

    @Test("every command in the example files and scripts parses")
    func examples() throws {
        let paths = try files(below: "cluster").filter {
            !$0.hasPrefix("cluster/run/") && !["cluster/passphrase", "cluster/cluster-secret"].contains($0)
                && !$0.hasSuffix(".swift")
        }
        #expect(try check(paths, find: DocumentedCommand.all(inExample:)) > 15)
    }

    @Test(
        "an invalid command is reported",
        arguments: [
            "    credence key show --algorithm ES256 > key.pem", "Run `credence key show`.",
            "Run `credence token create --no-such-option`.",
            "    credence token create --scope reports", "    credence token",
            "```sh\nT=\"$(credence tokn list)\"\n```",
            "```sh run m1\ncredence token list \\\n    --format colour\n```", "    docker exec m1 credence cluster lst",
        ])
    func invalid(markdown: String) {
        let problems = DocumentedCommand.all(inMarkdown: markdown).compactMap(\.problem)
        #expect(problems.count == 1)
    }

    @Test("commands are found in comments and code, and other uses of the name are ignored")
    func extraction() {
        let text = """
            # The credence user runs `credence doctor`.
            #   credence key export > key.pem
            ExecStart=/usr/bin/credence serve --config "a b" 2>&1 # comment
            useradd --gid credence --system credence
            source <(credence completion bash) && credence token verify "$(cat 'a)')" | jq .
            """
        let expected = [
            ["doctor"], ["key", "export"], ["serve", "--config", "a b"], ["completion", "bash"],
            ["token", "verify", ShellLexer.substitution],
        ]
        #expect(DocumentedCommand.all(inExample: text).map(\.arguments) == expected)
    }
}
