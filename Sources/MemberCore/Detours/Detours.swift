import HashTreeCollections
import Raft
import TrustStore

/// Routes frames through another voter while the link between the leader and a member is broken.
///
/// The other owners address a frame to its recipient, and `reroute` changes their effects. They tolerate lost and
/// reordered frames, so the route does not affect safety. Unlike a transfer of leadership, a detour needs no disk and
/// affects no other member. Only the leader chooses a route. A member responds on the route that the leader last used.
struct Detours {
    /// The voter in between, for each peer without a direct link.
    private(set) var routes: [MemberID: MemberID] = [:]

    // MARK: - Sending

    /// Sends the frames for peers without a direct link to the voters in between.
    func reroute(_ effects: inout [Effect], from author: MemberID) {
        guard !routes.isEmpty else { return }
        effects = effects.flatMap { effect -> [Effect] in
            switch effect {
            case .send(let frame, let peer):
                guard let detour = detour(frame, from: author, to: peer) else { return [effect] }
                return Self.testsLink(frame) ? [effect, detour] : [detour]
            case .forward(_, let encoded, let leader):
                return [detour(.proposal(encoded), from: author, to: leader) ?? effect]
            default: return [effect]
            }
        }
    }

    private func detour(_ frame: PeerFrame, from author: MemberID, to peer: MemberID) -> Effect? {
        guard let voter: MemberID = routes[peer] else { return nil }
        return DetouredFrame(frame: frame, author: author, recipient: peer).wrapped.map { .send($0, to: voter) }
    }

    /// These frames are also sent on the direct link, because they show when it works again.
    private static func testsLink(_ frame: PeerFrame) -> Bool {
        switch frame {
        case .status, .connectivity: true
        default: false
        }
    }

    // MARK: - Choosing routes

    /// Chooses the leader's routes, and returns the peers whose route has changed. Any other member keeps only its route
    /// to the leader.
    mutating func update(_ reports: ReportTable, _ context: MemberContext, _ effects: inout Effects) -> [MemberID] {
        guard context.raft.isLeader else {
            routes = routes.filter { $0.key == context.raft.leader }
            return []
        }
        let voters: [MemberID] = context.otherVoters.filter { Self.isLinked($0, reports, context) }
        let previous: [MemberID: MemberID] = exchange(&routes, with: [:])
        for peer in context.state.members.keys where peer != context.id && !Self.isLinked(peer, reports, context) {
            // The route is the first voter that has recently received a report from the peer.
            routes[peer] = voters.first { reports.connectivity(of: $0)?.hears.contains(peer) == true }
        }
        let changed: [MemberID] = Set(previous.keys).union(routes.keys).filter { previous[$0] != routes[$0] }.sorted()
        for peer in changed {
            effects.logDebug(
                "changed the route to a member",
                [
                    "member": context.name(of: peer),
                    "through": routes[peer].map(context.name(of:)) ?? "none",
                ])
        }
        return changed
    }

    /// Returns true if the direct link between this member and the peer works in both directions, as far as is known.
    private static func isLinked(_ peer: MemberID, _ reports: ReportTable, _ context: MemberContext) -> Bool {
        guard reports.isLinked(peer, now: context.now) else { return false }
        guard let connectivity = reports.connectivity(of: peer) else { return true }
        if connectivity.hears.contains(context.id) { return true }
        // A member with an old state may not list the leader, and may not recognize the voter of a detour.
        let appliedByPeer = reports.direct[peer]?.report.appliedIndex ?? .zero
        let ownJoinIndex = context.state.members[context.id]?.joinedIndex ?? .zero
        return appliedByPeer < ownJoinIndex
    }

    // MARK: - Receiving

    /// Ends a follower's detour to a peer whose Raft message has arrived on the direct link. Returns true if there was one.
    mutating func receivedDirectly(from peer: MemberID, _ context: MemberContext) -> Bool {
        guard !routes.isEmpty, !context.raft.isLeader else { return false }
        return routes.removeValue(forKey: peer) != nil
    }

    /// Passes on a frame that is for another member. Returns true if this member must handle the frame itself.
    mutating func received(
        _ detoured: DetouredFrame, from peer: MemberID, _ context: MemberContext, _ effects: inout Effects
    ) -> Bool {
        guard let wrapped: PeerFrame = detoured.wrapped else { return false }
        guard detoured.recipient == context.id else {
            // The sender must be the author, so a frame takes at most two hops.
            let involvesLeader = detoured.author == context.raft.leader || detoured.recipient == context.raft.leader
            if detoured.author == peer, involvesLeader { effects.send(wrapped, to: detoured.recipient) }
            return false
        }
        guard Self.maySpeakForOthers(peer, context), Self.isPeer(detoured.author, context) else { return false }
        if !context.raft.isLeader, !context.isVerifier(detoured.author) { routes[detoured.author] = peer }
        return true
    }

    /// Only a voter may. A new member knows the voters from its join response.
    private static func maySpeakForOthers(_ peer: MemberID, _ context: MemberContext) -> Bool {
        context.isVoter(peer) || context.joinPeers.contains { $0.id == peer }
    }

    /// Returns true if this member would accept a connection from the author.
    private static func isPeer(_ author: MemberID, _ context: MemberContext) -> Bool {
        guard author != context.id else { return false }
        return context.state.members.keys.contains(author)
            || (context.joinPeers + context.introducedPeers).contains { $0.id == author }
    }
}
