import EventLoop
import Raft

/// One connection between this member and another, whoever dialled it, already bound by TLS to the other's key.
/// Confined to the cluster loop.
///
/// Whoever speaks says hello first, and nothing else is heard of it before that hello was found good. The side that was
/// dialled answers with its own.
final class PeerConnection {
    /// Whom it asks and tells.
    struct Owner {
        /// What this member says first.
        let greeting: () -> [PeerFrame]
        /// Nil when the peer may speak.
        let objection: (PeerHello) -> PeerObjection?
        /// The peer has said who it is, and may speak.
        let onHello: () -> Void
        let onFrame: (PeerFrame) -> Void
        /// The peer is about to close, for this reason.
        let onGoodbye: (String) -> Void
        /// The answer to this member's hello: it must leave the log.
        let onFenced: (String) -> Void
        let onEnd: (String) -> Void
    }

    /// What may wait for a slow peer, here and in the stream; beyond it frames are dropped.
    static let queueBytesMax = 16 << 20

    /// Four seconds, at five looks a second: less than a report must be late to put the time in doubt.
    private static let quietLooksMax = 20

    let member: MemberID
    private let transport: any Transport
    private let isDialled: Bool
    private let peerProtocol: PeerProtocol
    private let clusterID: String
    private let owner: Owner
    private var incoming = FrameAssembler()
    private var outgoing: [UInt8] = []
    private var isHeard = false
    private var quietLooks = 0
    private var hasGreeted = false
    /// What was enqueued last is alone there: whoever flushes has to be told of this connection.
    private(set) var isFirstWaiting = false

    /// - Parameter isDialled: by this member.
    init(
        _ transport: any Transport, with member: MemberID, speaking peerProtocol: PeerProtocol, isDialled: Bool,
        clusterID: String,
        owner: Owner
    ) {
        self.transport = transport
        self.member = member
        self.isDialled = isDialled
        self.peerProtocol = peerProtocol
        self.clusterID = clusterID
        self.owner = owner
        transport.writeQueueBytesMax = Self.queueBytesMax + PeerFrame.bytesMax
        if isDialled { greet() }
    }

    /// Whether it is as good as one in the other direction.
    var servesBothWays: Bool { isHeard && peerProtocol == .bothWays }

    /// The protocol of this connection, or nil while this member cannot send on it.
    var sendingProtocol: PeerProtocol? { hasGreeted ? peerProtocol : nil }

    func start() {
        transport.onBytes = { [weak self] bytes in self?.received(bytes) }
        transport.onClose = { [weak self] error in self?.owner.onEnd(error.map { "\($0)" } ?? "closed") }
        transport.resumeReading()
        flush()
    }

    private func greet() {
        guard isDialled || peerProtocol == .bothWays, !hasGreeted else { return }
        hasGreeted = true
        for frame in owner.greeting() { frame.encode(into: &outgoing) }
    }

    // MARK: - Hearing

    /// To be asked five times a second. By looks and not by a clock: who was held up has not read what came meanwhile.
    func looksDead() -> Bool {
        quietLooks += 1
        return quietLooks > Self.quietLooksMax
    }

    private func received(_ bytes: borrowing Span<UInt8>) {
        quietLooks = 0
        incoming.append(bytes)
        do throws(PeerFrameError) {
            while transport.isOpen, let frame = try incoming.next() { received(frame) }
        } catch {
            refuse("\(error)")
        }
    }

    private func received(_ frame: PeerFrame) {
        switch frame {
        case .goodbye(let reason): owner.onGoodbye(reason)
        // Unasked it is nobody's to say.
        case .fenced(let reason) where hasGreeted: owner.onFenced(reason)
        case .hello(let hello): received(hello)
        default:
            guard isHeard else { return refuse("the first frame was not a hello") }
            owner.onFrame(frame)
        }
    }

    private func received(_ hello: PeerHello) {
        guard !isDialled || peerProtocol == .bothWays else {
            return refuse("this side of the connection accepts only a close reason")
        }
        guard !isHeard else { return refuse("received a second hello") }
        guard hello.clusterID == clusterID else { return refuse("the peer belongs to a different cluster") }
        guard hello.member == member else { return refuse("the member in the hello does not match the peer's key") }
        switch owner.objection(hello) {
        case nil:
            isHeard = true
            greet()
            flush()
            owner.onHello()
        case .fenced(let reason): Self.sayFenced(reason, over: transport)
        case .dismissed(let reason): refuse(reason)
        }
    }

    private func refuse(_ reason: String) {
        Self.sayGoodbye(reason, over: transport)
    }

    // MARK: - Speaking

    /// False when the peer cannot be spoken to here, does not know such a frame, or too much waits for it already; it is dropped.
    @discardableResult func enqueue(_ frame: PeerFrame) -> Bool {
        guard !frame.needsBothWays || peerProtocol == .bothWays else { return false }
        guard hasGreeted, transport.isOpen, outgoing.count + transport.queuedBytes < Self.queueBytesMax else {
            return false
        }
        isFirstWaiting = outgoing.isEmpty
        frame.encode(into: &outgoing)
        return true
    }

    /// One write for all that one turn of the loop enqueued.
    func flush() {
        guard !outgoing.isEmpty else { return }
        transport.write(outgoing)
        outgoing.removeAll(keepingCapacity: outgoing.count <= 1 << 20)
    }

    static func sayGoodbye(_ reason: String, over transport: any Transport) {
        say(.goodbye(reason), over: transport)
    }

    /// For good: the other side stops, and says why.
    static func sayFenced(_ reason: String, over transport: any Transport) {
        say(.fenced(reason), over: transport)
    }

    private static func say(_ last: PeerFrame, over transport: any Transport) {
        var bytes: [UInt8] = []
        last.encode(into: &bytes)
        transport.write(bytes)
        transport.closeAfterFlush()
    }

    /// Nobody is told of the end.
    func close() {
        transport.onClose = nil
        transport.close()
    }
}
