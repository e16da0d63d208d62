import Cluster
import Commands
import EventLoop
import HTTP
import HTTPTypes
import Notation

/// The directory of a scheduled backup job. It has `PREFIX-TIME.snapshot` for each backup, and `PREFIX-TIME.audit` with the
/// changes after that backup.
///
/// An export is replaced only by one that contains it. After a restore, the new history goes to `PREFIX-TIME.2.audit`.
struct BackupDirectory {
    static let backupSuffix: String = ".snapshot"
    static let standardPrefix: String = "credence"
    /// The number of files that can have the same time in their names.
    static let namesMax: Int = 1_000

    let path: String
    let prefix: String
    private let lock: SharedDirectory.Lock

    /// Whether a command's output goes into a directory. A trailing slash asks for one that may not exist yet.
    static func isNamed(by argument: String) -> Bool { argument.hasSuffix("/") || SharedDirectory.exists(argument) }

    /// Whether a command is still writing the file, or was interrupted while it did.
    static func isUnfinished(_ name: String) -> Bool {
        name.contains(".") && name.split(separator: ".").last?.hasPrefix("part") == true
    }

    /// Waits until no other job uses the directory.
    init(_ argument: String, prefix: String?) throws(CommandFailure) {
        path = argument.count > 1 && argument.hasSuffix("/") ? String(argument.dropLast()) : argument
        self.prefix = prefix ?? Self.standardPrefix
        guard !self.prefix.isEmpty, !self.prefix.contains("/") else {
            throw .usage("--prefix must be the start of a file name, such as \(Self.standardPrefix)")
        }
        do throws(FileError) {
            try PrivateFile.makeDirectory(path)
            lock = try SharedDirectory.lock(path)
        } catch {
            throw .cannot("use the directory \(path)", because: error)
        }
    }

    /// The paths of the job's backups and exports, including unfinished ones.
    func ownPaths() throws(CommandFailure) -> [String] {
        try Self.fileNames(in: path).filter { name in
            name.hasPrefix(prefix + "-") && (name.contains(Self.backupSuffix) || name.contains(LogExport.suffix))
        }.map { "\(path)/\($0)" }
    }

    private static func fileNames(in path: String) throws(CommandFailure) -> [String] {
        do throws(FileError) { return try SharedDirectory.fileNames(in: path) } catch {
            throw .cannot("list \(path)", because: error)
        }
    }

    /// - Parameter time: Unix seconds.
    func newBackupPath(at time: Int64) throws(CommandFailure) -> String {
        let stamp: String = RFC3339.text(time).filter { $0 != "-" && $0 != ":" }
        let paths: [String] = Self.paths("\(path)/\(prefix)-\(stamp)", Self.backupSuffix)
        guard let free = paths.first(where: { !PrivateFile.exists($0) }) else { throw Self.tooMany(paths[0]) }
        return free
    }

    /// A superseded member lacks the changes of the cluster, so a job that reads it must not look successful.
    static func checkIsNotSuperseded(_ remote: Remote) async throws(CommandFailure) {
        guard try await remote.isSuperseded() else { return }
        throw .refused(
            "this member was superseded by a restore or a recovery, and lacks all later changes; "
                + "run the backup job against a member of the new cluster")
    }

    // MARK: - Exports

    /// Exports the entries after the newest backup that the member's log continues.
    ///
    /// It also completes the export of the backup before that one, so that a restore can fall back to it.
    func export(from remote: Remote) async throws(CommandFailure) {
        let continued: [ListedBackup] = try await newestContinuedBackups(remote, countMax: 2)
        guard let newest = continued.first else {
            try await Self.checkIsNotSuperseded(remote)
            throw .refused(
                "nothing was exported, because \(path) has no backup that this member's audit log continues; "
                    + "save one first (`credence snapshot save \(ShellWord.quoted(path))`)")
        }
        if let previous = continued.dropFirst().first, !isExported(after: previous, through: newest.point) {
            try await export(after: previous, from: remote)
        }
        try await export(after: newest, from: remote)
        try await Self.checkIsNotSuperseded(remote)
    }

    /// Where the export of a stopped member begins.
    enum Start {
        case firstEntry
        case backup(Backup)
        /// The newest sound backup in this directory that the log continues.
        case newestBackup(in: String)
    }

