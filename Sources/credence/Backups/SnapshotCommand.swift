import ArgumentParser
import Bodies
import Cluster
import Commands
import Crypto
import EventLoop
import HTTP
import HTTPTypes
import Intake
import JOSE
import Notation

struct SnapshotCommand: Noun {
    static let configuration = CommandConfiguration(
        commandName: "snapshot", abstract: "Save, inspect and restore cluster backups.", subcommands: [Save.self, Inspect.self, Restore.self], aliases: ["backup"])
}

extension SnapshotCommand {
    struct Save: Verb {
        static let configuration = CommandConfiguration(
            abstract: "Save a consistent, verified backup of the cluster state to a file.",
            discussion: """
                The backup is taken from the member that you connect to. The keys in it are encrypted with the \
                cluster's encryption key. That key is encrypted with the member's keystore passphrase, or with \
                the passphrase in --snapshot-passphrase-file. You need the passphrase to restore, so store it separately \
                from the backup.

                In a directory, the backup is named after the current time. Run `credence audit export` with the same \
                directory to add the changes between backups.

                Examples:
                  credence snapshot save credence.backup --snapshot-passphrase-file passphrase.txt
                  credence snapshot save backups/ --keep-days 7
                """)
        @Argument(help: "Output file, a directory, a named pipe, or - for standard output. A file is created with mode 0600.", completion: .file()) var file: String
        @Option(name: [.customLong("snapshot-passphrase-file"), .long], help: "File with a passphrase for this backup. Default: the member's keystore passphrase.", completion: .file())
        var passphraseFile: String?
        @Flag(help: "Store the encryption key in plaintext. Anyone who can read the file then has all of the cluster's keys.") var keyInClear = false
        @Flag(help: "Overwrite the file if it exists.") var force = false
        @Option(help: "With a directory, the start of the names of the job's files. Default: credence.") var prefix: String?
        @Option(help: "With a directory, delete the job's files that are older than this many days, and newer ones if the volume is nearly full. Default: delete nothing.")
        var keepDays: Int64?
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            guard passphraseFile == nil || !keyInClear else { throw .usage("--snapshot-passphrase-file cannot be combined with --key-in-clear") }
            if BackupDirectory.isNamed(by: file) { return try await saveIntoDirectory() }
            guard prefix == nil, keepDays == nil else { throw .usage("--prefix and --keep-days require a directory; end its name with / to create it") }
            let request = try request()
            let isStream = StreamArgument.isOutput(file)
            guard isStream || !StreamArgument.isSpecial(file) else { throw .refused("\(file) is not a regular file or a pipe; choose another name") }
            guard isStream || force || !PrivateFile.exists(file) else { throw .refused("\(file) already exists; pass --force to overwrite it, or choose another name") }
            _ = try await save(request, to: file)
        }

        func save(_ request: ClientRequest, to file: String) async throws(CommandFailure) -> Backup {
            let download = try BackupDownload(to: file)
            let backup: Backup
            do throws(CommandFailure) {
                try await connection.remote().download(request, into: download)
                backup = try download.finish(replacing: force)
            } catch {
                download.abandon()
                throw error
            }
            report(backup, in: file)
            return backup
        }

        func request() throws(CommandFailure) -> ClientRequest {
            if keyInClear { return ClientRequest(method: .get, target: "/1.0/snapshot?data_key=clear") }
            guard let passphraseFile else { return ClientRequest(method: .get, target: "/1.0/snapshot") }
            guard let text = try Passphrase.read(passphraseFile).withSpan({ span in
                String(validating: span.indices.map { span[$0] }, as: UTF8.self)
            }) else { throw .usage("the passphrase in \(passphraseFile) must be UTF-8 text") }
            let body = Body<BackupRequestFields> { $0.passphrase = text }.json
            return ClientRequest(
                method: .post, target: "/1.0/snapshot", fields: [.contentType: "application/json"], body: .bytes(body.encoded()))
        }

