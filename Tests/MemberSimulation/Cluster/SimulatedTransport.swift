import Instants
import MemberCore
import Raft

/// Stands in for `PeerTransport`, with the same handshake, retry delays and timeouts. The core chooses the peers, and the
/// production `PeerAddresses` chooses the address of each attempt.
final class SimulatedTransport {
    /// The state of this member's own connection to one peer.
    private final class Link {
        var peer: Peer
        var addresses: PeerAddresses
        var socket: Socket?
        var connectedAt = MonotonicInstant(nanoseconds: 0)
        /// Nil while the link is dialing or connected.
        var nextDial: MonotonicInstant? = MonotonicInstant(nanoseconds: 0)
        var failures = 0
        var silentChecks = 0

        init(to peer: Peer, seeds: [String]) {
            self.peer = peer
            addresses = PeerAddresses(peer.addresses, hints: seeds)
        }
    }

    private static let connectTimeout: Duration = .seconds(1)
    private static let retryDelayMax: Duration = .seconds(1)
    private static let silenceMax: Duration = .seconds(3)
    private static let quietChecksMax = 20

    private unowned let process: MemberProcess
    private unowned let cluster: SimulatedCluster
    // These three arrays are indexed by the peer's slot.
    private var links: [Link?]
    private var inbound: [Socket?]
    private var isReportedConnected: [Bool]
    private var seeds = SeedDialLimiter()

    init(of process: MemberProcess) {
        self.process = process
        cluster = process.cluster
        let slots = max(SimulatedCluster.machinesMax, process.cluster.machines.count)
        links = Array(repeating: nil, count: slots)
        inbound = Array(repeating: nil, count: slots)
        isReportedConnected = Array(repeating: false, count: slots)
    }

    var sockets: [Socket] { links.compactMap { $0?.socket } + inbound.compactMap(\.self) }

    /// Returns false if there is no connection to the peer.
    @discardableResult func send(_ frame: PeerFrame, to peer: MemberID) -> Bool {
        guard let socket = sendingSocket(to: peer.slot) else { return false }
        cluster.network.send(.frame(frame), from: socket)
        return true
    }

    private func sendingSocket(to slot: Int) -> Socket? {
        links[slot]?.socket ?? inbound[slot].flatMap { $0.hasSentHello ? $0 : nil }
    }

    private func reportConnection(to peer: Machine) {
        let isConnected = sendingSocket(to: peer.slot) != nil
        guard exchange(&isReportedConnected[peer.slot], with: isConnected) != isConnected else { return }
        process.handle(.connectionChanged(peer.id, isOpen: isConnected))
    }

    // MARK: - Dialing

    /// Returns true if there are new peers to dial.
    func update(_ peers: PeerSet) -> Bool {
        var hasNewPeers = false
        for machine in cluster.machines {
            switch (links[machine.slot], peers.dial.first { $0.id == machine.id }) {
            case (nil, let peer?):
                links[machine.slot] = Link(to: peer, seeds: process.machine.seedAddresses)
                hasNewPeers = true
            case (let link?, let peer?) where link.peer != peer:
                link.addresses.moved(to: peer.addresses)
                link.peer = peer
                link.failures = 0
            case (_?, nil): removeLink(to: machine.slot)
            default: break
            }
            if let socket = inbound[machine.slot], !peers.allowed.contains(machine.id) { close(socket) }
        }
        return hasNewPeers
    }

    func add(_ addresses: [String], of peer: MemberID) {
        guard let link = links[peer.slot], link.addresses.add(addresses) else { return }
        link.failures = 0
        if link.nextDial != nil { link.nextDial = process.now }
    }

    func dial(preferred: [MemberID]) {
        for case let link? in links {
            guard let due = link.nextDial, due <= process.now else { continue }
            let hasInbound = inbound[link.peer.id.slot]?.hasAcceptedHello == true
            guard !hasInbound || preferred.contains(link.peer.id) else { continue }
            guard let address = link.addresses.next() else { continue }
            guard !link.addresses.isOnlyHint(address) || seeds.take(address, now: process.now) else { continue }
            link.nextDial = nil
            let delay = 2 * cluster.random.int(in: cluster.profile.networkLatency) + 4 * cluster.network.congestion
            process.schedule(at: cluster.now + delay) { [unowned self] in finishDialing(link, at: address) }
        }
    }

