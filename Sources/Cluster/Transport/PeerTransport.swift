import Crypto
import EventLoop
import Logging
import Raft
import Synchronization
import TLS
import TrustStore

/// Dials and accepts the connections to other members, and moves frames between them and the core. It is confined to the
/// cluster loop.
///
/// The core chooses the peers and checks each handshake. The transport tells it which peers are connected.
final class PeerTransport {
    private let shared: SharedMemberState
    private weak let driver: MemberDriver?
    private let connections = Connections()
    /// The peers with a usable connection, as last reported to the core.
    private var reported: Set<MemberID> = []

    init(_ shared: SharedMemberState, driver: MemberDriver) {
        self.shared = shared
        self.driver = driver
    }

    // MARK: - Sending

    /// Queues a frame until the next flush. Returns false if the frame was dropped.
    @discardableResult func enqueue(_ frame: PeerFrame, to peer: MemberID) -> Bool {
        connections.enqueue(frame, to: peer)
    }

    func flush() { connections.flush() }

    /// Makes sure that queued frames leave at the end of the loop's turn, so that several events can share one write.
    func flushAtEndOfTurn() {
        guard connections.claimFlush() else { return }
        let connections = LoopBound(confined: connections, on: shared.loop)
        shared.loop.execute { connections.value.flush() }
    }

    /// Call this whenever the connection to a peer may have changed.
    private func reportConnection(to peer: MemberID) {
        let isOpen: Bool = connections.connection(to: peer)?.hasGreeted ?? false
        guard isOpen != reported.contains(peer) else { return }
        reported.formSymmetricDifference([peer])
        handle(.connectionChanged(peer, isOpen: isOpen))
    }

    // MARK: - Peers

    /// Opens and closes connections to match the set of peers. Returns true if there are new peers to dial.
    func update(_ peers: PeerSet, newcomers: [MemberID]) -> Bool {
        shared.peerKeys.update(introducedKeys: peers.introducedKeys)
        let hasNewPeers = connections.link(to: peers.dial, making: makeLink)
        for member in newcomers { connections.links[member]?.welcome(now: .now()) }
        for link in connections.links.values { link.backoff = peers.backoff }
        connections.closeInbound { peer, _ in !peers.allowed.contains(peer) }.forEach(reportConnection)
        return hasNewPeers
    }

    func add(_ addresses: [String], of peer: MemberID) { connections.links[peer]?.add(addresses) }

    func tryAddress(_ address: String, of peer: Peer) {
        guard let link = connections.links[peer.id], link.mayGuess(now: .now()), link.add([address]) else { return }
        shared.logger.info(
            "trying to reach a member at an address where its key was seen",
            metadata: ["member": "\(peer.name)", "address": "\(address)"])
    }

    // MARK: - Dialing

    /// Dials the peers that are due. Those in `preferred` do not wait for other dials to finish. Nil prefers all peers.
    func dial(preferred: [MemberID]) {
        let now = MonotonicInstant.now()
        connections.dial(preferred, now: now)
        connections.dialUnconnected(except: preferred, now: now)
    }

    private func makeLink(to peer: Peer) -> PeerLink {
        let sawKey = LoopBound(
            confined: { [weak self] (key: [UInt8], address: String) in self?.saw(key, at: address) }, on: shared.loop)
        let dialer = PeerDialer(loop: shared.loop, identity: shared.identity) { [loop = shared.loop] key, address in
            loop.execute { sawKey.value(key, address) }
        }
        return PeerLink(
            to: peer, hints: shared.seedAddresses, dial: dialer,
            connect: { [unowned self] transport, onEnd in
                makeConnection(transport, with: peer.id, isDialed: true, onEnd: onEnd)
            },
            onChange: { [weak self] in self?.reportConnection(to: peer.id) },
            onProblem: { [logger = shared.logger] problem in
                logger.info("a member cannot be reached", metadata: ["member": "\(peer.name)", "reason": "\(problem)"])
            })
    }

    private func saw(_ key: [UInt8], at address: String) {
        connections.seeds.sawKey(at: address, now: .now())
        handle(.keySeen(key, address: address))
    }

    // MARK: - Accepting