        private func report(_ backup: Backup, in file: String) {
            let holdsBackup = StreamArgument.isStandardOutput(file)
            if holdsBackup { Terminal.noteOutput() }
            if let text = connection.format.text(of: backup.description) { return holdsBackup ? Terminal.error(text) : Terminal.out(text) }
            let file = StreamArgument.name(ofOutput: file)
            Terminal.error("saved and verified \(file): cluster \(Table.printable(backup.clusterName)) up to entry \(backup.index), \(backup.byteCount) bytes")
            for warning in BackupText.warnings(backup, file: file) { Terminal.error(warning) }
            guard !backup.holdsKeyInClear else { return }
            let whose = passphraseFile == nil ? "that the keystore of \(Table.printable(backup.memberName)) currently uses" : "in \(passphraseFile ?? "")"
            Terminal.error("to restore this backup, you need the passphrase \(whose)")
        }
    }

    struct Inspect: Verb {
        static let configuration = CommandConfiguration(
            abstract: "Verify a backup file and summarize its contents, without contacting a member.",
            discussion: """
                The whole file is read and compared with its checksums. With --full, the state is also extracted \
                and checked, as it would be during a restore. With a directory, it shows the files that a restore would choose, and \
                fails if later changes are known but unusable.
                """)
        @Argument(help: "Backup file, a backup directory, or - for standard input.", completion: .file()) var file: String
        @Flag(help: "Also check the state in the backup, using a temporary copy in $TMPDIR.") var full = false
        @Option(name: [.customLong("snapshot-passphrase-file"), .long], help: "Also check that the passphrase in this file decrypts the backup, and that no one has changed it.", completion: .file()) var passphraseFile: String?
        @Option(help: "With a directory that has several histories, the last file of the one to check.", completion: .file()) var replay: [String] = []
        @Flag(help: "With a directory, succeed although damaged or missing files lose later changes.") var acceptLoss = false
        @Option(name: OutputFormat.optionNames, help: "Output format: table, json, yaml or csv.") var format: OutputFormat = .table

        func perform() async throws(CommandFailure) {
            try Passphrase.checkOneReadsStandardInput(file, passphraseFile)
            var chosen = self
            let source = RestoreSource(file, requiring: replay)
            guard source != nil || replay.isEmpty else { throw .usage("--replay requires a directory") }
            let choice = try source?.chooseAndReport(until: nil, accepting: acceptLoss ? .any : .none)
            chosen.file = choice?.backup.path ?? file
            let exports = LaterAuditExport.macs(of: choice?.exportPaths ?? [])
            try BackupSpool.reading(chosen.file) { (path) throws(CommandFailure) in try chosen.inspect(path, exports: exports) }
        }

        private func inspect(_ file: String, exports: [ExportMAC]) throws(CommandFailure) {
            let backup: Backup
            let checked = full ? try Scratch.with { path throws(BackupFault) in try Backup.checkState(file, scratch: path) } : Self.check(file)
            do throws(BackupFault) { backup = try checked.get() } catch { throw .refused(error.description) }
            if let passphraseFile {
                guard !backup.holdsKeyInClear else { throw .refused(Self.unexpectedPlaintext(StreamArgument.name(ofInput: self.file))) }
                let passphrase = try Passphrase.read(passphraseFile, opens: Self.opens(file))
                do throws(BackupFault) { try Backup.checkKey(file, passphrase: passphrase, exports: exports) } catch { throw .refused(error.description) }
            }
            var shown = backup.description.objectValue ?? [:]
            shown["checked"] = .string(full ? "state" : "checksums")
            if let text = format.text(of: .object(shown)) { return Terminal.out(text) }
            Terminal.out(Table.lines(of: BackupText.summary(backup, now: WallClock.nowSeconds())))
            Terminal.error(full ? "the checksums match, and the state can be restored" : "the checksums match")
            if passphraseFile != nil { Terminal.error("the passphrase decrypts the backup" + (backup.isAuthenticated ? ", and the backup is unchanged" : ", but its format is too old to show whether it was edited")) }
            for warning in BackupText.warnings(backup, file: StreamArgument.name(ofInput: self.file)) { Terminal.error(warning) }
        }

        /// Whether a passphrase opens a backup.
        static func opens(_ file: String) -> (SecretBytes) -> Bool {
            { passphrase in
                Backup.isOpened(file, by: passphrase)
            }
        }

        /// Anyone can write a backup that has its key in plaintext, so it must not take the place of one that has a passphrase.
        static func unexpectedPlaintext(_ file: String) -> String {
            "\(file) has its key in plaintext, so the passphrase cannot authenticate it; if you saved it with --key-in-clear, omit the passphrase, and move any backup.passphrase away"
        }

        private static func check(_ file: String) -> Result<Backup, BackupFault> {
            do throws(BackupFault) { return .success(try Backup.check(file)) } catch { return .failure(error) }
        }
    }

    struct Restore: Verb {
        static let configuration = CommandConfiguration(
            abstract: "Restore a backup into an empty data directory as a new single-member cluster.",
            discussion: """
                The new cluster has the CA, server certificate and keys from the backup, so existing tokens stay \
                valid. Previous voters and replicas must join as new members. All changes made \
                after the backup are lost, including revocations, unless you pass --replay.

                With a directory, it restores the newest sound backup and replays the exports that continue it, also from \
                subdirectories. If there are several histories, pass the last file of one of them to --replay. Each \
                revocation in the files is in effect afterwards, or is named as undone.

                Examples:
                  credence snapshot restore backups/ --start
                  credence snapshot restore credence.backup --config /etc/credence/credence.yaml
                """)
        @Argument(help: "Backup file, a backup directory, or - for standard input.", completion: .file()) var file: String
        @OptionGroup var member: StoppedMemberOptions
        @Option(help: "Name of the new member. Default: the host name.") var name: String?
        @Option(help: "Address that the member will listen on, used to derive --advertise. Default: [::]:8443.") var listen = ListenOption()
        @Option(help: "HOST:PORT at which other members and clients reach the member. Can be repeated.") var advertise: [String] = []
        @Option(help: "Whether to encrypt the keystore with a passphrase: true (default) or false.") var encryptKeystore: String?
        @Option(help: "File with the passphrase for the new keystore. Default: the same as for `credence serve`, or the file passphrase beside --config.", completion: .file()) var keystorePassphraseFile: String?
        @Option(help: "File with the passphrase of the backup. Default: the file backup.passphrase beside --config, or the passphrase of the new keystore.", completion: .file())
        var snapshotPassphraseFile: String?
        @OptionGroup var rebuild: RebuildOptions
        @Option(help: "With a directory or --replay, the last change to apply: its index in the audit log, or a time such as 2026-01-31T12:00:00Z. A number is always an index.") var until: String?
        @Flag(
            inversion: .prefixedNo,
            help: "Apply the revocations that are not replayed: those of other histories, and those after --until. The first request after --until is the mistake, and stays dropped. --no-keep-revocations gives the exact past state.")
        var keepRevocations = true
        @Option(help: "With --until, the index of the last entry of a mistake that took several commands. The changes of other callers are not part of it.") var dropThrough: UInt64?
        @Flag(help: "With a directory, restore although damaged or missing files lose later changes.") var acceptLoss = false
        @Flag(help: "Do not prompt for confirmation.") var yes = false
        @Flag(help: "Restore a copy for testing, which signs with keys of its own. The original members and verifiers ignore the copy, even if they reach it at one of their addresses.")
        var testCopy = false
        @Flag(help: "Set up and start the systemd service, as `credence init --start` does. The default of --config is then /etc/credence/credence.yaml. A missing keystore passphrase is generated. The server certificate is replaced if it lacks an address in advertise, peer or service-address.")
        var start: Bool = false

        func perform() async throws(CommandFailure) {
            let before = try rebuild.cutoff()
            if let until, let index = UInt64(until), let notice = UnitNotice.index(index, option: "--until") { Terminal.error(notice) }
            let catalog = RestoreSource(file, requiring: rebuild.replay)
            guard until == nil || catalog != nil || !rebuild.replay.isEmpty else { throw .usage("--until requires --replay, or a directory") }
            try checkRevocationOptions()
            guard !start || !testCopy else { throw .usage("--start cannot be combined with --test-copy; start a copy with `credence serve`") }
            guard !start || keystorePassphraseFile == nil else { throw .usage("with --start, put the keystore passphrase into /etc/credence/passphrase instead of passing --keystore-passphrase-file") }
            var configured = self
            if start { configured.member.config = member.config ?? Init.systemConfig }
            try await configured.run(catalog, before: before)
        }

        private func run(_ catalog: RestoreSource?, before: Int64?) async throws(CommandFailure) {
            let (directory, sources) = try member.resolve()
            var settled = try settled(by: sources)
            let service = try service(in: directory, advertise: settled.advertise, encrypts: settled.encrypts(), sources)
            try service?.stopIfEmpty()
            try await service?.checkCanListen(on: AddressText.listening(sources.value("listen", listen.given) ?? ListenOption.standard))
            var notes: [String] = []
            try BorrowedDirectory.using(directory) { () throws(CommandFailure) in
                try Passphrase.checkOneReadsStandardInput(file, settled.keystorePassphraseFile, snapshotPassphraseFile)
                let choice = try catalog?.chooseAndReport(until: limit(), accepting: acceptedLoss)
                if let choice {
                    settled.file = choice.backup.path
                    settled.rebuild.replay = choice.parts.map(\.span.path)
                }
                if start, !acceptLoss, let unread = choice?.unreadWarning { throw .refused("\(unread), or add --accept-loss") }
                try BackupSpool.reading(settled.file) { (path) throws(CommandFailure) in
                    notes = try settled.restore(path, choice, into: directory, before: before, for: service)
                }
            }
            for note in notes { Terminal.error(note) }
            guard let service else { return Terminal.error("restore complete; start the member with: \(member.serveCommand(directory))") }
            try await service.start()
            Terminal.error("restore complete; the member is ready")
        }

        /// Nil without --start.
        private func service(in directory: String, advertise settled: [String], encrypts: Bool, _ sources: OptionSources) throws(CommandFailure) -> RestoredService? {
            guard start, let config = member.config else { return nil }
            guard try !sources.values("advertise", advertise).isEmpty else { throw .usage("set this machine's address as advertise in \(config), or pass --advertise") }
            try ServiceUnit.checkCanListen(on: sources.value("listen", listen.given) ?? ListenOption.standard, loopbackPort: sources.value("listen-loopback", nil))
            // The service has neither the flags nor the environment of this command.
            func option(_ name: String, flag: String?, otherwise value: String?) -> (name: String, value: String)? {
                (flag ?? (sources.isInFile(name) ? nil : value)).map { (name, $0) }
            }
            let options = [
                option("data", flag: member.data.map(FilePaths.absolute), otherwise: FilePaths.absolute(directory)),
                option("name", flag: name, otherwise: try sources.value("name", nil)),
                option("listen", flag: listen.given, otherwise: try sources.value("listen", nil)),
                option("advertise", flag: advertise.isEmpty ? nil : settled.joined(separator: ","), otherwise: settled.joined(separator: ",")),
                option("encrypt-keystore", flag: encryptKeystore, otherwise: try sources.value("encrypt-keystore", nil)),
            ]
            return try RestoredService(config: config, dataDirectory: directory, advertise: settled, options: options.compactMap(\.self), encrypts: encrypts, sources: sources)
        }

        private func encrypts() throws(CommandFailure) -> Bool { try ServeSettings.flag("encrypt-keystore", encryptKeystore) ?? true }

        /// --until with --no-keep-revocations gives up everything that follows it.
        private var acceptedLoss: RestoreSource.AcceptedLoss {
            if acceptLoss { return .any }
            return keepRevocations ? .none : .afterLimit
        }

        private func checkRevocationOptions() throws(CommandFailure) {
            guard dropThrough == nil || (keepRevocations && until != nil) else { throw .usage("--drop-through requires --until, and cannot be combined with --no-keep-revocations") }
            // An unrelated change can lie between a time and the mistake.
            if keepRevocations, let until, UInt64(until) == nil {
                throw .usage("to keep the later revocations, --until must be the index before the mistake; find it with `credence audit list`, or undo them all with --no-keep-revocations")
            }
        }

        private func limit() throws(CommandFailure) -> ReplayLimit? {
            guard let until else { return nil }
            if let index = UInt64(until) { return .index(index) }
            return .time(try Moment.passed(until, option: "--until", now: WallClock.nowSeconds()))
        }

        /// Fills the omitted options from the configuration file and the environment.
        private func settled(by sources: OptionSources) throws(CommandFailure) -> Restore {
            var settled = self
            let listening = AddressText.listening(try sources.value("listen", listen.given) ?? ListenOption.standard)
            let port = AddressText.parse(listening)?.port ?? AddressText.defaultPort
            let advertised = try sources.values("advertise", advertise).map { AddressText.normalized($0, defaultPort: port) }
            settled.advertise = try ServeSettings.advertised(advertised, listen: listening)
            settled.name = try sources.value("name", name)
            settled.encryptKeystore = try sources.value("encrypt-keystore", encryptKeystore)
            settled.keystorePassphraseFile = try sources.value("keystore-passphrase-file", keystorePassphraseFile) ?? RestoreDefaults(config: member.config).keystorePassphraseFile
            return settled
        }

        /// Returns what the operator must read afterwards.
        ///
        /// - Parameter choice: The files that were chosen from a directory.
        private func restore(_ file: String, _ choice: BackupCatalog.Choice?, into directory: String, before: Int64?, for service: RestoredService?) throws(CommandFailure) -> [String] {
            let backup: Backup
            do throws(BackupFault) { backup = try Backup.check(file) } catch { throw .refused(error.description) }
            if let failure = RevokeBefore.slowClock(for: rebuild.revokeIssuedBefore, behind: backup.madeAt) { throw failure }
            let encrypts = try encrypts()
            let unreadWarnings = choice?.unreadWarning.map { ["WARNING: \($0)"] } ?? []
            let limit = try limit()
            var later = LaterEntries(after: backup)
            var review = RevocationReview.Request()
            review.keepsRevocations = keepRevocations
            review.mistakeEnd = dropThrough
            try Offline.run { () throws(StartError) in
                for history in choice?.unusedHistories ?? [] { review.histories.append(try history.read()) }
                if let choice { return try LaterAuditExport.read(choice.parts, into: &later) }
                try LaterAuditExport.read(rebuild.replay, into: &later)
            }
            if keepRevocations, choice == nil { try LaterAuditExport.checkNothingFollows(later, beside: backup, at: self.file) }
            if keepRevocations { try LaterAuditExport.checkNothingIsLeft(inDataDirectory: directory, besides: backup, later, choice) }
            let name = name ?? String(Terminal.hostName.prefix { $0 != "." })
            for line in explanation(backup, directory: directory, name: name) { Terminal.error(line) }
            try Terminal.requireConfirmable(yes: yes)
            var passphrase = try service?.passphrase()
            if encrypts, passphrase == nil { passphrase = try Passphrase.find(file: keystorePassphraseFile) }
            var restoring = Restoring(
                path: file, dataDirectory: directory, name: name,
                advertise: advertise, encryptsKeystore: encrypts, passphrase: passphrase,
                backupPassphrase: try backupPassphrase(backup, in: file, keystore: passphrase), revokeBefore: before)
            restoring.isTestCopy = testCopy
            restoring.laterEntries = later
            restoring.exportMACs = LaterAuditExport.macs(of: choice?.exportPaths ?? rebuild.replay)
            restoring.until = limit
            restoring.keepsAPIKeys = rebuild.keepsAPIKeys
            restoring.review = review
            restoring.serverAddresses = service?.serverAddresses ?? []
            var objection: CommandFailure?
            let plan: RebuildPlan
            do throws(StartError) {
                plan = try restoring.run { plan in
                    objection = RevokeBefore.slowClock(for: rebuild.revokeIssuedBefore, behind: plan.replayedCount > 0 ? plan.changedAt : 0)
                    guard objection == nil else { return false }
                    if plan.isTestCopy, !testCopy { Terminal.error("WARNING: these files come from a test copy, so the restored cluster is a test copy too") }
                    for line in rebuild.explanation(of: plan, cutoff: before, keepsRevocations: keepRevocations) + unreadWarnings { Terminal.error(line) }
                    if !yes, !Terminal.ask("Restore?") { objection = .refused("cancelled; nothing was changed") }
                    guard objection == nil else { return false }
                    do throws(CommandFailure) { try service?.configure() } catch { objection = error }
                    return objection == nil
                }
            } catch {
                throw objection ?? .refused(error.description)
            }
            return [RebuildOptions.nextStep(after: plan)].compactMap(\.self)
        }

        private func backupPassphrase(_ backup: Backup, in file: String, keystore: SecretBytes?) throws(CommandFailure) -> SecretBytes? {
            if backup.holdsKeyInClear {
                guard snapshotPassphraseFile ?? RestoreDefaults(config: member.config).backupPassphraseFile == nil else { throw .refused(Inspect.unexpectedPlaintext(StreamArgument.name(ofInput: self.file))) }
                return nil
            }
            let opens = Inspect.opens(file)
            if let snapshotPassphraseFile { return try Passphrase.read(snapshotPassphraseFile, opens: opens) }
            if let path = RestoreDefaults(config: member.config).backupPassphraseFile, let beside = try? Passphrase.read(path, opens: opens), opens(beside) { return beside }
            if start, let config = member.config, keystore.map(opens) != true {
                throw .refused("put the passphrase of the backups into \(FilePaths.directory(of: FilePaths.absolute(config)))/backup.passphrase, which is missing or has another one, or pass --snapshot-passphrase-file")
            }
            if keystore != nil, let keystorePassphraseFile, !StreamArgument.isInput(keystorePassphraseFile) { return try Passphrase.read(keystorePassphraseFile, opens: opens) }
            if let keystore { return keystore }
            return Terminal.isInteractive ? Terminal.readSecret(prompt: "Backup passphrase: ") : nil
        }

        private func explanation(_ backup: Backup, directory: String, name: String) -> [String] {
            let (now, file) = (WallClock.nowSeconds(), StreamArgument.name(ofInput: file))
            return [
                "\(file) was created by member \(Table.printable(backup.memberName)) of cluster \(Table.printable(backup.clusterName)) at \(RFC3339.text(backup.madeAt)) (\(BackupText.age(of: backup, now: now)) ago) and contains the entries up to \(backup.index).",
                "A new cluster with the single member \(Table.printable(name)) will be created in \(directory).",
                testCopy
                    ? "This test copy accepts existing credentials, but signs new ones with keys of its own."
                    : "The previous members are not part of the new cluster. Do not run them alongside it, or two independent clusters will share the same keys.",
            ] + (backup.isAuthenticated || backup.holdsKeyInClear ? [] : ["The backup's format is too old to show whether it was edited."])
                + BackupText.warnings(backup, file: file)
        }
    }
}

/// `now`, a time, or Unix seconds.
enum RevokeBefore {
    static func seconds(_ text: String?, now: Int64) throws(CommandFailure) -> Int64? {
        guard let text else { return nil }
        let seconds = try Moment.passed(text, option: "--revoke-issued-before", now: now)
        guard seconds <= now + 600 else { throw .usage("--revoke-issued-before must be at most 10 minutes in the future") }
        return seconds
    }

    /// So far apart the clocks of a cluster may be.
    private static let behindSecondsMax: Int64 = 60

    /// No member can be asked for the time here, but the data tells of one that has passed.
    static func slowClock(for text: String?, behind passed: Int64) -> CommandFailure? {
        guard let text, Moment.needsClock(text), WallClock.nowSeconds() + behindSecondsMax < passed else { return nil }
        return .refused(
            "this machine's clock is earlier than the data's last timestamp (\(RFC3339.text(passed))), so the newest tokens would not be revoked; correct the clock, or pass a date and time to --revoke-issued-before")
    }
}
