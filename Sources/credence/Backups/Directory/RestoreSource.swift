import Cluster
import Commands
import EventLoop
import Notation

/// A directory from which `snapshot restore` and `snapshot inspect` choose their files.
struct RestoreSource {
    private let directory: String
    /// The chosen history must contain the last entry of each of these files.
    private let requiredPaths: [String]

    /// Returns nil unless the argument is a directory, or an export that selects a history of its directory.
    init?(_ argument: String, requiring paths: [String]) {
        guard let facts = try? FileFacts(of: argument), !StreamArgument.isInput(argument) else { return nil }
        if facts.isDirectory {
            directory = argument
            requiredPaths = paths
            return
        }
        guard facts.isRegularFile, (try? AuditExportFile.isOne(argument)) == true, !Backup.isOne(argument) else {
            return nil
        }
        directory = argument.lastIndex(of: "/").map { String(argument[...$0]) } ?? "."
        requiredPaths = paths + [argument]
    }

    /// Which unusable entries the operator agrees to lose.
    enum AcceptedLoss { case none, afterLimit, any }

    /// Prints the warnings and the choice. Fails if later entries are known but unusable, unless their loss is accepted.
    func chooseAndReport(until limit: ReplayLimit?, accepting loss: AcceptedLoss) throws(CommandFailure)
        -> BackupCatalog.Choice
    {
        let files = try BackupFiles(in: directory)
        let catalog: BackupCatalog = try catalog(of: files, until: limit)
        let result = Result { () throws(CommandFailure) in try catalog.choose(until: limit) }
        var refused: [String] = []
        if let choice = try? result.get(), loss != .any {
            let isAfterLimit: Bool = limit.map(choice.reaches) ?? false
            refused = loss == .afterLimit && isAfterLimit ? [] : choice.losses
        }
        for warning in catalog.warnings where !refused.contains(warning) {
            Terminal.error("WARNING: \(Table.printable(warning))")
        }
        var choice: BackupCatalog.Choice = try result.get()
        choice.exportPaths = files.exportPaths
        choice.unreadWarning = Self.warning(unread: files.unreadDirectories)
        guard refused.isEmpty else {
            throw catalog.areUnreadArchives(refused) ? Self.failure(unread: refused) : Self.failure(losing: refused)
        }
        Terminal.error(
            Table.printable("Chose the backup \(choice.backup.path), up to entry \(choice.backup.backup.index)."))
        for part in choice.parts {
            Terminal.error(Table.printable("Chose the export \(part.span.path), up to entry \(part.through)."))
        }
        for history in choice.unusedHistories {
            Terminal.error(
                Table.printable(
                    "The changes after entry \(history.commonIndex) in \(history.lastPath) are not replayed."))
        }
        return choice
    }

    private static func warning(unread directories: [String]) -> String? {
        guard let first: String = directories.first else { return nil }
        let more: String = directories.count > 1 ? " and \(directories.count - 1) more" : ""
        return Table.printable(
            "the directory \(first)\(more) was NOT SEARCHED. If it has newer files, their changes are LOST, and the credentials "
                + "that they revoke are ACCEPTED AGAIN. Make it readable or move its files up, and restore from all files"
        )
    }

    /// Ordinarily, the files from before the newest backup need not be read.
    private func catalog(of files: BackupFiles, until limit: ReplayLimit?) throws(CommandFailure) -> BackupCatalog {
        if limit == nil, requiredPaths.isEmpty, files.unusable.isEmpty {
            let recent = try BackupCatalog(files.recent)
            if recent.isUnambiguous { return recent }
        }
        return try BackupCatalog(files, requiring: requiredPaths)
    }

    /// This does not advise `--accept-loss`, which would also hide a real loss in a later run.
    private static func failure(unread archives: [String]) -> CommandFailure {
        var lines: [String] = ["these archives are newer than the backup, and may have later changes:"]
        lines += archives.map { "  " + Table.printable($0) }
        lines.append("Unpack any backups and exports, and then move each archive out of the directory.")
        return .refused(lines.joined(separator: "\n"))
    }

    private static func failure(losing losses: [String]) -> CommandFailure {
        let command: [String] = ["credence"] + Main.arguments.dropFirst() + ["--accept-loss"]
        var lines: [String] = ["later changes, which may include revocations, cannot be restored:"]
        lines += losses.map { "  " + Table.printable($0) }
        lines.append("Repair these files, or add another member's export. To continue without the changes, run:")
        lines.append("  " + Table.printable(command.map(ShellWord.quoted).joined(separator: " ")))
        return .refused(lines.joined(separator: "\n"))
    }
}
