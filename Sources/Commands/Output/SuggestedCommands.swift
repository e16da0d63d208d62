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
    /// These follow a command for a machine that lacks the remote, as in "run `credence trust add NAME` on a member".
    private static let otherMachine: [String] = ["` on ", "` there"]
    /// A command with one of these has its destination.
    private static let destinations: [String] = [
        " --remote ", " --address ", " --data ", " --config ", " --from-directory ",
    ]

    package static func use(root command: any ParsableCommand.Type) { root.withLock { $0 = command } }

    /// - Parameter text: The result of `ConnectionChoice.optionToRepeat`.
    static func use(option text: String?) { option.withLock { $0 = text } }

    static func printable(_ command: String) -> String {
        completed(in: Table.printable(command))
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
            let text: String = withoutQuotedArguments(piece)
            let isInBackticks: Bool = pieces[position - 1].last == "`"
            let command: Substring = text.prefix { !"`;\n".contains($0) }
            let isForOtherMachine: Bool =
                isInBackticks && otherMachine.contains(where: text.dropFirst(command.count).hasPrefix)
            guard !isForOtherMachine, !destinations.contains(where: command.contains),
                let end: String.Index = endOfName(in: piece, below: root)
            else { continue }
            pieces[position] = piece[..<end] + " \(option)" + piece[end...]
        }
        return pieces.joined(separator: program)
    }

    /// A name that a user has chosen must not decide whether a command gets the option.
    private static func withoutQuotedArguments(_ text: Substring) -> String {
        let parts: [Substring] = text.replacing("\\'", with: "").split(separator: "'", omittingEmptySubsequences: false)
        return stride(from: 0, to: parts.count, by: 2).map { parts[$0] }.joined()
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
}
