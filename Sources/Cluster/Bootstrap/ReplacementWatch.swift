import EventLoop
import Raft

/// Decides when a member may be removed because a new process with its name wants to join. A pure value.
struct ReplacementWatch {
    static let unreachableMin: Duration = .seconds(10)

    /// When a replacement was first requested. This member may have started moments ago and heard from no one yet, so the
    /// time without contact is not enough. Has at most one entry per member of the cluster.
    private var firstRequests: [MemberID: MonotonicInstant] = [:]

    /// Returns true once the old member has been unreachable for `unreachableMin` since the first request to replace it.
    ///
    /// - Parameter members: the current status of all members.
    mutating func mayReplace(_ old: MemberStatus, among members: [MemberStatus], now: MonotonicInstant) -> Bool {
        firstRequests = firstRequests.filter { request in members.contains { $0.id == request.key } }
        let isReachedByOthers = members.contains { $0.hears?.contains(old.name) == true }
        if old.state == .online || isReachedByOthers {
            firstRequests[old.id] = nil
            return false
        }
        let firstRequestAt = firstRequests[old.id] ?? now
        firstRequests[old.id] = firstRequestAt
        guard now - firstRequestAt >= Self.unreachableMin else { return false }
        // There is no last contact if this member has received no report from the old member.
        guard let lastContact = old.lastContactMilliseconds else { return true }
        return .milliseconds(lastContact) >= Self.unreachableMin
    }
}
