import Cluster
import Commands
import EventLoop
import JOSE
import Notation

/// The systemd service that `--start` starts.
struct MemberService {
    private static let readinessTimeout: Duration = .seconds(120)
    private static let readinessInterval: Duration = .milliseconds(200)
    /// At each start, systemd gives this directory and its contents to the service's user, unless that user owns it.
    static let stateDirectory: String = "/var/lib/credence"

    let configPath: String
    let dataDirectory: String

    func checkUnit() throws(CommandFailure) {
        let findsConfig = "systemctl show --property ExecStart credence | grep -qF -- \(ShellWord.quoted(configPath))"
        guard ShellCommand.run(findsConfig) == .succeeded else {
            throw .usage(
                "--start needs a systemd service named credence that reads \(configPath); install the package and run this command as root, or omit --start"
            )
        }
        try ServiceUnit.checkCanWrite(dataDirectory)
    }

    private var isRunning: Bool { ShellCommand.run("systemctl is-active --quiet credence") == .succeeded }

    /// For a data directory without a member.
    func checkIsStopped() throws(CommandFailure) {
        if isRunning { throw .refused("the service credence is running with another data directory; stop it first") }
    }

    /// Whether an earlier run of the same command has set up this member, which is now ready.
    func isRunning(asSetUpWith joinToken: String?) async -> Bool {
        guard isRunning, (try? checkUnit()) != nil, let member = StoredMember(in: dataDirectory),
            await reasonForNotReady() == nil
        else { return false }
        guard let joinToken else { return !member.hasJoined }
        guard let loop = try? Remote.makeLoop() else { return false }
        defer { loop.shutdown() }
        return await member.hasJoined(with: joinToken, on: loop)
    }

    /// Checks that the service will run a new member, before anything is changed.
    func check() throws(CommandFailure) {
        try checkUnit()
        guard let member = StoredMember(in: dataDirectory) else { return try checkIsStopped() }
        let wasStarted: Bool = isRunning || Terminal.owner(of: dataDirectory) != Terminal.userID
        guard wasStarted else { return }
        let origin: String =
            member.hasJoined ? "has joined a cluster" : "has created, restored or recovered its own cluster"
        // The member may be one of two voters, or have the only copy of the keys.
        throw .refused(
            "this machine already has the member \(member.name), which \(origin), so nothing was changed. "
                + "To correct its address or another option, edit \(configPath) and run `systemctl restart credence`. "
                + "If its cluster was restored or recovered without it, stop the service and run `sudo -u credence credence member wipe --config \(configPath)`. "
                + "Only if \(member.name) has been removed with "
                + "`credence cluster remove`, or has created a cluster by mistake, stop the service, delete \(dataDirectory), and run this command again"
        )
    }

    func stop() throws(CommandFailure) { try run("systemctl stop credence", otherwise: "nothing was changed") }

    /// A service that was started without a member keeps restarting, and owns the empty data directory.
    func releaseDirectory() throws(CommandFailure) {
        try stop()
        guard dataDirectory == Self.stateDirectory, !DataDirectory.holdsMember(dataDirectory) else { return }
        // The caller checks the owner.
        _ = Terminal.takeOwnership(of: dataDirectory)
    }

    /// Returns when the member accepts tokens.
    func start() async throws(CommandFailure) {
        let advice =
            "the member is set up, so do not run this command again. See `journalctl -u credence` for the cause"
        try run("systemctl enable --quiet --now credence", otherwise: advice)
        let deadline: MonotonicInstant = .now() + Self.readinessTimeout
        while let reason: String = await reasonForNotReady() {
            guard .now() < deadline else {
                throw .refused("the service has started, but is not ready (\(reason)); \(advice)")
            }
            try? await Task.sleep(for: Self.readinessInterval)
        }
        scheduleBackups()
    }

    func scheduleBackupsUnlessEnabled() {
        if ShellCommand.run("systemctl is-enabled --quiet credence-backup.timer") != .succeeded { scheduleBackups() }
    }

    /// The passphrase of the backups shows that the operator wants them on this machine.
    private func scheduleBackups() {
        guard RestoreDefaults(config: configPath).backupPassphraseFile != nil else { return }
        let command: String = "systemctl enable --quiet --now credence-backup.timer && systemctl start credence-backup"
        guard ShellCommand.run(command) == .succeeded else {
            return Terminal.error(
                "WARNING: the member is ready, but its backups are not running; see `journalctl -u credence-backup`")
        }
        Terminal.error("Saved a first backup, and enabled the backup timer.")
    }

    /// No other member can check the address of a first member. The cluster's certificate and join tokens depend on it.
    func warnIfNotFound(at address: String) async {
        guard let member = StoredMember(in: dataDirectory), let loop = try? Remote.makeLoop() else { return }
        defer { loop.shutdown() }
        guard await !member.responds(at: address, on: loop) else { return }
        Terminal.error(
            "WARNING: this member cannot reach itself at its advertised address \(Table.printable(address)). Unless NAT is the cause, "
                + "other members cannot join. If the address is wrong, stop the service, delete \(dataDirectory), remove the "
                + "options advertise and listen from \(configPath), and run `credence init` with the right address")
    }

    /// Uses the doctor's check, because the member logs a warning for each failed request to `/readyz`.
    private func reasonForNotReady() async -> String? {
        let findings: JSON? = try? await Remote.local(dataDirectory: dataDirectory).get("/1.0/doctor")
        guard let readiness: JSON = findings?.arrayValue?.first(where: { $0["check"] == "ready" }) else {
            return "it does not respond"
        }
        return readiness["outcome"] == "ok" ? nil : Table.printable(readiness["detail"]?.stringValue ?? "")
    }

    private func run(_ command: String, otherwise advice: String) throws(CommandFailure) {
        guard ShellCommand.run(command) == .succeeded else { throw .refused("`\(command)` failed; \(advice)") }
    }
}
