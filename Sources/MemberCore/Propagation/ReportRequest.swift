import Raft

/// The one outstanding request that peers report as soon as they have applied an entry.
///
/// The request only saves time. If it is lost, the periodic reports carry the same information.
struct ReportRequest {
    /// The entry of the outstanding request.
    private var index = LogIndex.zero
    private var unanswered: Set<MemberID> = []

    /// Returns the index to request now. It returns nil while the previous request still serves a waiting caller, so that
    /// a stream of changes has one request in flight at a time.
    mutating func next(for awaited: some Collection<LogIndex>) -> LogIndex? {
        guard awaited.allSatisfy({ $0 > index }), let newest = awaited.max() else { return nil }
        index = newest
        unanswered = []
        return newest
    }

    mutating func sent(to peer: MemberID) { unanswered.insert(peer) }

    /// Returns true once for each request, when the last of its recipients has reported the entry.
    mutating func isLastResponse(_ applied: LogIndex, from peer: MemberID) -> Bool {
        applied >= index && unanswered.remove(peer) != nil && unanswered.isEmpty
    }
}
