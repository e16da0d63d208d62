import Crypto
import EventLoop
import Intake
import Logging
import Probing
import Raft
import TLS

/// Warns after a join without serving if the other members cannot connect to the new member.
///
/// Voters of every version dial a new member until they have a connection to it. The check therefore only listens, and
/// must do so before this member dials them. It takes no part in the log, so the leader cannot promote a member that is about
/// to exit. A member that serves uses `warnIfUnreachable` instead, because scripts take an open port for a running server.
struct ReachabilityCheck {
    /// A voter dials again within a second, and an attempt takes up to two.
    static let timeout: Duration = .seconds(5)
    private static let probeTimeout: Duration = .seconds(1)

    static let warning: Logger.Message =
        "the other members cannot reach this member at its advertised address; open the port in the firewall, or correct the options advertise and listen in the configuration and restart the member"

    let identity: MemberIdentity
    /// The members in the join response.
    let peers: [Peer]
    let advertise: [String]
    let listen: SocketAddress
    let loop: EventLoop
    let logger: Logger

    func run() async {
        let addresses: Logger.MetadataValue = "\(advertise.joined(separator: ","))"
        let outcome: DialWatch.Outcome = await withCheckedContinuation { continuation in
            loop.execute { [identity, peers, listen, loop] in
                DialWatch(keys: Set(peers.map(\.publicKey)), loop: loop) { continuation.resume(returning: $0) }
                    .start(as: identity, on: listen, timeout: Self.timeout)
            }
        }
        switch outcome {
        case .dialed: return
        case .cannotListen(let reason):
            logger.warning(
                "cannot listen, so the advertised address was not checked; check --listen, and that no other process uses the port",
                metadata: ["listen": "\(listen)", "reason": "\(reason)"])
        case .timedOut:
            // If no other member is running, nothing is known about the address.
            let probe = AddressProbe(loop: loop, timeout: Self.probeTimeout)
            guard await !probe.responders(at: peers.compactMap(\.addresses.first)).isEmpty else { return }
            logger.warning(Self.warning, metadata: ["advertise": addresses, "listen": "\(listen)"])
        }
    }
}

/// Listens until a member with one of the keys has completed a TLS handshake. Confined to the loop, where its timer keeps
/// it alive.
private final class DialWatch {
    enum Outcome: Sendable {
        case dialed, timedOut
        case cannotListen(String)
    }

    /// Further connections are closed immediately.
    private static let handshakesMax: Int = 256

    private let keys: Set<[UInt8]>
    private let loop: EventLoop
    private var completion: ((Outcome) -> Void)?
    private var listener: StreamListener?
    private var timer: LoopTimer?
    private var streams: [TLSStream] = []

    init(keys: Set<[UInt8]>, loop: EventLoop, completion: @escaping (Outcome) -> Void) {
        self.keys = keys
        self.loop = loop
        self.completion = completion
    }

    func start(as identity: MemberIdentity, on address: SocketAddress, timeout: Duration) {
        do {
            let context = try TLSContext.server(identity: identity.tls, peerIdentity: nil, alpn: [PeerProtocol.name])
            listener = try StreamListener.listen(on: address, loop: loop) { [weak self] in self?.accept($0, context) }
        } catch {
            return finish(.cannotListen("\(error)"))
        }
        timer = LoopTimer(on: loop)
        timer?.schedule(after: timeout) { [self] in finish(.timedOut) }
    }

    private func accept(_ connection: ByteStream, _ context: TLSContext) {
        streams.removeAll { !$0.isOpen }
        guard streams.count < Self.handshakesMax, let stream = try? TLSStream(over: connection, context: context) else {
            return connection.close()
        }
        streams.append(stream)
        stream.onHandshake = { [weak self, unowned stream] result in
            guard let self, case .success = result else { return }
            let key: [UInt8] = stream.peerCertificates.first?.subjectPublicKeyInfo ?? []
            if keys.contains(key) { finish(.dialed) } else { stream.close() }
        }
        stream.start()
    }

    private func finish(_ outcome: Outcome) {
        listener?.close()
        for stream in streams { stream.close() }
        timer?.cancel()
        timer = nil
        completion?(outcome)
        completion = nil
    }
}
