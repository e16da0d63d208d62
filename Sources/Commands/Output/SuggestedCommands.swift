package import ArgumentParser
import JOSE
import Notation
import Synchronization

/// Keeps the commands that a command suggests in the cluster that it used. Revocation IDs, names and fingerprints are
/// often the same in two clusters, so a suggestion could otherwise succeed in the wrong one.
///
/// Most advice comes from a member, in the string fields of the API. A message therefore marks each command with backticks,
/// and other text is never changed. `SuggestedCommandTests` checks that for every message in the source.
package enum SuggestedCommands {
    private static let starts: [String] = ["`credence ", " && credence "]
    private static let options: Mutex<[String]?> = Mutex(nil)
    private static let root: Mutex<(any ParsableCommand.Type)?> = Mutex(nil)
    private static let adviceFields: Set<String> = ["advice", "message", "warnings"]
    /// These follow a command for a machine that lacks the remote, as in "run `credence trust add NAME` on a member".
    private static let otherMachine: [String] = ["` on ", "` there"]
    /// A command with one of these has its destination.
    private static let destinations: [String] = [
        " --remote ", " --address ", " --data ", " --config ", " --from-directory ",
    ]

    package static func use(root command: any ParsableCommand.Type) { root.withLock { $0 = command } }

    /// - Parameter words: The result of `ConnectionChoice.optionsToRepeat`.
    static func use(options words: [String]?) { options.withLock { $0 = words } }

    static func replace(address old: String, with new: String) {
        options.withLock { $0?.replace([old], with: [new]) }
    }

    static func printable(_ command: String) -> String { completed(command: Table.printable(command)) }

    private static func completed(command: String) -> String { String(completed(in: "`" + command).dropFirst()) }

    /// Completes the commands in a message, which may come from a member.
    static func completed(in message: String) -> String {
        guard let options = options.withLock({ $0 }), let root = root.withLock({ $0 }) else { return message }
        return adding(options, toCommandsIn: message, of: root)
    }

    /// Completes the commands in those fields of a response that have advice.
    static func completed(in response: JSON, field: String = "") -> JSON {
        switch response {
        case .string(let text) where field == "command": return .string(completed(command: text))
        case .string(let text) where adviceFields.contains(field): return .string(completed(in: text))
        case .array(let elements): return .array(elements.map { completed(in: $0, field: field) })
        case .object(var object):
            for member in object.members { object[member.name] = completed(in: member.value, field: member.name) }
            return .object(object)
        default: return response
        }
    }

    /// Puts the options directly after the name of each command that connects to a member.
    static func adding(_ options: [String], toCommandsIn message: String, of root: any ParsableCommand.Type) -> String {
        let text: String = options.map { " " + Table.printable(ShellWord.quoted($0)) }.joined()
        var result: String = message
        for start in starts {
            var pieces: [Substring] = result.split(separator: start, omittingEmptySubsequences: false)
            for (position, piece) in pieces.enumerated().dropFirst() where needsOptions(piece) {
                guard let end: String.Index = endOfName(in: piece, below: root) else { continue }
                pieces[position] = piece[..<end] + text + piece[end...]
            }
            result = pieces.joined(separator: start)
        }
        return result
    }

    /// - Parameter rest: The message after the program's name.
    private static func needsOptions(_ rest: Substring) -> Bool {
        // A name that a user has chosen is quoted, and must decide nothing.
        let parts: [Substring] = rest.replacing("\\'", with: "").split(separator: "'", omittingEmptySubsequences: false)
        let unquoted: String = stride(from: 0, to: parts.count, by: 2).map { parts[$0] }.joined()
        let command: Substring = unquoted.prefix { $0 != "`" }
        let isForOtherMachine: Bool = otherMachine.contains(where: unquoted.dropFirst(command.count).hasPrefix)
        return !isForOtherMachine && !destinations.contains(where: command.contains)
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
