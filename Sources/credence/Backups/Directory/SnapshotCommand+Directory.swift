import Bodies
import Cluster
import Commands
import EventLoop

extension SnapshotCommand.Save {
    /// Saves a backup under a new name, and applies `--keep-days`.
    func saveIntoDirectory() async throws(CommandFailure) {
        if let keepDays, !BackupRetention.daysRange.contains(keepDays) {
            throw .usage("--keep-days must be 0 to \(BackupRetention.daysRange.upperBound)")
        }
        // A wrong passphrase file must fail before any backup is deleted.
        let request = try request()
        let directory = try BackupDirectory(file, prefix: prefix)
        defer { withExtendedLifetime(directory) {} }
        try await BackupDirectory.checkIsNotSuperseded(connection.remote())

        let path: String = try directory.newBackupPath(at: WallClock.nowSeconds())
        let retention: BackupRetention? = keepDays.map { BackupRetention(directory: directory, keepDays: $0) }
        try retention?.makeRoom { (try? FileSystemSpace(of: path))?.available ?? .max }
        let backup: Backup = try await save(request, to: path)
        // A member that is partitioned can save the same outdated state every hour. That must not displace better backups.
        guard backup.isCurrent, let retention else { return }
        let membership = try? await connection.remote().get("/1.0/cluster/join", as: MembershipFields.self)
        let now: Int64 = WallClock.nowSeconds()
        var rebuiltAt: Int64? = membership?.rebuilds.flatMap(RebuildHistory.init(texts:))?.rebuiltAt
        // The original of a test copy still runs, so its history never expires.
        if membership?.testCopy != nil { rebuiltAt = now }
        try retention.deleteExpired(now: now, except: path, rebuiltAt: rebuiltAt)
    }
}
