import Bodies
import JOSE
import Tokens

/// Prints the warnings in the responses to the changes of a plan.
///
/// A warning about a CA can be false after the next change to a CA, so it then names the change that it follows.
struct ApplyWarnings {
    private let plan: ConfigurationPlan
    /// The warnings that a CA's certificates differ. The rehearsal has reported any difference that remains.
    private var heldBack: [String] = []
    /// If true, a predicted warning is repeated, so that an outdated one is not the last.
    private var hasShownInterimWarning: Bool = false

    init(of plan: ConfigurationPlan) { self.plan = plan }

    /// - Parameter position: The position of the change in the plan.
    mutating func add(in response: JSON, toChangeAt position: Int) {
        let entry: ConfigurationEntry? = plan.changes[position].entry
        let isAuthority: Bool = entry?.kind == .authorities
        let isInterim: Bool = isAuthority && plan.changes[(position + 1)...].contains { $0.entry?.kind == .authorities }
        let repeatsPredictions: Bool = isAuthority && hasShownInterimWarning
        var label: String = entry?.label ?? "settings"
        if isInterim { label += ", after change \(position + 1) of \(plan.changes.count)" }

        let kinds: [String] = response["warning_kinds"]?.texts ?? []
        for (number, text) in response.warnings.enumerated() {
            let isPredicted: Bool = plan.notices.contains(ConfigurationPlan.notice(predicting: text))
            if isPredicted, !repeatsPredictions { continue }
            let line: String = "Warning: \(label): \(Table.printable(text))"
            let isAboutDifference: Bool = kinds.dropFirst(number).first == AuthorityProblem.Kind.overridden.rawValue
            if plan.isRehearsed, isAboutDifference {
                heldBack.append(line)
            } else {
                Terminal.error(line)
                if isInterim { hasShownInterimWarning = true }
            }
        }
    }

    /// For a plan that was applied only in part.
    func showHeldBack() {
        for line in heldBack { Terminal.error(line) }
    }
}
