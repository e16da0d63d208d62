import Cluster

/// Finds the files that have later entries, which no restore can use.
extension BackupCatalog {
    /// - Parameters:
    ///   - newest: The newest usable route of the chosen history.
    ///   - relatives: The histories of the chosen cluster, without those of its test copies.
    func losses(beside newest: RestoreRoute, relatives: [BackupHistory], all: [BackupHistory]) -> [String] {
        guard let backup: ListedBackup = newest.backups.first(where: isSound) else { return [] }
        let reach = Reach(newest: newest, backup: backup, relatives: relatives, all: all)
        var losses: [String] = damagedFiles.filter { losesEntries($0, reach) }.map(\.problem)
        losses += orphans.filter { reach.isLater($0.route) }.map(\.problem)
        for (listed, problem) in unsoundBackups where listed.backup.clusterID == backup.backup.clusterID {
            let isLater: Bool = listed.backup.index > newest.end.index || listed.backup.madeAt > backup.backup.madeAt
            let isReached: Bool = all.flatMap(\.routes).contains { $0.contains(listed.point) && isUsable($0) }
            if isLater, !isReached { losses.append(problem) }
        }
        return losses
    }

    /// How far the usable files go.
    private struct Reach {
        /// The chosen history's newest route, and its newest sound backup.
        let newest: RestoreRoute
        let backup: ListedBackup
        let relatives: [BackupHistory]
        let all: [BackupHistory]

        /// Whether the name shows that a scheduled file is older than the backup. Nil for any other name.
        func isOutdated(_ name: BackupFileName) -> Bool? {
            let newestTime: Int64 = BackupFileName(backup.path).time ?? backup.backup.madeAt
            return name.time.map { $0 < newestTime }
        }

        func isLater(_ orphan: RestoreRoute) -> Bool {
            let isOfTestCopy: Bool = orphan.events(after: 0).contains { if case .testCopy = $0 { true } else { false } }
            let clusterID: String = backup.backup.clusterID
            guard orphan.parts.first?.span.clusterID ?? clusterID == clusterID else { return false }
            let changedAt: Int64 = orphan.parts.last?.span.changedAt ?? 0
            return !isOfTestCopy && (orphan.end.index > newest.end.index || changedAt > backup.backup.madeAt)
        }
    }

    private func losesEntries(_ file: DamagedFile, _ reach: Reach) -> Bool {
        let name = BackupFileName(file.path)
        let isOutdated: Bool? = reach.isOutdated(name)
        switch file.kind {
        case .archive: return files.mayHideChanges(archive: file.path, after: reach.backup.backup)
        case .export where file.exceedsCopy: return isOutdated != true
        case .backup: return isOutdated == false && !hasIntactFile(namedLike: name)
        case .export: return losesEntries(ofExport: file, name, isOutdated: isOutdated == true, reach)
        }
    }

    /// The export of a backup has that backup's last entry, and is judged by itself.
    private func hasIntactFile(namedLike name: BackupFileName) -> Bool {
        let hasExport: Bool = spans.contains { BackupFileName($0.path).stem == name.stem }
        return hasExport || files.backups.contains { BackupFileName($0.path).stem == name.stem && isSound($0) }
    }

    private func losesEntries(ofExport file: DamagedFile, _ name: BackupFileName, isOutdated: Bool, _ reach: Reach)
        -> Bool
    {
        let reached: LogPoint? = lastKnownPoint(of: file, name)
        let containing: [BackupHistory] = reach.all.filter { history in
            history.routes.contains { route in reached.map(route.contains) ?? false }
        }
        let histories: [BackupHistory] = reach.relatives.filter { relative in
            containing.isEmpty || containing.contains { $0.origin == relative.origin }
        }
        // The file belongs to another cluster.
        guard !histories.isEmpty else { return false }
        let start: UInt64 = containing.isEmpty ? 0 : reached?.index ?? 0
        let continuations: [(route: RestoreRoute, last: UInt64)] = histories.compactMap {
            continuation(of: start, in: $0)
        }

        if let end = statedEnd(of: file, name) {
            let isExported: Bool = spans.contains {
                $0.point(at: end.index)?.hasChain(startingWith: end.prefix) == true
            }
            let isInBackup: Bool = continuations.contains {
                $0.last >= end.index && $0.route.point(at: end.index) == nil
            }
            return !isExported && !isInBackup
        }
        // The end is unknown, so any file that goes on from the damage counts as a copy.
        guard let reached else { return !isOutdated }
        let hasIntactCopy: Bool = spans.contains { span in
            span.end == reached && !damagedFiles.contains { $0.path == span.path }
        }
        if hasIntactCopy, !file.hasPartialEntry { return false }
        return !continuations.contains { $0.last > reached.index }
    }

    /// An export begins with the last entry of its backup, even if that entry cannot be read.
    private func lastKnownPoint(of file: DamagedFile, _ name: BackupFileName) -> LogPoint? {
        if let reached = file.reached { return reached }
        let ownBackup: ListedBackup? = files.backups.first { listed in
            let hasSameName: Bool = name.stem != nil && BackupFileName(listed.path).stem == name.stem
            return hasSameName || (listed.backup.index > 0 && listed.backup.index - 1 == file.base?.index)
        }
        return ownBackup?.point ?? file.base
    }

    /// How far a history goes on from an entry. The entries after a restore do not replace those that it left out.
    private func continuation(of index: UInt64, in history: BackupHistory) -> (route: RestoreRoute, last: UInt64)? {
        guard let route: RestoreRoute = newestUsableRoute(of: history) else { return nil }
        let rebuilds: RebuildHistory = history.origin.after(route.events(after: 0)).rebuilds
        return (route, min(route.end.index, rebuilds.lastIndexBeforeRebuild(from: index)))
    }

    private func statedEnd(of file: DamagedFile, _ name: BackupFileName) -> (index: UInt64, prefix: [UInt8])? {
        if let named = name.lastEntry { return (named.index, named.chainPrefix) }
        return file.end.map { ($0.index, $0.chainPrefix) }
    }
}
