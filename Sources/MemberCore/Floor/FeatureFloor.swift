import HashTreeCollections
import Instants
import Raft
import TrustStore

/// Keeps out the peers that do not support `TrustState.featureLevelMin`, and raises an older cluster to that level.
///
/// Unlike a higher level, the floor waits for no offline member and for no hold, because no member can serve below it.
struct FeatureFloor {
    /// All members use this ID, so the log gets the change only once.
    private static let requestID: RequestID = RequestID(high: 0, low: UInt64(TrustState.featureLevelMin))

    /// The peers whose last hello was dismissed. They dial again every second, but are logged only once.
    private(set) var dismissed: Set<MemberID> = []
    private var raises: Throttle = Throttle(.milliseconds(500))

    /// Returns nil if the peer supports the floor.
    mutating func objection(to hello: PeerHello, _ context: MemberContext, _ effects: inout Effects) -> PeerObjection? {
        // A member of 0.8.0 that holds the level announces that of its own state, which is 1 after it has joined.
        let level: Int64 = max(Int64(hello.featureLevel), context.state.members[hello.member]?.featureLevel ?? 0)
        guard level < TrustState.featureLevelMin else {
            dismissed.remove(hello.member)
            return nil
        }
        let name: String = context.name(of: hello.member)
        if dismissed.insert(hello.member).inserted {
            effects.logWarning(
                "ignoring a member that runs an unsupported version or holds an old feature level; upgrade it",
                ["member": name, "feature_level": "\(level)"])
        }
        return .dismissed(
            "version \(context.setup.version) needs feature level \(TrustState.featureLevelMin), but this member announces "
                + "\(level); install version \(context.setup.version) on this member")
    }

    /// Forgets all other peers.
    mutating func retain(_ peers: Set<MemberID>) { dismissed.formIntersection(peers) }

    /// Returns the proposal that raises the cluster to the floor, if one is due. A follower proposes it too, because a
    /// leader of the previous release would wait for every member.
    ///
    /// - Parameter isCurrent: Whether the leader has confirmed this state. A member that is still replaying the log is
    ///   below the floor only for a moment.
    mutating func takeRaise(isCurrent: Bool, _ reports: ReportTable, _ context: MemberContext) -> TrustStore.Proposal? {
        guard context.state.isBelowFloor, isCurrent, !context.setup.isVerifier else { return nil }
        // An older voter halts at the raise, so the others must have a quorum without it.
        let voters: Configuration = context.raft.configuration
        let supportingCount: Int = voters.voters.count { $0 == context.id || reports.isLinked($0, now: context.now) }
        guard supportingCount >= voters.majority, raises.admits(context.now) else { return nil }
        return TrustStore.Proposal(
            requestID: Self.requestID, proposedAfter: context.appliedIndex, actor: .system,
            change: RaiseFeatureLevel(TrustState.featureLevelMin))
    }
}
