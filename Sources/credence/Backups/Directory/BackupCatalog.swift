import Cluster
import Commands
import EventLoop
import Notation

/// The histories in a backup directory. They are found from the content of the files, and not from names or times.
final class BackupCatalog {
    /// The files that a restore uses.
    struct Choice {
        let backup: ListedBackup
        let parts: [RestoreRoute.Part]
        let unusedHistories: [UnusedHistory]
        /// The warnings about files with later entries, which no other file has.
        let losses: [String]
        /// A sentence about the subdirectories that were not searched, if there are any.
        var unreadWarning: String?
        /// Every export in the directory, chosen or not.
        var exportPaths: [String] = []

        /// Whether the files have everything up to the limit. A limit beyond their last index is refused later.
        func reaches(_ limit: ReplayLimit) -> Bool {
            guard case .time(let time) = limit else { return true }
            return parts.contains { $0.span.changedAt ?? 0 > time }
        }
    }

    private(set) var files: BackupFiles
    private(set) var spans: [ExportSpan] = []
    private(set) var damagedFiles: [DamagedFile]
    /// The backups that have failed a check so far.
    private(set) var unsoundBackups: [(listed: ListedBackup, problem: String)] = []
    /// The exports with changes that no sound backup leads to.
    private(set) var orphans: [(route: RestoreRoute, problem: String)] = []
    private var notes: [String] = []
    /// The history must contain the last entry of each file that the operator has named.
    private var requiredPoints: [LogPoint] = []
    private var isSoundByPath: [String: Bool] = [:]
    private var knownOrigins: [(backup: Backup, origin: BackupHistory.Origin)] = []

    private var directory: String { files.directory }

    /// The files that are skipped, damaged or unusable.
    var warnings: [String] {
        files.warnings + damagedFiles.map(\.problem) + unsoundBackups.map(\.problem) + orphans.map(\.problem) + notes
    }

    /// Whether all files are intact, and lead from a sound backup to the same last entry. A test copy does not count,
    /// because the files before it belong to its original.
    var isUnambiguous: Bool {
        let routes: [RestoreRoute] = RestoreRoute.all(backups: files.backups, spans: spans)
        guard damagedFiles.isEmpty, routes.count == 1, routes[0].backups.first.map(isSound) == true,
            let origin: BackupHistory.Origin = try? origin(of: routes[0])
        else { return false }
        return origin.testCopyID == nil
    }

    init(_ files: BackupFiles, requiring paths: [String] = []) throws(CommandFailure) {
        self.files = files
        damagedFiles = files.unusable
        for path in files.exportPaths { add(ExportContents(reading: path), from: path) }
        for path in paths {
            requiredPoints.append(try Backup.isOne(path) ? require(backup: path) : require(export: path))
        }
    }

    private func require(backup path: String) throws(CommandFailure) -> LogPoint {
        let listed: ListedBackup
        do throws(BackupFault) { listed = ListedBackup(path: path, backup: try Backup.check(path)) } catch {
            throw .refused(error.description)
        }
        if !files.backups.contains(where: { $0.path == path }) { files.backups.append(listed) }
        return listed.point
    }

    private func require(export path: String) throws(CommandFailure) -> LogPoint {
        let contents = ExportContents(reading: path)
        guard let end = contents.spans.last?.end else {
            throw .refused("cannot use the audit export \(path): \(contents.damage ?? "it has no entries")")
        }
        let isListed: Bool = spans.contains { $0.path == path || $0.path == "./\(path)" }
        if !isListed { add(contents, from: path) }
        return end
    }

    private func add(_ contents: ExportContents, from path: String) {
        spans += contents.spans
        guard let damage = contents.damage else { return }
        let last: LogPoint? = contents.spans.last?.end
        let effect: String = last.map { "is usable only up to entry \($0.index)" } ?? "is unusable"
        let outline = ExportOutline(reading: path)
        damagedFiles.append(
            DamagedFile(
                path: path, kind: .export, problem: "the export \(path) \(effect): \(damage)",
                base: outline.base, reached: last, end: outline.end, hasPartialEntry: outline.endsWithinEntry))
    }

