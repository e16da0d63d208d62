internal import Crypto
internal import EventLoop
internal import TLS

/// The part of a server that lives on one loop: its listeners, connections, handler and the clock that ends slow ones.
final class RequestLoop {
    let loop: EventLoop
    let tasks: LoopTasks
    let settings: HTTPServerSettings
    let onPeer: (@Sendable (DetachedTLSStream) -> Void)?
    let onHandshakeFailure: (@Sendable (HandshakeFailure) -> Void)?
    private let onAcceptFailure: (@Sendable (EventLoopError) -> Void)?
    /// Answers on their way to `write`. Shared by the loop's connections, since each empties it before it returns.
    var out: [UInt8] = []
    var dateLine = DateLine()
    /// Used by handshakes that begin from now on.
    var tlsContext: TLSContext?
    var keepsAlive = true
    let waitingHandshakes: HandshakeQueue

    private(set) lazy var handler: any RequestHandler = makeHandler(loop)
    private let makeHandler: @Sendable (EventLoop) -> any RequestHandler
    private var listeners: [StreamListener] = []
    private var connections: [ObjectIdentifier: ServedConnection] = [:]
    private var handshakes: [ObjectIdentifier: TLSHandshake] = [:]
    /// Closed to make room, and not gone yet.
    private var leaving: Set<ObjectIdentifier> = []
    private var budget: BufferBudget<ObjectIdentifier>
    private lazy var clock = LoopTimer(on: loop)
    private(set) var isStopping = false
    private var stopWaiters: [() -> Void] = []

    private static let tick: Duration = .milliseconds(500)

    init(
        loop: EventLoop, settings: HTTPServerSettings, onPeer: (@Sendable (DetachedTLSStream) -> Void)?,
        onAcceptFailure: (@Sendable (EventLoopError) -> Void)?,
        onHandshakeFailure: (@Sendable (HandshakeFailure) -> Void)?,
        makeHandler: @escaping @Sendable (EventLoop) -> any RequestHandler
    ) {
        self.loop = loop
        tasks = LoopTasks(on: loop)
        waitingHandshakes = HandshakeQueue(on: loop)
        self.settings = settings
        budget = BufferBudget(bytesMax: settings.bufferedBytesMax)
        self.onPeer = onPeer
        self.onAcceptFailure = onAcceptFailure
        self.onHandshakeFailure = onHandshakeFailure
        self.makeHandler = makeHandler
    }

    var connectionCount: Int { connections.count + handshakes.count }

    // MARK: Listening

    /// - Parameter sharesPort: to join the listener of another loop.
    func listen(_ listener: HTTPListener, sharesPort: Bool) throws(EventLoopError) -> SocketAddress {
        switch listener {
        case .tls(let address, let context):
            tlsContext = context
            return try open(address, ListenOptions(sharesPort: sharesPort)) { $0.beginHandshake($1) }
        case .unix(let path, let mode):
            return try open(.unix(path: path), ListenOptions(unixMode: mode)) { $0.serve($1, .unix($1.peerCredentials)) }
        case .clear(let address):
            return try open(address, ListenOptions(sharesPort: sharesPort)) { $0.serve($1, .clear) }
        }
    }

    private func open(
        _ address: SocketAddress, _ options: ListenOptions, onAccept: @escaping (RequestLoop, ByteStream) -> Void
    ) throws(EventLoopError) -> SocketAddress {
        guard !isStopping else { throw .loopEnded }
        // The listener holds this object until it is closed, and `stop` closes it.
        let listener = try StreamListener.listen(on: address, loop: loop, options: options) { [self] stream in
            guard connectionCount - leaving.count < settings.connectionsMax || makeRoom() else { return stream.close() }
            onAccept(self, stream)
        }
        listener.onAcceptFailure = onAcceptFailure
        listeners.append(listener)
        return listener.localAddress
    }

    /// Closes those whose clients have said nothing for longest, while it was their turn. Anybody can open connections and be
    /// silent; other members, who are known only once they have spoken, must find a place all the same.
    ///
    /// A stretch of them at a time, because all are looked through for it. Those of this machine's operators stay.
    ///
    /// - Returns: whether there was one.
    private func makeRoom() -> Bool {
        var silent: [(since: MonotonicInstant, id: ObjectIdentifier, end: () -> Void)] = []
        // A connection in use is silent between its requests, and must outlast the handshakes of a storm. A few handshakes
        // always have room, or no new client or member would get in.
        let isStorm: Bool = handshakes.count * Self.handshakeShare > settings.connectionsMax
        let grace: Duration = isStorm ? settings.timeouts.handshake : .zero
        for (id, connection) in connections where !leaving.contains(id) {
            if let since = connection.silentSince { silent.append((since + grace, id, connection.abort)) }
        }
        for (id, handshake) in handshakes where !leaving.contains(id) { silent.append((handshake.beganAt, id, handshake.abort)) }
        silent.sort { $0.since < $1.since }
        for one in silent.prefix(max(1, settings.connectionsMax / Self.stretchesOfConnections)) {
            leaving.insert(one.id)
            one.end()
        }
        return !silent.isEmpty
    }

