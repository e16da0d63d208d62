import JOSE

/// The steps of an explanation, as `token explain` and `trust explain` show them.
enum ExplanationText {
    static func show(_ explanation: JSON, _ format: OutputFormat) {
        switch format {
        case .json, .yaml: return Terminal.out(format.text(of: explanation) ?? "")
        case .table, .csv: break
        }
        let steps = explanation["steps"] ?? .array([])
        format.show(steps, columns: [.init("CHECK", "check"), .init("OUTCOME", "outcome"), .init("DETAIL", "detail")])
        // CSV has no place for hints, which apply only to individual steps.
        guard format == .table else { return }
        for step in steps.arrayValue ?? [] {
            if let hint = step["hint"], hint != .null { Terminal.out("hint: \(Table.cell(hint))") }
        }
    }
}
