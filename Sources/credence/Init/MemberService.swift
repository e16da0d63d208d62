import Cluster
import Commands
import EventLoop
import Notation

/// The systemd service that `init --start` starts.
struct MemberService {
    private static let readinessTimeout: Duration = .seconds(120)
    private static let readinessInterval: Duration = .milliseconds(200)
    private static let requestTimeout: Duration = .seconds(5)
    /// At each start, systemd gives this directory and its contents to the service's user, unless that user owns it.
    private static let stateDirectory: String = "/var/lib/credence"

    let configPath: String
    let dataDirectory: String

    /// Checks that the service will run this member, before anything is changed.
    func check() throws(CommandFailure) {
        let findsConfig = "systemctl show --property ExecStart credence | grep -qF -- \(ShellWord.quoted(configPath))"
        guard ShellCommand.run(findsConfig) == .succeeded else {
            throw .usage(
                "--start needs a systemd service named credence that reads \(configPath); install the package and run this command as root, or omit --start"
            )
        }
        let member: StoredMember? = StoredMember(in: dataDirectory)
        if ShellCommand.run("systemctl is-active --quiet credence") == .succeeded {
            let name: String = member.map { " as member \($0.name)" } ?? ""
            throw .refused(
                "the service credence is already running\(name), so nothing was changed; check it with `credence doctor`. To set up this machine again, stop the service and delete \(dataDirectory)"
            )
        }
        if let member, Terminal.owner(of: dataDirectory) != Terminal.userID {
            throw .refused(
                "\(dataDirectory) already contains the member \(member.name); start it with `systemctl start credence`. To set up this machine again, stop the service and delete that directory"
            )
        }
    }

    /// A service that was started without a member keeps restarting, and owns the empty data directory.
    func releaseDirectory() throws(CommandFailure) {
        try run("systemctl stop credence", otherwise: "nothing was changed")
        guard dataDirectory == Self.stateDirectory, !DataDirectory.holdsMember(dataDirectory) else { return }
        // The caller checks the owner.
        _ = Terminal.takeOwnership(of: dataDirectory)
    }

    /// Returns when the member accepts tokens.
    func start() async throws(CommandFailure) {
        let advice =
            "the member is set up, so do not run `credence init` again. See `journalctl -u credence` for the cause"
        try run("systemctl enable --quiet --now credence", otherwise: advice)
        let deadline: MonotonicInstant = .now() + Self.readinessTimeout
        while let reason: String = await reasonForNotReady() {
            guard .now() < deadline else {
                throw .refused("the service has started, but is not ready (\(reason)); \(advice)")
            }
            try? await Task.sleep(for: Self.readinessInterval)
        }
    }

    private func reasonForNotReady() async -> String? {
        do throws(CommandFailure) {
            return try await Remote.local(dataDirectory: dataDirectory).reasonForNotReady(timeout: Self.requestTimeout)
        } catch {
            return "it does not respond"
        }
    }

    private func run(_ command: String, otherwise advice: String) throws(CommandFailure) {
        guard ShellCommand.run(command) == .succeeded else { throw .refused("`\(command)` failed; \(advice)") }
    }
}