    /// Takes over a connection on which TLS has negotiated the peer protocol.
    func accept(_ detached: DetachedTLSStream) {
        let stream: TLSStream
        do {
            stream = try TLSStream.adopt(detached, on: shared.loop)
        } catch {
            return shared.logger.debug("cannot take over a peer connection", metadata: ["reason": "\(error)"])
        }
        let key = stream.peerCertificates.first?.subjectPublicKeyInfo ?? []
        switch query({ core, _ in core.identify(publicKey: key) }) {
        case .success(let peer): listen(to: peer, over: stream)
        case .failure(.fenced(let reason)): PeerConnection.sayFenced(reason, over: stream)
        case .failure(.dismissed(let reason)):
            notePreviousMember(withKey: key)
            PeerConnection.sayGoodbye(reason, over: stream)
        case nil: stream.close()
        }
    }

    /// A member that still dials has not stopped. Members of 0.3.0 and earlier are noticed only here.
    private func notePreviousMember(withKey key: [UInt8]) {
        let view: MemberView = shared.view
        guard !shared.isTestCopy, let record = view.state.removedMember(publicKey: key), record.isLeftBehind else {
            return
        }
        var previous = PreviousMember(name: record.name, isSuperseded: false)
        previous.isVerifier = record.isPermanentVerifier
        shared.previousMembers.note(previous, id: record.id, index: view.index, now: .now(), logger: shared.logger)
    }

    private func listen(to peer: Peer, over stream: TLSStream) {
        let connection = makeConnection(stream, with: peer.id, isDialed: false) {
            [weak self] reason in
            self?.connections.inboundEnded(from: peer.id)
            self?.reportConnection(to: peer.id)
            self?.shared.logger.debug(
                "a peer connection ended", metadata: ["member": "\(peer.name)", "reason": "\(reason)"])
        }
        connections.accepted(connection, from: peer.id)
        reportConnection(to: peer.id)
        connection.start()
    }

    private func makeConnection(
        _ transport: any Transport, with peer: MemberID, isDialed: Bool,
        onEnd: @escaping (String) -> Void
    ) -> PeerConnection {
        let isVerifier = query { core, _ in core.isVerifier(peer) } ?? true
        let owner = PeerConnection.Owner(
            greeting: { [weak self] in self?.query { core, _ in core.greeting(for: peer) } ?? [] },
            objection: { [weak self] hello in
                self?.query { $0.objection(to: hello, fromVerifier: isVerifier, at: $1) } ?? nil
            },
            onHello: { [weak self] in self?.acceptedHello(from: peer, isDialed: isDialed) },
            onFrame: { [weak self] frame in self?.handle(.received(frame, from: peer, asVerifier: isVerifier)) },
            onGoodbye: { [weak self] reason in self?.connections.links[peer]?.dismissed(reason) },
            onFenced: { [weak self] reason in self?.handle(.fenced(reason, byVerifier: isVerifier)) }, onEnd: onEnd)
        return PeerConnection(
            transport, with: peer, isDialled: isDialed, clusterID: shared.identity.clusterID,
            owner: owner)
    }

    private func acceptedHello(from peer: MemberID, isDialed: Bool) {
        if !isDialed {
            shared.hasBeenDialed.store(true, ordering: .relaxed)
            connections.links[peer]?.renew(now: .now())
            driver?.assumeIsolated { $0.acceptedConnection(from: peer) }
        }
        reportConnection(to: peer)
        handle(.peerGreeted(peer))
    }

    // MARK: - Closing

    func closeUnresponsiveConnections(lastReports: [MemberID: MonotonicInstant]) {
        let now = MonotonicInstant.now()
        for (peer, link) in connections.links where link.isReady {
            link.resetIfSilent(lastHeard: lastReports[peer], now: now)
        }
        // A peer sends its reports on the connection that it dialed. Frames that a partition holds back there would
        // arrive after it has healed, and look current.
        for peer in connections.closeInbound(where: { $1.looksDead() }) {
            reportConnection(to: peer)
            let name = query { core, _ in core.name(of: peer) } ?? peer.description
            shared.logger.info("closing an unresponsive connection to a member", metadata: ["member": "\(name)"])
        }
    }

    func closeDialedConnections() { connections.closeLinks() }

    func closeAll() {
        connections.closeLinks()
        connections.closeInbound { _, _ in true }.forEach(reportConnection)
    }

    // MARK: - The core

    private func handle(_ input: Input) { driver?.assumeIsolated { $0.handle(input) } }

    /// Returns nil after the driver was deallocated.
    private func query<Value: Sendable>(_ question: @Sendable (MemberCore, ClockReading) -> Value) -> Value? {
        driver?.assumeIsolated { $0.query(question) }
    }
}
