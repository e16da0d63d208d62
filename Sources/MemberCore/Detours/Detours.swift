import HashTreeCollections
import Raft
import TrustStore

/// Routes Raft's messages through another voter while the link between the leader and a member is broken.
///
/// Raft tolerates lost, repeated and reordered messages, so the route does not affect safety. Unlike a transfer of
/// leadership, a detour needs no disk and affects no other member. Only the leader chooses a route. A member responds
/// on the route of the leader's latest message.
struct Detours {
    static let featureLevel: Int64 = 5

    /// The voter through which each peer is reached, for the peers without a direct link.
    private var routes: [MemberID: MemberID] = [:]

    func send(_ message: Message, _ effects: inout Effects) {
        guard !routes.isEmpty, Self.mayDetour(message.body), let voter: MemberID = routes[message.to] else {
            return effects.send(.raft(message), to: message.to)
        }
        effects.send(.detoured(message), to: voter)
    }

    /// Chooses the leader's routes, and returns the peers whose route has changed.
    mutating func update(_ reports: ReportTable, _ context: MemberContext, _ effects: inout Effects) -> [MemberID] {
        guard context.raft.isLeader, context.state.featureLevel >= Self.featureLevel else { return [] }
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
                ["member": context.name(of: peer), "through": routes[peer].map(context.name(of:)) ?? "none"])
        }
        return changed
    }

    /// Returns true if the direct link between this member and the peer works in both directions, as far as is known.
    private static func isLinked(_ peer: MemberID, _ reports: ReportTable, _ context: MemberContext) -> Bool {
        guard reports.isReachable(peer, now: context.now) else { return false }
        guard let connectivity = reports.connectivity(of: peer) else { return true }
        if connectivity.hears.contains(context.id) { return true }
        // A member with an old state may not list the leader, and may not recognize the voter of a detour.
        let appliedByPeer = reports.direct[peer]?.report.appliedIndex ?? .zero
        let ownJoinIndex = context.state.members[context.id]?.joinedIndex ?? .zero
        return appliedByPeer < ownJoinIndex
    }

    /// Ends a follower's detour to a peer whose message has arrived on the direct link.
    mutating func receivedDirectly(from peer: MemberID, _ context: MemberContext) {
        if !routes.isEmpty, !context.raft.isLeader { routes[peer] = nil }
    }

    /// Passes on a message that is for another member. Returns true if this member must handle the message itself.
    mutating func received(_ message: Message, from peer: MemberID, _ context: MemberContext, _ effects: inout Effects)
        -> Bool
    {
        guard Self.mayDetour(message.body) else { return false }
        guard message.to == context.id else {
            // The sender must be the author, so a message takes at most two hops.
            let involvesLeader = message.from == context.raft.leader || message.to == context.raft.leader
            if message.from == peer, involvesLeader {
                effects.send(.detoured(message), to: message.to)
            }
            return false
        }
        // Only a voter may speak for another member, and a verifier gains nothing by a detour.
        guard context.isVoter(peer), let author = context.state.members[message.from] else { return false }
        if author.isVerifier, VerifierFrame(.raft(message), term: context.raft.term) != .heard { return false }
        if !context.raft.isLeader { routes = [message.from: peer] }
        return true
    }

    /// Elections use only direct links, so a new leader always has a direct link to a majority.
    private static func mayDetour(_ body: Message.Body) -> Bool {
        switch body {
        case .preVote, .preVoteReply, .vote, .voteReply: false
        case .append, .appendReply, .heartbeat, .heartbeatReply, .readIndex, .readIndexReply, .newerTerm, .timeoutNow,
            .snapshotOffer, .snapshotWanted, .snapshotChunk, .snapshotRequest:
            true
        }
    }
}
