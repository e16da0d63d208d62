import Bodies
import JOSE

/// Prints the warnings in the responses to the changes of a plan.
///
/// A renewal takes several changes, and a warning about a CA can be false after the next one. The rehearsal has
/// predicted their combined effect, so such warnings are held back until the end.
struct ApplyWarnings {
    private struct Warning {
        let label: String
        let text: String

        func show() { Terminal.error("Warning: \(label): \(Table.printable(text))") }
    }

    /// `AuthorityImpact` begins its warnings about a CA with this text.
    private static let authorityPrefix: String = "CA \""

    private let plan: ConfigurationPlan
    private var heldBack: [Warning] = []

    init(of plan: ConfigurationPlan) { self.plan = plan }

    mutating func add(in response: JSON, to change: PlannedChange) {
        for text in response.warnings where !plan.notices.contains(ConfigurationPlan.notice(predicting: text)) {
            let warning = Warning(label: change.entry?.label ?? "settings", text: text)
            if !plan.isRehearsed || !text.hasPrefix(Self.authorityPrefix) {
                warning.show()
            } else if !heldBack.contains(where: { $0.text == text }) {
                heldBack.append(warning)
            }
        }
    }

    /// For a plan that was applied only in part.
    func showAll() {
        for warning in heldBack { warning.show() }
    }

    /// Shows the problems that the CAs still have, although the rehearsal did not predict them.
    func showRemaining(at remote: Remote) async {
        guard !heldBack.isEmpty else { return }
        guard let authorities = try? await remote.getAll("/1.0/authorities?recursion=1", of: AuthorityFields.self)
        else { return showAll() }
        let details: [String] = authorities.flatMap { $0.problems ?? [] }.map(\.detail)
        for warning in heldBack where details.contains(where: { warning.text.contains($0) }) { warning.show() }
    }
}