    /// Exports a stopped member's log. If the log continues no backup that `start` names, all of it is exported.
    func export(fromDirectory dataDirectory: String, from start: Start) throws(CommandFailure) {
        var listed: [ListedBackup] = []
        if case .newestBackup(let directory) = start {
            let names: [String] = try Self.fileNames(in: directory).filter { !Self.isUnfinished($0) }
            listed = Self.backupsNewestFirst(among: names.map { "\(directory)/\($0)" })
        }
        let export: LogExport? = try Offline.run { () throws(StartError) in
            try LogExport.write(from: dataDirectory, into: path) { isContinued in
                switch start {
                case .firstEntry:
                    return 0
                case .backup(let backup):
                    if isContinued(backup) { return backup.index }
                case .newestBackup:
                    let newest = listed.first { isContinued($0.backup) && (try? Backup.check($0.path)) != nil }
                    if let newest { return newest.backup.index }
                }
                Terminal.error("exporting the whole log, which can take long, because it continues no given backup")
                return 0
            }
        }
        guard let export else { throw .refused("this member's audit log has no entries; use another member") }
        Terminal.error(
            "exported the entries from index \(export.firstIndex) up to index \(export.lastIndex) to \(path)/\(export.name)"
        )
    }

    private func newestContinuedBackups(_ remote: Remote, countMax: Int) async throws(CommandFailure) -> [ListedBackup]
    {
        let backups: [ListedBackup] = Self.backupsNewestFirst(
            among: try ownPaths().filter { $0.hasSuffix(Self.backupSuffix) })
        let pages = AuditPages(remote: remote)
        let head: AuditPages.Head = try await pages.head()
        var continued: [ListedBackup] = []
        for listed in backups {
            let index = Int64(clamping: listed.backup.index)
            let lacksLaterEntries: Bool = index < head.missing.last ?? 0
            if continued.count == countMax || lacksLaterEntries { break }
            if try await pages.chain(at: index, head) == listed.backup.chain { continued.append(listed) }
        }
        return continued
    }

    private static func backupsNewestFirst(among paths: [String]) -> [ListedBackup] {
        let backups: [ListedBackup] = paths.compactMap { path in
            (try? Backup.describe(path)).map { ListedBackup(path: path, backup: $0) }
        }
        return backups.sorted { ($0.backup.index, $0.path) > ($1.backup.index, $1.path) }
    }

    private func isExported(after backup: ListedBackup, through point: LogPoint) -> Bool {
        Self.exportPaths(of: backup).prefix(while: PrivateFile.exists).contains { path in
            ExportContents(reading: path, .positions).spans.contains { $0.contains(point) }
        }
    }

    private func export(after backup: ListedBackup, from remote: Remote) async throws(CommandFailure) {
        let paths: [String] = Self.exportPaths(of: backup)
        let part: String = paths[0] + ".part"
        try? PrivateFile.discard(part)
        defer { try? PrivateFile.discard(part) }
        try await AuditCommand.Export.write(part, since: backup.backup, from: .member(remote))
        Terminal.error("the entries are in \(Table.printable(try Self.publish(part, among: paths)))")
    }

    /// Gives a new export the first of these names that is free, or whose file it contains. Returns the file that has it.
    static func publish(_ part: String, among paths: [String]) throws(CommandFailure) -> String {
        let new = ExportContents(reading: part, .positions)
        for path in paths {
            let exists: Bool = PrivateFile.exists(path)
            if exists {
                let old = ExportContents(reading: path, .positions)
                if old.contains(new) { return path }
                guard new.contains(old) else { continue }
            }
            do throws(FileError) { try PrivateFile.publish(part, as: path, replacing: exists) } catch {
                throw .cannot("move the export to \(path)", because: error)
            }
            return path
        }
        throw tooMany(paths[0])
    }

    private static func exportPaths(of backup: ListedBackup) -> [String] {
        paths(String(backup.path.dropLast(backupSuffix.count)), LogExport.suffix)
    }

    private static func paths(_ stem: String, _ suffix: String) -> [String] {
        [stem + suffix] + (2...namesMax).map { "\(stem).\($0)\(suffix)" }
    }

    private static func tooMany(_ path: String) -> CommandFailure {
        .refused("\(namesMax) files are named like \(path); move them to another directory")
    }
}
