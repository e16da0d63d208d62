/// What a member is at the moment.
enum Standing: Equatable, Sendable {
    case follower
    /// Asking whether an election could be won, without disturbing anybody (thesis §9.6).
    case preCandidate(Poll)
    case candidate(Poll)
    case leader
}

/// One round of asking for votes.
struct Poll: Equatable, Sendable {
    /// Replies to any other round are dropped (docs/consensus.md §3).
    let round: UInt64
    /// Sorted by arrival, without duplicates.
    private(set) var grants: [MemberID] = []
    /// The operation that makes our own vote durable; it counts only then. nil for a pre-vote.
    let voteOperation: UInt64?

    init(round: UInt64, voteOperation: UInt64? = nil) {
        self.round = round
        self.voteOperation = voteOperation
    }

    mutating func grant(from member: MemberID) {
        if !grants.contains(member) { grants.append(member) }
    }

    /// Only voters of the candidate's own configuration count.
    func isWon(in configuration: Configuration) -> Bool {
        let count = grants.count { configuration.isVoter($0) }
        return count >= configuration.majority
    }
}

/// What only a leader has; reset with every reign.
struct Reign: Sendable {
    /// Voters and learners but for the leader itself, sorted by id.
    var peers: [Progress] = []
    /// The positions of the voters in `peers`. Work that follows each message must not visit hundreds of learners.
    var voterSlots: [Int] = []
    var reads = ReadRounds()
    var snapshots = OutgoingSnapshots()
    var probes: DiskProbes = DiskProbes()
    /// Payload bytes above the commit index. Exactly zero when everything is committed.
    var uncommittedBytes = 0
    /// When the commit index last moved, or the first entry was proposed that waits for it to move.
    var progressAt: UInt64 = 0
    var heartbeatDueAt: UInt64 = 0
    /// On a slow network, the first responses to a new leader take longer than E.
    var firstQuorumCheckAt: UInt64 = 0
    /// When a leader on a full or stalled disk may try next to hand over.
    var handOverDueAt: UInt64 = 0
    /// When lost probes are sent again; moved by ticks alone.
    var retryDueAt: UInt64 = 0
    /// Learners were offered everything through here when it was committed.
    var fedThrough = LogIndex.zero

    func slot(of member: MemberID) -> Int? {
        var range: Range<Int> = peers.indices
        while !range.isEmpty {
            let middle: Int = range.lowerBound + range.count / 2
            let found: MemberID = peers[middle].id
            if found == member { return middle }
            range = found < member ? (middle + 1)..<range.upperBound : range.lowerBound..<middle
        }
        return nil
    }
}

/// What this step changes on disk; becomes one operation at its end.
struct StagedChange: Sendable {
    var hardState: HardState?
    var truncateFrom: LogIndex?
    var entries: [Entry] = []
    var base: LogBase?
    var install: SnapshotDescriptor?
    var needed: LogIndex?

    var isEmpty: Bool {
        hardState == nil && truncateFrom == nil && entries.isEmpty && base == nil && install == nil && needed == nil
    }

    /// What this makes durable, if anything.
    var covers: LogIndex? { entries.last?.index ?? install?.position.index }
}

extension RaftCore {
    package var role: RaftRole {
        switch standing {
        case .follower: .follower
        case .preCandidate: .preCandidate
        case .candidate: .candidate
        case .leader: .leader
        }
    }

    package var isLeader: Bool { standing == .leader }
    package var incomingSnapshot: SnapshotProgress? { incoming?.progress }
    package var isRecovering: Bool { lost != nil }
    package var term: Term { hardState.term }
    package var lastIndex: LogIndex { log.last.index }
    package var durableIndex: LogIndex { disk.durable }
    package var configuration: Configuration {
        configurations.current.configuration
    }

    package var status: RaftStatus {
        RaftStatus(
            id: id, role: role, term: term, leader: leader, commitIndex: commitIndex, appliedIndex: appliedIndex,
            lastIndex: lastIndex, durableIndex: durableIndex, configuration: configurations.current,
            learners: learners, uncommittedBytes: reign.uncommittedBytes, peers: reign.peers.map(peerStatus), alarm: alarm,
            base: log.base, isRecovering: isRecovering, transferTarget: transfer?.target,
            incomingSnapshot: incoming?.progress)
    }

    private func peerStatus(_ peer: Progress) -> PeerStatus {
        PeerStatus(
            id: peer.id, isVoter: peer.isVoter, match: peer.match,
            isActive: peer.isProvenActive(at: clock.now, within: settings.electionTicks),
            isCaughtUp: peer.isCaughtUp(with: peer.isVoter ? lastIndex : commitIndex, at: clock.now, within: settings.electionTicks),
            snapshot: peer.snapshotProgress)
    }
}
