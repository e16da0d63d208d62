import ArgumentParser
import Commands

/// Rewrites the spellings that users know from other tools. The help does not list them.
enum Spelling {
    /// A command that has one verb of a group also accepts the others.
    private static let synonyms: [Set<String>] = [["add", "create"], ["remove", "delete", "rm"], ["list", "ls"]]
    /// The verbs of `cluster` that etcd has under `member`.
    private static let memberVerbs: Set<String> = [
        "add", "create", "list", "ls", "show", "remove", "delete", "rm", "rename",
    ]

    /// Returns the arguments with the command's own name first, followed by any connection options that preceded it.
    static func canonical(_ arguments: [String]) -> [String] {
        if arguments.first == "help" { return ["help"] + rewritten(arguments.dropFirst()) }
        return rewritten(arguments[...])
    }

    private static func rewritten(_ arguments: ArraySlice<String>) -> [String] {
        var rest: ArraySlice<String> = arguments
        var command: CommandConfiguration = Credence.configuration
        var words: [String] = []
        var options: [String] = []
        while !command.subcommands.isEmpty, let word: String = rest.first {
            if word.hasPrefix("-") {
                guard let count: Int = length(ofConnectionOption: word) else { break }
                options += rest.prefix(count)
                rest = rest.dropFirst(count)
                continue
            }
            rest.removeFirst()
            if words == ["member"], memberVerbs.contains(word) {
                words = ["cluster"]
                command = CommandList.cluster.configuration
            }
            let next: (any ParsableCommand.Type)? = subcommand(word, of: command)
            words.append(next?._commandName ?? word)
            guard let next else { break }
            command = next.configuration
        }
        return words + options + rest
    }

    /// The number of arguments that the option and its value take. Nil for any other option.
    private static func length(ofConnectionOption word: String) -> Int? {
        let name = String(word.prefix { $0 != "=" })
        let isJoinedFormat: Bool = name.hasPrefix("-o") && OutputFormat(rawValue: String(name.dropFirst(2))) != nil
        if isJoinedFormat { return 1 }
        let isLong: Bool = name.hasPrefix("--") && ArgumentDescription.connection.contains(String(name.dropFirst(2)))
        guard isLong || name == "-o" || name == "--output" else { return nil }
        return word.contains("=") ? 1 : 2
    }

    private static func subcommand(_ word: String, of command: CommandConfiguration) -> (any ParsableCommand.Type)? {
        let all: [any ParsableCommand.Type] = command.subcommands
        if let exact = all.first(where: { $0._commandName == word || $0.configuration.aliases.contains(word) }) {
            return exact
        }
        // Any other word is an argument of the default subcommand.
        guard command.defaultSubcommand == nil, let group: Set<String> = synonyms.first(where: { $0.contains(word) })
        else { return nil }
        return all.first { group.contains($0._commandName) }
    }
}
