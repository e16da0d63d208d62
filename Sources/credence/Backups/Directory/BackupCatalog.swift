import Cluster
import Commands
import EventLoop
import Notation

/// The backups and exports in a directory. Files are recognized by their content, so their names and times do not matter.
final class BackupCatalog {
    /// The files that a restore uses.
    struct Choice {
        let backup: ListedBackup
        let parts: [RestoreRoute.Part]
        let lastIndex: UInt64
    }

    let directory: String
    /// The files that are damaged or cannot be used.
    private(set) var warnings: [String] = []
    private var backups: [ListedBackup] = []
    private var spans: [ExportSpan] = []
    /// The history must contain the last entry of each export that the operator has named.
    private var requiredPoints: [LogPoint] = []
    private var isSoundByPath: [String: Bool] = [:]
    private var knownOrigins: [(backup: Backup, origin: BackupHistory.Origin)] = []

    /// Returns nil unless the argument is a directory, or an export that selects a history of its directory.
    static func named(by argument: String, exports: [String] = []) throws(CommandFailure) -> BackupCatalog? {
        guard let facts = try? FileFacts(of: argument), !StreamArgument.isInput(argument) else { return nil }
        if facts.isDirectory { return try BackupCatalog(argument, requiring: exports) }
        guard facts.isRegularFile, (try? AuditExportFile.isOne(argument)) == true, !Backup.isOne(argument) else {
            return nil
        }
        let parent: String = argument.lastIndex(of: "/").map { String(argument[...$0]) } ?? "."
        return try BackupCatalog(parent, requiring: exports + [argument])
    }

    init(_ path: String, requiring exports: [String] = []) throws(CommandFailure) {
        directory = path.count > 1 && path.hasSuffix("/") ? String(path.dropLast()) : path
        let names: [String]
        do throws(FileError) { names = try SharedDirectory.fileNames(in: path) } catch {
            throw .cannot("list \(path)", because: error)
        }
        for name in names where !BackupDirectory.isUnfinished(name) { try read("\(directory)/\(name)") }
        for export in exports {
            let contents = ExportContents(reading: export)
            guard let end = contents.spans.last?.end else {
                throw .refused("cannot use the audit export \(export): \(contents.damage ?? "it has no entries")")
            }
            let isListed: Bool = spans.contains { $0.path == export || $0.path == "./\(export)" }
            if !isListed { add(contents, from: export) }
            requiredPoints.append(end)
        }
    }

    private func read(_ path: String) throws(CommandFailure) {
        // A file that this user cannot open is not damaged, and may have the newest changes.
        do throws(FileError) { _ = try FileDescriptor.openForReading(path) } catch .permissionDenied {
            guard path.hasSuffix(BackupDirectory.backupSuffix) || path.hasSuffix(LogExport.suffix) else { return }
            throw .refused("permission denied for \(path); make it readable for this user, or move it away")
        } catch {
            // The next step reports the cause.
        }
        if path.hasSuffix(BackupDirectory.backupSuffix) || Backup.isOne(path) {
            do throws(BackupFault) { backups.append(ListedBackup(path: path, backup: try Backup.describe(path))) } catch
            {
                warnings.append("skipped the backup \(path): \(error)")
            }
            return
        }
        let isNamedAsExport: Bool = path.hasSuffix(LogExport.suffix)
        guard isNamedAsExport || (try? AuditExportFile.isOne(path)) == true else { return }
        let contents = ExportContents(reading: path)
        if isNamedAsExport || !contents.spans.isEmpty { add(contents, from: path) }
    }

    private func add(_ contents: ExportContents, from path: String) {
        spans += contents.spans
        guard let damage = contents.damage else { return }
        let effect: String = contents.spans.last.map { "is usable only up to entry \($0.end.index)" } ?? "is unusable"
        warnings.append("the export \(path) \(effect): \(damage)")
    }

    // MARK: - Choosing

    /// Chooses the newest sound backup before the limit, and the exports that continue it. Fails for several histories.
    func choose(until limit: ReplayLimit?) throws(CommandFailure) -> Choice {
        let all: [BackupHistory] = try histories()
        let routes: [RestoreRoute] = try onlyHistory(among: all).routes(among: all)
        for route in routes {
            guard let backup = route.backups.first(where: { $0.precedes(limit) && isSound($0) }) else { continue }
            if route.end != routes[0].end {
                warnings.append(
                    "\(routes[0].lastPath) reaches entry \(routes[0].end.index), but no export continues entry \(route.end.index)"
                )
            }
            return Choice(backup: backup, parts: route.parts(after: backup), lastIndex: route.end.index)
        }
        throw .refused("\(directory) has no sound backup\(limit == nil ? "" : " from before --until")")
    }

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
                warnings.append("skipped the files of a test copy, up to \(copy.routes[0].lastPath)")
            }
            candidates.removeAll { $0.origin.testCopyID != nil }
        }
        guard candidates.count > 1 else { return candidates[0] }
        let lines: [String] = candidates.map { history in
            let isLatest: Bool = history.origin == candidates.last?.origin && history.origin.rebuilds.rebuiltAt != nil
            let facts: String = history.description + (isLatest ? "; this is the most recent attempt" : "")
            return Table.printable("  \(ShellWord.quoted(history.routes[0].lastPath))  (\(facts))")
        }
        throw .refused(
            "\(directory) has \(candidates.count) histories, and a restore can continue only one; "
                + "pass its last file in place of the directory:\n" + lines.joined(separator: "\n"))
    }

    private func histories() throws(CommandFailure) -> [BackupHistory] {
        let routes: [RestoreRoute] = RestoreRoute.all(backups: backups, spans: spans).sorted {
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
                warnings.append(
                    "skipped the export \(route.lastPath), because no sound backup leads to its entries \(first + 1) to \(route.end.index)"
                )
            }
        }
        return BackupHistory.all(identified)
    }

    // MARK: - Reading backups

    private func isSound(_ listed: ListedBackup) -> Bool {
        if let isSound = isSoundByPath[listed.path] { return isSound }
        var isSound: Bool = true
        do throws(BackupFault) { _ = try Backup.check(listed.path) } catch {
            warnings.append("skipped the backup \(listed.path): \(error)")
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

extension BackupCatalog {
    /// As `choose`, and prints the warnings and the choice.
    func chooseAndReport(until limit: ReplayLimit?) throws(CommandFailure) -> Choice {
        let result: Result<Choice, CommandFailure>
        do throws(CommandFailure) { result = .success(try choose(until: limit)) } catch { result = .failure(error) }
        for warning in warnings { Terminal.error("WARNING: \(Table.printable(warning))") }
        let choice: Choice = try result.get()
        Terminal.error(
            Table.printable("Chose the backup \(choice.backup.path), up to entry \(choice.backup.backup.index)."))
        for part in choice.parts {
            Terminal.error(Table.printable("Chose the export \(part.span.path), up to entry \(part.through)."))
        }
        return choice
    }
}
