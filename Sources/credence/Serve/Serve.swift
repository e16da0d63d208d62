import API
import ArgumentParser
import Cluster
import Commands
import Crypto
import EventLoop
import Logging
import Systemd

struct Serve: Verb {
    static let configuration = CommandConfiguration(
        abstract: "Run a cluster member.",
        discussion: """
            With an empty data directory, the member bootstraps a new cluster, or joins an existing one if you \
            pass --join. With --cluster-secret-file, the members in the --peer list form one cluster automatically.

            Options can also be set in the --config file or in the environment (CREDENCE_LISTEN for --listen). \
            Flags take precedence over the file, and the file over the environment. --join and --save-token can \
            be set in the environment, but not in the file.

            Examples:
              credence serve --config /etc/credence/credence.yaml
              credence serve --dev
            """)

    @Flag(help: "Run a temporary cluster for development or tests, and print its credentials. It listens on loopback unless you pass --listen. With --listen 127.0.0.1:0, it picks free ports.")
    var dev: Bool = false
    @Option(name: OutputFormat.optionNames, help: "With --dev, print the addresses and credentials in this format.") var format: OutputFormat?
    @Option(help: "Data directory. Default: /var/lib/credence for root, otherwise $XDG_STATE_HOME/credence.", completion: .directory)
    var data: String?
    @Option(help: "Name of the member, unless it joins with a join token. Default: the host name.") var name: String?
    @Option(help: "HOST:PORT to listen on. Default: [::]:8443.") var listen: String?
    @Option(help: "HOST:PORT at which other members and clients reach this member. Can be repeated. Default: derived from --listen.")
    var advertise: [String] = []
    @Option(help: "HOST:PORT of another member, for finding the cluster after all addresses have changed. With --cluster-secret-file, list every initial member, including this one. Can be repeated.")
    var peer: [String] = []
    @Option(help: "File with a secret of at least 32 bytes that all members share. With an empty data directory, the member joins the cluster of its peers, or creates one when all of them are empty.", completion: .file())
    var clusterSecretFile: String?
    @Option(help: "Whether an empty data directory may become a new cluster: true or false. Default: only if no cluster responds at --peer, --service-address or --advertise. Set it to false once the cluster exists, so that lost data causes an outage and not an empty cluster.")
    var createCluster: String?
    @Option(help: "HOST:PORT of a load balancer or Kubernetes Service for all members. The default server certificate includes it, and the first one is the issuer URL of a new cluster. Members also query the first one to find out whether their cluster was replaced. Can be repeated.")
    var serviceAddress: [String] = []
    @Option(help: "After starting, raise the setting voters_max to this number (1, 3, 5 or 7) if it is lower. Default: leave it unchanged.")
    var voters: String?
    @Option(help: "Port on 127.0.0.1 and ::1 for a local proxy. It uses plain HTTP and serves only token verification, public keys and health checks.")
    var listenLoopback: String?
    @Option(help: "IP address or CIDR range of a load balancer that may report the client's address. Can be repeated. Default: none.")
    var trustedProxy: [String] = []
    @Option(help: "How trusted load balancers report the client's address: proxy-protocol (default, v1 or v2) or x-forwarded-for.")
    var clientAddressFrom: String?
    @Option(help: "Oldest TLS version that clients may use: 1.3 (default) or 1.2. Members always use TLS 1.3 with each other.")
    var tlsMinVersion: String?
    @Option(help: "How long to keep serving requests after SIGTERM while /readyz returns 503, so that load balancers can remove this member first (5s, 1m). Default: 0.")
    var shutdownDelay: String?
    @Option(help: "Join token from `credence cluster add`, or - to read it from standard input. It is ignored once the member has joined that cluster.") var join: String?
    @Option(help: "Write the initial admin token to this file (mode 0600). Default: print it on a terminal, or else write it to admin.token in the data directory. With --dev, the cluster CA is written to FILE.ca.crt, and a stop deletes both.", completion: .file()) var saveToken: String?
    @Flag(help: "Exit after bootstrapping or joining the cluster.") var exitAfterInit = false
    @Option(help: "Whether to encrypt the keystore with a passphrase: true (default) or false.")
    var encryptKeystore: String?
    @Option(help: "File or pipe with the keystore passphrase, or - for standard input.", completion: .file()) var keystorePassphraseFile: String?
    @Option(help: "Configuration file with any of these options, in YAML (NAME: VALUE) or JSON.", completion: .file())
    var config: String?
    @Option(help: "Number of threads that serve requests. Default: one for each CPU that the process may use.") var requestLoops: String?
    @Option(help: "Memory limit in MiB for the cache of valid token signatures, or 0 to disable it. Each MiB holds about 32,000 tokens. Default: 64.")
    var signatureCache: String?
    @Option(help: "Number of Raft log entries to keep for lagging members. Members that are further behind receive a snapshot.")
    var logKeep: String?
    @Option(help: "Seconds between scans of the state database for corruption. Default: 3600.") var scrubEvery: String?
    @Option(help: "Disk space in MiB to reserve for essential writes when the disk is full, or 0 for none. Default: 64, but at most 1/16 of the disk.")
    var diskReserve: String?
    @Option(help: "How much of the audit log to keep after the Raft log is compacted: all (default), a number of entries, or a number of days (365d).")
    var auditKeep: String?
    @Option(help: "Set to true to keep the cluster at its current feature level, so that you can roll back an upgrade. Setting it on one member is enough. Default: false.")
    var holdFeatureLevel: String?
    @Option(help: "Whether to serve the web console at /ui/: on (default) or off. For console development, pass the directory with its files.")
    var console: String?
    @Option(help: "Log format: text or json.") var logFormat: String?
    @Option(help: "Log level: trace, debug, info, notice, warning, error or critical.") var logLevel: String?

