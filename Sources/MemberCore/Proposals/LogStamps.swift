import Raft
import TrustStore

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

    /// From this entry on the log's time is the new one, also before it is applied. One that would not set it back
    /// will be refused, and must date nothing.
    mutating func proposed(_ setting: SetTime, in term: Term) {
        guard setting.seconds >= 0, setting.seconds <= newest / 1_000 - SetTime.aheadSecondsMin else { return }
        sinceSetting = (term, setting.seconds * 1_000)
    }

    mutating func appliedSetting() {
        newest = sinceSetting?.newest ?? 0
        sinceSetting = nil
    }
}
