import Cluster
import Commands

extension RevocationReview {
    /// Apart from the mistake's own, the undone revocations are never shortened, because each of them gives access.
    private static let repeatedShownMax: Int = 100
    private static let followingShownMax: Int = 10
    private static let mistakeShownMax: Int = 5

    /// - Parameter isBrief: Counts the mistake's own entries and revocations, instead of listing them all.
    func explanation(of plan: RebuildPlan, keepsRevocations: Bool, isBrief: Bool) -> [String] {
        var lines: [String] = keepsRevocations ? explanationOfMistake(in: plan, isBrief: isBrief) : []
        let counted: Set<String> = isBrief && keepsRevocations ? mistaken : []
        let own: [String] = undone.filter(counted.contains)
        let others: [String] = undone.filter { !counted.contains($0) }
        if !repeated.isEmpty {
            lines.append("These revocations are not replayed, but will be applied again:")
            lines += Self.items(repeated.prefix(Self.repeatedShownMax))
            if repeated.count > Self.repeatedShownMax {
                lines.append("  and \(repeated.count - Self.repeatedShownMax) more")
            }
        }
        if !own.isEmpty {
            lines.append("These changes of the mistake will be UNDONE (\(own.count) in all):")
            lines += Self.shortened(Self.items(own[...]), isBrief: isBrief)
        }
        if !others.isEmpty {
            let advice: String =
                keepsRevocations ? "Repeat those that you still need" : "To keep them, omit --no-keep-revocations"
            lines.append("These changes took access away, and will be UNDONE. \(advice):")
            lines += Self.items(others[...])
        }
        lines += warnings.map { "WARNING: " + Table.printable($0) }
        return lines
    }

    private func explanationOfMistake(in plan: RebuildPlan, isBrief: Bool) -> [String] {
        guard let mistakeEnd else { return [] }
        guard let first: LoggedChange = plan.firstLaterChange else {
            return [
                "No export has the mistake after --until, so the revocations up to the next backup are dropped with it."
            ]
        }
        var lines: [String] = ["The mistake, which ends at entry \(mistakeEnd), will be dropped:"]
        let rest: [LoggedChange] = plan.laterRestrictions.filter { $0.index > first.index }
        let dropped: [LoggedChange] =
            [first] + rest.filter { $0.index <= mistakeEnd && !interleaved.contains($0.index) }
        // Each request is shown, so that a revocation cannot hide among the many entries of another one.
        for request in dropped.chunkedByRequest { lines += Self.shortened(request.map(\.line), isBrief: isBrief) }
        let following: [LoggedChange] = rest.filter { $0.index > mistakeEnd }
        guard !following.isEmpty else { return lines }
        lines.append("If any of the next entries belong to the mistake, pass the last of those to --drop-through:")
        return lines + following.prefix(Self.followingShownMax).map(\.line)
    }

    private static func shortened(_ lines: [String], isBrief: Bool) -> [String] {
        guard isBrief, lines.count > mistakeShownMax else { return lines }
        return lines.prefix(mistakeShownMax) + [
            "  and \(lines.count - mistakeShownMax) more, which are listed if standard error is not a terminal"
        ]
    }

    private static func items(_ texts: ArraySlice<String>) -> [String] { texts.map { "  " + Table.printable($0) } }
}

extension [LoggedChange] {
    /// In the order of their first entries. Entries from before version 0.8.0 count as one request.
    fileprivate var chunkedByRequest: [[LoggedChange]] {
        Dictionary(grouping: self, by: \.request).values.sorted { $0[0].index < $1[0].index }
    }
}
