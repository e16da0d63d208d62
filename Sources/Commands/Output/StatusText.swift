import Tokens

/// The status of a credential for a person to read.
enum StatusText {
    /// Adds the cause to `suspended` unless the subject is suspended, because resuming it would not help.
    static func of(_ status: String, blockedBy reason: String?) -> String {
        guard status == TokenStatus.suspended.rawValue, let reason else { return status }
        return reason == RejectionReason.subjectSuspended.rawValue ? status : "\(status) (\(reason))"
    }

    /// Scripts read the other formats and piped tables, so only a terminal gets the cause.
    static func cell(_ status: String, blockedBy reason: String?, in format: OutputFormat) -> String {
        // Testing for a terminal is a system call, and most rows have no cause.
        guard reason != nil else { return status }
        return format == .table && Terminal.isOutputTerminal ? of(status, blockedBy: reason) : status
    }
}
