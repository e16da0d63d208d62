import ArgumentParser
import Commands
import Crypto
import EventLoop
import JOSE
import Notation

/// The first minutes of a member: asks what cannot be guessed, founds or joins, and writes the configuration that
/// `serve` reads from then on.
struct Init: Verb {
    static let configuration = CommandConfiguration(
        abstract: "Set up a member on this machine: bootstrap or join a cluster, and write the configuration.",
        discussion: """
            On a terminal, the command prompts for the join token, the address and the passphrase, unless \
            options provide them. Without a terminal, options or a --preseed file must provide everything. If \
            the command fails, fix the cause and run it again.

            Examples:
              credence init --advertise m1.example:8443 --keystore-passphrase-file pass.txt
              credence init --advertise m2.example:8443 --encrypt-keystore false --join -
            """)

    @Option(help: "Join token from `credence cluster add`, or - to read it from standard input. Without a token, a new cluster is bootstrapped.")
    var join: String?
    @Option(name: [.customLong("advertise"), .long], help: "HOST:PORT at which other members and clients reach this member. Default: the host name and port 8443.") var address: String?
    @Option(help: "HOST:PORT to listen on. Default: all addresses of this machine, with the port of --advertise.") var listen: String?
    @Option(help: "Port on 127.0.0.1 and ::1 where local proxies and services can verify tokens.") var listenLoopback: String?
    @Option(help: "Name of the member when it bootstraps a cluster. Default: the host name.") var name: String?
    @Option(help: "Data directory of the member.", completion: .directory) var data: String?
    @Option(name: [.customLong("keystore-passphrase-file"), .long], help: "File with the keystore passphrase. The member reads it at every start.", completion: .file())
    var passphraseFile: String?
    @Option(help: "Whether to encrypt the keystore with a passphrase: true (default) or false. An unencrypted keystore is protected only by file permissions.")
    var encryptKeystore: String?
    @Flag(help: "The same as --encrypt-keystore false.") var noPassphrase = false
    @Option(help: "Configuration file to write. Default: /etc/credence/credence.yaml for root, otherwise $XDG_CONFIG_HOME/credence/credence.yaml.", completion: .file())
    var config: String?
    @Option(help: "File with answers for a non-interactive setup, or - for standard input. Each line is NAME: VALUE, where NAME is one of these options or passphrase.", completion: .file())
    var preseed: String?
    @Option(help: "Write the initial admin token to this file (mode 0600) instead of printing it.", completion: .file()) var saveToken: String?

    func perform() async throws(CommandFailure) {
        let given = try InitAnswers(self)
        var answers = try Terminal.isInteractive ? given.asked() : given.complete()
        let config = ConfigurationFile(path: FilePaths.absolute(config ?? Self.standardConfig))
        if Self.isForUnit(config.path) { try answers.bringPassphrase(to: Self.systemPassphrase) }
        if case .passphraseFile(let path) = answers.keystore, StreamArgument.isInherited(path) {
            throw .usage("--keystore-passphrase-file \(path) cannot be read again at the next start; pass a file or a named pipe")
        }
        try Offline.checkOwner(of: answers.data, "init")
        let passphraseFile = answers.passphraseFile(beside: config.path)
        let options = answers.options(passphraseFile: passphraseFile)
        // What the file says otherwise is found before anything is made.
        let text = try config.adding(written(options, config.path))
        let isPassphraseNew = try answers.storePassphrase(at: passphraseFile)
        do throws(CommandFailure) {
            try await serve(answers, options)
        } catch {
            // Of a member that never was. Where a keystore was made already, the next try opens it with the same.
            if isPassphraseNew, let passphraseFile, !PrivateFile.exists(answers.data + "/keystore.json") { try? PrivateFile.remove(passphraseFile) }
            throw error
        }
        try config.write(text)
        sayNext(answers, config.path)
    }

    static var standardConfig: String {
        if Terminal.userID == 0 { return systemConfig }
        let base = Terminal.environment("XDG_CONFIG_HOME") ?? (Terminal.environment("HOME") ?? "") + "/.config"
        return base + "/credence/credence.yaml"
    }

    /// Founds or joins, as `serve` does, and ends.
    private func serve(_ answers: InitAnswers, _ options: [(name: String, value: String)]) async throws(CommandFailure) {
        // A join may take its time, and says how far it is; whoever founds waits for nothing.
        var arguments = ["--exit-after-init", "--log-level", answers.join == nil ? "warning" : "notice"] + options.flatMap { ["--\($0.name)", $0.value] }
        if let join = answers.join { arguments += ["--join", join] }
        if let saveToken { arguments += ["--save-token", saveToken] }
        let serve: Serve
        do {
            serve = try Serve.parse(arguments)
        } catch {
            throw .usage(Serve.message(for: error))
        }
        try await serve.perform()
    }

    /// The unit hands the passphrase to the service, whose user cannot read root's file.
    private func written(_ options: [(name: String, value: String)], _ config: String) -> [(name: String, value: String)] {
        guard Self.isForUnit(config) else { return options }
        return options.filter { $0.name != "keystore-passphrase-file" || $0.value != Self.systemPassphrase }
    }

    private static let systemConfig = "/etc/credence/credence.yaml"
    private static let systemPassphrase = "/etc/credence/passphrase"

    private static func isForUnit(_ config: String) -> Bool {
        config == systemConfig && ["/usr/lib/systemd/system/credence.service", "/lib/systemd/system/credence.service", "/etc/systemd/system/credence.service"].contains { PrivateFile.exists($0) }
    }

    private func sayNext(_ answers: InitAnswers, _ config: String) {
        let start = Self.isForUnit(config) ? "systemctl enable --now credence" : "credence serve --config \(ShellWord.quoted(config))"
        Terminal.error("Wrote \(config). Start the member with:")
        Terminal.error("    \(start)")
        guard answers.join == nil else { return }
        Terminal.error("To add another member, create a join token on this machine and pass it to `credence init` on the new machine:")
        Terminal.error("    credence cluster add NAME --data \(ShellWord.quoted(answers.data))")
    }
}
