import Bodies
import JOSE

/// Tells a script that asked for JSON why a command failed, because several causes share an exit code.
package enum FailureReport {
    package static func show(_ failure: CommandFailure, after verb: any Verb) {
        // A command that has printed its result says the cause there.
        guard verb.outputFormat == .json, !Terminal.isErrorTerminal, !Terminal.hasOutput else { return }
        Terminal.writeError(json(failure).encodedString + "\n")
    }

    static func json(_ failure: CommandFailure) -> JSON {
        [
            "error": .string(Redaction.applied(to: failure.message)), "reason": .string(reason(for: failure)),
            "code": failure.code.map { .string($0.rawValue) } ?? .null,
        ]
    }

    private static func reason(for failure: CommandFailure) -> String {
        if failure.status == .usage { return "usage" }
        if failure.status == .unreachable { return "unreachable" }
        return switch failure.httpStatus {
        case 401, 403: "not_authorized"
        case 404 where failure.code != .unknownRoute: "not_found"
        case 409, 412: "conflict"
        case 503: "unavailable"
        default: "failed"
        }
    }
}