    /// Limits the rate of joins if a verifier halts each time.
    private static let rejoinDelay: Duration = .seconds(1)

    func perform() async throws(CommandFailure) {
        Terminal.endOnSignalsAsFirstProcess()
        let hangUps = try await HangUps.watch()
        if dev { return try await DevelopmentServer.run(self, hangUps) }
        guard format == nil else { throw .usage("--format needs --dev; for logs, use --log-format") }
        let settings = try ServeSettings(self)
        let logLevel = SharedLogLevel(settings.logLevel)
        let logger = settings.logger(logLevel, to: try ErrorLines.start(settings.logFormat))
        let options = try settings.serverOptions(join: join, saveToken: saveToken)
        try Self.checkCreationIsMeant(options)
        if exitAfterInit {
            _ = try await Self.initialize(options, logger)
            return
        }
        let manager = ServiceManager(environment: Terminal.environment)
        var end: ServiceEnd
        do throws(ServerError) {
            let reload = Reload(flags: self, former: settings, logLevel: logLevel, logger: logger, manager: manager)
            var server: CredenceServer
            repeat {
                server = try await CredenceServer.start(options, logger: logger, watchesSignals: true) { Self.announce($0, options, logger) }
                logger.notice("serving", metadata: ["address": "\(server.address)"])
                await Self.keepInformed(manager, of: server)
                hangUps.reload(with: reload.run)
                end = await server.waitForEnd()
                guard end == .rejoin else { break }
                await server.stop()
                end = await server.waitForEnd()
                if end == .stopSignal { return logger.notice("stopped") }
                logger.notice("joining the cluster again")
                Terminal.endOnSignalsAsFirstProcess()
                try? await Task.sleep(for: Self.rejoinDelay)
            } while true
            hangUps.ignore()
            // The second signal ends the process at once.
            if case .stopSignal = end { Terminal.endOnSignalsAsFirstProcess() }
            manager.send(.stopping, .status(Self.farewell(end)))
            if case .stopSignal = end { await server.drain(for: settings.shutdownDelay) }
            await server.stop()
            logger.notice("stopped")
        } catch {
            throw Self.failure(error)
        }
        // A failure status, so that a supervisor starts it again or an operator looks.
        if case .halted(let reason) = end { throw CommandFailure.refused(reason) }
    }

