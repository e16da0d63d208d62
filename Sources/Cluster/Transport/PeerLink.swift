import EventLoop
import Raft

/// The outbound connection to one other member. It dials again after every failure, for as long as the peer is a member.
/// Confined to the cluster loop.
///
/// No frames are queued for an unreachable peer, because Raft sends again what the peer lacks.
final class PeerLink {
    private enum State {
        /// The link may dial from this time on.
        case waiting(until: MonotonicInstant)
        case dialing
        case ready(PeerConnection, since: MonotonicInstant)
        case closed
    }

    static let firstRetryDelay: Duration = .milliseconds(50)
    static let retryDelayMax: Duration = .seconds(1)
    /// Keeps the doubled retry delay from overflowing.
    private static let retryDoublingsMax = 8
    /// How long a peer may send no report. Reports normally arrive five times per second.
    static let silenceMax: Duration = .seconds(3)
    /// The number of checks that tolerate a silent peer. After this member was stalled, every peer looks silent until
    /// the data that arrived in the meantime has been read.
    static let silentChecksMax = 1
    /// How often a new member is dialed although it has connected itself. Each dial uses the next of its addresses.
    static let welcomeDialsMax = 4
    /// How long a new member is dialed only at its own addresses.
    static let welcomePeriod: Duration = .seconds(15)
    private static let immediately = MonotonicInstant(nanoseconds: 0)

    private(set) var peer: Peer
    private var addresses: PeerAddresses
    private var dialer: PeerDialer
    private let connect: (any Transport, @escaping (String) -> Void) -> PeerConnection
    private let onChange: () -> Void
    private let onProblem: (String) -> Void
    private var state = State.waiting(until: PeerLink.immediately) {
        didSet { onChange() }
    }
    /// The number of consecutive failures, which determines the retry delay.
    private var failures = 0
    private var silentChecks = 0
    /// The dials that a new member still gets while its own connection would be enough.
    private(set) var welcomeDials = 0
    private var guessesFrom = PeerLink.immediately
    /// The peer's last reason for closing the connection. The same reason is not reported twice in a row.
    private var lastDismissal: String?

    /// - Parameters:
    ///   - hints: The seed addresses, at which any member may be listening.
    ///   - connect: Creates a connection over a dialed transport. The connection must call the closure when it ends.
    ///   - onChange: The link calls this whenever `connection` may have changed.
    init(
        to peer: Peer, hints: [String], dial: PeerDialer,
        connect: @escaping (any Transport, @escaping (String) -> Void) -> PeerConnection,
        onChange: @escaping () -> Void, onProblem: @escaping (String) -> Void
    ) {
        self.peer = peer
        addresses = PeerAddresses(peer.addresses, hints: hints)
        dialer = dial
        self.connect = connect
        self.onChange = onChange
        self.onProblem = onProblem
    }

    /// Call this for a member that has just joined. It takes a connection from this member as proof that its advertised
    /// address works, so the link dials even if that is not needed, and does not guess other addresses yet.
    func welcome(now: MonotonicInstant) {
        welcomeDials = Self.welcomeDialsMax
        guessesFrom = now + Self.welcomePeriod
    }

    /// False while a new member is dialed only at its own addresses.
    func mayGuess(now: MonotonicInstant) -> Bool { now >= guessesFrom }

    /// Call this after a dial that only the welcome required.
    func countWelcomeDial() { welcomeDials = max(0, welcomeDials - 1) }

    /// Updates the addresses of the same member. A working connection is kept.
    func moved(to peer: Peer) {
        self.peer = peer
        addresses.moved(to: peer.addresses)
        failures = 0
    }

    /// Adds addresses at which the peer may be listening. If any is new, a waiting link becomes due immediately.
    ///
    /// - Returns: True if any of them is new.
    @discardableResult func add(_ candidates: [String]) -> Bool {
        guard addresses.add(candidates) else { return false }
        failures = 0
        if case .waiting = state { state = .waiting(until: Self.immediately) }
        return true
    }

    /// Extends the time allowed for a handshake, and for the silence of a new connection.
    var backoff: BackoffFactor {
        get { dialer.backoff }
        set { dialer.backoff = newValue }
    }

    var isReady: Bool { connection != nil }

    var isDialing: Bool { if case .dialing = state { true } else { false } }

