import Raft

/// Finds audit log entries that lie outside `since` and `until` by binary search, so that they need not be read.
///
/// Times increase only within a term, because the next leader's clock may be behind. Each term is therefore searched separately.
struct AuditTimeSearch {
    /// What a search needs to know of one entry.
    struct Probe: Sendable {
        let term: Term
        /// Nil for entries that are not commands. They pass no time filter, except for a negative `since`.
        let seconds: Int64?
    }

    private enum Side { case early, inside, late, untimed }

    /// The most entries that the searches of one request read. After that, the request scans and returns a cursor.
    static let probesMax: Int = 512

    private let since: Int64?
    private let until: Int64?
    private let orderedAfter: LogIndex
    private var probesLeft: Int = probesMax

    /// - Parameter orderedAfter: the cluster's time has not been set back after this entry. Earlier entries are never skipped.
    init(since: Int64?, until: Int64?, orderedAfter: LogIndex) {
        // Entries without a time count as -1 in the filter, so they pass a negative bound.
        self.since = since.flatMap { $0 < 0 ? nil : $0 }
        self.until = until
        self.orderedAfter = orderedAfter
    }

    /// Returns the first entry from `first` towards `last` that must be read. `last` may be before or after `first`.
    ///
    /// - Parameter read: returns nil for an entry that the audit log does not have.
    /// - Returns: `last` at the farthest.
    mutating func skip(
        from first: LogIndex, to last: LogIndex, read: (LogIndex) async throws -> Probe?
    ) async throws -> LogIndex {
        guard since != nil || until != nil, first > orderedAfter else { return first }
        let end: LogIndex = max(last, orderedAfter.next)
        let distance: UInt64 = max(first, end).rawValue - min(first, end).rawValue
        func index(_ steps: UInt64) -> LogIndex {
            LogIndex(first < end ? first.rawValue + steps : first.rawValue - steps)
        }
        var skipped: UInt64 = 0
        while skipped < distance, probesLeft > 0 {
            probesLeft -= 1
            guard let start: Probe = try await read(index(skipped)), side(of: start) != .inside else { break }
            // An entry without a time says nothing about its neighbors, so only that entry is skipped.
            var limit: UInt64 = side(of: start) == .untimed ? skipped + 1 : distance
            skipped += 1
            // All entries between two entries of the same term and side are on that side too.
            while skipped < limit, probesLeft > 0 {
                probesLeft -= 1
                let middle: UInt64 = skipped + (limit - skipped) / 2
                if let probe: Probe = try await read(index(middle)), probe.term == start.term,
                    side(of: probe) == side(of: start)
                {
                    skipped = middle + 1
                } else {
                    limit = middle
                }
            }
        }
        return index(skipped)
    }

    private func side(of probe: Probe) -> Side {
        guard let seconds: Int64 = probe.seconds else { return .untimed }
        if let since, seconds < since { return .early }
        if let until, seconds > until { return .late }
        return .inside
    }
}
