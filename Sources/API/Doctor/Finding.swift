package import JOSE

/// The result of one health check.
package struct Finding: Equatable, Sendable {
    package enum Outcome: String, Sendable {
        case good = "ok"
        /// The checked item works, but will fail if no action is taken.
        case warning
        case failure
        /// The check could not run. `detail` has the reason.
        case skipped
    }

    package let check: String
    package let outcome: Outcome
    package let detail: String
    /// What the operator should do. Empty if no action is needed.
    package var advice = ""
    /// The anchor of the section in docs/operating/alarms.md that explains the problem.
    package var alarm: String?

    package init(check: String, outcome: Outcome, detail: String, advice: String = "", alarm: String? = nil) {
        self.check = check
        self.outcome = outcome
        self.detail = detail
        self.advice = advice
        self.alarm = alarm
    }

    /// Reads the form that `json` writes.
    package init?(json: JSON) {
        guard let check = json["check"]?.stringValue, let outcome = json["outcome"]?.stringValue.flatMap(Outcome.init),
            let detail = json["detail"]?.stringValue
        else { return nil }
        self.init(
            check: check, outcome: outcome, detail: detail, advice: json["advice"]?.stringValue ?? "",
            alarm: json["alarm"]?.stringValue)
    }

    func explained(by alarm: String) -> Finding {
        var copy = self
        if outcome != .good { copy.alarm = outcome == .skipped ? "the-doctor-could-not-look" : alarm }
        return copy
    }

    static let schema: Schema = .component(
        "Finding", "The result of one health check.",
        [
            .required("check", .string),
            .required("outcome", .values(["ok", "warning", "failure", "skipped"])),
            .required("detail", .string),
            .required("advice", .string, "What to do. Empty if no action is needed."),
            .required("alarm", .nullable(.string), "The anchor of the runbook section that explains the problem."),
        ])

    package var json: JSON {
        .object([
            "check": .string(check), "outcome": .string(outcome.rawValue), "detail": .string(detail),
            "advice": .string(advice),
            "alarm": alarm.map(JSON.string) ?? .null,
        ])
    }
}
