import Synchronization

/// Lets standard input carry either the token of `--token -` or the data of a command. With both, a line of data could
/// be sent as the token.
enum StandardInput {
    private enum Use {
        case data
        case token(String)
    }

    private static let use: Mutex<Use?> = Mutex(nil)
    private static let conflict: CommandFailure = .usage(
        "standard input cannot carry both --token and the command's input; pass the input as a file or an argument")

    /// Reads the token once, however often the command connects.
    static func token() throws(CommandFailure) -> String {
        switch use.withLock({ $0 }) {
        case .data: throw conflict
        case .token(let token): return token
        case nil:
            let token: String = try TokenArgument.readAsGiven("-")
            use.withLock { $0 = .token(token) }
            Terminal.switchInputToTerminal()
            return token
        }
    }

    /// Call this before reading anything else from standard input.
    static func claimForData() throws(CommandFailure) {
        if case .token = use.withLock({ $0 }) { throw conflict }
        use.withLock { $0 = .data }
    }
}
