import Notation
import Commands

/// Words that name no command, and the commands that may have been meant.
struct MistypedCommand: Equatable {
    /// The first that is not known, and what stands before it.
    let word: String
    let parent: String
    /// Whole commands, the likeliest first.
    let candidates: [String]

    static let candidatesMax = 3

    /// Nil when the words do lead to a command, or stop at a noun: then something else is wrong.
    init?(_ arguments: [String], root: CommandDescription = .root) {
        var rest = arguments[...]
        var parent = root
        while let word = rest.first, !word.hasPrefix("-") {
            rest.removeFirst()
            if word == "help", parent.path == root.path { return nil }
            if let next = parent.subcommands.first(where: { $0.name == word }) {
                parent = next
                if next.subcommands.isEmpty { return nil }
                continue
            }
            if parent.hasDefaultSubcommand { return nil }
            self.word = word
            self.parent = parent.line
            let isNounOrVerb = parent.path.count <= 2
            let guessed = isNounOrVerb ? CommandGuess.commands(for: Array(arguments.prefix { !$0.hasPrefix("-") }), root: root) : []
            candidates = !guessed.isEmpty ? guessed : Self.candidates(for: word, followedBy: rest.first { !$0.hasPrefix("-") }, below: parent, root: root)
            return
        }
        return nil
    }

    private static func candidates(
        for word: String, followedBy next: String?, below parent: CommandDescription, root: CommandDescription
    ) -> [String] {
        var found: [(distance: Int, line: String)] = []
        for command in parent.subcommands {
            let distance = EditDistance.between(word, command.name)
            guard distance <= EditDistance.tolerated(word) || (word.count >= 2 && command.name.hasPrefix(word)) else { continue }
            // What follows a mistyped noun is its verb, if it has such a one; the words may also just stand the wrong way round.
            let verb = next.flatMap { next in
                command.subcommands.filter { EditDistance.between(next, $0.name) <= EditDistance.tolerated(next) }
                    .min { EditDistance.between(next, $0.name) < EditDistance.between(next, $1.name) }
            }
            found.append((distance, (verb ?? command).line))
        }
        if parent.path == root.path {
            for noun in root.subcommands {
                for verb in noun.subcommands where verb.name == word { found.append((next == noun.name ? -1 : 3, verb.line)) }
            }
        } else if let noun = root.subcommands.first(where: { $0.name == word }), noun.subcommands.contains(where: { $0.name == parent.name }) {
            found.append((0, "\(noun.line) \(parent.name)"))
        }
        var lines: [String] = []
        for (_, line) in found.sorted(by: { ($0.distance, $0.line) < ($1.distance, $1.line) }) where !lines.contains(line) { lines.append(line) }
        return Array(lines.prefix(candidatesMax))
    }

    var message: String {
        let what = "unknown command \"\(parent) \(Table.printable(word))\""
        guard let last = candidates.last else { return "\(what); run `\(parent) --help` to list the commands" }
        let quoted = candidates.map { "`\($0)`" }
        return "\(what); did you mean " + (quoted.count == 1 ? "`\(last)`" : quoted.dropLast().joined(separator: ", ") + " or `\(last)`") + "?"
    }
}
