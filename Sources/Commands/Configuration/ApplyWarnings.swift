import JOSE
import Tokens

/// Prints the warnings in the responses to the changes of a plan.
///
/// The certificates of a CA are changed one at a time, so their settings differ in between. The rehearsal has reported
/// any difference that remains.
struct ApplyWarnings {
    private let plan: ConfigurationPlan
    private var heldBack: [String] = []

    init(of plan: ConfigurationPlan) { self.plan = plan }

    mutating func add(in response: JSON, to change: PlannedChange) {
        for text in response.warnings where !plan.notices.contains(ConfigurationPlan.notice(predicting: text)) {
            let line: String = "Warning: \(change.entry?.label ?? "settings"): \(Table.printable(text))"
            let isAboutDifference: Bool = text.contains(AuthorityProblem.overridingCertificate + " \"")
            if plan.isRehearsed, isAboutDifference {
                heldBack.append(line)
            } else {
                Terminal.error(line)
            }
        }
    }

    /// For a plan that was applied only in part.
    func showHeldBack() {
        for line in heldBack { Terminal.error(line) }
    }
}
