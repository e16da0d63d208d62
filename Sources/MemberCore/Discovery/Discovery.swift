import HashTreeCollections
import Instants
import Notation
import Raft
import TrustStore

/// Decides which peers exist, where they are and which of them to dial (docs/consensus.md §7 and §10).
///
/// Voters dial every member except verifiers, and replicas dial the voters. A member that cannot find a leader asks the
/// peers that it can reach for their rosters, and learns new members and addresses from them.
///
/// A method that returns true has changed the set of peers. The caller must then call `updatePeers`.
struct Discovery {
    /// A member that a recovery left behind is not fenced, because the recovered member may be a copy at another address.
    /// If the recovered cluster does replace it, `SuccessorSearch` stops the member that was left behind.
    private static let leftBehindReason =
        "the cluster was recovered without this member (`credence member recover`); "
        + "remove its data with `credence member wipe`, and join again"

    private var addresses: AddressBook
    private var pace = SearchPace()
    private var introductions = Introductions()
    /// The peers that a replica dials in addition to the voters while it searches for a leader.
    private var fallbackPeers: Set<MemberID> = []
    /// The members that this member knows only from rosters, until it has applied `introducedUntil`.
    private(set) var introduced: [Peer] = []
    private var introducedUntil = LogIndex.zero
    private var random: SplitMix64

    init(_ setup: MemberSetup, seed: UInt64) {
        addresses = AddressBook(own: setup.own.addresses, announces: setup.announcesAddresses && !setup.isVerifier)
        random = SplitMix64(seed: seed)
    }

    // MARK: - Known peers

    /// Returns the peers to dial and to accept, and forgets the addresses of all others.
    mutating func updatePeers(_ context: MemberContext) -> PeerSet {
        let own = Self.ownPeers(context)
        let allowed = Set((own + introduced).map(\.id))
        addresses.retain(allowed)
        let extra = fallbackPeers.union(context.joinPeers.map(\.id))
        let neighbors = own.filter { peer in
            guard context.isReplica else { return true }
            return context.isVoter(peer.id) || peer.id == context.raft.leader || extra.contains(peer.id)
        }
        // A verifier is never dialed. It receives frames on the connections that it opens.
        let dialed = (neighbors + introduced).filter { !context.isVerifier($0.id) }
        return PeerSet(
            dial: dialed, allowed: allowed, introducedKeys: Set(introduced.map(\.publicKey)),
            backoff: Self.backoff(context))
    }

    /// Returns the peer with this public key. Names and dates in certificates play no part.
    func peer(withKey key: [UInt8], _ context: MemberContext) -> Peer? {
        if let peer = context.joinPeers.first(where: { $0.publicKey == key }) { return peer }
        if let member = context.state.member(publicKey: key), let peer = Self.ownPeer(member.id, context),
            peer.publicKey == key
        {
            return peer
        }
        return introduced.first { $0.publicKey == key }
    }

    /// Returns the response to a key that belongs to no peer. `removed` is nil if no removed member had that key
    /// either.
    static func objection(toFormerMember removed: RemovedMemberRecord?) -> PeerObjection {
        guard let removed else { return .dismissed("the remote member does not recognize this member's key") }
        return removed.isLeftBehind ? .dismissed(leftBehindReason) : .fenced(Lifecycle.removedReason)
    }

    /// Returns the peers that this member knows without a roster.
    private static func ownPeers(_ context: MemberContext) -> [Peer] {
        let fromJoin = context.joinPeers
        let excluded = Set(fromJoin.map(\.id) + [context.id])
        let members = context.state.members.values.filter { !excluded.contains($0.id) }.map(Peer.init)
        return fromJoin + members.sorted { $0.id < $1.id }
    }

    private static func ownPeer(_ member: MemberID, _ context: MemberContext) -> Peer? {
        if let peer = context.joinPeers.first(where: { $0.id == member }) { return peer }
        return member == context.id ? nil : context.state.members[member].map(Peer.init)
    }

    private static func backoff(_ context: MemberContext) -> BackoffFactor {
        context.isReplica ? BackoffFactor(amongMembers: context.state.members.count) : .usual
    }

    // MARK: - Addresses

    mutating func received(addresses advertised: [String], from peer: MemberID, _ effects: inout Effects) {
        addresses.record(advertised, advertisedBy: peer)
        effects.append(.addAddresses(advertised, of: peer))
    }

    /// Handles a peer whose key a dial has found. A replica without a leader dials that peer too, because among hundreds
    /// of replicas it would rarely choose the one at its seed address.
    mutating func sawKey(of peer: MemberID, _ context: MemberContext) -> Bool {
        guard context.isReplica, context.raft.leader == nil else { return false }
        return fallbackPeers.insert(peer).inserted
    }

    /// Returns an encoded proposal that stores this member's addresses, if they have changed and an attempt is due.
    mutating func takeAnnouncement(_ context: MemberContext, _ effects: inout Effects) -> [UInt8]? {
        guard let record = context.state.members[context.id], !context.lifecycle.isQuarantined,
            let new = addresses.announcement(stored: record.addresses, leader: context.raft.leader, now: context.now)
        else { return nil }
        effects.logNotice(
            "announcing this member's new addresses to the cluster", ["addresses": new.joined(separator: ",")])
        return TrustStore.Proposal(
            requestID: RequestID(high: random.next(), low: random.next()), proposedAfter: context.appliedIndex,
            actor: .system, change: ChangeMemberAddresses(member: context.id, addresses: new)
        ).encode()
    }