    private static let stretchesOfConnections = 64
    /// Handshakes may take one in this many places from connections in use.
    private static let handshakeShare: Int = 4

    /// Lets the server's other loops listen where this one does.
    func admitSharers(at address: SocketAddress) {
        for listener in listeners where listener.localAddress == address { listener.admitSharers() }
    }

    private func beginHandshake(_ stream: ByteStream) {
        let until = MonotonicInstant.now() + settings.timeouts.handshake
        // Without a session (memory, a context that cannot make one) there is nothing to tell the client with.
        guard let tlsContext, let handshake = try? TLSHandshake(stream, context: tlsContext, owner: self, until: until) else {
            return stream.close()
        }
        handshakes[ObjectIdentifier(handshake)] = handshake
        handshake.start()
        startClock()
    }

    func forget(_ handshake: TLSHandshake) {
        handshakes[ObjectIdentifier(handshake)] = nil
        leaving.remove(ObjectIdentifier(handshake))
        settle()
    }

    // MARK: Connections

    func serve(_ transport: any Transport, _ kind: ConnectionInfo.Kind, from client: SocketAddress? = nil, intermediates: [Certificate] = []) {
        let now = MonotonicInstant.now()
        let info = ConnectionInfo(kind: kind, peerAddress: client ?? transport.peerAddress, intermediates: intermediates, channelBinding: (transport as? TLSStream)?.channelBinding)
        let connection = ServedConnection(transport, info: info, owner: self, at: now)
        connections[ObjectIdentifier(connection)] = connection
        connection.start()
        if isStopping { connection.stop(at: now) }
        startClock()
    }

    func record(bufferedBytes: Int, of connection: ServedConnection) {
        for evicted in budget.record(bufferedBytes, for: ObjectIdentifier(connection)) { connections[evicted]?.evict() }
    }

    func forget(_ connection: ServedConnection) {
        budget.forget(ObjectIdentifier(connection))
        connections[ObjectIdentifier(connection)] = nil
        leaving.remove(ObjectIdentifier(connection))
        settle()
    }

    private func startClock() {
        guard !clock.isScheduled else { return }
        clock.schedule(after: Self.tick, repeating: Self.tick) { [weak self] in self?.tick() }
    }

    private func tick() {
        let now = MonotonicInstant.now()
        for connection in connections.values { connection.tick(at: now) }
        for handshake in handshakes.values { handshake.tick(at: now) }
        waitingHandshakes.removeClosed()
    }

    /// Ends the connections whose client holds one of these certificates: idle ones at once, others after the answer in hand.
    /// One in its handshake is judged by its first request, which comes later.
    func endConnections(ofClients fingerprints: Set<String>) {
        let now = MonotonicInstant.now()
        for connection in connections.values where connection.clientFingerprint.map(fingerprints.contains) ?? false {
            connection.stop(at: now)
        }
    }

    func retireTLSConnections(idleFor idle: Duration) {
        let now = MonotonicInstant.now()
        for connection in connections.values where connection.isTLS { connection.retire(idleFor: idle, at: now) }
    }

    // MARK: Stopping

    /// Stops listening and closes what is idle; `done` runs once nothing is left.
    func stop(_ done: @escaping () -> Void) {
        isStopping = true
        for listener in listeners { listener.close() }
        listeners = []
        stopWaiters.append(done)
        let now = MonotonicInstant.now()
        for connection in connections.values { connection.stop(at: now) }
        for handshake in handshakes.values { handshake.abort() }
        settle()
    }

    /// Closes whatever has not finished by itself.
    func abort() {
        for connection in connections.values { connection.abort() }
        for handshake in handshakes.values { handshake.abort() }
    }

    private func settle() {
        guard connections.isEmpty, handshakes.isEmpty else { return }
        clock.cancel()
        guard isStopping else { return }
        let waiters = stopWaiters
        stopWaiters = []
        for done in waiters { done() }
    }
}
