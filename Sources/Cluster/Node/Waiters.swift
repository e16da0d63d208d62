import EventLoop
import Raft

/// The requests that wait on this member for something else than a change of their own.
struct Waiters {
    var indexes = IndexWaiters()
    var reads = ReadTable()
    var transfers = TransferWaiters()
    var effects = EffectWaiters()

    /// Those for effects have an answer when their time is up, and are settled instead.
    mutating func expire(now: MonotonicInstant, applied: LogIndex) {
        indexes.expire(now: now, applied: applied)
        reads.expire(now: now)
        transfers.expire(now: now)
    }

    mutating func failAll(_ error: ProposeError) {
        indexes.failAll(error)
        transfers.failAll(TransferError(error))
        reads.failAll(error)
        effects.failAll(error)
    }
}
