import Bodies
import JOSE

extension Body<RevokeResultFields> {
    /// One result for this request and a later one. Log entries take effect in order, so the later effect counts.
    func merging(_ later: Body<RevokeResultFields>) -> Body<RevokeResultFields> {
        var merged: Body<RevokeResultFields> = later
        if self.outcome == .incomplete { merged.outcome = .incomplete }
        merged.matches = Self.distinct(self.matches + later.matches)
        merged.warnings = Self.distinct((self.warnings ?? []) + (later.warnings ?? []))
        let stops: [Body<PlanEntryFields>] = (self.stops ?? []) + (later.stops ?? [])
        let distinctStops: [Body<PlanEntryFields>] = Self.distinct(stops)
        merged.stops = distinctStops
        merged.stopsCount = (self.stopsCount ?? 0) + (later.stopsCount ?? 0) - Int64(stops.count - distinctStops.count)
        let undoIDs: [String] = (self.undoIDs ?? []) + (later.undoIDs ?? [])
        if !undoIDs.isEmpty { merged.undoIDs = undoIDs }
        if let ids = self.descendantUndoIDs.joining(later.descendantUndoIDs) { merged.descendantUndoIDs = ids }
        merged.remainder = Body<StillWorksFields> {
            $0.stillWorks = Self.distinct((self.remainder.stillWorks ?? []) + (later.remainder.stillWorks ?? []))
            $0.stillWorksCount = (self.remainder.stillWorksCount ?? 0) + (later.remainder.stillWorksCount ?? 0)
        }
        if let count: Int64 = self.unrevokedCount { merged.unrevokedCount = count + (later.unrevokedCount ?? 0) }
        if let first = self.ends, let second = later.ends { merged.ends = first.adding(second) }
        return merged
    }

    private static func distinct<Item>(_ items: [Body<Item>]) -> [Body<Item>] {
        var seen: Set<String> = []
        return items.filter { seen.insert($0.json.encodedString).inserted }
    }

    private static func distinct(_ texts: [String]) -> [String] {
        var seen: Set<String> = []
        return texts.filter { seen.insert($0).inserted }
    }
}

extension Body<CredentialLossFields> {
    fileprivate func adding(_ other: Body<CredentialLossFields>) -> Body<CredentialLossFields> {
        var sum: Body<CredentialLossFields> = self
        sum.apiKeys += other.apiKeys
        sum.tokens += other.tokens
        sum.certificates += other.certificates
        sum.permanent = self.permanent && other.permanent
        if let blocked: Int64 = other.blocked { sum.blocked = (self.blocked ?? 0) + blocked }
        let hasPermanentPart: Bool = [self, other].contains { $0.permanent || $0.permanentPart != nil }
        if hasPermanentPart, !sum.permanent { sum.permanentPart = "the matched tokens and clients" }
        return sum
    }
}
