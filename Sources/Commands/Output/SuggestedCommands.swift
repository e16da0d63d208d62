package import ArgumentParser
import JOSE
import Synchronization

/// Keeps the commands that a command suggests in the cluster that it used. Revocation IDs, names and fingerprints are
/// often the same in two clusters, so a suggestion could otherwise succeed in the wrong one.
package enum SuggestedCommands {
    private static let program: String = "credence "
    private static let option: Mutex<String?> = Mutex(nil)
    private static let root: Mutex<(any ParsableCommand.Type)?> = Mutex(nil)
    private static let adviceFields: Set<String> = ["advice", "command", "message", "warnings"]
    /// A command with one of these has its destination.
    private static let destinations: [String] = [
        " --remote ", " --address ", " --data ", " --config ", " --from-directory ",
    ]

    package static func use(root command: any ParsableCommand.Type) { root.withLock { $0 = command } }

    /// - Parameter text: The result of `ConnectionChoice.optionToRepeat`.
    static func use(option text: String?) { option.withLock { $0 = text } }

    static func printable(_ command: String) -> String {
        Table.printable(option.withLock { $0 }.map { adding($0, to: command) } ?? command)
    }

    /// Completes the commands in a message, which may come from a member.
    static func completed(in message: String) -> String {
        guard let option: String = option.withLock({ $0 }), let root = root.withLock({ $0 }) else { return message }
        return adding(Table.printable(option), toCommandsIn: message, of: root)
    }

    /// Completes the commands in those fields of a response that have advice.
    static func completed(in response: JSON, isAdvice: Bool = false) -> JSON {
        switch response {
        case .string(let text) where isAdvice: return .string(completed(in: text))
        case .array(let elements): return .array(elements.map { completed(in: $0, isAdvice: isAdvice) })
        case .object(var object):
            for field in object.members {
                object[field.name] = completed(in: field.value, isAdvice: adviceFields.contains(field.name))
            }
            return .object(object)
        default: return response
        }
    }

    /// Puts the option directly after the name of each command that connects to a member.
    package static func adding(_ option: String, toCommandsIn message: String, of root: any ParsableCommand.Type)
        -> String
    {
        var pieces: [Substring] = message.split(separator: program, omittingEmptySubsequences: false)
        for (position, piece) in pieces.enumerated().dropFirst() {
            let command: Substring = piece.prefix { !"`;\n".contains($0) }
            // As in "run `credence trust add NAME` on a member", where the remote does not exist.
            let rest: Substring = piece.dropFirst(command.count)
            let isForOtherMachine: Bool = [" on ", " there"].contains {
                command.contains($0) || rest.hasPrefix("`" + $0)
            }
            guard !isForOtherMachine, !destinations.contains(where: command.contains),
                let end: String.Index = endOfName(in: command, below: root)
            else { continue }
            pieces[position] = piece[..<end] + " \(option)" + piece[end...]
        }
        return pieces.joined(separator: program)
    }

    /// Nil unless the text begins with the name of a command that connects to a member.
    private static func endOfName(in text: Substring, below parent: any ParsableCommand.Type) -> String.Index? {
        let word: Substring = text.prefix { $0.isLetter || $0 == "-" }
        guard let command = parent.configuration.subcommands.first(where: { $0._commandName == word }) else {
            return nil
        }
        let rest: Substring = text[word.endIndex...]
        if rest.hasPrefix(" "), let end: String.Index = endOfName(in: rest.dropFirst(), below: command) { return end }
        let verb = (command.configuration.defaultSubcommand ?? command) as? any Verb.Type
        return verb?.hasConnectionOptions == true ? word.endIndex : nil
    }

    static func adding(_ option: String, to command: String) -> String {
        guard command.hasPrefix(program) else { return command }
        let mayEndOptions: Bool = command.contains(" -- ")
        return mayEndOptions ? "\(program)\(option) \(command.dropFirst(program.count))" : "\(command) \(option)"
    }
}
