import ArgumentParser
import Cluster
import Commands
import EventLoop

extension AuditCommand {
    struct Export: Verb {
        static let configuration = CommandConfiguration(
            abstract: "Verify a member's audit log and export it to a file.",
            discussion: """
                The file has one JSON object per line, with each entry encoded in base64. Entries contain \
                encrypted keys and hashes of secrets, but no plaintext secrets. Protect the file as you would a \
                backup. The command needs no quorum, and also works on a verifier.

                With a backup directory, it exports a running member's changes after the newest backup there. It \
                replaces a file only with one that contains the same entries. A stopped member's whole log is \
                exported, unless it continues a backup in --since-backup.
                """)

        @Argument(
            help:
                "Output file, which must not exist yet, or a backup directory. With --config, the default is the data directory's name followed by -backups.",
            completion: .file())
        var file: String?
        @Option(
            help:
                "Configuration file of a stopped member. It supplies --from-directory, and the backup directory then supplies --since-backup.",
            completion: .file())
        var config: String?
        @Option(
            help:
                "Backup file, or - for standard input. Export only the entries that a restore of this backup needs. For an export of a stopped member into a directory, it can be a directory of backups.",
            completion: .file())
        var sinceBackup: String?
        @Option(
            help: "Data directory of a stopped member to export from. Its last entries may not have been committed.",
            completion: .directory)
        var fromDirectory: String?
        @Option(help: "With a directory, the start of the names of the job's files. Default: credence.")
        var prefix: String?
        @OptionGroup var connection: ConnectionOptions

        /// As for `--data`, the member may be in the chart's subdirectory of the volume.
        private var dataDirectory: String? { fromDirectory.map { DataDirectory.choose($0) } }

        enum Source {
            case member(Remote)
            case dataDirectory(String)
        }

        func perform() async throws(CommandFailure) {
            guard !connection.namesDestination || (config == nil && fromDirectory == nil) else {
                throw .usage(
                    "--config and --from-directory read a stopped member's files; omit --remote, --address and --data")
            }
            guard let config else {
                guard let file else { throw .usage("pass an output file or a backup directory") }
                return try await export(to: file)
            }
            guard fromDirectory == nil else { throw .usage("pass either --config or --from-directory") }
            let data: String = DataDirectory.choose(try OptionSources(file: config).value("data", nil))
            let target: String = file ?? (data.hasSuffix("/") ? String(data.dropLast()) : data) + "-backups"
            guard file != nil || SharedDirectory.exists(target) else {
                throw .refused(
                    "\(target) is not a directory; pass this machine's backup directory, or a new one that ends with /")
            }
            var settled: Export = self
            settled.fromDirectory = data
            if sinceBackup == nil, SharedDirectory.exists(target) { settled.sinceBackup = target }
            try await settled.export(to: target)
        }

        private func export(to file: String) async throws(CommandFailure) {
            if BackupDirectory.isNamed(by: file) { return try await export(intoDirectory: file) }
            guard prefix == nil else { throw .usage("--prefix requires a directory") }
            let backup: Backup? = try givenBackup()
            if let dataDirectory {
                return try await Self.write(file, since: backup, from: .dataDirectory(dataDirectory))
            }
            try await Self.write(file, since: backup, from: .member(connection.remote()))
        }

        static func write(_ file: String, since backup: Backup?, from source: Source) async throws(CommandFailure) {
            let output = Output(writer: try AuditExportFile.Writer(creating: file), backup: backup)
            do throws(CommandFailure) {
                var served: AuditCheck?
                switch source {
                case .member(let remote):
                    served = try await Verify.checkRemote(remote, from: output.firstIndex, each: output.write)
                case .dataDirectory(let directory): try Self.read(directory, into: output)
                }
                try output.finish(served: served)
            } catch {
                output.writer.abandon()
                try? PrivateFile.remove(file)
                throw error
            }
        }

