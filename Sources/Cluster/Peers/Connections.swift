import EventLoop
import Raft

/// This member's connections with the others: a link to each one that it dials, and what others have dialled. Confined to
/// the cluster loop.
final class Connections {
    /// Handshakes that one turn of the loop may begin: a voter that starts has hundreds to make.
    private static let dialsPerTurn = 16

    private(set) var links: [MemberID: PeerLink] = [:]
    var hintTurns = HintTurns()
    private var inbound: [MemberID: PeerConnection] = [:]
    /// Those on which something was put that has not left yet.
    private var unflushed: [PeerConnection] = []
    private var isFlushDue = false

    /// Everybody with whom there is a connection, whoever opened it.
    var members: [MemberID] {
        links.filter { $0.value.isReady }.map(\.key) + inbound.keys.filter { links[$0]?.isReady != true }
    }

    // MARK: - Those that this member dials

    /// Keeps a link to these and to nobody else.
    ///
    /// - Returns: whether there are new ones, which have yet to dial.
    func link(to peers: [MemberFile.Peer], making makeLink: (MemberFile.Peer) -> PeerLink) -> Bool {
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

    func dial(now: MonotonicInstant) {
        var left = Self.dialsPerTurn
        for link in links.values where link.tick(now: now, hints: &hintTurns) {
            left -= 1
            if left == 0 { return }
        }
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

    /// Over this member's own connection, or while there is none over the peer's. It leaves with the next `flush`.
    func enqueue(_ frame: PeerFrame, to member: MemberID) -> Bool {
        guard let connection = links[member]?.connection ?? inbound[member] else { return false }
        guard connection.enqueue(frame) else { return false }
        if connection.isFirstWaiting { unflushed.append(connection) }
        return true
    }

    /// True for the first who asks since the last `flush`, who must then see to one.
    func claimFlush() -> Bool { !exchange(&isFlushDue, with: true) }

    /// In the order in which something was put there: voters come before learners.
    func flush() {
        isFlushDue = false
        let written = unflushed
        unflushed.removeAll(keepingCapacity: true)
        for connection in written { connection.flush() }
    }
}
