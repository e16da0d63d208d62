import Cluster
import Commands
import EventLoop
import Intake

/// The files in a backup directory, sorted by kind. They are recognized by their content, and only their first bytes are read.
struct BackupFiles {
    /// How many levels of subdirectories a restore searches. This also ends a loop of symbolic links.
    static let depthMax: Int = 4
    /// A search ends after this many subdirectories.
    static let directoriesMax: Int = 1_000
    private static let unrelatedNamesShownMax: Int = 10
    static let magicBytes: Int = 512
    /// The suffix `.asc` is used for a signature, a signed text and an encrypted archive. This begins the first two.
    private static let signatureHeader: String = "-----BEGIN PGP SIGN"

    let directory: String
    var backups: [ListedBackup] = []
    var exportPaths: [String] = []
    /// The backups and exports of which nothing can be read.
    private(set) var unusable: [DamagedFile] = []
    /// Why each subdirectory that may have newer files was not searched.
    private(set) var unreadDirectories: [String] = []
    private var skipped: [String] = []
    private var unrelatedPaths: [String] = []

    init(in path: String, depth: Int = Self.depthMax) throws(CommandFailure) {
        directory = path.count > 1 && path.hasSuffix("/") ? String(path.dropLast()) : path
        var pending: [(path: String, depth: Int)] = [(directory, 0)]
        var searchedCount: Int = 0
        while searchedCount < pending.count {
            let next = pending[searchedCount]
            searchedCount += 1
            let subdirectories: [String] = try search(next.path)
            guard depth > 0 else { continue }
            for subdirectory in subdirectories {
                if next.depth < depth, pending.count <= Self.directoriesMax {
                    pending.append((subdirectory, next.depth + 1))
                } else {
                    skip(directory: subdirectory, because: "there are too many subdirectories")
                }
            }
        }
    }

    /// Names everything that is neither a backup nor an export.
    var warnings: [String] {
        guard !unrelatedPaths.isEmpty else { return skipped }
        var list: String = unrelatedPaths.prefix(Self.unrelatedNamesShownMax).joined(separator: ", ")
        if unrelatedPaths.count > Self.unrelatedNamesShownMax {
            list += " and \(unrelatedPaths.count - Self.unrelatedNamesShownMax) more"
        }
        return skipped + ["skipped these files, which are neither backups nor exports: \(list)"]
    }

    func isInSubdirectory(_ path: String) -> Bool {
        path.hasPrefix(directory + "/") && path.dropFirst(directory.count + 1).contains("/")
    }

    private mutating func skip(directory path: String, because reason: String) {
        skipped.append("skipped the directory \(path): \(reason)")
        unreadDirectories.append("\(path) (\(reason))")
    }

    /// Adds the files of a directory, and returns its subdirectories.
    private mutating func search(_ path: String) throws(CommandFailure) -> [String] {
        let fileNames: [String]
        let directoryNames: [String]
        do throws(FileError) {
            fileNames = try SharedDirectory.fileNames(in: path)
            for name in try SharedDirectory.names(in: path) { checkEncoding(of: "\(path)/\(name)") }
            directoryNames = try SharedDirectory.directoryNames(in: path)
        } catch {
            guard path != directory else { throw .cannot("list \(path)", because: error) }
            skip(directory: path, because: error.reason)
            return []
        }
        for name in fileNames {
            if BackupDirectory.isUnfinished(name) {
                skipped.append("skipped \(path)/\(name), which is unfinished")
            } else {
                try add("\(path)/\(name)")
            }
        }
        return directoryNames.filter { $0 != "lost+found" }.map { "\(path)/\($0)" }
    }

    /// A name that is not UTF-8 cannot be opened, so it may hide an export or a directory of them.
    private mutating func checkEncoding(of path: String) {
        guard path.contains("\u{FFFD}"), SharedDirectory.isBrokenLink(path) else { return }
        unusable.append(
            DamagedFile(path: path, kind: .export, problem: "skipped \(path), whose name is not UTF-8; rename it"))
    }

    private mutating func add(_ path: String) throws(CommandFailure) {
        let isNamedAsBackup: Bool = path.hasSuffix(BackupDirectory.backupSuffix)
        let isNamedAsExport: Bool = path.hasSuffix(LogExport.suffix)
        let name = BackupFileName(path)
        let isNamedAsArchive: Bool = name.kind == .archive && !isNamedAsBackup && !isNamedAsExport
        var start: [UInt8] = []
        var isNote: Bool = false
        do throws(FileError) {
            start = try PrivateFile.read(path, from: 0, countMax: Self.magicBytes)
            let isText: Bool = PlainText.hasUTF16Mark(start) || start.allSatisfy { $0 >= UInt8(ascii: "\t") }
            isNote = start.starts(with: Self.signatureHeader.utf8) || (name.endsAsNote && isText)
        } catch .permissionDenied where isNamedAsBackup || isNamedAsExport {
            // A file that this user cannot open is not damaged, and may have the newest changes.
            throw .refused("permission denied for \(path); make it readable for this user, or move it away")
        } catch {
            // If it is named like a backup or an export, the next step reports the cause.
        }
        if let compression = BinaryInput.compression(of: start[...]) {
            add(packed: path, format: compression.description)
        } else if Self.kind(ofStart: start) == .archive {
            add(packed: path, format: "a tar archive")
        } else if isNamedAsArchive, !isNote {
            add(packed: path, format: "named like an archive")
        } else if isNamedAsBackup || Backup.isOne(path) {
            do throws(BackupFault) { backups.append(ListedBackup(path: path, backup: try Backup.describe(path))) } catch
            {
                unusable.append(DamagedFile(path: path, kind: .backup, problem: "skipped the backup \(path): \(error)"))
            }
        } else if isNamedAsExport || ExportOutline.hasHeader(path) {
            exportPaths.append(path)
        } else {
            unrelatedPaths.append(path)
        }
    }

    private mutating func add(packed path: String, format: String) {
        let problem: String = "skipped \(path), which is \(format); unpack any backups and exports, and move it away"
        guard let kind: BackupFileName.Kind = BackupFileName(path).kind ?? Self.kind(ofUnpacked: path) else {
            return skipped.append(problem)
        }
        let unpackedPath: String = path.lastIndex(of: ".").map { String(path[..<$0]) } ?? path
        guard kind != .archive, let unpacked = try? FileFacts(of: unpackedPath) else {
            return unusable.append(DamagedFile(path: path, kind: kind, problem: problem))
        }
        // The timer extends an export every minute, so an unpacked file of the same name can be older.
        let mayBeLonger: Bool = Self.unpackedSize(of: path) ?? .max > unpacked.byteCount
        if kind == .export, mayBeLonger {
            unusable.append(DamagedFile(path: path, kind: kind, problem: problem, exceedsCopy: true))
        } else {
            skipped.append("skipped \(path), which is \(format)")
        }
    }

    /// Whether the archive is as new as the backup, and may have a file that the directory lacks.
    func mayHideChanges(archive path: String, after backup: Backup) -> Bool {
        (try? FileFacts(of: path))?.modifiedAt ?? .max >= backup.madeAt && mayLackFile(ofArchive: path)
    }
}
