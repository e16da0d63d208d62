import ArgumentParser
import Notation

/// One command that a message suggests.
struct SuggestedCommand {
    private static let destinations: Set<Substring> = [
        "--remote", "--address", "--data", "--config", "--from-directory",
    ]

    /// They keep their quotes, so an operand never equals the name of an option.
    private var words: [Substring] = []

    /// Removes a command line from the start of a text, up to the first backtick that is not quoted.
    ///
    /// - Returns: The commands that `&&` joins.
    static func read(from text: inout Substring) -> [SuggestedCommand] {
        var commands: [SuggestedCommand] = [SuggestedCommand()]
        while true {
            let word: Substring = readWord(from: &text)
            if word == "&&" {
                commands.append(SuggestedCommand())
            } else {
                commands[commands.count - 1].words.append(word)
            }
            guard text.utf8.first == UInt8(ascii: " ") else { return commands }
            text = Substring(text.utf8.dropFirst())
        }
    }

    /// It reads bytes, because a combining character in a name must not hide the quote before it.
    private static func readWord(from text: inout Substring) -> Substring {
        var quote: UInt8?
        var isEscaped: Bool = false
        let word: Substring.UTF8View = text.utf8.prefix { byte in
            switch byte {
            case _ where isEscaped: isEscaped = false
            case quote: quote = nil
            case _ where quote != nil: break
            case UInt8(ascii: "\\"): isEscaped = true
            case UInt8(ascii: "'"), UInt8(ascii: "\""): quote = byte
            case UInt8(ascii: " "), UInt8(ascii: "`"): return false
            default: break
            }
            return true
        }
        text = Substring(text.utf8[word.endIndex...])
        return Substring(word)
    }

    /// The command line. The options follow the command's name, if it connects to a member and names no destination.
    func text(with options: [String], in root: any ParsableCommand.Type) -> String {
        var command: any ParsableCommand.Type = root
        var operands: ArraySlice<Substring> = words.dropFirst()
        while let word = operands.first,
            let subcommand = command.configuration.subcommands.first(where: { $0._commandName == word })
        {
            command = subcommand
            operands.removeFirst()
        }
        let verb = (command.configuration.defaultSubcommand ?? command) as? any Verb.Type
        let hasDestination: Bool = operands.prefix { $0 != "--" }.contains(where: Self.destinations.contains)
        var completed: [Substring] = words
        if words.first == "credence", verb?.hasConnectionOptions == true, !hasDestination {
            let added: [Substring] = options.map { Table.printable(ShellWord.quoted($0))[...] }
            completed.insert(contentsOf: added, at: operands.startIndex)
        }
        return completed.joined(separator: " ")
    }
}
