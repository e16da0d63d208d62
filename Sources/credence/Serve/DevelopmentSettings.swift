import Commands
import Crypto
import EventLoop
import Notation

/// Derives the settings of `serve --dev`. It reads none from the environment, where they could name a real cluster.
enum DevelopmentSettings {
    private struct Ports {
        let tls: UInt16
        let plain: UInt16
    }

    private static let defaultPorts = Ports(tls: 8443, plain: 8451)
    private static let loopbackHost: String = "127.0.0.1"

    /// Each call chooses a new data directory, and new ports where the options leave them open.
    static func make(from options: Serve) async throws(CommandFailure) -> ServeSettings {
        try requireNoClusterOptions(in: options)
        guard let listen = try? HostPort(parsing: options.listen ?? "\(loopbackHost):\(defaultPorts.tls)") else {
            throw .usage("with --dev, --listen must be HOST:PORT, such as 127.0.0.1:0 or 0.0.0.0:8443")
        }
        // With --listen, the plain HTTP listener gets a free port by default. The TLS listener gets one for port 0.
        var ports: Ports = defaultPorts
        if options.listen != nil { ports = try await freePorts() }
        let host: String = listen.host == "localhost" ? loopbackHost : listen.host
        var flags: Serve = options
        flags.listen = "\(HostPort(host: host, port: listen.port == 0 ? ports.tls : listen.port))"
        flags.listenLoopback = options.listenLoopback ?? String(ports.plain)
        flags.data = "\(Terminal.environment("TMPDIR") ?? "/tmp")/credence-dev-\(Hex.encode(SecureRandom.bytes(4)))"
        flags.name = options.name ?? "dev"
        flags.logLevel = options.logLevel ?? "warning"
        flags.encryptKeystore = "false"
        flags.diskReserve = "0"
        return try ServeSettings(flags, OptionSources(file: nil) { _ in nil })
    }

    private static func requireNoClusterOptions(in options: Serve) throws(CommandFailure) {
        let conflicts: KeyValuePairs<String, Bool> = [
            "data": options.data != nil, "config": options.config != nil, "join": options.join != nil,
            "peer": !options.peer.isEmpty,
            "cluster-secret-file": options.clusterSecretFile != nil,
            "service-address": !options.serviceAddress.isEmpty,
            "exit-after-init": options.exitAfterInit,
            "encrypt-keystore": options.encryptKeystore != nil,
            "keystore-passphrase-file": options.keystorePassphraseFile != nil,
        ]
        if let name: String = conflicts.first(where: \.value)?.key {
            throw .usage("--dev runs a temporary cluster, and cannot be combined with --\(name)")
        }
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
