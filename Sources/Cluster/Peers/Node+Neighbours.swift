import EventLoop
import HashTreeCollections
import Logging
import Raft
import TrustStore

/// Who keeps a connection with whom (docs/consensus.md §7): voters with everybody, replicas with the voters only, so that what a
/// replica costs does not grow with the number of replicas.
extension Node {
    /// Below it there may be members of a version that wants to hear everybody.
    private static let sparseSince: Int64 = 2

    /// Whether replicas keep to the voters.
    var isSparse: Bool { state.featureLevel >= Self.sparseSince }

    func votes(_ member: MemberID) -> Bool { core.configuration.isVoter(member) }

    var otherVoters: [MemberID] { core.configuration.voters.filter { $0 != identity.id } }

    /// Nobody dials one: it is spoken to over the connections that it opens.
    func isVerifier(_ member: MemberID) -> Bool { state.members[member]?.isVerifier ?? false }

    /// A member that keeps to the voters.
    var isReplica: Bool { isSparse && !votes(identity.id) }

    var patience: Patience { isReplica ? Patience(amongMembers: state.members.count) : .usual }

    /// Whether these two hear from each other by themselves.
    func areNeighbours(_ one: MemberID, _ other: MemberID) -> Bool { !isSparse || votes(one) || votes(other) }

    /// Whom this member dials. One that is looking for the cluster dials those as well who may know where it is.
    var neighbours: [MemberFile.Peer] {
        guard isReplica else { return knownPeers }
        let others = search.guides.union(peersOfJoin(beyond: state).map(\.id))
        return ownPeers.filter { votes($0.id) || $0.id == core.leader || others.contains($0.id) } + search.introduced
    }

    /// Voters never wait for their turn behind hundreds of replicas, which mostly come by themselves.
    func dial(now: MonotonicInstant) {
        guard isSparse else { return connections.dial(Array(connections.links.keys), now: now) }
        connections.dial(otherVoters, now: now)
        connections.dialUnconnected(except: otherVoters, now: now)
    }

    /// Whom a member that joins is told of until it has the state: it begins as a replica.
    var firstPeers: Set<MemberID> { Set(state.members.keys.filter { !isSparse || votes($0) }) }

    /// - Parameter members: those that may lead this one back to a leader; none once it is there.
    func follow(guides members: Set<MemberID>) {
        guard members != search.guides else { return }
        search.guides = members
        updateLinks()
    }

    // MARK: - Pace

    /// A replica has no election to keep time for: it looks five times a second for what is due.
    private static let ticksPerTurnOfReplica = 10

    /// Replicas turn on a beat of the cluster's time, several to a period: a voter wakes once for the reports of many.
    ///
    /// - Parameter time: in milliseconds; nil while it is not known.
    static func delay(near period: Duration, at time: Int64?) -> Duration {
        let beat = max(1, Int64(period / .milliseconds(beatsPerTurn)))
        guard let time else { return period }
        return period - .milliseconds((time + beat / 2) % beat - beat / 2)
    }

    private static let beatsPerTurn = 4

    func followPace() {
        let ticks = isReplica ? Self.ticksPerTurnOfReplica : 1
        guard ticks != ticksPerTurn, run == .running else { return }
        ticksPerTurn = ticks
        beginTicking()
    }
}