    private func finishDialing(_ link: Link, at address: String) {
        guard links[link.peer.id.slot] === link else { return }
        let own = process.machine
        let network = cluster.network
        guard let host = cluster.machines.first(where: { $0.address == address }), host.process?.isPaused != true,
            !network.isBlocked(from: own, to: host), !network.isBlocked(from: host, to: own)
        else { return process.schedule(after: Self.connectTimeout) { [unowned self] in scheduleRetry(of: link) } }
        guard let listener = host.process else { return scheduleRetry(of: link) }
        guard host.publicKey == link.peer.publicKey else {
            scheduleRetry(of: link)
            seeds.sawKey(at: address, now: process.now)
            return process.handle(.keySeen(host.publicKey, address: address))
        }
        let socket = network.connect(process, to: listener)
        link.socket = socket
        link.connectedAt = process.now
        socket.isToVerifier = process.core.isVerifier(host.id)
        greet(on: socket)
        reportConnection(to: host)
    }

    private func scheduleRetry(of link: Link) {
        link.nextDial = process.now + min(.milliseconds(50 << min(link.failures, 8)), Self.retryDelayMax)
        link.failures += 1
    }

    // MARK: - Receiving

    func received(_ packet: Socket.Packet, on socket: Socket) {
        guard socket.isOpen else { return }
        socket.quietChecks = 0
        switch packet {
        case .open: accept(socket)
        case .close: close(socket)
        case .frame(.goodbye): break
        case .frame(.fenced(let reason)) where socket.hasSentHello:
            process.handle(.fenced(reason, byVerifier: socket.isToVerifier))
        case .frame(.hello(let hello)): received(hello, on: socket)
        case .frame(let frame): process.handle(.received(frame, from: socket.peer.id, asVerifier: socket.isToVerifier))
        }
    }

    private func accept(_ socket: Socket) {
        guard process.core.lifecycle.isRunning else { return close(socket) }
        if case .failure(let objection) = process.query({ core, _ in core.identify(publicKey: socket.peer.publicKey) })
        {
            return reject(socket, objection)
        }
        socket.isToVerifier = process.core.isVerifier(socket.peer.id)
        if let previous = inbound[socket.peer.slot] { close(previous) }
        inbound[socket.peer.slot] = socket
    }

    private func received(_ hello: PeerHello, on socket: Socket) {
        if let objection = process.query({ $0.objection(to: hello, fromVerifier: socket.isToVerifier, at: $1) }) {
            return reject(socket, objection)
        }
        guard socket.isOpen else { return }
        socket.hasAcceptedHello = true
        greet(on: socket)
        // The peer has dialed again, so an older connection to it may be dead.
        if !socket.isDialed, let link = links[socket.peer.slot], let old = link.socket,
            process.now - link.connectedAt >= Self.silenceMax
        {
            close(old)
            link.nextDial = process.now
        }
        reportConnection(to: socket.peer)
        process.handle(.peerGreeted(socket.peer.id))
    }

    private func greet(on socket: Socket) {
        guard !exchange(&socket.hasSentHello, with: true) else { return }
        for frame in process.core.greeting(for: socket.peer.id) {
            cluster.network.send(.frame(frame), from: socket)
        }
    }

    private func reject(_ socket: Socket, _ objection: PeerObjection) {
        if case .fenced(let reason) = objection { cluster.network.send(.frame(.fenced(reason)), from: socket) }
        close(socket)
    }

    // MARK: - Closing

    func closeUnresponsiveConnections(lastReports: [MemberID: MonotonicInstant]) {
        for case let link? in links {
            guard let socket = link.socket else { continue }
            let silence = process.now - max(lastReports[link.peer.id] ?? link.connectedAt, link.connectedAt)
            link.silentChecks = silence >= Self.silenceMax ? link.silentChecks + 1 : 0
            if link.silentChecks > 1 { close(socket) }
        }
        for case let socket? in inbound {
            socket.quietChecks += 1
            if socket.quietChecks > Self.quietChecksMax { close(socket) }
        }
    }

    func closeDialedConnections() { for slot in links.indices { removeLink(to: slot) } }

    private func removeLink(to slot: Int) {
        if let socket = links[slot].take()?.socket { close(socket) }
    }

    private func close(_ socket: Socket) {
        socket.isOpen = false
        cluster.network.send(.close, from: socket)
        let slot = socket.peer.slot
        if inbound[slot] === socket { inbound[slot] = nil }
        if let link = links[slot], link.socket === socket {
            link.socket = nil
            if process.now - link.connectedAt >= Self.retryDelayMax {
                link.failures = 0
                link.addresses.startOver()
            }
            scheduleRetry(of: link)
        }
        reportConnection(to: socket.peer)
    }
}