    /// Whether each of these losses is only an archive, whose content is unknown.
    func areUnreadArchives(_ losses: [String]) -> Bool {
        let unread: [DamagedFile] = damagedFiles.filter { $0.kind == .archive }
        return Set(losses).isSubset(of: unread.map(\.problem))
    }

    // MARK: - Choosing

    /// Chooses the newest sound backup before the limit, and the exports that continue it. Fails for several histories.
    func choose(until limit: ReplayLimit?) throws(CommandFailure) -> Choice {
        let all: [BackupHistory] = try histories()
        let history: BackupHistory = try onlyHistory(among: all)
        let routes: [RestoreRoute] = history.routes(among: all)
        for route in routes {
            guard let backup = route.backups.first(where: { $0.precedes(limit) && isSound($0) }) else { continue }
            if route.end != routes[0].end {
                notes.append(
                    "\(routes[0].lastPath) reaches entry \(routes[0].end.index), but no export continues entry \(route.end.index)"
                )
            }
            let relatives: [BackupHistory] = all.filter { $0.origin.isOfSameCluster(as: history.origin) }
            let unused: [UnusedHistory] = unusedHistories(beside: route, among: relatives)
            return Choice(
                backup: backup, parts: route.parts(after: backup), unusedHistories: unused,
                losses: losses(beside: newestUsableRoute(of: history) ?? route, relatives: relatives, all: all))
        }
        throw .refused("\(directory) has no sound backup\(limit == nil ? "" : " from before --until")")
    }

    func isUsable(_ route: RestoreRoute) -> Bool { route.backups.contains(where: isSound) }

    func newestUsableRoute(of history: BackupHistory) -> RestoreRoute? { history.routes.first(where: isUsable) }

    /// The files that a restore of the last entry of each history needs.
    func neededPaths() throws(CommandFailure) -> Set<String> {
        var paths: Set<String> = []
        for route in BackupHistory.distinct(try histories()).map({ $0.routes[0] }) {
            guard let backup = route.backups.first(where: isSound) else { continue }
            paths.formUnion([backup.path] + route.parts(after: backup).map(\.span.path))
        }
        return paths
    }

    private func onlyHistory(among all: [BackupHistory]) throws(CommandFailure) -> BackupHistory {
        guard !all.isEmpty else { throw .refused("\(directory) has no sound backup") }
        let selected: [BackupHistory] = all.filter { history in
            requiredPoints.allSatisfy { point in history.routes.contains { $0.contains(point) } }
        }
        guard !selected.isEmpty else {
            throw .refused(
                "no backup in \(directory) leads to the export that you named; omit it, or add the missing files")
        }
        var candidates: [BackupHistory] = BackupHistory.distinct(selected)
        if candidates.contains(where: { $0.origin.testCopyID == nil }) {
            for copy in candidates where copy.origin.testCopyID != nil {
                notes.append("skipped the files of a test copy, up to \(copy.routes[0].lastPath)")
            }
            candidates.removeAll { $0.origin.testCopyID != nil }
        }
        if requiredPoints.isEmpty { candidates = withoutSetAside(candidates) }
        guard candidates.count > 1 else { return candidates[0] }
        let lines: [String] = candidates.map { history in
            let isLatest: Bool = history.origin == candidates.last?.origin && history.origin.rebuilds.rebuiltAt != nil
            let facts: String = history.description + (isLatest ? "; this is the most recent attempt" : "")
            return Table.printable("  \(ShellWord.quoted(history.routes[0].lastPath))  (\(facts))")
        }
        throw .refused(
            "\(directory) has \(candidates.count) histories, and a restore can continue only one; "
                + "pass its last file to --replay:\n" + lines.joined(separator: "\n"))
    }

