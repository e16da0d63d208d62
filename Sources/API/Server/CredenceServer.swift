package import Cluster
package import EventLoop
import HTTP
package import Logging
import Raft
import TLS
import Tokens
import TrustStore

/// One running member with everything it listens on.
///
/// Order matters at both ends. Starting: the addresses are tried before the member, so that a taken
/// port founds nothing; the listeners open after it, so that nothing is asked of a member that is not
/// there. Stopping: the other way round.
package final class CredenceServer: Sendable {
    package let member: Member
    /// Where the TLS listener is; tells the port when 0 was asked for.
    package let address: SocketAddress
    private let loops: [EventLoop]
    private let http: HTTPServer
    private let logger: Logger
    private let endNotice: EndNotice
    private let shutdown: ShutdownState
    /// Background work that ends when it is canceled.
    private let tasks: [Task<Void, Never>]

    /// The entry that founds a cluster; before it stands the configuration.
    private static let foundingIndex = LogIndex(2)

    private static let verifierStartWaitMax: Duration = .seconds(3)
    /// How long requests under way may still take when the server stops.
    package static let stopGrace: Duration = .seconds(10)

    private init(
        _ member: Member, _ address: SocketAddress, _ loops: [EventLoop], _ http: HTTPServer, _ logger: Logger,
        _ endNotice: EndNotice, _ shutdown: ShutdownState, _ tasks: [Task<Void, Never>]
    ) {
        self.tasks = tasks
        self.member = member
        self.address = address
        self.loops = loops
        self.http = http
        self.logger = logger
        self.endNotice = endNotice
        self.shutdown = shutdown
    }

    /// - Parameter onStart: called once the member has started and before anything else can fail: a
    ///   founder's admin token must reach its operator even if a listener then does not open.
    /// - Parameter watchesSignals: from before the first listener opens, the first SIGTERM or SIGINT is a reason to end. A second
    ///   one ends the process as usual, for whoever does not want to wait.
    package static func start(
        _ options: ServerOptions, logger: Logger, watchesSignals: Bool = false, onStart: (StartedMember) -> Void
    ) async throws(ServerError) -> CredenceServer {
        if let warning: String = Build.warning { logger.warning("\(warning)") }
        raiseOpenFileLimit()
        let events = EventHub()
        let logger = events.tap(logger)
        let loops = try makeLoops(options.requestLoops)
        do throws(ServerError) {
            var addresses = try await ListenAddresses(options, on: loops[0])
            try await addresses.probe(on: loops[0], withTLS: !Member.startsAsVerifier(options.member))
            let endNotice = EndNotice()
            let isEphemeral: Bool = options.member.isEphemeral
            let started = try await startMember(options, logger) { endNotice.end(isEphemeral ? .rejoin : .halted($0)) }
            onStart(started)
            if watchesSignals { await watchForStop(on: loops[0], logger, endNotice) }
            events.attach(to: started.member, on: loops[0])
            return try await serve(started, options, addresses, loops, events, logger, endNotice)
        } catch {
            for loop in loops { loop.shutdown() }
            throw error
        }
    }

    private static func makeLoops(_ count: Int) throws(ServerError) -> [EventLoop] {
        do throws(EventLoopError) {
            var loops: [EventLoop] = []
            for number in 0..<count { loops.append(try EventLoop(name: "request-\(number)")) }
            return loops
        } catch {
            throw .loops(error)
        }
    }

    /// Throws if a server with these options could not listen now.
    package static func probe(_ options: ServerOptions) async throws(ServerError) {
        let loop = try makeLoops(1)[0]
        defer { loop.shutdown() }
        var addresses = try await ListenAddresses(options, on: loop)
        try await addresses.probe(on: loop, withTLS: !Member.startsAsVerifier(options.member))
    }

    /// For `--exit-after-init`: creates or joins a cluster, and stops the member without serving.
    ///
    /// - Parameter onStart: As in `start`.
    package static func initialize(_ options: ServerOptions, logger: Logger, onStart: (StartedMember) -> Void) async throws(ServerError) {
        let loop = try makeLoops(1)[0]
        defer { loop.shutdown() }
        // The directory may be prepared for another machine, so a listen address that does not work here is no error.
        var options = options
        if options.clusterSecret == nil { options.member.reachabilityListener = await ListenAddresses.usableAddress(for: options.listen, on: loop) }
        let started = try await startMember(options, logger) { _ in }
        onStart(started)
        await started.member.stop()
        if started.isJoiner { await started.member.reportAddressConflicts(on: loop) }
    }

    private static func startMember(
        _ options: ServerOptions, _ logger: Logger, onHalt: @escaping @Sendable (String) -> Void
    ) async throws(ServerError) -> StartedMember {
        let started: StartedMember
        if let secret = options.clusterSecret {
            started = try await ClusterFormation(options: options, secret: secret, logger: logger).startMember(onHalt: onHalt)
        } else {
            do throws(StartError) {
                started = try await Member.start(options.member, logger: logger, onHalt: onHalt)
            } catch {
                throw .start(error)
            }
        }
        // A founder knows its cluster's certificate once it has applied its own founding. Waiting for
        // it here means that no client ever sees another; if it takes too long, serving is better.
        if started.member.awaitsItsFounding { _ = try? await started.member.waitUntilApplied(foundingIndex) }
        return started
    }

    private static func serve(
        _ started: StartedMember, _ options: ServerOptions, _ addresses: ListenAddresses, _ loops: [EventLoop], _ events: EventHub,
        _ logger: Logger, _ endNotice: EndNotice
    ) async throws(ServerError) -> CredenceServer {
        let member = started.member
        var settings = APISettings(ownUserID: options.ownUserID, events: events, signatureCacheMebibytes: options.signatureCacheMebibytes)
        settings.console = options.console
        settings.bootstrap = options.clusterSecret.map { BootstrapAdmission(secret: $0, logger: logger) }
        settings.mayCreateCluster = options.member.mayCreateCluster
        settings.shutdown = ShutdownState { actor in
            logger.notice("stopping on request", metadata: ["caller": "\(actor.id)", "method": "\(actor.method)", "peer": "\(actor.address ?? "local")"])
            endNotice.end(.stopSignal)
        }
        let search = SuccessorSearch(for: member, on: loops[0]) { endNotice.end(.rejoin) }
        async let conflicts: Void = member.reportAddressConflicts(on: loops[0])
        await search.sweepAtStart()
        await conflicts
        var serving = options.listener.serverSettings
        serving.operatorUserIDs = [0, options.ownUserID]
        serving.fit(openFilesMax: raiseOpenFileLimit(), loops: loops.count)
        let failures = AcceptFailures()
        let http = HTTPServer(
            loops: loops, settings: serving, onPeer: { member.accept(peer: $0) },
            onAcceptFailure: { error in
                guard failures.isNews(at: .now()) else { return }
                logger.error("cannot accept connections; new clients are waiting", metadata: ["reason": "\(error)"])
            },
            onHandshakeFailure: { [settings] in settings.handshakeFailures.record($0, at: .now(), logger: logger) },
            handler: { [settings] in APIHandler(member: member, loop: $0, settings: settings, logger: logger) })
        do throws(ServerError) {
            member.onServerTLSChange { isForClients in
                if isForClients {
                    logger.notice("the cluster certificate changed", metadata: ["fingerprint": "\(member.serverTLS.fingerprint ?? "none")"])
                }
                Task { await http.replaceTLSContext { member.serverTLS.context } }
            }
            member.onCertificatesDistrusted { distrusted in
                let fingerprints = member.view.tokens.certificatesToDisconnect(after: distrusted)
                guard !fingerprints.isEmpty else { return }
                logger.notice("closing the connections of client certificates that are no longer trusted", metadata: ["count": "\(fingerprints.count)"])
                Task { await http.endConnections(ofClients: fingerprints) }
            }
            settings.history.keep(member, settings.counters, on: loops[0])
            member.startAuditUpkeep(options.member)
            settings.memory.start(on: loops[0])
            // Proxies retry a refused connection, but pass a 503 on. A verifier therefore catches up before it opens its port.
            if member.isVerifier { await member.waitUntilReady(atMost: verifierStartWaitMax) }
            let address = try await addresses.open(on: http, tls: member.isVerifier ? nil : member.serverTLS.context)
            // A change between the two lines above reached no listener.
            await http.replaceTLSContext { member.serverTLS.context }
            var tasks: [Task<Void, Never>] = [Task { await search.run() }]
            tasks.append(Task { [settings] in await settings.repeatedFailures.reportPeriodically(to: logger) })
            tasks.append(Task { await Readiness.shedConnections(of: member, from: http) })
            // Members with a cluster secret have reached each other before, and a new pod's DNS record may take a while.
            if options.clusterSecret == nil { tasks.append(Task { await member.warnIfUnreachable(hasJoinedNow: started.isJoiner) }) }
            if let voters = options.member.voters { tasks.append(Task { await member.raiseVoters(to: voters) }) }
            return CredenceServer(member, address, loops, http, logger, endNotice, settings.shutdown, tasks)
        } catch {
            await http.stop(grace: .zero)
            await member.stop()
            throw error
        }
    }

    /// Reports 503 at `/readyz` and keeps serving for `delay`, so that load balancers remove this member before its port closes.
    ///
    /// Near the end, each response closes its connection. A busy client then reconnects through the load balancer instead of
    /// sending a request into a connection that `stop` is closing.
    package func drain(for delay: Duration) async {
        shutdown.begin()
        await member.announceStop()
        guard delay > .zero else { return }
        logger.notice("draining: /readyz returns 503, and requests are still served", metadata: ["seconds": "\(delay.components.seconds)"])
        let closing = min(delay / 2, .seconds(1))
        try? await Task.sleep(for: delay - closing)
        await http.disableKeepAlive()
        try? await Task.sleep(for: closing)
    }

    /// Finishes what is under way, then lets the member go.
    package func stop() async {
        for task in tasks { task.cancel() }
        await member.handOver()
        await http.stop(grace: Self.stopGrace)
        for task in tasks { await task.value }
        await member.handOverUses()
        await member.leaveIfEphemeral()
        await member.stop()
        for loop in loops { loop.shutdown() }
    }

    private static func watchForStop(on loop: EventLoop, _ logger: Logger, _ endNotice: EndNotice) async {
        await withCheckedContinuation { (continuation: CheckedContinuation<Void, Never>) in
            loop.execute {
                StopSignal.watch(on: loop, logger: logger) { endNotice.end(.stopSignal) }
                continuation.resume()
            }
        }
    }

    /// Has the same effect as SIGTERM.
    package func requestStop() { endNotice.end(.stopSignal) }

    /// Returns when there is a reason to end: a signal, or a member that left the log.
    package func waitForEnd() async -> ServiceEnd {
        await endNotice.wait()
    }
}

/// Waits on one loop for the signal that ends the service.
private final class StopSignal {
    private var watcher: SignalWatcher?

    static func watch(on loop: EventLoop, logger: Logger, _ stopped: @escaping () -> Void) {
        let signal = StopSignal()
        do throws(EventLoopError) {
            // The watcher keeps `signal` alive through its callback, until the first stop.
            signal.watcher = try SignalWatcher(on: loop, for: [.terminate, .interrupt]) { _ in
                // A second one that was delivered together with the first.
                guard signal.watcher != nil else { return }
                signal.watcher = nil
                logger.info("stopping")
                stopped()
            }
        } catch {
            logger.warning("cannot handle signals; kill will stop this process without a graceful shutdown", metadata: ["error": "\(error)"])
        }
    }
}
