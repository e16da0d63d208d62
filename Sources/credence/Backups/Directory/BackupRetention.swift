import Cluster
import Commands
import EventLoop

/// Deletes a backup job's old files. It judges them by their modification times.
struct BackupRetention {
    private struct File {
        let path: String
        let facts: FileFacts

        var isBackup: Bool { path.hasSuffix(BackupDirectory.backupSuffix) }
        var isExport: Bool { path.hasSuffix(LogExport.suffix) }
        var day: Int64 { facts.modifiedAt / BackupRetention.secondsPerDay }
    }

    static let daysRange: ClosedRange<Int64> = 0...1_000_000
    private static let secondsPerDay: Int64 = 86_400
    /// There must be room for this many more backups with their exports.
    private static let spareCount: UInt64 = 2

    let directory: BackupDirectory
    let keepDays: Int64

    /// Call this only after a new backup was saved.
    ///
    /// - Parameter rebuiltAt: The time of the cluster's last restore or recovery. The history that it abandoned stays
    ///   restorable for `keepDays` from then, even if its files are older.
    func deleteExpired(now: Int64, except newBackup: String, rebuiltAt: Int64? = nil) throws(CommandFailure) {
        let keptFrom: Int64 = now - keepDays * Self.secondsPerDay
        let expired: [File] = try oldestFirst().filter { $0.facts.modifiedAt < keptFrom }
        var needed: Set<String> = [newBackup]
        if let rebuiltAt, rebuiltAt >= keptFrom, !expired.isEmpty {
            guard let paths = neededPaths() else { return }
            needed.formUnion(paths)
        }
        for file in expired where !needed.contains(file.path) { try delete(file) }
    }

    /// Deletes the oldest backups until there is room. The last backup of each day goes last. The newest backup stays, and
    /// so do the files that a restore of any history needs.
    ///
    /// - Parameter availableBytes: The free space of the volume.
    func makeRoom(availableBytes: () -> UInt64) throws(CommandFailure) {
        let files: [File] = try oldestFirst()
        var backups: [File] = files.filter(\.isBackup)
        guard let newest = backups.last else { return }
        let exportBytes: UInt64 = files.last(where: \.isExport)?.facts.byteCount ?? 0
        let neededBytes: UInt64 = Self.spareCount * (newest.facts.byteCount + exportBytes)
        guard availableBytes() < neededBytes else { return }

        guard let needed = neededPaths()?.union([newest.path]) else { return }
        let lastOfDay = Set(Dictionary(backups.map { ($0.day, $0.path) }) { _, later in later }.values)
        let inOrder: [File] =
            backups.filter { !lastOfDay.contains($0.path) } + backups.filter { lastOfDay.contains($0.path) }
        var exports: [File] = files.filter { $0.isExport && !needed.contains($0.path) }
        for backup in inOrder where !needed.contains(backup.path) && availableBytes() < neededBytes {
            try delete(backup)
            backups.removeAll { $0.path == backup.path }
            // An export is useful only together with an older backup.
            while let export = exports.first, export.facts.modifiedAt < backups[0].facts.modifiedAt {
                try delete(exports.removeFirst())
            }
        }
    }

    /// Warns and returns nil if a file cannot be read. Nothing may be deleted then, but the job must still save its backup.
    private func neededPaths() -> Set<String>? {
        do throws(CommandFailure) {
            return try BackupCatalog(BackupFiles(in: directory.path, depth: 0)).neededPaths()
        } catch {
            Terminal.error("WARNING: no old files were deleted: \(Table.printable(error.message))")
            return nil
        }
    }

    private func oldestFirst() throws(CommandFailure) -> [File] {
        let files: [File] = try directory.ownPaths().compactMap { path in
            (try? FileFacts(of: path)).map { File(path: path, facts: $0) }
        }
        return files.sorted { ($0.facts.modifiedAt, $0.path) < ($1.facts.modifiedAt, $1.path) }
    }

    private func delete(_ file: File) throws(CommandFailure) {
        do throws(FileError) { try PrivateFile.discard(file.path) } catch {
            throw .cannot("delete \(file.path)", because: error)
        }
        Terminal.error("deleted \(Table.printable(file.path))")
    }
}