    // MARK: - Rosters

    /// Returns the roster for a peer that cannot find a leader. A roster may be truncated, so the requester comes first,
    /// followed by the leader and the voters. If replicas connect only to voters, other replicas are left out.
    func roster(for requester: MemberID, isFresh: Bool, _ context: MemberContext) -> PeerRoster {
        func rank(_ member: MemberID) -> Int {
            if member == requester { return 0 }
            if member == context.raft.leader { return 1 }
            return context.isVoter(member) ? 2 : 3
        }
        let own = Peer(
            id: context.id, name: context.name(of: context.id), addresses: context.setup.own.addresses,
            publicKey: context.setup.own.publicKey)
        let useful = Set(context.otherVoters + [requester, context.raft.leader ?? requester])
        let peers = useful.compactMap { Self.ownPeer($0, context) }
        let sorted = peers.sorted { (rank($0.id), $0.id) < (rank($1.id), $1.id) }
        return PeerRoster(
            index: context.appliedIndex,
            isCurrent: context.state.cluster != nil && !context.lifecycle.isQuarantined && isFresh,
            members: [own] + sorted.map(addresses.withAdvertisedAddresses))
    }

    mutating func received(_ roster: PeerRoster, from peer: MemberID) { introductions.heard(roster, from: peer) }

    /// Call this at each tick. While there is no leader, it evaluates the last round of rosters and requests the next.
    mutating func search(isFresh: Bool, _ reports: ReportTable, _ context: MemberContext, _ effects: inout Effects)
        -> Bool
    {
        let previousFallbackPeers = fallbackPeers
        let previouslyIntroduced = introduced
        if context.appliedIndex >= introducedUntil { introduced = [] }
        if context.raft.leader != nil {
            pace = SearchPace()
            // The fallback peers stay until this member's own state shows the current voters.
            if isFresh { fallbackPeers = [] }
        } else if pace.admitsRound(with: Self.backoff(context), now: context.now) {
            evaluateRosters(context, &effects)
            requestRosters(reports, context, &effects)
        }
        return fallbackPeers != previousFallbackPeers || introduced != previouslyIntroduced
    }

    private mutating func requestRosters(_ reports: ReportTable, _ context: MemberContext, _ effects: inout Effects) {
        let reachable = reports.direct.keys.filter {
            reports.isReachable($0, now: context.now) && Self.ownPeer($0, context) != nil && !context.isVerifier($0)
        }
        if context.isReplica { chooseFallbackPeers(canReachAnyPeer: !reachable.isEmpty, context) }
        let asked = sample(reachable)
        introductions.ask(asked)
        for peer in asked { effects.send(.rosterAsked, to: peer) }
    }

    /// A replica that was offline may know only former voters. It also dials the members that rosters name. If no peer
    /// responds, it tries a changing sample of the other replicas.
    private mutating func chooseFallbackPeers(canReachAnyPeer: Bool, _ context: MemberContext) {
        if canReachAnyPeer {
            pace.contactRestored()
            fallbackPeers.formUnion(introductions.named.filter { Self.ownPeer($0, context) != nil })
        } else if pace.admitsChoice(by: context.id, with: Self.backoff(context), now: context.now) {
            let replicas = Self.ownPeers(context).map(\.id).filter { !context.isVoter($0) && !context.isVerifier($0) }
            fallbackPeers = Set(sample(replicas))
        }
    }

    private mutating func sample(_ peers: [MemberID]) -> [MemberID] {
        Array(peers.sorted().shuffled(using: &random).prefix(Introductions.respondersMax))
    }

    /// Adopts the addresses in the last round's rosters, and the new members on which the rosters agree.
    private mutating func evaluateRosters(_ context: MemberContext, _ effects: inout Effects) {
        let rosters = introductions.rosters.sorted { $0.key < $1.key }.map(\.value)
        for member in rosters.flatMap(\.members) where member.id != context.id {
            effects.append(.addAddresses(member.addresses, of: member.id))
        }
        let listsUnknownMember = introductions.named.contains { $0 != context.id && Self.ownPeer($0, context) == nil }
        guard listsUnknownMember else { return }
        let listener = Introductions.Listener(
            id: context.id, publicKey: context.setup.own.publicKey, appliedIndex: context.appliedIndex,
            voters: context.raft.configuration.voters, peers: Self.ownPeers(context))
        let newcomers = introductions.newcomers(to: listener).filter {
            context.state.removedMembers[$0.id] == nil && context.state.removedMember(publicKey: $0.publicKey) == nil
        }
        guard !newcomers.isEmpty, newcomers != introduced else { return }
        effects.logNotice(
            "learned of members that joined while this member was offline",
            ["members": newcomers.map(\.name).joined(separator: ",")])
        introduced = newcomers
        introducedUntil = rosters.map(\.index).max() ?? .zero
    }
}
