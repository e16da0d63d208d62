import ArgumentParser
import Testing

@testable import Commands
@testable import credence

@Suite("Help text")
struct HelpTests {
    /// The help screen that `credence ... --help` prints for a command.
    private static func help(of command: CommandDescription) -> String {
        do {
            var parsed: any ParsableCommand = try Credence.parseAsRoot(Array(command.path.dropFirst()) + ["--help"])
            try parsed.run()
            return ""
        } catch {
            return HelpLayout.arranged(Credence.fullMessage(for: error))
        }
    }

    /// The command lines in the example section of a command's help, with continuation lines joined.
    private static func examples(of command: CommandDescription) -> [String] {
        command.discussion.split(separator: "\n\n").filter { $0.hasPrefix("Example") }.flatMap { block -> [String] in
            String(block).replacing("\\\n", with: " ").split(separator: "\n").dropFirst().map(String.init)
        }
    }

    /// Splits a line at spaces that are not inside single quotes.
    private static func words(of line: String) -> [String] {
        line.split(separator: "'", omittingEmptySubsequences: false).enumerated().flatMap { index, part -> [String] in
            index.isMultiple(of: 2) ? part.split(separator: " ").map(String.init) : [String(part)]
        }
    }

    @Test("connection options are listed only in their help topic, which each command names")
    func connectionTopic() throws {
        let commands: [CommandDescription] = CommandDescription.root.verbs.filter(\.isConnecting)
        #expect(commands.count > 50)
        for command in commands {
            let help: String = Self.help(of: command)
            #expect(help.contains("\nOPTIONS:\n") && !help.contains("--ca <ca>"), "\(help)")
            #expect(help.contains("credence help connection"), "\(help)")
        }
        let topic = try #require(HelpLayout.topic(["help", "connection"]))
        for name in ArgumentDescription.connection {
            #expect(topic.contains(name == "format" ? "\n  -o, --format, --output <" : "\n  --\(name) <"), "\(topic)")
        }
    }

    @Test("every command of credence and credence cluster is in a group, and only `help all` describes the rare ones")
    func groups() throws {
        let cluster = try #require(CommandDescription.root.subcommands.first { $0.name == "cluster" })
        for command in [.root, cluster] { #expect(!Self.help(of: command).contains("SUBCOMMANDS")) }
        let short = Self.help(of: .root)
        let all = try #require(HelpLayout.topic(["help", "all"]))
        #expect(short.contains("GET STARTED:\n  init ") && short.contains(", auth,") && !short.contains("Filecoin"))
        for command in CommandDescription.root.subcommands { #expect(all.contains("\n  \(command.name)")) }
    }

    @Test("the first example starts a development server")
    func firstExample() {
        #expect(Self.examples(of: .root).first.map(Self.words) == ["credence", "serve", "--dev"])
    }

    @Test("the examples of tokens and roles use the subject, scopes and audience of the manual")
    func runningExample() {
        let prefixes = ["--subject": "customer/", "--scope": "orders:", "--audience": "api.example"]
        let nouns = CommandDescription.root.subcommands.filter { ["token", "role"].contains($0.name) }
        for line in ([.root] + nouns.flatMap(\.verbs)).flatMap(Self.examples) {
            let words = Self.words(of: line)
            for (option, value) in zip(words, words.dropFirst()) {
                #expect(value.hasPrefix(prefixes[option] ?? ""), "\(line)")
            }
        }
    }

    @Test("every example parses as a command")
    func examplesParse() throws {
        let root: CommandDescription = .root
        for line in ([root] + root.verbs).flatMap(Self.examples) {
            let words: [String] = Array(Self.words(of: line).prefix { $0 != ">" && $0 != "<" })
            let command: any ParsableCommand = try Credence.parseAsRoot(Array(words.dropFirst()))
            #expect(words.first == "credence" && command is any Verb, "\(line)")
        }
    }

    @Test(
        "common commands show an example",
        arguments: [
            "init", "serve", "token create", "token verify", "token edit", "cluster add", "trust issue", "issuer add",
            "client create", "snapshot save", "remote add", "login", "doctor",
        ])
    func commonCommandHasExample(name: String) throws {
        let line: String = "credence \(name)"
        let command: CommandDescription = try #require(CommandDescription.root.verbs.first { $0.line == line })
        #expect(Self.examples(of: command).contains { $0.contains(line) })
    }
}
