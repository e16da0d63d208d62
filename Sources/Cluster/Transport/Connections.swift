import EventLoop
import Raft

/// This member's peer connections: a link to each peer that it dials, and the inbound connections. Confined to the
/// cluster loop.
final class Connections {
    /// The maximum number of handshakes that one loop iteration may start.
    private static let dialsPerTurn = 16
    /// A starting voter may have hundreds of peers to dial, which would delay its election. Most replicas dial it
    /// anyway.
    static let dialsAtOnceMax = 4
    /// The interval between scans for unconnected peers. It is longer in large clusters.
    static let sweepPeriod: Duration = .milliseconds(100)

    private(set) var links: [MemberID: PeerLink] = [:]
    /// Limits how often the links dial the addresses from `--peer`, which they all share.
    var seeds = SeedDialLimiter()
    private var inbound: [MemberID: PeerConnection] = [:]
    /// The connections that have queued frames.
    private var unflushed: [PeerConnection] = []
    private var isFlushDue = false
    private var nextSweep = MonotonicInstant(nanoseconds: 0)

    // MARK: - Outbound connections

    /// Keeps a link to each of `peers` and closes all other links.
    ///
    /// - Returns: True if there are new links, which have not dialed yet.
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

    /// Dials those of `members` that are due, regardless of other dials in progress.
    func dial(_ members: [MemberID], now: MonotonicInstant) {
        dial(members.compactMap { links[$0] }, atMost: Self.dialsPerTurn, now: now)
    }

    /// Dials peers that have no connection in either direction, up to the concurrency limit. The peer that has waited
    /// longest goes first, so that offline members do not starve a reachable one.
    func dialUnconnected(except others: [MemberID], now: MonotonicInstant) {
        guard now >= nextSweep else { return }
        nextSweep = now + BackoffFactor(amongMembers: links.count).stretch(Self.sweepPeriod)
        let unconnected: [PeerLink] = links.compactMap { member, link in
            let needsNoDial = isServedByInbound(member) && link.welcomeDials == 0
            return needsNoDial || others.contains(member) ? nil : link
        }
        let waiting = unconnected.compactMap { link in link.dueAt.map { (dueAt: $0, link: link) } }
        let longestWaitingFirst: [PeerLink] = waiting.sorted { $0.dueAt < $1.dueAt }.map(\.link)
        let room = Self.dialsAtOnceMax - unconnected.count(where: \.isDialing)
        dial(longestWaitingFirst, atMost: room, now: now)
    }

    private func dial(_ links: [PeerLink], atMost count: Int, now: MonotonicInstant) {
        var started = 0
        for link in links {
            guard started < count else { return }
            guard link.dialIfDue(now: now, seeds: &seeds) else { continue }
            started += 1
            if isServedByInbound(link.peer.id) { link.countWelcomeDial() }
        }
    }

    private func isServedByInbound(_ member: MemberID) -> Bool { inbound[member]?.hasAcceptedHello == true }

    func closeLinks() {
        for link in links.values { link.close() }
        links = [:]
    }

    // MARK: - Inbound connections

    /// Keeps one connection per member. A second connection means that the peer has lost the first.
    func accepted(_ connection: PeerConnection, from member: MemberID) {
        inbound.updateValue(connection, forKey: member)?.close()
    }

    func inboundEnded(from member: MemberID) { inbound[member] = nil }

    /// - Returns: The members whose connections were closed.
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
    func claimFlush() -> Bool {
        guard !unflushed.isEmpty, !isFlushDue else { return false }
        isFlushDue = true
        return true
    }

    /// Flushes connections in the order in which frames were queued, so voters come before learners.
    func flush() {
        isFlushDue = false
        let written = unflushed
        unflushed.removeAll(keepingCapacity: true)
        for connection in written { connection.flush() }
    }
}
