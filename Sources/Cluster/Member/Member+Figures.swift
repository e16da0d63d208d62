import EventLoop
import Storage

/// A member's latency histograms for replication.
package struct MemberDurations: Sendable {
    /// The time from proposing a change on this member until this member has applied it.
    package let commits: DurationCounts
    /// The duration of each transaction that writes log entries to disk.
    package let syncs: DurationCounts
    /// The age of the state each time it was confirmed to be up to date.
    package let staleness: DurationCounts
}

/// The sizes of a member's files and the free space on their file system, in bytes.
package struct StorageSizes: Sendable, Equatable {
    package let log: UInt64
    package let state: UInt64
    package let audit: UInt64
    package let free: UInt64

    package init(log: UInt64, state: UInt64, audit: UInt64, free: UInt64) {
        self.log = log
        self.state = state
        self.audit = audit
        self.free = free
    }
}

extension Member {
    package var durations: MemberDurations {
        MemberDurations(commits: shared.commits, syncs: storage.syncs, staleness: shared.staleness)
    }

    /// Returns nil if the file system does not report its free space, or the blocking job cannot run.
    package func storageSizes() async -> StorageSizes? {
        let logPath: String = directory.logPath
        let statePath: String = directory.statePath
        let archivePath: String = directory.archivePath
        return try? await loop.runBlocking { () -> StorageSizes? in
            guard let free = FileSizes.free(besides: logPath) else { return nil }
            return StorageSizes(
                log: FileSizes.bytes(ofDatabase: logPath), state: FileSizes.bytes(ofDatabase: statePath),
                audit: FileSizes.bytes(ofDatabase: archivePath), free: free)
        }
    }
}
