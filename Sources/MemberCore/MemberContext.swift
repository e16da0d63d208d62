import HashTreeCollections
import Instants
import Raft
import TrustStore

/// The facts that all owners read: the time, the position in Raft, the published state and the open connections.
///
/// Only `MemberCore` updates it. It is a class so that passing it to an owner does not copy the state.
final class MemberContext {
    let setup: MemberSetup
    let id: MemberID
    var clocks: ClockReading
    var raft: RaftSummary
    var lifecycle = Lifecycle()
    /// The reason why the log cannot be written at the moment.
    var storageTrouble: String?
    var diskPace: DiskPace = .normal
    /// The announcements of a stop that have not been withdrawn. A signal and several callers can each make one.
    var stopAnnouncements: Int = 0
    /// The peers with a direct connection. Owners use `canSend` and `connectedPeers`.
    var connections: Set<MemberID> = []
    /// The peers that are reached on a detour, each with the voter in between.
    var routes: [MemberID: MemberID] = [:]
    /// The peers that this member knows only from other members' rosters.
    var introducedPeers: [Peer] = []
    /// The state of the latest published view.
    private(set) var state: TrustState
    private(set) var settings: ClusterSettings
    private(set) var appliedIndex: LogIndex

    init(_ setup: MemberSetup, raft: RaftSummary, state: TrustState, appliedIndex: LogIndex, at clocks: ClockReading) {
        self.setup = setup
        id = setup.own.id
        self.clocks = clocks
        self.raft = raft
        self.state = state
        settings = state.settings
        self.appliedIndex = appliedIndex
    }

    func published(_ state: TrustState, at index: LogIndex) {
        self.state = state
        settings = state.settings
        appliedIndex = index
    }

    var now: MonotonicInstant { clocks.monotonic }

    /// The reason why the disk keeps this member from taking requests. A verifier works without its disk.
    var disablingStorageTrouble: String? { setup.isVerifier ? nil : storageTrouble }

    // MARK: - Roles

    /// A replica connects only to voters, so that its cost does not grow with the number of replicas
    /// (docs/consensus.md §7).
    var isReplica: Bool { !isVoter(id) }

    var otherVoters: [MemberID] { raft.configuration.voters.filter { $0 != id } }

    func isVoter(_ member: MemberID) -> Bool { raft.configuration.isVoter(member) }

    func isVerifier(_ member: MemberID) -> Bool { state.members[member]?.isVerifier ?? false }

    /// The level at which this member handles changes. Below the floor, they wait until it is reached.
    var servedFeatureLevel: Int64 { max(state.featureLevel, TrustState.featureLevelMin) }

    /// The feature level that this member reports. A member that holds the level reports the cluster's current one, so
    /// that the leader leaves it unchanged. No member can hold a level below the floor.
    var announcedFeatureLevel: Int64 {
        setup.holdsFeatureLevel ? servedFeatureLevel : TrustState.featureLevel
    }

    // MARK: - Connections

    /// The peers from the join response, until this member has applied its own join. Before that, its state lists earlier
    /// members, which may all be gone.
    var joinPeers: [Peer] { state.hasOrHad(member: id) ? [] : setup.bootstrapPeers }

    /// The peers to which a frame can be sent, directly or on a detour.
    var connectedPeers: [MemberID] { connections.union(routes.keys).sorted() }

    func canSend(to peer: MemberID) -> Bool { connections.contains(routes[peer] ?? peer) }

    // MARK: - Names

    func name(of member: MemberID) -> String {
        if let record = state.members[member] { return record.name }
        let peer = (setup.bootstrapPeers + introducedPeers).first { $0.id == member }
        return peer?.name ?? member.description
    }

    func names(of members: [MemberID]) -> String { members.map(name(of:)).sorted().joined(separator: ",") }
}
