import Raft
import TrustStore

/// Assigns the leader's timestamps to entries, in Unix milliseconds. Expiry depends on them, so they never decrease in
/// the log, except after a `SetTime` entry. A pure value.
struct LogStamps {
    /// A `SetTime` entry that this leader has appended and not applied yet.
    private struct PendingReset {
        let term: Term
        /// The newest timestamp since that entry.
        var newest: Int64
    }

    private var newest: Int64 = 0
    private var pendingReset: PendingReset?

    /// Returns nil while a new leader's log is timestamped far in the future and not fully applied, because the log may
    /// contain a `SetTime` entry.
    ///
    /// - Parameter applied: The timestamp and term of the last applied entry.
    mutating func next(now: Int64, term: Term, applied: (stamp: Int64, term: Term)) -> Int64? {
        if let reset = pendingReset, reset.term == term {
            let stamp = max(now, reset.newest)
            pendingReset?.newest = stamp
            return stamp
        }
        let isLogFarAhead = applied.stamp > now + ClusterClock.farMilliseconds
        let hasAppliedEarlierTerms = applied.term == term
        if isLogFarAhead, !hasAppliedEarlierTerms { return nil }
        newest = max(now, newest, applied.stamp)
        return newest
    }

    /// Uses the new time from this entry on, even before it is applied. An entry that would not set the time back will
    /// be rejected, and must not affect any timestamp.
    mutating func proposed(_ setting: SetTime, in term: Term) {
        guard setting.seconds >= 0, setting.seconds <= newest / 1_000 - SetTime.aheadSecondsMin else { return }
        pendingReset = PendingReset(term: term, newest: setting.seconds * 1_000)
    }

    /// Call this when a `SetTime` entry has taken effect.
    mutating func appliedSetting() {
        newest = pendingReset?.newest ?? 0
        pendingReset = nil
    }
}
