import EventLoop
import TrustStore

/// An asynchronous job for work that would block the cluster loop or that waits for another party.
struct DutyJob: Sendable {
    /// Called on the cluster loop, unless this member has lost leadership in the meantime. The returned changes are
    /// proposed.
    typealias End = @Sendable (inout Duties, MonotonicInstant) -> [any Change]
    /// Does the slow work outside the cluster loop, and returns the completion handler.
    typealias Work = @Sendable (JobContext) async -> End

    let name: String
    let work: Work
}

/// What a job may use while it runs outside the cluster loop.
struct JobContext: Sendable {
    let shared: SharedMemberState
    let fetches: Fetches
}
