import EventLoop
import Logging
import Raft

/// Tells the log, once a second, how far a member is that does not accept tokens yet, and how far a snapshot has come.
struct CatchUpNotices {
    private var snapshots = Throttle(.seconds(1))
    private var entries = Throttle(.seconds(1))
    /// Once this run has accepted tokens.
    private(set) var hasCaughtUp = false

    mutating func tell(of snapshot: SnapshotProgress?, now: MonotonicInstant, _ logger: Logger) {
        guard let snapshot, snapshot.bytesTotal > 0 else { return snapshots.reset() }
        guard snapshots.admits(now) else { return }
        logger.notice(
            "receiving a snapshot: \(snapshot.bytesDone * 100 / snapshot.bytesTotal) %",
            metadata: ["bytes": "\(snapshot.bytesDone)", "of": "\(snapshot.bytesTotal)", "index": "\(snapshot.index)"])
    }

    mutating func tell(applied: LogIndex, committed: LogIndex, now: MonotonicInstant, _ logger: Logger) {
        guard entries.admits(now) else { return }
        logger.notice("catching up", metadata: ["applied": "\(applied)", "committed": "\(committed)"])
    }

    mutating func caughtUp(at index: LogIndex, _ logger: Logger) {
        hasCaughtUp = true
        logger.notice("caught up; this member verifies tokens", metadata: ["index": "\(index)"])
    }
}
