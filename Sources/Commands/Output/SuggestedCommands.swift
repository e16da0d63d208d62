import Synchronization

/// Keeps the commands that a command suggests in the cluster that it used. Revocation IDs, names and fingerprints are
/// often the same in two clusters, so a suggestion could otherwise succeed in the wrong one.
package enum SuggestedCommands {
    private struct State {
        var reminder: ConnectionChoice.Reminder?
        var hasShownCommand: Bool = false
    }

    private static let state: Mutex<State> = Mutex(State())

    static func use(_ reminder: ConnectionChoice.Reminder?) { state.withLock { $0.reminder = reminder } }

    /// Appends the option that selects this cluster, if the command needs it.
    static func completed(_ command: String) -> String {
        state.withLock { $0.reminder.map { "\(command) \(Table.printable($0.option))" } } ?? command
    }

    /// Call this with everything that is printed. Members also suggest commands, and do not know the user's options.
    static func note(printed text: String) {
        state.withLock { state in
            guard let reminder: ConnectionChoice.Reminder = state.reminder, !state.hasShownCommand else { return }
            state.hasShownCommand = text.split(separator: "\n").contains { line in
                line.contains("credence ") && !line.contains(reminder.option)
            }
        }
    }

    package static func remind() {
        guard Terminal.isErrorTerminal, let reminder = state.withLock({ $0.hasShownCommand ? $0.reminder : nil })
        else { return }
        let text: String =
            "NOTE: a suggested command needs \(reminder.option) on this machine. Without it, it uses \(reminder.other.description)."
        Terminal.error(Table.printable(text))
    }
}
