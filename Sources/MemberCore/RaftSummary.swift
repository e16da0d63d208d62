import Raft

/// The values of `RaftCore` that the owners read, as of its latest step.
struct RaftSummary {
    var leader: MemberID?
    var term = Term.zero
    var isLeader = false
    var configuration = Configuration.empty
    var commitIndex = LogIndex.zero
    /// True while the log has entries that are not durable on this member.
    var hasUnwrittenEntries = false
    var incomingSnapshot: SnapshotProgress?
}

extension RaftSummary {
    /// - Parameter raft: The value is only read. If it were passed in another way, each getter would copy it.
    @inline(never)
    init(_ raft: inout RaftCore) {
        self.init(
            leader: raft.leader, term: raft.term, isLeader: raft.isLeader, configuration: raft.configuration,
            commitIndex: raft.commitIndex, hasUnwrittenEntries: raft.durableIndex < raft.lastIndex,
            incomingSnapshot: raft.incomingSnapshot)
    }
}