    /// The earliest time of the next dial, or nil unless the link is waiting.
    var dueAt: MonotonicInstant? { if case .waiting(let until) = state { until } else { nil } }

    /// Nil while the peer cannot be reached.
    var connection: PeerConnection? {
        if case .ready(let connection, _) = state { connection } else { nil }
    }

    /// Returns true if it has started a dial.
    func dialIfDue(now: MonotonicInstant, seeds: inout SeedDialLimiter) -> Bool {
        guard case .waiting(let until) = state, until <= now else { return false }
        state = .dialing
        guard let address = addresses.next() else {
            scheduleRetry(because: "the member has no address")
            return false
        }
        // All links share the seed addresses, so they take turns dialing them.
        if addresses.isOnlyHint(address), !mayGuess(now: now) || !seeds.take(address, now: now) {
            state = .waiting(until: now)
            return false
        }
        dialer.dial(address, attempt: addresses.rounds, publicKey: peer.publicKey) { [weak self] result in
            guard let self, isDialing else {
                // The link was closed during the dial.
                if case .success(let transport) = result { transport.close() }
                return
            }
            switch result {
            case .success(let transport): startConnection(over: transport)
            case .failure(let error): scheduleRetry(because: "\(address): \(error)")
            }
        }
        return true
    }

    private func startConnection(over transport: any Transport) {
        let connection = connect(transport) { [weak self] reason in self?.scheduleRetry(because: reason) }
        state = .ready(connection, since: .now())
        connection.start()
    }

    /// Call this when the peer announces that it closes the connection.
    func dismissed(_ reason: String) {
        guard reason != lastDismissal else { return }
        lastDismissal = reason
        onProblem("the member closed the connection: \(reason)")
    }

    /// The delay doubles with each consecutive failure. Only the first failure is reported.
    private func scheduleRetry(because reason: String) {
        switch state {
        case .closed: return
        // Only a connection that lasted shows that the peer accepts this member. Otherwise the delay keeps growing.
        case .ready(_, let since) where .now() - since >= Self.retryDelayMax:
            failures = 0
            addresses.startOver()
            lastDismissal = nil
        case .ready, .dialing, .waiting: break
        }
        let doublings = min(failures, Self.retryDoublingsMax)
        let delay = min(Self.firstRetryDelay * (1 << doublings), Self.retryDelayMax)
        if failures == 0 { onProblem(reason) }
        failures += 1
        state = .waiting(until: .now() + delay)
    }

    func close() {
        let previous = state
        state = .closed
        if case .ready(let connection, _) = previous { connection.close() }
    }

    /// Closes the connection and dials again if the peer has been silent for too long. A partitioned connection still
    /// looks open, and after the partition heals, TCP may wait a minute before it retransmits.
    ///
    /// - Parameter lastHeard: When the peer's last report arrived, over any connection.
    func resetIfSilent(lastHeard: MonotonicInstant?, now: MonotonicInstant) {
        guard case .ready(let connection, let since) = state,
            isSilent(connectedAt: since, lastHeard: lastHeard, now: now)
        else {
            silentChecks = 0
            return
        }
        silentChecks += 1
        guard silentChecks > Self.silentChecksMax else { return }
        scheduleRetry(because: "no response for \(Self.silenceMax)")
        connection.close()
    }

    private func isSilent(connectedAt: MonotonicInstant, lastHeard: MonotonicInstant?, now: MonotonicInstant) -> Bool {
        let silence: Duration = now - (lastHeard ?? connectedAt)
        let connectionAge: Duration = now - connectedAt
        return silence >= Self.silenceMax && connectionAge >= backoff.stretch(Self.silenceMax)
    }

    /// Call this when the peer has dialed this member again, which means that it restarted, moved or received nothing.
    ///
    /// An older outbound connection may then be dead without any sign of it. The peer's reports would hide that, because
    /// they now arrive over its new connection.
    func renew(now: MonotonicInstant) {
        // A restarted voter is not ready until this member has connected to it (`InboundWait`).
        if case .waiting = state { makeDue(at: now) }
        guard case .ready(let connection, let since) = state, now - since >= Self.silenceMax else { return }
        makeDue(at: now)
        connection.close()
    }

    private func makeDue(at now: MonotonicInstant) {
        state = .waiting(until: now)
        addresses.startOver()
    }
}
