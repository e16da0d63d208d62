import JOSE

/// Formats the plans that members return.
enum PlanText {
    /// A revocation can stop very many credentials. What still works needs action, so all of it is shown.
    private static let stopsShownMax: Int = 20

    static func stops(in response: JSON) -> [String] {
        section("Stops working:", "stops", in: response, max: stopsShownMax)
    }

    /// What still works, followed by the warnings.
    static func remainder(in response: JSON) -> [String] {
        section("Still works:", "still_works", in: response, max: .max)
            + (response["warnings"]?.arrayValue ?? []).map { "WARNING: \(Table.cell($0))" }
    }

    /// For example: `token "deploy" of ci (ID)`.
    static func description(of match: JSON) -> String {
        var words: [String] = [
            Table.cell(match["kind"]).replacing("add_", with: "enrollment ").replacing("_", with: " ")
        ]
        if match["name"] != "" { words.append("\"\(Table.cell(match["name"]))\"") }
        if match["subject"]?.stringValue != nil { words.append("of \(Table.cell(match["subject"]))") }
        if match["id"] != match["name"] { words.append("(\(Table.cell(match["id"])))") }
        return words.joined(separator: " ")
    }

    private static func section(_ title: String, _ field: String, in response: JSON, max: Int) -> [String] {
        let entries: ArraySlice<JSON> = (response[field]?.arrayValue ?? []).prefix(max)
        guard !entries.isEmpty else { return [] }
        var lines: [String] = [title]
        for entry in entries {
            lines.append("  " + Table.cell(entry["summary"]))
            if let command = entry["command"]?.stringValue { lines.append("      " + Table.printable(command)) }
        }
        let more: Int64 = (response[field + "_count"]?.integerValue ?? 0) - Int64(entries.count)
        return more > 0 ? lines + ["  and \(more) more"] : lines
    }
}
