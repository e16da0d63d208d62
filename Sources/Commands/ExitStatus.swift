package import Bodies
package import HTTP

/// What a script sees of how a command ended (docs: "Command line").
package enum ExitStatus: Int32 {
    case done = 0
    case refused = 1
    case usage = 2
    case unreachable = 3
    /// `token verify`, `token explain` and `trust explain` only.
    case tokenInvalid = 4
    /// `apply --dry-run --exit-code` only.
    case drift = 5
}

/// A command that did not do what was asked: one line with the reason and what to do.
package struct CommandFailure: Error, Equatable {
    package let status: ExitStatus
    package let message: String
    /// The cause, if a member rejected the request.
    package var code: ErrorCode?
    /// The status of the member's response, or the one that it would have had.
    var httpStatus: Int?
    /// Why there is no response, if the connection failed.
    package var connectionError: HTTPClientError?

    /// True if a server responded, but its certificate was not trusted.
    var isServerUntrusted: Bool { connectionError?.isServerUntrusted ?? false }

    package init(status: ExitStatus, message: String, code: ErrorCode? = nil) {
        (self.status, self.message, self.code) = (status, message, code)
    }

    package static func refused(_ message: String) -> CommandFailure { CommandFailure(status: .refused, message: message) }
    package static func notFound(_ message: String) -> CommandFailure {
        var failure = refused(message)
        failure.httpStatus = 404
        return failure
    }
    package static func usage(_ message: String) -> CommandFailure { CommandFailure(status: .usage, message: message) }
    package static func unreachable(_ message: String) -> CommandFailure { CommandFailure(status: .unreachable, message: message) }
    static func tokenInvalid(_ message: String) -> CommandFailure { CommandFailure(status: .tokenInvalid, message: message) }
}
