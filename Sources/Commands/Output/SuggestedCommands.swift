import Synchronization

/// Keeps the commands that a command suggests in the cluster that it used. Revocation IDs, names and fingerprints are
/// often the same in two clusters, so a suggestion could otherwise succeed in the wrong one.
enum SuggestedCommands {
    private static let program: String = "credence "
    private static let option: Mutex<String?> = Mutex(nil)

    /// - Parameter text: The result of `ConnectionChoice.optionToRepeat`.
    static func use(option text: String?) { option.withLock { $0 = text } }

    /// The option goes first, because the command may end with `--` and an operand.
    static func printable(_ command: String) -> String {
        guard let text: String = option.withLock({ $0 }), command.hasPrefix(program) else {
            return Table.printable(command)
        }
        return Table.printable("\(program)\(text) \(command.dropFirst(program.count))")
    }
}
