import API
import Cluster
import Commands
import Crypto
import EventLoop
import Intake
import JOSE
import Logging
import Notation
import Tokens
import TrustStore

/// Runs `serve --dev`. It reads no settings from the environment, where they could name a real cluster.
struct DevelopmentServer {
    private struct Ports {
        let tls: UInt16
        let plain: UInt16
    }

    private static let defaultPorts = Ports(tls: 8443, plain: 8451)
    private static let subject: String = "alice"
    private static let scope: String = "orders:read"
    private static let audience: String = "api.example"
    private static let readyTimeout: Duration = .seconds(30)

    private let settings: ServeSettings
    private let format: OutputFormat

    init(_ options: Serve) async throws(CommandFailure) {
        try Self.requireNoClusterOptions(in: options)
        guard let listen = try? HostPort(parsing: options.listen ?? "127.0.0.1:\(Self.defaultPorts.tls)"),
            ["127.0.0.1", "localhost"].contains(listen.host)
        else { throw .usage("--dev listens only on loopback; use --listen 127.0.0.1:PORT") }
        // With --listen, the plain HTTP listener gets a free port by default. The TLS listener gets one for port 0.
        var ports = Self.defaultPorts
        if options.listen != nil { ports = try await Self.freePorts() }
        var flags: Serve = options
        flags.listen = "127.0.0.1:\(listen.port == 0 ? ports.tls : listen.port)"
        flags.listenLoopback = options.listenLoopback ?? String(ports.plain)
        flags.data = "\(Terminal.environment("TMPDIR") ?? "/tmp")/credence-dev-\(Hex.encode(SecureRandom.bytes(4)))"
        flags.name = options.name ?? "dev"
        flags.logLevel = options.logLevel ?? "warning"
        flags.encryptKeystore = "false"
        flags.diskReserve = "0"
        settings = try ServeSettings(flags, OptionSources(file: nil) { _ in nil })
        format = options.format ?? .table
    }

    private static func requireNoClusterOptions(in options: Serve) throws(CommandFailure) {
        let conflicts: KeyValuePairs<String, Bool> = [
            "data": options.data != nil, "config": options.config != nil, "join": options.join != nil,
            "peer": !options.peer.isEmpty,
            "cluster-secret-file": options.clusterSecretFile != nil, "advertise": !options.advertise.isEmpty,
            "service-address": !options.serviceAddress.isEmpty, "save-token": options.saveToken != nil,
            "exit-after-init": options.exitAfterInit,
            "encrypt-keystore": options.encryptKeystore != nil,
            "keystore-passphrase-file": options.keystorePassphraseFile != nil,
        ]
        if let name: String = conflicts.first(where: \.value)?.key {
            throw .usage("--dev runs a temporary cluster, and cannot be combined with --\(name)")
        }
    }

    func run(_ hangUps: HangUps) async throws(CommandFailure) {
        let logger: Logger = settings.logger(
            SharedLogLevel(settings.logLevel), to: try ErrorLines.start(settings.logFormat))
        let options: ServerOptions = try settings.serverOptions(withJoin: nil, saveToken: nil)
        do throws(FileError) {
            try PrivateFile.createNewDirectory(settings.data)
        } catch {
            throw .refused("cannot create \(settings.data); set TMPDIR to a writable directory")
        }
        defer { removeData() }
        var adminToken: String = ""
        let server: CredenceServer
        do throws(ServerError) {
            server = try await CredenceServer.start(options, logger: logger, watchesSignals: true) {
                adminToken = $0.adminToken ?? ""
            }
        } catch {
            if case .listen = error { throw .refused("\(error); to pick free ports, add --listen 127.0.0.1:0") }
            throw .refused("\(error)")
        }
        // SIGHUP stops this server instead of reloading its settings.
        hangUps.reload { server.requestStop() }
        var end: ServiceEnd
        do {
            show(adminToken: adminToken, apiKey: try await prepare(server.member))
            end = await server.waitForEnd()
        } catch {
            end = .halted("cannot prepare the temporary cluster: \(error)")
        }
        await server.stop()
        if case .halted(let reason) = end { throw .refused(reason) }
    }

    private var authorityPath: String { settings.data + "/ca.crt" }

    /// Saves the cluster CA, and returns an API key once the member accepts it.
    private func prepare(_ member: Member) async throws -> String {
        await member.waitUntilReady(atMost: Self.readyTimeout)
        let authority = try Certificate(der: member.view.state.cluster?.caCertificate ?? [])
        try PrivateFile.write(Array(authority.pem.utf8), to: authorityPath)
        var request = MintRequest(subject: Self.subject, scopes: [Self.scope])
        request.name = "example"
        request.audiences = [Self.audience]
        let secret = try APIKeySecret(prefix: "dev")
        _ = try await member.createAPIKey(request, secret: secret, metadata: nil, by: .system, requestID: nil)
        return secret.text
    }

    private func show(adminToken: String, apiKey: String) {
        let address: String = "unix:" + MemberContact.socketPath(dataDirectory: settings.data)
        let url: String = "https://\(settings.listen)"
        let verifyURL: String = "http://127.0.0.1:\(settings.loopbackPort ?? 0)/auth/verify"
        let facts: JSON = [
            "address": .string(address), "url": .string(url), "console_url": .string(url + "/ui/"),
            "verify_url": .string(verifyURL),
            "ca_file": .string(authorityPath), "admin_token": .string(adminToken), "api_key": .string(apiKey),
            "subject": .string(Self.subject), "scope": .string(Self.scope), "audience": .string(Self.audience),
        ]
        let lines: [String] = [
            "Credence is running. Ctrl-C stops it and deletes its data.", "",
            "Use the CLI in another terminal:", "  export CREDENCE_ADDRESS=\(ShellWord.quoted(address))", "",
            "Verify an API key:", "  curl -i -H 'Authorization: Bearer \(apiKey)' \\",
            "    '\(verifyURL)?scope=\(Self.scope)&audience=\(Self.audience)'", "",
            "Sign in to the console at \(url)/ui/ with this admin token:", "  \(adminToken)",
        ]
        Terminal.out(format.text(of: facts) ?? lines.joined(separator: "\n"))
    }

    private func removeData() {
        try? Wiping(dataDirectory: settings.data).run { _ in true }
        try? PrivateFile.removeFiles(in: settings.data) { $0 != "." && $0 != ".." }
        try? PrivateFile.removeDirectory(settings.data)
        if PrivateFile.exists(settings.data) { Terminal.error("cannot delete \(settings.data); delete it yourself") }
    }

    /// The issuer URL contains the port, so it must be known before the cluster is created.
    private static func freePorts() async throws(CommandFailure) -> Ports {
        let loop: EventLoop = try Remote.makeLoop()
        defer { loop.shutdown() }
        let ports: [UInt16] = await withCheckedContinuation { continuation in
            loop.execute {
                let listeners: [StreamListener] = (0..<2).compactMap { _ in
                    try? StreamListener.listen(on: .loopback(port: 0), loop: loop) { $0.close() }
                }
                for listener in listeners { listener.close() }
                continuation.resume(returning: listeners.compactMap(\.localAddress.port))
            }
        }
        guard ports.count == 2 else { throw .refused("cannot find two free ports on 127.0.0.1") }
        return Ports(tls: ports[0], plain: ports[1])
    }
}
