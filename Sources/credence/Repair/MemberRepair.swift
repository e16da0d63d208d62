import ArgumentParser
import Cluster
import Commands
import Crypto
import EventLoop
import JOSE
import Notation

extension MemberCommand {
    struct Recover: Verb {
        static let configuration = CommandConfiguration(
            abstract: "Turn a stopped member into a single-member cluster after quorum is permanently lost.",
            discussion: """
                All entries in the member's log are kept, including entries that may not have been committed. \
                Verifiers join again automatically. All other members are removed. To add one again, run `credence \
                member wipe` on it and join it as a new member.
                """)
        @OptionGroup var member: StoppedMemberOptions
        @OptionGroup var rebuild: RebuildOptions
        @Flag(help: "Do not prompt for confirmation.") var yes = false

        func perform() async throws(CommandFailure) {
            let before = try rebuild.cutoff()
            try Terminal.requireConfirmable(yes: yes)
            let directory = try member.resolve().directory
            try Offline.checkOwner(of: directory, "member recover")
            var recovering = Recovering(dataDirectory: directory, revokeBefore: before)
            recovering.keepsAPIKeys = rebuild.keepsAPIKeys
            recovering.readExports = { (entries) throws(StartError) in try LaterAuditExport.read(rebuild.replay, into: &entries) }
            var nextStep: String?
            var slowClock: CommandFailure?
            do throws(CommandFailure) {
                try Offline.run { () throws(StartError) in
                    try recovering.run { plan in
                        slowClock = RevokeBefore.slowClock(for: rebuild.revokeIssuedBefore, behind: plan.changedAt)
                        guard slowClock == nil else { return false }
                        for line in Self.explanation(plan) + rebuild.explanation(of: plan.rebuild, cutoff: before) { Terminal.error(line) }
                        nextStep = RebuildOptions.nextStep(after: plan.rebuild)
                        return yes || Terminal.ask("Recover?")
                    }
                }
            } catch {
                throw slowClock ?? error
            }
            if let nextStep { Terminal.error(nextStep) }
            Terminal.error("recovery complete; start the member with: \(member.serveCommand(directory))")
        }

        private static func explanation(_ plan: Recovering.Plan) -> [String] {
            if plan.others.isEmpty { return Self.explanation(ofOnlyMember: plan) }
            let others = plan.others.map { "\(Table.printable($0.name)) (\($0.addresses.isEmpty ? "verifier" : $0.addresses.map(Table.printable).joined(separator: ", ")))" }
            var lines = [
                "\(Table.printable(plan.name)) will become the only member of cluster \(plan.clusterID), keeping its log up to entry \(plan.lastIndex).",
                "These members will be removed: \(others.joined(separator: ", ")). If a majority of them is still running or can be restarted, STOP and use them instead. Otherwise two independent clusters would share the same keys.",
            ]
            if plan.lastIndex > plan.appliedIndex {
                lines.append(
                    "Entries \(plan.appliedIndex + 1) to \(plan.lastIndex) will be applied, although they may not have been committed. Changes that timed out or were reported as failed may take effect.")
            }
            if plan.isRemoved {
                lines.append(
                    "WARNING: those entries include the removal of \(Table.printable(plan.name)) itself. If the removal was committed, the cluster continued without this member. Restart or recover one of the other members instead, if you can.")
            }
            if plan.isReplica { lines.append("This member is a replica, so it may have been lagging behind the voters.") }
            if plan.hasLostEntries { lines.append("WARNING: this member's disk has lost entries that the member had acknowledged. They cannot be recovered.") }
            if let damage = plan.damage { lines.append("WARNING: \(damage)") }
            return lines
        }

        /// It has lost no majority, but the end of its log.
        private static func explanation(ofOnlyMember plan: Recovering.Plan) -> [String] {
            var lines = ["\(Table.printable(plan.name)), the only member of cluster \(plan.clusterID), will continue with its log up to entry \(plan.lastIndex)."]
            if plan.hasLostEntries {
                lines.append("Changes that it acknowledged after that entry are LOST, because they are missing from its disk.")
            }
            if let damage = plan.damage { lines.append("WARNING: \(damage)") }
            return lines
        }
    }

    struct Wipe: Verb {
        static let configuration = CommandConfiguration(
            abstract: "Delete a stopped member's data, keys first, so that the directory can be reused.",
            discussion: "An export of the audit log stays in the directory, because it may have the last copy of recent changes.")
        @OptionGroup var member: StoppedMemberOptions
        @Flag(help: "Do not prompt for confirmation.") var yes = false

        func perform() async throws(CommandFailure) {
            try Terminal.requireConfirmable(yes: yes)
            let directory = try member.resolve().directory
            try Offline.checkOwner(of: directory, "member wipe")
            try Offline.run { () throws(StartError) in
                try Wiping(dataDirectory: directory).run { plan in
                    for line in Self.explanation(plan, directory: directory) { Terminal.error(line) }
                    return yes || Terminal.answer("Type the member's name to confirm: ") == plan.name
                }
            }
            let other = DataDirectory.occupied(directory)
            guard other == directory else {
                throw .refused("wiped \(directory), but \(other) contains another member, which `credence serve` would now start; run this command again to wipe it too")
            }
            Terminal.error("wiped")
        }

