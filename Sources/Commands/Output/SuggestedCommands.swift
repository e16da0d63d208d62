package import ArgumentParser
import JOSE
import Synchronization

/// Keeps the commands that a command suggests in the cluster that it used. Revocation IDs, names and fingerprints are
/// often the same in two clusters, so a suggestion could otherwise succeed in the wrong one.
package enum SuggestedCommands {
    private static let program: String = "credence "
    private static let selection: Mutex<ClusterSelection?> = Mutex(nil)
    private static let root: Mutex<(any ParsableCommand.Type)?> = Mutex(nil)
    private static let adviceFields: Set<String> = ["advice", "command", "message", "warnings"]
    /// These follow a command for a machine that lacks the remote, as in "run `credence trust add NAME` on a member".
    private static let otherMachine: [String] = ["` on ", "` there"]
    /// A command with one of these has its destination.
    private static let destinations: [String] = [
        " --remote ", " --address ", " --data ", " --config ", " --from-directory ",
    ]

    package static func use(root command: any ParsableCommand.Type) { root.withLock { $0 = command } }

    static func use(_ chosen: ClusterSelection?) { selection.withLock { $0 = chosen } }

    static func printable(_ command: String) -> String {
        completed(in: Table.printable(command))
    }

    /// Completes the commands in a message, which may come from a member.
    static func completed(in message: String) -> String {
        guard let selection = selection.withLock({ $0 }), let root = root.withLock({ $0 }) else { return message }
        return adding(selection, toCommandsIn: message, of: root)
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

    /// Adds the selection to each command that connects to a member.
    static func adding(_ selection: ClusterSelection, toCommandsIn message: String, of root: any ParsableCommand.Type)
        -> String
    {
        let pieces: [Substring] = message.split(separator: program, omittingEmptySubsequences: false)
        var result = String(pieces[0])
        for piece in pieces.dropFirst() {
            let isComplete: Bool = selection.variable != nil && result.hasSuffix(selection.prefix)
            if !isComplete, needsSelection(piece, after: result),
                let end: String.Index = endOfName(in: piece, below: root)
            {
                result += selection.prefix + program + piece[..<end] + selection.suffix + piece[end...]
            } else {
                result += program + piece
            }
        }
        return result
    }

    /// - Parameter rest: The message after the program's name.
    private static func needsSelection(_ rest: Substring, after before: String) -> Bool {
        let lastQuote: String.Index? = before.lastIndex(of: "'")
        let isInsideArgument: Bool = lastQuote.map { before[..<$0].hasSuffix(" ") } ?? false
        let text: String = withoutQuotedArguments(rest)
        let command: Substring = text.prefix { !"`;\n".contains($0) }
        let isForOtherMachine: Bool =
            before.last == "`" && otherMachine.contains(where: text.dropFirst(command.count).hasPrefix)
        return !isInsideArgument && !isForOtherMachine && !destinations.contains(where: command.contains)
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
