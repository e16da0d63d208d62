import JOSE
import Synchronization

/// Keeps the commands that a command suggests in the cluster that it used. Revocation IDs, names and fingerprints are
/// often the same in two clusters, so a suggestion could otherwise succeed in the wrong one.
enum SuggestedCommands {
    private static let program: String = "credence "
    private static let option: Mutex<String?> = Mutex(nil)

    /// - Parameter text: The result of `ConnectionChoice.optionToRepeat`.
    static func use(option text: String?) { option.withLock { $0 = text } }

    static func printable(_ command: String) -> String {
        Table.printable(option.withLock { $0 }.map { adding($0, to: command) } ?? command)
    }

    /// Completes the commands in a message, which may come from a member. Only `revoke` is completed, because other
    /// commands may be meant for another machine.
    static func completed(in message: String) -> String {
        option.withLock { $0 }.map { adding(Table.printable($0), toCommandsIn: message) } ?? message
    }

    /// For a finding of the doctor or a problem of a CA, before a table wraps it.
    static func completingAdvice(in finding: JSON) -> JSON {
        guard var object: JSONObject = finding.objectValue, let advice: String = object["advice"]?.stringValue else {
            return finding
        }
        object["advice"] = .string(completed(in: advice))
        return .object(object)
    }

    static func adding(_ option: String, toCommandsIn message: String) -> String {
        // A quoted operand may contain a backquote.
        message.replacing(/`(credence revoke (?:'[^']*'|[^`'])*)`/) { "`\(adding(option, to: String($0.1)))`" }
    }

    static func adding(_ option: String, to command: String) -> String {
        guard command.hasPrefix(program) else { return command }
        let mayEndOptions: Bool = command.contains(" -- ")
        return mayEndOptions ? "\(program)\(option) \(command.dropFirst(program.count))" : "\(command) \(option)"
    }
}
