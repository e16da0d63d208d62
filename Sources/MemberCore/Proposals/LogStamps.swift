import Raft
import TrustStore

/// Assigns the leader's timestamps to entries, in Unix milliseconds. Expiry depends on them, so they never decrease in
/// the log, except after a `SetTime` entry. A pure value.
struct LogStamps {
    private var newest: Int64 = 0
    /// The newest timestamp since this leader appended a `SetTime`. Nil if no such entry is waiting to be applied.
    private var sinceSetting: (term: Term, newest: Int64)?

    /// Returns nil while a new leader's log is timestamped far in the future and not fully applied, because the log may
    /// contain a `SetTime` entry.
    ///
    /// - Parameter applied: The timestamp and term of the last applied entry.
    mutating func next(now: Int64, term: Term, applied: (stamp: Int64, term: Term)) -> Int64? {
        if let since = sinceSetting, since.term == term {
            sinceSetting?.newest = max(now, since.newest)
            return sinceSetting?.newest
        }
        guard applied.stamp <= now + ClusterClock.farMilliseconds || applied.term == term else { return nil }
        newest = max(now, newest, applied.stamp)
        return newest
    }

    /// Uses the new time from this entry on, even before it is applied. An entry that would not set the time back will
    /// be rejected, and must not affect any timestamp.
    mutating func proposed(_ setting: SetTime, in term: Term) {
        guard setting.seconds >= 0, setting.seconds <= newest / 1_000 - SetTime.aheadSecondsMin else { return }
        sinceSetting = (term, setting.seconds * 1_000)
    }

    mutating func appliedSetting() {
        newest = sinceSetting?.newest ?? 0
        sinceSetting = nil
    }
}