    /// An operator can set a history aside by moving its files into a subdirectory.
    private func withoutSetAside(_ candidates: [BackupHistory]) -> [BackupHistory] {
        let atTop: [BackupHistory] = candidates.filter { !files.isInSubdirectory($0.routes[0].lastPath) }
        guard atTop.count == 1 else { return candidates }
        let others: [BackupHistory] = candidates.filter { $0.origin != atTop[0].origin }
        let hasSuccessor: Bool = others.contains { other in
            other.origin.isOfSameCluster(as: atTop[0].origin)
                && other.origin.rebuilds.isLater(than: atTop[0].origin.rebuilds)
        }
        guard !hasSuccessor else { return candidates }
        for other in others where !other.origin.isOfSameCluster(as: atTop[0].origin) {
            notes.append("skipped the files of another cluster, up to \(other.routes[0].lastPath)")
        }
        return atTop
    }

    private func histories() throws(CommandFailure) -> [BackupHistory] {
        let routes: [RestoreRoute] = RestoreRoute.all(backups: files.backups, spans: spans).sorted {
            $0.backups.first?.backup.madeAt ?? 0 > $1.backups.first?.backup.madeAt ?? 0
        }
        let hasAlternatives: Bool = routes.count { !$0.backups.isEmpty } > 1
        var identified: [(route: RestoreRoute, origin: BackupHistory.Origin)] = []
        for route in routes {
            if !hasAlternatives, let newest = route.backups.first {
                identified.append((route, BackupHistory.Origin(clusterID: newest.backup.clusterID)))
            } else if let origin = try origin(of: route) {
                identified.append((route, origin))
            } else if let first = route.parts.first?.span.base.index, route.mayHaveChanges(after: first) {
                let entries: String = "\(first + 1) to \(route.end.index)"
                orphans.append(
                    (
                        route,
                        "skipped the export \(route.lastPath), because no sound backup leads to its entries \(entries)"
                    ))
            }
        }
        return BackupHistory.all(identified)
    }

    // MARK: - Reading backups

    func isSound(_ listed: ListedBackup) -> Bool {
        if let isSound = isSoundByPath[listed.path] { return isSound }
        var isSound: Bool = true
        do throws(BackupFault) { _ = try Backup.check(listed.path) } catch {
            unsoundBackups.append((listed, "skipped the backup \(listed.path): \(error)"))
            isSound = false
        }
        isSoundByPath[listed.path] = isSound
        return isSound
    }

    /// Nil if the route has no sound backup.
    private func origin(of route: RestoreRoute) throws(CommandFailure) -> BackupHistory.Origin? {
        for listed in route.backups {
            let events: [EntrySignificance] = route.events(after: listed.backup.index)
            if let origin = evidentOrigin(of: listed.backup) { return origin.after(events) }
            if isSound(listed) { return try readOrigin(of: listed).after(events) }
        }
        return nil
    }

    /// Without exports, each backup has a route of its own. This avoids loading the state of every one.
    private func evidentOrigin(of backup: Backup) -> BackupHistory.Origin? {
        // Every restore removes a member.
        let removedCount: Int64 = backup.count(of: "removed_members")
        guard removedCount > 0 else { return BackupHistory.Origin(clusterID: backup.clusterID) }
        return knownOrigins.first { later, origin in
            let isSameMember: Bool = later.clusterID == backup.clusterID && later.memberName == backup.memberName
            let isEarlier: Bool = backup.term <= later.term && backup.index <= later.index
            let isAfterRebuild: Bool = backup.madeAt > origin.rebuilds.rebuiltAt ?? 0
            return isSameMember && isEarlier && isAfterRebuild && later.count(of: "removed_members") == removedCount
        }?.origin
    }

    private func readOrigin(of listed: ListedBackup) throws(CommandFailure) -> BackupHistory.Origin {
        let result = try Scratch.with { scratch throws(BackupFault) in
            try Backup.origin(of: listed.path, scratch: scratch)
        }
        do throws(BackupFault) {
            let (rebuilds, testCopyID) = try result.get()
            let origin = BackupHistory.Origin(
                clusterID: listed.backup.clusterID, rebuilds: rebuilds, testCopyID: testCopyID)
            knownOrigins.append((listed.backup, origin))
            return origin
        } catch {
            throw .refused(error.description)
        }
    }
}
