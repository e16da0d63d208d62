import Raft

/// The times that a leader gives to entries, in Unix milliseconds. Expiry is judged by them, so they never run
/// backwards in the log, but behind an entry that sets the time. A pure value.
struct LogStamps {
    private var newest: Int64 = 0
    /// The newest since this leader put a `SetTime` into the log; nil when there is none that is not applied yet.
    private var sinceSetting: (term: Term, newest: Int64)?

    /// Nil while a new leader's log is dated far ahead and not all applied: it may hold an entry that sets the time.
    ///
    /// - Parameter applied: the stamp and the term of the last entry that is applied.
    mutating func next(now: Int64, term: Term, applied: (stamp: Int64, term: Term)) -> Int64? {
        if let since = sinceSetting, since.term == term {
            sinceSetting?.newest = max(now, since.newest)
            return sinceSetting?.newest
        }
        guard applied.stamp <= now + ClusterClock.farMilliseconds || applied.term == term else { return nil }
        newest = max(now, newest, applied.stamp)
        return newest
    }

    /// From this entry on the log's time is the new one, also before it is applied.
    mutating func proposedSetting(to time: Int64, in term: Term) { sinceSetting = (term, time) }

    mutating func appliedSetting() {
        newest = sinceSetting?.newest ?? 0
        sinceSetting = nil
    }
}
