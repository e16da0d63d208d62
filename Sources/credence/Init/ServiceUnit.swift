import Commands
import Crypto
import EventLoop
import Intake
import Notation

/// What the systemd unit gives to a member, and what its sandbox allows. The operator may have added drop-ins.
enum ServiceUnit {
    private static let credentialName: String = "credence.passphrase"
    private static let privilegedPortsEndDefault: Int = 1_024

    /// The keystore passphrase that a drop-in gives to the service. Nil if the service reads the standard file.
    ///
    /// - Parameter willStart: Whether to throw if the service gets its passphrase in an unknown way.
    static func passphrase(willStart: Bool) throws(CommandFailure) -> SecretBytes? {
        // `systemctl show` does not print credentials. An empty assignment clears the earlier ones.
        let lines: [Substring] = text(of: "systemctl cat credence 2>/dev/null").split(separator: "\n")
        let assignments: [(key: String, value: String)] = lines.map { line in
            let key: Substring = line.prefix { $0 != "=" }
            return (PlainText.trimmed(String(key)), PlainText.trimmed(String(line.dropFirst(key.count + 1))))
        }
        let last = assignments.last {
            $0.key.hasPrefix("LoadCredential") && ($0.value.isEmpty || $0.value.hasPrefix(credentialName))
        }
        guard let last else { return nil }
        let isEncrypted: Bool = last.key == "LoadCredentialEncrypted" && !last.value.isEmpty
        var path = String(last.value.dropFirst(credentialName.count + 1))
        if isEncrypted, !path.contains("/") {
            path = "/etc/credstore.encrypted/\(path.isEmpty ? credentialName : path)"
        }
        guard path != Init.systemPassphrase else { return nil }
        guard path.hasPrefix("/") else {
            guard willStart || isEncrypted else { return nil }
            throw .usage(
                "the service's credential \(credentialName) has no absolute path, so nothing was changed; give it one in "
                    + "LoadCredential or LoadCredentialEncrypted")
        }
        guard isEncrypted else { return try Passphrase.read(path) }
        let command: String = "systemd-creds decrypt --name=\(credentialName) \(ShellWord.quoted(path)) -"
        guard let line: [UInt8] = ShellCommand.output(of: command).map(PassphraseFile.passphrase), !line.isEmpty else {
            throw .refused(
                "the service reads its passphrase from \(path), but `\(command)` returns none, so nothing was changed")
        }
        return SecretBytes(line)
    }

    static func checkCanWrite(_ dataDirectory: String) throws(CommandFailure) {
        let data: String = resolved(dataDirectory)
        let user: String = property("User")
        func isServiceUsers(_ path: String) -> Bool { Terminal.owner(of: path).map(Terminal.userName) == user }
        func contains(_ directory: String) -> Bool { "\(data)/".hasPrefix("\(directory)/") }

        let stateDirectories: [String] = words("StateDirectory").map { "\(resolved("/var/lib"))/\($0)" }
        // systemd changes the owner of the contents only if it changes that of the directory, and follows no link.
        let getsOwner: Bool = stateDirectories.contains { $0 == data || (contains($0) && !isServiceUsers($0)) }
        let writable: [String] = stateDirectories + words("ReadWritePaths").map { String($0.trimmingPrefix("-")) }
        let isWritable: Bool = property("ProtectSystem") != "strict" || writable.map(resolved).contains(where: contains)
        guard !getsOwner, !(isWritable && (runsAsRoot || isServiceUsers(data))) else { return }
        throw .usage(
            "the service cannot write to \(data), so nothing was changed; use \(MemberService.stateDirectory) as the data "
                + "directory. To use another disk, mount it there, because a symbolic link does not work")
    }

    private static var runsAsRoot: Bool { ["", "root"].contains(property("User")) }

    /// An invalid address is left for the member to reject.
    static func checkCanListen(on listen: String, loopbackPort: String?) throws(CommandFailure) {
        let ports: [Int?] = [
            AddressText.parse(AddressText.listening(listen)).map { Int($0.port) }, loopbackPort.flatMap { Int($0) },
        ]
        let setting: String? = KernelFile.text("/proc/sys/net/ipv4/ip_unprivileged_port_start")
        let end: Int = setting.flatMap { Int(PlainText.trimmed($0)) } ?? privilegedPortsEndDefault
        guard let port: Int = ports.compactMap(\.self).first(where: { $0 > 0 && $0 < end }) else { return }
        // A capability has no effect on the host's network from inside a user namespace.
        let capabilities: [String] = words(runsAsRoot ? "CapabilityBoundingSet" : "AmbientCapabilities")
        let mayBind: Bool = capabilities.contains("cap_net_bind_service") && property("PrivateUsers") == "no"
        guard !mayBind else { return }
        throw .usage(
            "the service cannot listen on the privileged port \(port), so nothing was changed; use a port from \(end), or run "
                + "`systemctl edit credence` and set PrivateUsers=no, CapabilityBoundingSet=CAP_NET_BIND_SERVICE and "
                + "AmbientCapabilities=CAP_NET_BIND_SERVICE")
    }

    private static func resolved(_ path: String) -> String {
        text(of: "realpath --canonicalize-missing -- \(ShellWord.quoted(path))")
    }

    private static func words(_ name: String) -> [String] { property(name).split(separator: " ").map(String.init) }

    private static func property(_ name: String) -> String {
        text(of: "systemctl show --value --property \(name) credence")
    }

    private static func text(of command: String) -> String {
        PlainText.trimmed(String(decoding: ShellCommand.output(of: command) ?? [], as: UTF8.self))
    }
}
