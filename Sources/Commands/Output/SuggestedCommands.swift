package import ArgumentParser
import JOSE
import Synchronization

/// Keeps the commands that a command suggests in the cluster that it used. Revocation IDs, names and fingerprints are
/// often the same in two clusters, so a suggestion could otherwise succeed in the wrong one.
///
/// Most advice comes from a member, in the string fields of the API. A message therefore marks each command with backticks,
/// which `SuggestedCommandTests` checks for the whole source. A command for another machine, which lacks the remote, is in
/// single quotes instead.
package enum SuggestedCommands {
    private static let mark: String = "`credence "
    private static let options: Mutex<[String]?> = Mutex(nil)
    private static let root: Mutex<(any ParsableCommand.Type)?> = Mutex(nil)
    private static let adviceFields: Set<String> = ["advice", "message", "warnings"]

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

    /// Reads each marked command line, and writes it with the options. Other text stays as it is.
    static func adding(_ options: [String], toCommandsIn message: String, of root: any ParsableCommand.Type) -> String {
        var result: String = ""
        var rest: Substring = message[...]
        while let found: Range<String.Index> = rest.firstRange(of: mark) {
            result += rest[...found.lowerBound]
            rest = rest[found.lowerBound...].dropFirst()
            let commands: [SuggestedCommand] = SuggestedCommand.read(from: &rest)
            result += commands.map { $0.text(with: options, in: root) }.joined(separator: " && ")
        }
        return result + rest
    }
}
