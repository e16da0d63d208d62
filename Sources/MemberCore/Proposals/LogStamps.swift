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

    /// The lower bound for the next timestamp, unless a reset of the current term is pending.
    private var newest: Int64 = 0
    private var pendingReset: PendingReset?

    /// Returns the timestamp for the next entry, or nil if a new leader cannot choose one yet.
    ///
    /// That is the case if the applied log is timestamped far in the future, and entries of earlier terms may not be
    /// applied yet. One of them may be a `SetTime` entry, which another future timestamp would undo. The caller then
    /// rejects the proposal as if it were not the leader, and the proposer offers it again until its deadline.
    ///
    /// - Parameter applied: The timestamp and term of the last applied entry.
    mutating func next(now: Int64, term: Term, applied: (stamp: Int64, term: Term)) -> Int64? {
        // A reset from an earlier term is ignored, because another leader may have discarded its entry.
        if let reset = pendingReset, reset.term == term {
            let stamp = max(now, reset.newest)
            pendingReset?.newest = stamp
            return stamp
        }
        let isLogFarAhead = applied.stamp > now + ClusterClock.farMilliseconds
        // Entries are applied in order, and a new leader begins its term with an empty entry. Once an entry of this
        // term is applied, so are all entries of earlier terms.
        let hasAppliedEarlierTerms = applied.term == term
        if isLogFarAhead, !hasAppliedEarlierTerms { return nil }
        newest = max(now, newest, applied.stamp)
        return newest
    }

    /// Uses the new time from this entry on, even before it is applied. Call this after `next` has timestamped the
    /// entry.
    mutating func proposed(_ setting: SetTime, in term: Term) {
        // The state machine rejects the entry unless the log's time is at least `aheadSecondsMin` ahead of the new
        // time. Such a rejected entry must not affect any timestamp. The log's time is `newest`, which is converted
        // from milliseconds to seconds here.
        guard setting.seconds >= 0, setting.seconds <= newest / 1_000 - SetTime.aheadSecondsMin else { return }
        pendingReset = PendingReset(term: term, newest: setting.seconds * 1_000)
    }

    /// Discards the future timestamp in `newest`. Every member calls this when a `SetTime` entry has taken effect.
    ///
    /// Unlike `next`, this does not check the term of the reset. `next` must allow for an entry that was discarded,
    /// whereas here a `SetTime` entry is known to be applied, possibly in a later term than it was proposed in.
    /// A reset that is left over from a discarded entry also becomes the lower bound.
    mutating func appliedSetting() {
        // There is no pending reset if another member proposed the entry. Zero sets no lower bound, so `next` continues
        // from the current time or from the last applied timestamp.
        newest = pendingReset?.newest ?? 0
        pendingReset = nil
    }
}
