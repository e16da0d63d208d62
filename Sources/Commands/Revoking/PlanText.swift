import Bodies

/// Formats the plan of a revocation or a secret rotation, which lists what stops working and what still works.
enum PlanText {
    /// A revocation can stop very many credentials. What still works needs action, so all of it is shown.
    private static let stopsShownMax: Int = 20

    /// - Parameter count: The total number, which can be larger than the number of `entries`.
    static func stops(_ entries: [Body<PlanEntryFields>]?, count: Int64?) -> [String] {
        section("Stops working:", entries, count: count, max: stopsShownMax)
    }

    /// What still works, followed by the warnings.
    static func remainder(_ remainder: Body<StillWorksFields>, warnings: [String]?) -> [String] {
        section("Still works:", remainder.stillWorks, count: remainder.stillWorksCount, max: .max)
            + (warnings ?? []).map { "WARNING: \(Table.printable($0))" }
    }

    /// What to print after a revocation: which part of it is permanent, and how to undo the rest.
    static func reversal(of loss: Body<CredentialLossFields>?, undo: UndoCommands, withDescendants: Bool) -> [String] {
        [LossPreview(loss).permanence].compactMap(\.self) + undo.lines(withDescendants: withDescendants)
    }

    /// The credentials that an undo brings back, and that can issue others.
    static func issuers(in gain: Body<CredentialGainFields>) -> [String] {
        section("Administrators among them:", gain.administrators, count: gain.administratorsCount, max: .max)
            + section("These can issue other credentials:", gain.issuing, count: gain.issuingCount, max: .max)
    }

    /// For example: `2 API keys, 1 stored token and 0 certificates`.
    static func counts(keys: Int64, tokens: Int64, certificates: Int64) -> String {
        "\(counted(keys, "API key")), \(counted(tokens, "stored token")) and \(counted(certificates, "certificate"))"
    }

    /// For example: `1 API key` or `2 API keys`.
    static func counted(_ count: Int64, _ noun: String) -> String {
        count == 1 ? "1 \(noun)" : "\(count) \(noun)s"
    }

    /// For example: `token "deploy" of ci (ID)`.
    static func description(of match: Body<CredentialMatchFields>) -> String {
        // The API calls an enrollment token `add_token`.
        var words: [String] = [match.kind.replacing("add_", with: "enrollment ").replacing("_", with: " ")]
        if !match.name.isEmpty { words.append("\"\(match.name)\"") }
        if let subject = match.subject { words.append("of \(subject)") }
        if match.id != match.name { words.append("(\(match.id))") }
        return Table.printable(words.joined(separator: " "))
    }

    private static func section(_ title: String, _ all: [Body<PlanEntryFields>]?, count: Int64?, max: Int) -> [String] {
        let entries: ArraySlice<Body<PlanEntryFields>> = (all ?? []).prefix(max)
        guard !entries.isEmpty else { return [] }
        var lines: [String] = [title]
        for entry in entries {
            lines.append("  " + Table.printable(entry.summary))
            if let command = entry.command { lines.append("      " + SuggestedCommands.printable(command)) }
        }
        let more: Int64 = (count ?? 0) - Int64(entries.count)
        return more > 0 ? lines + ["  and \(more) more"] : lines
    }
}
