import HashTreeCollections
import Instants
import Raft
import TrustStore

/// Finds the members that are already stale, so that `wait=everywhere` need not wait for them.
///
/// A member is fresh only for the staleness bound after it sent a ReadIndex request that a leader confirmed. The leader
/// notes when each request arrives. It tells the other members its conclusion with `StaleMembers`.
struct StalenessProof {
    private struct OwnTerm {
        let term: Term
        /// Every request that an earlier leader confirmed was sent before this instant.
        let since: MonotonicInstant
    }

    /// This member's latest term as the leader.
    private var leadership: OwnTerm?
    private var lastRequests: [MemberID: MonotonicInstant] = [:]
    /// The statement with the highest index that this member has received.
    private var statement: StaleMembers?

    /// Call this before Raft handles the message, because its response can leave after later entries are committed.
    mutating func received(_ message: Message, at now: MonotonicInstant) {
        guard case .readIndex = message.body else { return }
        // On a detour, the author is not the peer that delivered the message.
        lastRequests[message.from] = now
    }

    mutating func received(_ stale: StaleMembers) {
        if let statement, statement.commitIndex > stale.commitIndex { return }
        statement = stale
    }

    /// Call this after each step of Raft.
    mutating func noteLeadership(_ context: MemberContext) {
        guard context.raft.isLeader, leadership?.term != context.raft.term else { return }
        leadership = OwnTerm(term: context.raft.term, since: context.now)
    }

    /// Returns what this member can state as the leader. It is nil on other members, and if no member is stale.
    ///
    /// - Parameter removed: The removed members for which callers still wait.
    func ownStatement(_ context: MemberContext, removed: [MemberID]) -> StaleMembers? {
        guard context.raft.isLeader, let leadership, leadership.term == context.raft.term else { return nil }
        let bound: Int64 = context.settings.maxStalenessMilliseconds
        let stale: [MemberID] = (context.state.members.keys + removed).filter { member in
            let lastRequest: MonotonicInstant = max(lastRequests[member] ?? leadership.since, leadership.since)
            return member != context.id && context.now - lastRequest >= Propagation.certainlyStale(after: bound)
        }
        guard !stale.isEmpty else { return nil }
        return StaleMembers(commitIndex: context.raft.commitIndex, boundMilliseconds: bound, members: stale.sorted())
    }

    /// Returns the stale members by this member's bound, each with the index that it must apply to become fresh.
    func staleMembers(_ context: MemberContext, removed: [MemberID]) -> [MemberID: LogIndex] {
        guard let newest: StaleMembers = ownStatement(context, removed: removed) ?? statement,
            newest.boundMilliseconds >= context.settings.maxStalenessMilliseconds
        else { return [:] }
        return Dictionary(newest.members.map { ($0, newest.commitIndex) }, uniquingKeysWith: max)
    }

    /// Forgets the requests that are too old to make a member fresh under any bound.
    mutating func forgetOldRequests(now: MonotonicInstant) {
        let ageMax: Duration = Propagation.certainlyStale(after: ClusterSettings.maxStalenessRange.upperBound)
        lastRequests = lastRequests.filter { now - $0.value < ageMax }
    }
}
