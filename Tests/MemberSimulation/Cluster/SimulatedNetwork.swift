import MemberCore

/// Connects the machines with TCP-like connections. A partition delays packets until it heals, and never reorders them.
final class SimulatedNetwork {
    private struct Route: Hashable {
        let from: Int
        let to: Int
    }

    /// The range of milliseconds after which TCP sends again once a partition has healed.
    private static let retransmissionDelay = 0...400

    private unowned let cluster: SimulatedCluster
    /// The number of partitions that currently block each route.
    private var blocked: [Route: Int] = [:]
    /// Every socket of the run. This array keeps them alive.
    private var sockets: [Socket] = []

    /// Added to the delay of each packet, in microseconds.
    var congestion: Int = 0

    init(of cluster: SimulatedCluster) { self.cluster = cluster }

    func isBlocked(from: Machine, to: Machine) -> Bool {
        !blocked.isEmpty && blocked[Route(from: from.slot, to: to.slot)] != nil
    }

    /// Blocks the packets from each sender to each receiver, and returns a function that removes this block.
    @discardableResult func block(from senders: [Machine], to receivers: [Machine]) -> () -> Void {
        let routes = senders.flatMap { from in receivers.map { Route(from: from.slot, to: $0.slot) } }
        for route in routes { blocked[route, default: 0] += 1 }
        return { [unowned self] in
            for route in routes { blocked[route] = blocked[route].flatMap { $0 > 1 ? $0 - 1 : nil } }
            releaseHeldPackets()
        }
    }

    func heal() {
        blocked = [:]
        releaseHeldPackets()
    }

    /// Opens a connection, and returns the socket of the dialing side.
    func connect(_ dialer: MemberProcess, to listener: MemberProcess) -> Socket {
        let near = Socket(of: dialer, isDialed: true)
        let far = Socket(of: listener, isDialed: false)
        near.remote = far
        far.remote = near
        sockets += [near, far]
        send(.open, from: near)
        return near
    }

    func send(_ packet: Socket.Packet, from socket: Socket) {
        let remote: Socket = socket.remote
        guard socket.held.isEmpty, !isBlocked(from: socket.process.machine, to: remote.process.machine) else {
            return socket.held.append(packet)
        }
        socket.lastArrival = max(
            socket.lastArrival, cluster.now + congestion + cluster.random.int(in: cluster.profile.networkLatency))
        remote.process.schedule(at: socket.lastArrival) { remote.process.transport.received(packet, on: remote) }
    }

    /// Resets a connection, as a middlebox may do. The packets in transit are lost.
    func reset(_ socket: Socket) {
        for end in [socket, socket.remote as Socket] {
            end.process.schedule(at: cluster.now) { end.process.transport.received(.close, on: end) }
        }
    }

    private func releaseHeldPackets() {
        for socket in sockets where !socket.held.isEmpty {
            let delay = cluster.random.milliseconds(in: Self.retransmissionDelay)
            socket.lastArrival = max(socket.lastArrival, cluster.now + delay.microseconds)
            for packet in exchange(&socket.held, with: []) { send(packet, from: socket) }
        }
    }
}

/// One end of a connection.
final class Socket {
    enum Packet {
        case open
        case frame(PeerFrame)
        case close
    }

    unowned let process: MemberProcess
    let isDialed: Bool
    fileprivate(set) unowned var remote: Socket!
    fileprivate var held: [Packet] = []
    fileprivate var lastArrival: TrueTime = 0
    var isOpen = true
    var hasSentHello = false
    var hasAcceptedHello = false
    /// Whether the peer was a verifier when the connection was opened.
    var isToVerifier = false
    /// The number of `Effect.checkConnections` since the last frame arrived.
    var quietChecks = 0

    fileprivate init(of process: MemberProcess, isDialed: Bool) {
        self.process = process
        self.isDialed = isDialed
    }

    var peer: Machine { remote.process.machine }
}
