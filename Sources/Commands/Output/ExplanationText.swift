import Bodies
import JOSE

/// The steps of an explanation, as `token explain` and `trust explain` show them.
enum ExplanationText {
    static func show(_ explanation: Body<ExplanationFields>, _ format: OutputFormat) {
        switch format {
        case .json, .yaml: return Terminal.out(format.text(of: explanation.json) ?? "")
        case .table, .csv: break
        }
        format.show(
            explanation.steps,
            columns: [.init("CHECK", \.check), .init("OUTCOME", \.outcome), .init("DETAIL", \.detail)])
        // CSV has no place for hints, which apply only to individual steps.
        guard format == .table else { return }
        for hint in explanation.steps.compactMap(\.hint) {
            Terminal.out("hint: \(SuggestedCommands.completed(in: Table.printable(hint)))")
        }
    }
}
