import Cluster
import Commands
import EventLoop

/// The audit exports from which a restore or a recovery takes later entries.
enum LaterAuditExport {
    /// - Parameter paths: Oldest first.
    static func read(_ paths: [String], into entries: inout LaterEntries) throws(StartError) {
        for path in paths {
            var check = AuditCheck()
            do throws(AuditFault) {
                try AuditExportFile.check(path, into: &check) { (text) throws(AuditFault) in
                    try entries.take(text)
                }
            } catch {
                throw .cannotReplay(
                    "cannot use the audit export \(path): \(AuditCommand.Verify.failure(error).message)")
            }
            // `entries` ignores what it already has. Different hashes mean that the export does not end at its last
            // entry.
            guard check.chain == entries.chain else {
                throw .cannotReplay(
                    "cannot use the audit export \(path): it ends at entry \(check.index) and does not continue entry "
                        + "\(entries.lastIndex); use a newer export of the same cluster, or omit it")
            }
        }
    }

    /// Throws if a file beside a single backup may have changes after the known entries, because those may be revocations.
    static func checkNothingFollows(_ known: LaterEntries, beside backup: Backup, at path: String)
        throws(CommandFailure)
    {
        guard !StreamArgument.isInput(path), (try? FileFacts(of: path))?.isRegularFile == true,
            let files = try? BackupFiles(in: FilePaths.directory(of: FilePaths.absolute(path)), depth: 1)
        else { return }
        let newer: ListedBackup? = files.backups.first {
            $0.backup.clusterID == backup.clusterID && $0.backup.index > known.lastIndex
        }
        let afterGap: String? = files.exportPaths.first {
            ExportOutline(reading: $0).base?.index ?? 0 > known.lastIndex
        }
        let damaged: DamagedFile? = files.unusable.first {
            $0.kind != .archive || files.mayHideChanges(archive: $0.path, after: backup)
        }
        guard let later: String = export(continuing: known, in: files) ?? newer?.path ?? afterGap ?? damaged?.path
        else {
            return
        }
        throw .refused(
            Table.printable(
                "\(later) may have revocations that this restore lacks; restore the directory \(files.directory) instead, "
                    + "move an unrelated file away, or undo all later revocations with --no-keep-revocations"))
    }

    /// Throws if an export that `member wipe` has left in the data directory has a change that the restore has not read.
    /// That change may be in another history.
    ///
    /// - Parameter choice: Nil for a single backup.
    static func checkNothingIsLeft(
        inDataDirectory path: String, besides backup: Backup, _ known: LaterEntries, _ choice: BackupCatalog.Choice?
    ) throws(CommandFailure) {
        let otherBackups: [ListedBackup] = choice?.unusedHistories.flatMap(\.sources).map(\.backup) ?? []
        let backupPoints: [LogPoint] = [LogPoint(index: backup.index, chain: backup.chain)] + otherBackups.map(\.point)
        func isUnread(_ span: ExportSpan) -> Bool {
            guard span.mayFollow(backup), let last: LogPoint = span.changeIndexes.last.flatMap(span.point) else {
                return false
            }
            let isInBackup: Bool = backupPoints.contains { $0.index >= last.index && span.contains($0) }
            let isReplayed: Bool = known.contains(index: last.index, chainPrefix: last.chainPrefix)
            return !isInBackup && !isReplayed
                && !(choice?.exportPaths ?? []).contains { export(at: $0, contains: last) }
        }
        let left: [String] = (try? BackupFiles(in: path, depth: 0).exportPaths) ?? []
        guard let later: String = left.first(where: { ExportContents(reading: $0).spans.contains(where: isUnread) })
        else { return }
        throw .refused(
            Table.printable(
                "the export \(later) has later changes, which may be revocations; pass it to --replay or add it to the "
                    + "backup directory. If it belongs to another cluster, move it away"))
    }

    private static func export(at path: String, contains point: LogPoint) -> Bool {
        ExportOutline(reading: path).end?.index ?? .max >= point.index
            && ExportContents(reading: path, .positions).spans.contains { $0.contains(point) }
    }

    static func macs(of paths: [String]) -> [ExportMAC] {
        // A pipe can be read only once.
        paths.filter { (try? FileFacts(of: $0))?.isRegularFile == true }.compactMap { ExportOutline(reading: $0).mac }
    }

    private static func export(continuing known: LaterEntries, in files: BackupFiles) -> String? {
        files.exportPaths.first { path in
            var entries: LaterEntries = known
            // A damaged export counts too, if it has a change before the damage.
            try? read([path], into: &entries)
            return entries.hasChange(after: known.lastIndex)
        }
    }

    /// Reads the chosen part of each export. Damage after that part does not matter.
    static func read(_ parts: [RestoreRoute.Part], into entries: inout LaterEntries) throws(StartError) {
        for part in parts {
            var check = AuditCheck()
            var reason: String = "it has changed since it was chosen"
            do throws(AuditFault) {
                try AuditExportFile.check(part.span.path, into: &check) { (text) throws(AuditFault) in
                    if text.index <= part.through { try entries.take(text) }
                }
            } catch {
                reason = AuditCommand.Verify.failure(error).message
            }
            guard entries.lastIndex == part.through else {
                throw .cannotReplay("cannot use the audit export \(part.span.path): \(reason)")
            }
        }
    }
}

extension ExportSpan {
    /// False for the log of another cluster or a test copy, and for one whose changes are older than the backup.
    fileprivate func mayFollow(_ backup: Backup) -> Bool {
        if continues(LogPoint(index: backup.index, chain: backup.chain)) { return true }
        // The backup of a stale member is older than its file.
        let isOlder: Bool = backup.isCurrent && changedAt ?? .max < backup.madeAt
        let isTestCopy: Bool = events.contains { if case .testCopy = $0.significance { true } else { false } }
        return !isTestCopy && clusterID ?? backup.clusterID == backup.clusterID && !isOlder
    }
}

extension LaterEntries {
    fileprivate mutating func take(_ text: AuditItemText) throws(AuditFault) {
        try take(
            index: UInt64(clamping: text.index), term: UInt64(clamping: text.term), kind: UInt64(clamping: text.kind),
            bytes: text.bytes, chain: text.chain)
    }
}
