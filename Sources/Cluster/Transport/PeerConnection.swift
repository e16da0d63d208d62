import EventLoop
import Raft

/// An inbound or outbound connection to a peer whose key TLS has already authenticated. Confined to the cluster loop.
///
/// Each side sends a hello first, and its other frames are accepted only after that hello has been validated. The
/// accepting side responds with its own hello.
final class PeerConnection {
    /// The callbacks to the connection's owner.
    struct Owner {
        /// Returns the first frames that this member sends.
        let greeting: () -> [PeerFrame]
        /// Returns nil if the peer is accepted.
        let objection: (PeerHello) -> PeerObjection?
        /// Called when the peer's hello has been accepted.
        let onHello: () -> Void
        let onFrame: (PeerFrame) -> Void
        /// The peer is about to close, for this reason.
        let onGoodbye: (String) -> Void
        /// Called when the peer responds to this member's hello by fencing it. This member must then halt.
        let onFenced: (String) -> Void
        let onEnd: (String) -> Void
    }

    /// The maximum number of bytes queued for a slow peer, here and in the stream. Further frames are dropped.
    static let queueBytesMax = 16 << 20

    /// Four seconds at five checks per second. This is less than the report delay that would put the cluster's time in
    /// doubt.
    private static let quietChecksMax = 20
    /// A larger send buffer is freed after a flush, instead of being reused.
    private static let reusedBufferBytesMax = 1 << 20

    let member: MemberID
    private let transport: any Transport
    private let clusterID: String
    private let owner: Owner
    private var incoming = FrameAssembler()
    private var outgoing: [UInt8] = []
    private(set) var hasAcceptedHello = false
    /// How often `looksDead` has been called since the last bytes arrived.
    private var quietChecks = 0
    /// True once this member has queued its own hello.
    private(set) var hasGreeted = false
    /// True if the last enqueued frame is the only one in the queue. The caller must then register this connection for
    /// a flush.
    private(set) var isFirstWaiting = false

    /// - Parameter isDialled: True if this member opened the connection.
    init(_ transport: any Transport, with member: MemberID, isDialled: Bool, clusterID: String, owner: Owner) {
        self.transport = transport
        self.member = member
        self.clusterID = clusterID
        self.owner = owner
        transport.writeQueueBytesMax = Self.queueBytesMax + PeerFrame.bytesMax
        if isDialled { greet() }
    }

    func start() {
        transport.onBytes = { [weak self] bytes in self?.received(bytes) }
        transport.onClose = { [weak self] error in self?.owner.onEnd(error.map { "\($0)" } ?? "closed") }
        transport.resumeReading()
        flush()
    }

    private func greet() {
        guard !hasGreeted else { return }
        hasGreeted = true
        for frame in owner.greeting() { frame.encode(into: &outgoing) }
    }

    // MARK: - Receiving

    /// Call this five times per second. It counts calls instead of elapsed time, because a member that was stalled has
    /// not yet read the data that arrived in the meantime.
    func looksDead() -> Bool {
        quietChecks += 1
        return quietChecks > Self.quietChecksMax
    }

    private func received(_ bytes: borrowing Span<UInt8>) {
        quietChecks = 0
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
        // A peer may fence this member only in response to its hello.
        case .fenced(let reason) where hasGreeted: owner.onFenced(reason)
        case .hello(let hello): received(hello)
        default:
            guard hasAcceptedHello else { return refuse("the first frame was not a hello") }
            owner.onFrame(frame)
        }
    }

    private func received(_ hello: PeerHello) {
        guard !hasAcceptedHello else { return refuse("received a second hello") }
        guard hello.clusterID == clusterID else { return refuse("the peer belongs to a different cluster") }
        guard hello.member == member else { return refuse("the member in the hello does not match the peer's key") }
        switch owner.objection(hello) {
        case nil:
            hasAcceptedHello = true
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

    // MARK: - Sending

    /// Drops the frame and returns false if this side cannot send yet, or the queue is full.
    @discardableResult func enqueue(_ frame: PeerFrame) -> Bool {
        guard hasGreeted, transport.isOpen, outgoing.count + transport.queuedBytes < Self.queueBytesMax else {
            return false
        }
        isFirstWaiting = outgoing.isEmpty
        frame.encode(into: &outgoing)
        return true
    }

    /// Sends all frames that one loop iteration enqueued in a single write.
    func flush() {
        guard !outgoing.isEmpty else { return }
        transport.write(outgoing)
        outgoing.removeAll(keepingCapacity: outgoing.count <= Self.reusedBufferBytesMax)
    }

    static func sayGoodbye(_ reason: String, over transport: any Transport) {
        say(.goodbye(reason), over: transport)
    }

    /// Fences the peer. It halts permanently and reports the reason.
    static func sayFenced(_ reason: String, over transport: any Transport) {
        say(.fenced(reason), over: transport)
    }

    private static func say(_ last: PeerFrame, over transport: any Transport) {
        var bytes: [UInt8] = []
        last.encode(into: &bytes)
        transport.write(bytes)
        transport.closeAfterFlush()
    }

    /// Closes the connection without calling `onEnd`.
    func close() {
        transport.onClose = nil
        transport.close()
    }
}
