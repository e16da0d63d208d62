import API
import ArgumentParser
import Cluster
import Commands
import Crypto
import EventLoop
import Intake
import JOSE
import Logging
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

            The command uses an existing configuration file, and adds the missing options. With --join or \
            --start, the command also adds create-cluster: false.

            Examples:
              credence init --advertise m1.example:8443 --generate-passphrase --start
              credence init --advertise m2.example:8443 --generate-passphrase --start --join -
            """)

    @Option(help: "Join token from `credence cluster add`, or - to read it from standard input. Without a token, a new cluster is bootstrapped.")
    var join: String?
    @Option(name: [.customLong("advertise"), .long], help: "HOST:PORT at which other members and clients reach this member. Default: the host name and port 8443.") var address: String?
    @Option(help: "HOST:PORT to listen on. Default: all addresses of this machine, with the port of --advertise.") var listen: String?
    @Option(help: "HOST:PORT of another member, which may join later. The server certificate of a new cluster includes it. Can be repeated.")
    var peer: [String] = []
    @Option(help: "HOST:PORT of a load balancer or DNS name for all members. The server certificate of a new cluster includes it, and the first one is the issuer URL. Can be repeated.")
    var serviceAddress: [String] = []
    @Option(help: "Pass true to bootstrap a cluster even if the options name a running one, or a cluster secret. The value is not written to the configuration.")
    var createCluster: String?
    @Option(help: "Port on 127.0.0.1 and ::1 where local proxies and services can verify tokens.") var listenLoopback: String?
    @Option(help: "Name of the member when it bootstraps a cluster. Default: the host name.") var name: String?
    @Option(help: "Data directory of the member.", completion: .directory) var data: String?
    @Option(name: [.customLong("keystore-passphrase-file"), .long], help: "File with the keystore passphrase. The member reads it at every start.", completion: .file())
    var passphraseFile: String?
    @Flag(help: "Encrypt the keystore with a random passphrase, which is stored next to the configuration file (/etc/credence/passphrase for root). If that file exists, its passphrase is used.")
    var generatePassphrase: Bool = false
    @Option(help: "Whether to encrypt the keystore with a passphrase: true (default) or false. An unencrypted keystore is protected only by file permissions.")
    var encryptKeystore: String?
    @Flag(help: "The same as --encrypt-keystore false.") var noPassphrase = false
    @Option(help: "Configuration file to write. Default: /etc/credence/credence.yaml for root, otherwise $XDG_CONFIG_HOME/credence/credence.yaml.", completion: .file())
    var config: String?
    @Option(help: "File with answers for a non-interactive setup, or - for standard input. Each line is NAME: VALUE, where NAME is passphrase, or one of the options that describe the member.", completion: .file())
    var preseed: String?
    @Option(help: "Write the initial admin token to this file (mode 0600). Default: print it on a terminal, or else write it to admin.token in the data directory.", completion: .file()) var saveToken: String?
    @Option(help: "Write the certificate of the cluster CA to this file. Clients need it to verify the members.", completion: .file()) var saveCa: String?
    @Flag(help: "Enable and start the systemd service, and wait until the member is ready. If /etc/credence/backup.passphrase exists, also enable the backup timer.") var start: Bool = false

    /// How long a configuration with a cluster secret makes `init` wait for the other members.
    private static let peerWaitMax: Duration = .seconds(10)

    func perform() async throws(CommandFailure) {
        guard createCluster == nil || (try? ClusterCreation(createCluster)) == .always else {
            throw .usage("--create-cluster must be true here; to forbid a new cluster, set create-cluster: false in the configuration")
        }
        let config = ConfigurationFile(path: FilePaths.absolute(config ?? Self.standardConfig))
        var given = try InitAnswers(self, config.sources())
        if Self.isForUnit(config.path) { try given.adoptServicePassphrase(willStart: start) }
        var answers = try Terminal.isInteractive ? given.asked() : given.complete()
        if Self.isForUnit(config.path) { try answers.bringPassphrase(to: Self.systemPassphrase) }
        if case .passphraseFile(let path) = answers.keystore, StreamArgument.isInherited(path) {
            throw .usage("--keystore-passphrase-file \(path) cannot be read again at the next start; pass a file or a named pipe")
        }
        if answers.join == nil, Self.isInputJoinToken {
            throw .usage("standard input has a join token, but without --join this command would create a new cluster; add --join -")
        }
        guard answers.join == nil || answers.createCluster == nil else {
            throw .usage("a member either joins a cluster or creates one; omit the join token or create-cluster")
        }
        FirstStartOptions.noteIgnoredName(name, joinToken: answers.join)
        if answers.expectsJoin, answers.join == nil, createCluster == nil, !DataDirectory.holdsMember(answers.data) {
            throw .usage("--preseed has no join token, so no cluster was created; to create one on this member, set create-cluster: true")
        }
        let authority: AuthorityOutput?
        let service = start ? MemberService(configPath: config.path, dataDirectory: answers.data) : nil
        let options = written(answers.options(passphraseFile: answers.passphraseFile(beside: config.path)), config.path)
            .filter { !answers.configured.contains($0.name) }
        if let service, (try? config.adding(options)).map(config.contains(exactly:)) == true, await service.isRunning(asSetUpWith: answers.join) {
            // This throws if the member has another passphrase.
            _ = try answers.storePassphrase(at: answers.passphraseFile(beside: config.path))
            if let saveCa { try AuthorityOutput(path: saveCa, dataDirectory: answers.data).write(from: answers.data, joinToken: nil, isNewMember: false) }
            if let saveToken, answers.join == nil { Terminal.error("--save-token wrote nothing to \(saveToken), because the cluster already exists.") }
            service.scheduleBackupsUnlessEnabled()
            return Terminal.error("The member is already set up with these options, and is ready.")
        }
        let text: String
        do throws(CommandFailure) {
            try service?.check()
            if start { try ServiceUnit.checkCanListen(on: answers.listenAddress, loopbackPort: answers.listenLoopback) }
            authority = try saveCa.map { (path) throws(CommandFailure) in try AuthorityOutput(path: path, dataDirectory: answers.data) }
            // What the file says otherwise is found before anything is made.
            text = try config.adding(options)
            try service?.releaseDirectory()
            try Offline.checkOwner(of: answers.data, "init")
        } catch {
            // A clone fails these checks too, and their advice would not help there.
            if let join = answers.join { try Offline.run { () throws(StartError) in try StoredMember(in: answers.data)?.checkName(inJoinToken: join) } }
            throw error
        }
        let result = try await setUp(answers, config, text: text)
        try authority?.write(from: answers.data, joinToken: answers.join, isNewMember: result != .unchanged)
        try await service?.start()
        sayNext(answers, config.path, result)
        if result == .created { await service?.warnIfNotFound(at: answers.firstAddress) }
    }

    /// A script on standard input may mention a token, so the input must have nothing else.
    private static var isInputJoinToken: Bool {
        guard let bytes = InputPreview.bytes(atMost: JoinToken.textBytesMax) else { return false }
        let text = PlainText.trimmed(PlainText.searchable(bytes))
        return !text.contains(where: \.isWhitespace) && (try? JoinToken(text: text)) != nil
    }

    /// Creates the passphrase file, the member and the configuration.
    private func setUp(_ answers: InitAnswers, _ config: ConfigurationFile, text: String) async throws(CommandFailure) -> Serve.Initialization {
        let passphraseFile = answers.passphraseFile(beside: config.path)
        let options = answers.options(passphraseFile: passphraseFile)
        let isPassphraseNew = try answers.storePassphrase(at: passphraseFile)
        let result: Serve.Initialization
        do throws(CommandFailure) {
            result = try await serve(answers, options, config)
        } catch {
            // Of a member that never was. Where a keystore was made already, the next try opens it with the same.
            if isPassphraseNew, let passphraseFile, !PrivateFile.exists(answers.data + "/keystore.json") { try? PrivateFile.remove(passphraseFile) }
            throw error
        }
        if case .generated = answers.keystore, let passphraseFile { Terminal.error("The keystore passphrase is in \(passphraseFile). Keep a copy elsewhere.") }
        // An interrupted run may have joined without writing the configuration.
        let isRepetition = result == .unchanged && config.contains(exactly: text)
        let isNewJoiner = answers.join != nil && !isRepetition
        guard start || isNewJoiner else {
            try config.write(text)
            return result
        }
        let protected = ConfigurationFile.forbiddingCreation(in: text)
        try config.write(protected ?? text)
        if protected == nil { Terminal.error("WARNING: set create-cluster to false in \(config.path), or a lost data directory becomes a new, empty cluster") }
        return result
    }

    static var standardConfig: String {
        if Terminal.userID == 0 { return systemConfig }
        let base = Terminal.environment("XDG_CONFIG_HOME") ?? (Terminal.environment("HOME") ?? "") + "/.config"
        return base + "/credence/credence.yaml"
    }

    /// Founds or joins, as `serve` does, and ends.
    private func serve(
        _ answers: InitAnswers, _ options: [(name: String, value: String)], _ config: ConfigurationFile
    ) async throws(CommandFailure) -> Serve.Initialization {
        // A join may take its time, and says how far it is; whoever founds waits for nothing.
        var arguments = ["--log-level", answers.join == nil ? "warning" : "notice"]
        for (name, value) in options {
            let values = ConfigurationFile.listOptions.contains(name) ? value.split(separator: ",").map(String.init) : [value]
            arguments += values.flatMap { ["--\(name)", $0] }
        }
        if let createCluster = answers.createCluster { arguments += ["--create-cluster", createCluster] }
        let flags: Serve
        do {
            flags = try Serve.parse(arguments)
        } catch {
            throw .usage(Serve.message(for: error))
        }
        let sources = try config.sources(ignoring: ignoredOptions(answers, config))
        let settings: ServeSettings
        do throws(CommandFailure) { settings = try ServeSettings(flags, sources) } catch { throw sources.placed(error) }
        Terminal.endOnSignalsAsFirstProcess()
        let logger = settings.logger(SharedLogLevel(settings.logLevel), to: try ErrorLines.start(settings.logFormat))
        var server = try settings.serverOptions(withJoin: answers.join, saveToken: FirstStartOptions.value("save-token", saveToken), passphrase: answers.servicePassphrase)
        guard (try? HostPort(parsing: server.listen)) != nil else { throw .usage("--listen \(server.listen): use HOST:PORT; nothing was changed") }
        server.member.requiresOwnJoinToken = true
        if sources.isInFile("cluster-secret-file") { server.peerWaitMax = Self.peerWaitMax }
        try Serve.checkCreationIsMeant(server)
        if start {
            do throws(ServerError) { try await CredenceServer.probe(server) } catch { throw .refused("\(error); nothing was changed") }
        }
        return try await Serve.initialize(server, logger)
    }

    /// The options in the configuration that do not apply to this command. It was asked for a new cluster, so
    /// `create-cluster: false` does not stop it. `hold-feature-level` would keep a new cluster at the previous level.
    private func ignoredOptions(_ answers: InitAnswers, _ config: ConfigurationFile) throws(CommandFailure) -> Set<String> {
        var ignored: Set<String> = ["log-format", "console", "hold-feature-level"]
        let sources = try config.sources()
        let creation = try ClusterCreation(sources.value(ClusterCreation.option, nil))
        if creation == .never { ignored.insert(ClusterCreation.option) }
        let needsNoPeers = answers.join != nil || answers.createCluster != nil || StoredMember(in: answers.data) != nil
        if needsNoPeers || creation == .always { ignored.insert("cluster-secret-file") }
        if !needsNoPeers, creation == .always, sources.isInFile("cluster-secret-file") {
            Terminal.error("WARNING: this member creates a cluster without waiting for its peers, because create-cluster is true; do not run init on the other members")
        }
        return ignored
    }

    /// The unit hands the passphrase to the service, whose user cannot read root's file.
    private func written(_ options: [(name: String, value: String)], _ config: String) -> [(name: String, value: String)] {
        guard Self.isForUnit(config) else { return options }
        return options.filter { $0.name != "keystore-passphrase-file" || $0.value != Self.systemPassphrase }
    }

    static let systemConfig = "/etc/credence/credence.yaml"
    static let systemPassphrase = "/etc/credence/passphrase"

    static func isForUnit(_ config: String) -> Bool {
        config == systemConfig && ["/usr/lib/systemd/system/credence.service", "/lib/systemd/system/credence.service", "/etc/systemd/system/credence.service"].contains { PrivateFile.exists($0) }
    }

    private func sayNext(_ answers: InitAnswers, _ config: String, _ result: Serve.Initialization) {
        switch result {
        case .created: Terminal.error("Created a new cluster, with this machine as its only member.")
        case .joined: Terminal.error("Joined the cluster with the token for \(Table.printable(StoredMember(in: answers.data)?.name ?? "a new member")).")
        case .unchanged: Terminal.error("\(answers.data) already contains a member, which was kept.")
        }
        if start {
            Terminal.error("Wrote \(config), and started the service. The member is ready.")
        } else {
            let command = Self.isForUnit(config) ? "systemctl enable --now credence" : "credence serve --config \(ShellWord.quoted(config))"
            Terminal.error("Wrote \(config). Start the member with:")
            Terminal.error("    \(command)")
        }
        guard answers.join == nil else { return }
        Terminal.error("To add another member, create a join token on this machine and pass it to `credence init` on the new machine:")
        Terminal.error("    credence cluster add NAME --data \(ShellWord.quoted(answers.data))")
    }
}