        private static func explanation(_ plan: Wiping.Plan, directory: String) -> [String] {
            let name = Table.printable(plan.name)
            var lines = ["\(directory) contains member \(name)\(plan.clusterID.map { " of cluster \($0)" } ?? ", which belongs to no cluster"). Its keys\(plan.keptLog == nil ? ", log" : "") and state will be permanently deleted."]
            if let export = plan.keptExport {
                lines.append("Its log may have the last copy of recent changes, so an export of it stays in \(directory)/\(export).")
            } else if let log = plan.keptLog {
                lines.append("WARNING: its log cannot be exported, and may have the last copy of recent changes. It stays in \(directory)/\(log).")
            }
            guard plan.isMember, !plan.isSuperseded else { return lines }
            let others = plan.others.map(Table.printable)
            lines.append(
                others.isEmpty
                    ? "It is the only member, so the cluster will be lost unless you have a backup (`credence snapshot save`)."
                    : "According to its data, it is still in a cluster with \(others.joined(separator: ", ")). Unless that cluster is being restored or recovered, run 'credence cluster remove \(ShellWord.quoted(name))' on one of them first, or they will keep counting it as a member.")
            return lines
        }
    }

    struct Rekey: Verb {
        static let configuration = CommandConfiguration(
            abstract: "Set, change or remove the passphrase of a stopped member's keystore.",
            discussion: """
                On a terminal, the command prompts for the current and the new passphrase. Existing backups keep \
                the passphrase that they were created with.
                """)
        @OptionGroup var member: StoppedMemberOptions
        @Option(help: "File with the current passphrase. Default: the same as for `credence serve`.", completion: .file())
        var keystorePassphraseFile: String?
        @Option(help: "File with the new passphrase. Default: a prompt.", completion: .file()) var newPassphraseFile: String?
        @Option(help: "Set to false to remove the passphrase. The keystore is then protected only by its file mode (0600).") var encryptKeystore: String?

        func perform() async throws(CommandFailure) {
            let encrypts = try encryptsKeystore()
            guard encrypts || newPassphraseFile == nil else { throw .usage("--new-passphrase-file cannot be combined with --encrypt-keystore false") }
            let (directory, sources) = try member.resolve()
            let passphraseFile = try sources.value("keystore-passphrase-file", keystorePassphraseFile)
            try Offline.checkOwner(of: directory, "member rekey")
            let rekeying = Rekeying(dataDirectory: directory)
            let isEncrypted = try Offline.run { () throws(StartError) in try rekeying.isEncrypted() }
            guard isEncrypted || encrypts else { return Terminal.error("the keystore is already unencrypted; nothing was changed") }
            let old = isEncrypted ? try Passphrase.find(file: passphraseFile, opens: rekeying.isOpened) : nil
            let new = encrypts ? try newPassphrase() : nil
            try Offline.run { () throws(StartError) in try rekeying.run(from: old, to: new) }
            if !encrypts { Terminal.error("WARNING: anyone who can read the data directory can now read the cluster's keys") }
            Terminal.error("the keystore has been rewritten; start the member with the new passphrase setting")
        }

        private func encryptsKeystore() throws(CommandFailure) -> Bool {
            switch encryptKeystore {
            case nil, "true": return true
            case "false": return false
            default: throw .usage("--encrypt-keystore must be true or false")
            }
        }

        private func newPassphrase() throws(CommandFailure) -> SecretBytes {
            if let newPassphraseFile { return try Passphrase.read(newPassphraseFile) }
            guard Terminal.isInteractive else { throw .usage("no new passphrase was given; pass --new-passphrase-file, or --encrypt-keystore false") }
            guard let new = Terminal.readSecret(prompt: "New passphrase: "), new.count > 0 else { throw .usage("the passphrase must not be empty") }
            guard Terminal.readSecret(prompt: "Repeat the passphrase: ") == new else { throw .usage("the passphrases do not match; nothing was changed") }
            return new
        }
    }
}

/// Work on the files of a member that does not run.
enum Offline {
    /// Files that another user's service cannot read are a member that does not start: root may write everywhere, and what it
    /// writes is root's. Before anything is asked or opened.
    ///
    /// - Parameter command: as it is typed, for the advice.
    static func checkOwner(of directory: String, _ command: String) throws(CommandFailure) {
        for path in [directory, directory + "/member.json"] {
            guard let owner = Terminal.owner(of: path), owner != Terminal.userID else { continue }
            // A container's volume belongs to root, and the member writes to it through its group. Root runs no member there.
            if path == directory, owner == 0, Terminal.isWritable(directory) { continue }
            let user = Terminal.userName(of: owner)
            throw .refused("\(path) is owned by \(user); run this command as that user so that the member can read its files (sudo -u \(ShellWord.quoted(user)) credence \(command) ...)")
        }
    }

    static func run<Value>(_ work: () throws(StartError) -> Value) throws(CommandFailure) -> Value {
        do throws(StartError) { return try work() } catch { throw .refused(error.description) }
    }
}
