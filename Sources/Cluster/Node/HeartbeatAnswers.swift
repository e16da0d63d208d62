import Raft

/// A leader tells its voters of each commit by a heartbeat of the round that is running. A second answer to that round
/// says nothing new, and would wake the leader for it. Leaving it out is what the network may do to any message.
struct HeartbeatAnswers {
    private var last: Message?

    /// - Parameter afterCommit: this member votes, and what it answers has told it of a commit.
    mutating func isNews(_ message: Message, afterCommit: Bool) -> Bool {
        guard case .heartbeatReply = message.body else { return true }
        defer { last = message }
        return !afterCommit || message != last
    }
}
