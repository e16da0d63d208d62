import Cluster

/// The files of a history that a restore does not continue, from the last entry that the restore sees elsewhere.
struct UnusedHistory {
    /// A backup, and the exports to replay on it.
    struct Source {
        let backup: ListedBackup
        let parts: [RestoreRoute.Part]
    }

    let lastPath: String
    let commonIndex: UInt64
    let rebuilds: RebuildHistory
    let sources: [Source]
    let isCommitted: Bool

    func read() throws(StartError) -> AbandonedHistory {
        var loaded: [AbandonedHistory.Source] = []
        for source in sources {
            var entries = LaterEntries(after: source.backup.backup)
            try LaterAuditExport.read(source.parts, into: &entries)
            loaded.append(AbandonedHistory.Source(backupPath: source.backup.path, entries: entries))
        }
        return AbandonedHistory(
            path: lastPath, commonIndex: commonIndex, rebuilds: rebuilds, sources: loaded, isCommitted: isCommitted)
    }
}

extension BackupCatalog {
    /// A route, and the history in which it ends.
    private struct Leaf {
        let route: RestoreRoute
        let rebuilds: RebuildHistory
        let isNewest: Bool

        /// The last entry that both logs have.
        func commonIndex(with other: Leaf) -> UInt64 {
            var index: UInt64 = min(route.end.index, other.route.end.index)
            if let beforeRebuild = rebuilds.commonIndexValue(with: other.rebuilds) { index = min(index, beforeRebuild) }
            // A new leader replaces the uncommitted entries of its predecessor.
            while index > 0, let own = route.point(at: index), let others = other.route.point(at: index), own != others
            {
                index -= 1
            }
            return index
        }
    }

    /// Finds the changes that the chosen route lacks. Each change is in only one of the results.
    func unusedHistories(beside chosen: RestoreRoute, among histories: [BackupHistory]) -> [UnusedHistory] {
        let leaves: [Leaf] = histories.flatMap { history -> [Leaf] in
            let newest: LogPoint? = newestUsableRoute(of: history)?.end
            return history.routes.map { Leaf(route: $0, rebuilds: history.origin.rebuilds, isNewest: $0.end == newest) }
        }
        var seen: [Leaf] = leaves.filter { $0.route.end == chosen.end }
        // A backup without exports adds nothing to a later backup of its history.
        let candidates: [Leaf] = leaves.filter { $0.isNewest || !$0.route.parts.isEmpty }
        var unused: [UnusedHistory] = []
        for leaf in candidates.sorted(by: { $0.route.end.index < $1.route.end.index }) {
            let common: UInt64 = seen.map(leaf.commonIndex(with:)).max() ?? 0
            guard common < leaf.route.end.index, leaf.route.mayHaveChanges(after: common),
                let sources = sources(of: leaf, after: common, among: leaves)
            else { continue }
            let wasReplaced: Bool = leaves.contains { other in
                other.rebuilds == leaf.rebuilds && other.route.rank > leaf.route.rank
                    && other.commonIndex(with: leaf) < leaf.route.end.index
            }
            unused.append(
                UnusedHistory(
                    lastPath: leaf.route.lastPath, commonIndex: common, rebuilds: leaf.rebuilds, sources: sources,
                    isCommitted: !wasReplaced))
            seen.append(leaf)
        }
        return unused
    }

    /// Nil if the route has no sound backup.
    private func sources(of leaf: Leaf, after common: UInt64, among leaves: [Leaf]) -> [UnusedHistory.Source]? {
        let route: RestoreRoute = leaf.route
        if let backup = route.backups.first(where: { $0.backup.index <= common && isSound($0) }) {
            return [UnusedHistory.Source(backup: backup, parts: route.parts(after: backup))]
        }
        guard let oldest: ListedBackup = route.backups.reversed().first(where: isSound) else { return nil }
        let own = UnusedHistory.Source(backup: oldest, parts: route.parts(after: oldest))
        // Another route may lead to the common entry, or close to it.
        let others: [(route: RestoreRoute, last: UInt64)] = leaves.map {
            ($0.route, min(common, $0.commonIndex(with: leaf)))
        }
        for (other, last) in others.sorted(by: { $0.last > $1.last }) {
            guard let backup = other.backups.first(where: { $0.backup.index <= last && isSound($0) }) else { continue }
            return [UnusedHistory.Source(backup: backup, parts: other.parts(after: backup, through: last)), own]
        }
        return [own]
    }
}
