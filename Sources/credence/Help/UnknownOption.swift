import Commands
import Notation

/// An option that a command does not have, and what the user may have meant.
///
/// ArgumentParser's own suggestion is the nearest option at any distance, which is often unrelated.
struct UnknownOption {
    /// As it was typed, without its value.
    let name: String
    let command: CommandDescription

    /// Nil if the command has all the options.
    init?(_ arguments: [String], root: CommandDescription = .root) {
        var rest: ArraySlice<String> = arguments.prefix { $0 != "--" }
        let command: CommandDescription = root.subcommand(consuming: &rest)
        while let word: String = rest.popFirst() {
            let isOption: Bool = word.hasPrefix("-") && word.dropFirst().first?.isNumber == false
            guard isOption else { continue }
            let name = String(word.prefix { $0 != "=" })
            guard let known: ArgumentDescription = command.argument(spelled: name) else {
                self.name = name
                self.command = command
                return
            }
            let takesNextWord: Bool = known.kind == .option && known.names.contains(word)
            if takesNextWord { rest = rest.dropFirst() }
        }
        return nil
    }

    var message: String {
        let opening: String = "Unknown option '\(Table.printable(name))'."
        let help: String = "See '\(command.line) --help' for the options."
        if let advice: String = OptionGuess.advice(for: name, of: command) { return "\(opening) \(advice)" }
        guard !suggestions.isEmpty else { return "\(opening) \(help)" }
        return "\(opening) Did you mean \(suggestions.map { "'\($0)'" }.joined(separator: " or "))?"
    }

    /// The options of the first kind of resemblance that has any.
    var suggestions: [String] {
        let word = String(name.drop { $0 == "-" })
        let options: [String] = command.arguments.filter { $0.kind != .positional }.map(\.name)
        let resemblances: [(String) -> Bool] = [
            { $0 == word },
            { OptionGuess.synonyms[$0]?.contains(word) ?? false },
            { word.count >= 3 && EditDistance.between(word, $0) <= max(1, word.count / 4) },
            { word.count >= 3 && $0.hasPrefix(word) || word.hasPrefix($0 + "-") || $0.hasSuffix("-" + word) },
        ]
        let found: [String] = resemblances.map { options.filter($0) }.first { !$0.isEmpty } ?? []
        return found.prefix(MistypedCommand.candidatesMax).map { "--" + $0 }
    }
}
