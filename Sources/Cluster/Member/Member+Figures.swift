import EventLoop
import Storage

/// What takes long in a member's part of the log.
package struct MemberDurations: Sendable {
    /// From when a change was asked for here until this member had applied it.
    package let commits: DurationCounts
    /// Of each transaction that puts entries of the log on the disk.
    package let syncs: DurationCounts
    /// How old the state had become when it was proved current anew.
    package let staleness: DurationCounts
}

/// What a member's files take, and what is left beside them, in bytes.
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

    /// Nil when the file system does not tell, or has not the time.
    package func storageSizes() async -> StorageSizes? {
        let paths = (log: directory.logPath, state: directory.statePath, audit: directory.archivePath)
        let sizes = try? await loop.runBlocking {
            FileSizes.free(besides: paths.log).map {
                StorageSizes(
                    log: FileSizes.bytes(ofDatabase: paths.log), state: FileSizes.bytes(ofDatabase: paths.state),
                    audit: FileSizes.bytes(ofDatabase: paths.audit), free: $0)
            }
        }
        return sizes.flatMap(\.self)
    }
}
