import EventLoop
import Raft

/// This member's own way to one other member. Dials again for as long as the other is a member. Confined to the cluster loop.
///
/// Nothing is kept for a peer that cannot be reached: the log repeats what matters.
final class PeerLink {
    private enum State {
        case waiting(until: MonotonicInstant)
        case dialing
        case ready(PeerConnection, since: MonotonicInstant)
        case closed
    }

    static let firstRetryDelay: Duration = .milliseconds(50)
    static let retryDelayMax: Duration = .seconds(1)
    /// Reports come five times a second.
    static let silenceMax: Duration = .seconds(3)
    /// A member that was held up itself finds all silent, until it has read what came meanwhile.
    static let silentLooksMax = 1

    private(set) var peer: Peer
    private var places: PeerAddresses
    private var dial: PeerDialer
    private let connect: (any Transport, PeerProtocol, @escaping (String) -> Void) -> PeerConnection
    private let onChange: () -> Void
    private let onProblem: (String) -> Void
    private var state = State.waiting(until: MonotonicInstant(nanoseconds: 0)) {
        didSet { onChange() }
    }
    private var failures = 0
    private var silentLooks = 0
    private var lastDismissal: String?

    /// - Parameters:
    ///   - hints: where any member may be, besides what is known of this one.
    ///   - connect: makes the connection of a transport that was dialled; the closure that it gets is for the connection's end.
    ///   - onChange: The link calls this whenever `connection` may have changed.
    init(
        to peer: Peer, hints: [String], dial: PeerDialer,
        connect: @escaping (any Transport, PeerProtocol, @escaping (String) -> Void) -> PeerConnection,
        onChange: @escaping () -> Void, onProblem: @escaping (String) -> Void
    ) {
        self.peer = peer
        places = PeerAddresses(peer.addresses, hints: hints)
        self.dial = dial
        self.connect = connect
        self.onChange = onChange
        self.onProblem = onProblem
    }

    /// The same member at other addresses. A connection that works stays.
    func moved(to peer: Peer) {
        self.peer = peer
        places.moved(to: peer.addresses)
        failures = 0
    }

    /// Somebody says that it is, or may be, at these addresses too.
    ///
    /// - Returns: whether any of them is news.
    @discardableResult func mayBe(at addresses: [String]) -> Bool {
        guard places.add(addresses) else { return false }
        failures = 0
        if case .waiting = state { state = .waiting(until: MonotonicInstant(nanoseconds: 0)) }
        return true
    }

    /// With a handshake, and with the silence of a connection that is new.
    var backoff: BackoffFactor {
        get { dial.backoff }
        set { dial.backoff = newValue }
    }

    var isReady: Bool { connection != nil }

    var isDialing: Bool { if case .dialing = state { true } else { false } }

    /// From when on it would dial; nil unless it waits for that.
    var dueAt: MonotonicInstant? { if case .waiting(let until) = state { until } else { nil } }

    /// Nil while the peer cannot be reached.
    var connection: PeerConnection? {
        if case .ready(let connection, _) = state { connection } else { nil }
    }

    /// True when it has just begun to dial.
    func tick(now: MonotonicInstant, hints: inout SeedDialLimiter) -> Bool {
        guard case .waiting(let until) = state, until <= now else { return false }
        state = .dialing
        guard let address = places.next() else {
            lost("the member has no address")
            return false
        }
        guard !places.isOnlyHint(address) || hints.take(address, now: now) else {
            state = .waiting(until: now)
            return false
        }
        dial.dial(address, attempt: places.rounds, publicKey: peer.publicKey) { [weak self] result in
            guard let self, case .dialing = self.state else {
                if case .success(let dialled) = result { dialled.transport.close() }
                return
            }
            switch result {
            case .success(let dialled):
                let connection = connect(dialled.transport, dialled.peerProtocol) { [weak self] in self?.lost($0) }
                state = .ready(connection, since: .now())
                connection.start()
            case .failure(let error): lost("\(address): \(error)")
            }
        }
        return true
    }

    /// The peer closes the connection, for this reason.
    func dismissed(_ reason: String) {
        guard reason != lastDismissal else { return }
        lastDismissal = reason
        onProblem("the member closed the connection: \(reason)")
    }

    private func lost(_ reason: String) {
        switch state {
        case .closed: return
        // Only a connection that lasted shows that the peer wants us; otherwise the delays go on growing.
        case .ready(_, let since) where .now() - since >= Self.retryDelayMax:
            failures = 0
            places.startOver()
            lastDismissal = nil
        case .ready, .dialing, .waiting: break
        }
        let delay = min(Self.firstRetryDelay * (1 << min(failures, 8)), Self.retryDelayMax)
        if failures == 0 { onProblem(reason) }
        failures += 1
        state = .waiting(until: .now() + delay)
    }

    func close() {
        let former = state
        state = .closed
        if case .ready(let connection, _) = former { connection.close() }
    }

    /// Dials anew when nothing has been heard from the peer for a while: a connection cut by the
    /// network looks open from here, and after the cut TCP may wait a minute before it tries again.
    ///
    /// - Parameter lastHeard: when the peer's last report came, over whichever connection.
    func resetIfSilent(lastHeard: MonotonicInstant?, now: MonotonicInstant) {
        guard case .ready(let connection, let since) = state, now - (lastHeard ?? since) >= Self.silenceMax,
            now - since >= backoff.stretch(Self.silenceMax)
        else {
            silentLooks = 0
            return
        }
        silentLooks += 1
        guard silentLooks > Self.silentLooksMax else { return }
        lost("no response for \(Self.silenceMax)")
        connection.close()
    }

    /// The peer has dialled this member anew, so it was started again, moved, or heard nothing. A connection from before may be
    /// dead without a sign, and the peer's reports, which come another way now, would hide that.
    func renew(now: MonotonicInstant) {
        // A restarted voter is not ready until this member has connected to it (`InboundWait`).
        if case .waiting = state {
            state = .waiting(until: now)
            places.startOver()
        }
        guard case .ready(let connection, let since) = state, now - since >= Self.silenceMax else { return }
        state = .waiting(until: now)
        places.startOver()
        connection.close()
    }
}
