import EventLoop
import Raft

/// This member's connections with the others: a link to each one that it dials, and what others have dialled. Confined to
/// the cluster loop.
final class Connections {
    /// Handshakes that one turn of the loop may begin.
    private static let dialsPerTurn = 16
    /// A voter that starts may have hundreds to make, which hold up its election; and most replicas dial it anyway.
    static let dialsAtOnceMax = 4
    /// Between two looks for those without a connection; longer where there are many.
    static let sweepPeriod: Duration = .milliseconds(100)

    private(set) var links: [MemberID: PeerLink] = [:]
    var seeds = SeedDialLimiter()
    private var inbound: [MemberID: PeerConnection] = [:]
    /// Those on which something was put that has not left yet.
    private var unflushed: [PeerConnection] = []
    private var isFlushDue = false
    private var nextSweep = MonotonicInstant(nanoseconds: 0)

    // MARK: - Those that this member dials

    /// Keeps a link to these and to nobody else.
    ///
    /// - Returns: whether there are new ones, which have yet to dial.
    func link(to peers: [Peer], making makeLink: (Peer) -> PeerLink) -> Bool {
        let wanted = Dictionary(peers.map { ($0.id, $0) }, uniquingKeysWith: { first, _ in first })
        for (id, link) in links where wanted[id] != link.peer {
            if let same = wanted[id], same.publicKey == link.peer.publicKey {
                link.moved(to: same)
            } else {
                link.close()
                links[id] = nil
            }
        }
        let missing = wanted.filter { links[$0.key] == nil }
        for (id, peer) in missing { links[id] = makeLink(peer) }
        return !missing.isEmpty
    }

    /// Those of them whose time has come, whatever else is under way.
    func dial(_ members: [MemberID], now: MonotonicInstant) {
        dial(members.compactMap { links[$0] }, atMost: Self.dialsPerTurn, now: now)
    }

    /// Those with whom there is no connection in either direction, as far as there is room. First who has waited
    /// longest, so that members that are gone do not hide one that is there.
    func dialUnconnected(except others: [MemberID], now: MonotonicInstant) {
        guard now >= nextSweep else { return }
        nextSweep = now + BackoffFactor(amongMembers: links.count).stretch(Self.sweepPeriod)
        let unconnected = links.compactMap { inbound[$0]?.servesBothWays == true || others.contains($0) ? nil : $1 }
        let waiting = unconnected.compactMap { link in link.dueAt.map { (at: $0, link: link) } }
        let room = Self.dialsAtOnceMax - unconnected.count(where: \.isDialing)
        dial(waiting.sorted { $0.at < $1.at }.map(\.link), atMost: room, now: now)
    }

    private func dial(_ links: [PeerLink], atMost count: Int, now: MonotonicInstant) {
        var left = count
        for link in links where left > 0 && link.tick(now: now, hints: &seeds) { left -= 1 }
    }

    func closeLinks() {
        for link in links.values { link.close() }
        links = [:]
    }

    // MARK: - Those that others dialled

    /// One for each member: a second one means that the first is dead on the other side.
    func accepted(_ connection: PeerConnection, from member: MemberID) {
        inbound.updateValue(connection, forKey: member)?.close()
    }

    func inboundEnded(from member: MemberID) { inbound[member] = nil }

    /// - Returns: whose were closed.
    @discardableResult func closeInbound(where isOver: (MemberID, PeerConnection) -> Bool) -> [MemberID] {
        let over = inbound.filter(isOver)
        for (member, connection) in over {
            inbound[member] = nil
            connection.close()
        }
        return Array(over.keys)
    }

    // MARK: - Sending

    /// Returns this member's own connection, or the peer's connection while there is none.
    func connection(to member: MemberID) -> PeerConnection? { links[member]?.connection ?? inbound[member] }

    /// Queues a frame until the next `flush`. Returns false if the frame was dropped.
    func enqueue(_ frame: PeerFrame, to member: MemberID) -> Bool {
        guard let connection = connection(to: member) else { return false }
        guard connection.enqueue(frame) else { return false }
        if connection.isFirstWaiting { unflushed.append(connection) }
        return true
    }

    /// Returns true once after frames were queued. The caller must then schedule a `flush`.
    func claimFlush() -> Bool { !unflushed.isEmpty && !exchange(&isFlushDue, with: true) }

    /// In the order in which something was put there: voters come before learners.
    func flush() {
        isFlushDue = false
        let written = unflushed
        unflushed.removeAll(keepingCapacity: true)
        for connection in written { connection.flush() }
    }
}
