import Cluster

/// A backup in a directory, as its first lines describe it.
struct ListedBackup {
    let path: String
    let backup: Backup

    var point: LogPoint { LogPoint(index: backup.index, chain: backup.chain) }

    func precedes(_ limit: ReplayLimit?) -> Bool {
        switch limit {
        case nil: true
        case .index(let index): backup.index <= index
        case .time(let time): backup.madeAt <= time
        }
    }
}

/// The backups and exports that lead to one last entry without a gap.
struct RestoreRoute {
    /// An export, and the last of its entries that lies on the route.
    struct Part {
        let span: ExportSpan
        let through: UInt64
    }

    let end: LogPoint
    /// The file with the last entry.
    let lastPath: String
    /// The oldest comes first.
    private(set) var parts: [Part] = []
    /// The newest comes first.
    private(set) var backups: [ListedBackup] = []

    /// Returns one route for each position that no export continues.
    static func all(backups: [ListedBackup], spans: [ExportSpan]) -> [RestoreRoute] {
        var seen: Set<LogPoint> = []
        let ends: [LogPoint] = (spans.map(\.end) + backups.map(\.point)).filter { point in
            let isContinued: Bool = spans.contains { $0.continues(point) }
            return !isContinued && seen.insert(point).inserted
        }
        return ends.map { RestoreRoute(to: $0, backups: backups, spans: spans) }
    }

    private init(to end: LogPoint, backups: [ListedBackup], spans: [ExportSpan]) {
        self.end = end
        lastPath = spans.first { $0.end == end }?.path ?? backups.first { $0.point == end }?.path ?? ""
        var point: LogPoint = end
        while let span = Self.longest(among: spans, leadingTo: point) {
            parts.insert(Part(span: span, through: point.index), at: 0)
            point = span.base
        }
        self.backups = backups.filter { contains($0.point) }.sorted {
            ($0.backup.index, $0.backup.madeAt) > ($1.backup.index, $1.backup.madeAt)
        }
    }

    private static func longest(among spans: [ExportSpan], leadingTo point: LogPoint) -> ExportSpan? {
        spans.filter { $0.base.index < point.index && $0.contains(point) }.min { $0.base.index < $1.base.index }
    }

    /// As in Raft, a later term wins over a longer log. The shorter log may have replaced uncommitted entries.
    var rank: (term: UInt64, index: UInt64) {
        (parts.last?.span.lastTerm ?? backups.first?.backup.term ?? 0, end.index)
    }

    func contains(_ point: LogPoint) -> Bool {
        point == end || parts.contains { point.index <= $0.through && $0.span.contains(point) }
    }

    /// Nil if only a backup has the entry, or if the route ends before it.
    func point(at index: UInt64) -> LogPoint? {
        if index == end.index { return end }
        return parts.lazy.compactMap { index <= $0.through ? $0.span.point(at: index) : nil }.first
    }

    /// The exports that a restore of this backup replays.
    func parts(after backup: ListedBackup, through last: UInt64 = .max) -> [Part] {
        parts.filter { $0.span.base.index < last }.map { Part(span: $0.span, through: min($0.through, last)) }
            .filter { $0.through > backup.backup.index }
    }

    func events(after index: UInt64) -> [EntrySignificance] {
        parts.flatMap { part in part.span.events.filter { $0.index > index && $0.index <= part.through } }
            .map(\.significance)
    }

    /// An entry that only a backup contains counts as a change.
    func mayHaveChanges(after index: UInt64) -> Bool {
        let firstExported: UInt64 = parts.first?.span.base.index ?? end.index
        return index < firstExported
            || parts.contains { part in part.span.changeIndexes.contains { $0 > index && $0 <= part.through } }
    }
}