        private func givenBackup() throws(CommandFailure) -> Backup? {
            guard let sinceBackup else { return nil }
            guard !SharedDirectory.exists(sinceBackup) else {
                throw .usage(
                    "--since-backup takes a directory only for an export with --from-directory into a directory")
            }
            var backup: Backup?
            try BackupSpool.reading(sinceBackup) { (path) throws(CommandFailure) in
                do throws(BackupFault) { backup = try Backup.describe(path) } catch {
                    throw .refused(error.description)
                }
            }
            return backup
        }

        private func export(intoDirectory file: String) async throws(CommandFailure) {
            guard sinceBackup == nil || dataDirectory != nil else {
                throw .usage("--since-backup can be combined with a directory only together with --from-directory")
            }
            if let dataDirectory { try Offline.checkOwner(of: dataDirectory, "audit export") }
            let directory = try BackupDirectory(file, prefix: prefix)
            defer { withExtendedLifetime(directory) {} }
            guard let dataDirectory else { return try await directory.export(from: connection.remote()) }
            try directory.export(fromDirectory: dataDirectory, from: start())
        }

        private func start() throws(CommandFailure) -> BackupDirectory.Start {
            if let sinceBackup, SharedDirectory.exists(sinceBackup) { return .newestBackup(in: sinceBackup) }
            return try givenBackup().map(BackupDirectory.Start.backup) ?? .firstEntry
        }

        private static func read(_ directory: String, into output: Output) throws(CommandFailure) {
            try Offline.checkOwner(of: directory, "audit export")
            // After a power failure, the last entries may be only in the journal. `settle` opens and closes the
            // databases to recover them.
            try Offline.run { () throws(StartError) in try AuditFiles.settle(directory: directory) }
            // The callback cannot throw, so it keeps its first failure and skips the remaining entries.
            var failure: CommandFailure?
            do throws(AuditFault) {
                _ = try AuditFiles.check(directory, from: UInt64(output.firstIndex)) {
                    index, term, kind, bytes, previousChain, chain in
                    guard failure == nil else { return }
                    let text = AuditItemText(
                        index: Int64(clamping: index), term: Int64(clamping: term), kind: Int64(kind), bytes: bytes,
                        chain: chain,
                        base: AuditItemText.Base(index: Int64(clamping: index) - 1, chain: previousChain))
                    do throws(CommandFailure) { try output.write(text) } catch { failure = error }
                }
            } catch {
                throw Verify.failure(error)
            }
            if let failure { throw failure }
        }
    }

    /// Writes the entries of an export, and checks that they continue the backup.
    private final class Output {
        let writer: AuditExportFile.Writer
        /// Nil without --since-backup. The whole log is exported then.
        private let backup: Backup?
        private var check = AuditCheck()
        private var continuesBackup: Bool = false

        init(writer: AuditExportFile.Writer, backup: Backup?) {
            self.writer = writer
            self.backup = backup
        }

        /// The backup's own last entry is included, so that the export is never empty.
        var firstIndex: Int64 { Int64(clamping: backup?.index ?? 1) }

        func write(_ text: AuditItemText) throws(CommandFailure) {
            guard text.index >= firstIndex else { return }
            // `chain` is the hash of the log up to an entry. The export continues the backup if it contains the
            // backup's last entry, or starts directly after it.
            if let backup, text.chain == backup.chain || text.base?.chain == backup.chain { continuesBackup = true }
            do throws(AuditFault) { try text.take(into: &check) } catch { throw Verify.failure(error) }
            try writer.write(text)
        }

        /// - Parameter served: The check of a running member's log, which has its MAC.
        func finish(served: AuditCheck?) throws(CommandFailure) {
            if served?.chain == check.chain { check.mac = served?.mac }
            // A stretch is a run of consecutive entries, so a second one means that the log has a gap.
            let isUnbroken = check.stretches.count == 1
            guard backup == nil || (continuesBackup && isUnbroken) else {
                throw .refused(
                    "this member's audit log does not continue the backup; use another member, or save a new backup")
            }
            guard check.entryCount > 0 else {
                throw .refused("this member's audit log has no entries; use another member")
            }
            try writer.finish(check)
            Terminal.error("exported \(check.entryCount) entries, up to index \(check.index)")
            if backup == nil { MissingAuditEntries(check).warn() }
        }
    }
}