    static func checkCreationIsMeant(_ options: ServerOptions) throws(CommandFailure) {
        let member = options.member
        let isEmpty: Bool = !DataDirectory.holdsMember(member.dataDirectory)
        let createsByDefault: Bool = member.mayCreateCluster && !member.mayCreateSecondCluster
        guard isEmpty, createsByDefault, member.joinToken == nil, options.clusterSecret == nil else { return }
        try FirstStartOptions.checkCreationIsMeant(in: member.dataDirectory)
    }

    /// What a start did with the data directory.
    enum Initialization { case created, joined, unchanged }

    /// Creates or joins a cluster without serving.
    static func initialize(_ options: ServerOptions, _ logger: Logger) async throws(CommandFailure) -> Initialization {
        guard !options.member.isEphemeral else {
            throw .usage("an ephemeral verifier joins at every start; run `credence serve` with the token in --join or CREDENCE_JOIN")
        }
        var result = Initialization.unchanged
        do throws(ServerError) {
            try await CredenceServer.initialize(options, logger: logger) { started in
                announce(started, options, logger)
                if started.isFounder { result = .created }
                if started.isJoiner { result = .joined }
            }
        } catch {
            throw failure(error)
        }
        return result
    }

    private static func failure(_ error: ServerError) -> CommandFailure {
        if error.isConfigurationError { return .usage("\(error)") }
        return error.isUnreachable ? .unreachable("\(error)") : .refused("\(error)")
    }

    /// Tells the service manager that the member serves, and while its cluster loop makes progress that it still does.
    private static func keepInformed(_ manager: ServiceManager, of server: CredenceServer) async {
        let member = server.member
        let serving = "\(member.name) is serving on \(server.address)"
        manager.send(.ready, .status(serving))
        guard let period = manager.watchdogPeriod else { return }
        await member.reportProgress(every: period) { [weak member] in
            _ = manager.sendAtOnce(.watchdog, .status(member?.trouble ?? serving))
        }
    }

    private static func farewell(_ end: ServiceEnd) -> String {
        switch end {
        case .stopSignal, .rejoin: "finishing in-flight requests"
        case .halted(let reason): reason
        }
    }

    /// Standard output carries nothing but the first admin token, and that only on a terminal.
    private static func announce(_ started: StartedMember, _ options: ServerOptions, _ logger: Logger) {
        if let token = started.adminToken {
            // Not by way of the log's thread: it comes before the token.
            let notice = "The admin token of the new cluster follows. It is shown only once. Anyone who has it is a cluster administrator."
            Terminal.writeError((JSONLog.line(notice, .notice) ?? notice) + "\n")
            Terminal.out(token)
        } else if let path = started.adminTokenPath {
            Terminal.error("The admin token of the new cluster is in \(path), readable only by this user.")
        } else if let path = options.member.saveToken {
            Terminal.error(
                "--save-token wrote nothing to \(path), because the cluster already exists. To get an admin token, run this on the machine of a running voter: credence token create --subject NAME --scope admin --data DIRECTORY")
        }
        var metadata: Logger.Metadata = ["member": "\(started.member.name)", "cluster": "\(started.member.clusterID)"]
        if let fingerprint = started.member.serverTLS.fingerprint { metadata["fingerprint"] = "\(fingerprint)" }
        logger.notice("member started", metadata: metadata)
        // A verifier has none of the cluster's keys.
        guard !started.member.isVerifier, options.member.hasUnencryptedKeystore else { return }
        logger.warning("the keystore is not encrypted, so anyone who can read the data directory can sign tokens; to encrypt it, stop the member and run `credence member rekey`")
    }
}
