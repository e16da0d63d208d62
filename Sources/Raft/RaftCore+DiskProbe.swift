/// What a leader remembers in order to test its disk.
struct DiskProbes: Sendable {
    /// When this leader began to wait for entries or a snapshot from its disk. Any response ends the wait.
    var readingSince: UInt64?
    /// The latest consecutive probes that were appended because an earlier write was stuck.
    var repeats: ClosedRange<LogIndex>?
}

extension Entry {
    /// Distinguishes a probe from the first entry of a leader, which is empty.
    fileprivate static let diskProbePayload: [UInt8] = [1]

    package var isDiskProbe: Bool { kind == .noop && payload == Self.diskProbePayload }
}

/// A leader gives way only when a write shows that the other disks are faster (docs/consensus.md §3). In a quiet
/// cluster, it appends an entry without effect for that purpose, which is called a probe.
extension RaftCore {
    /// A read may take this many election timeouts before the disk is tested. Preparing a large snapshot takes seconds.
    private static let readTimeoutsMax: Int = 3

    mutating func probeDiskIfDue() {
        // An uncommitted entry is a test already. A full disk has its own rule.
        guard isLeader, commitIndex == lastIndex, lastIndex < .max, transfer == nil, !isDiskFull else { return }
        // A successor with a slow disk may still be campaigning, and would lose against a longer log.
        guard clock.now >= reign.handOverDueAt else { return }
        let canOthersCommit = reign.peers.count(where: \.isVoter) >= configuration.majority
        guard canOthersCommit else { return }
        if isWriteOverdue {
            reign.probes.repeats = (firstTrailingRepeat ?? lastIndex.next)...lastIndex.next
        } else if isReadOverdue {
            reign.probes.readingSince = nil
        } else {
            return
        }
        append(Entry(index: lastIndex.next, term: term, kind: .noop, payload: Entry.diskProbePayload))
        replicateToAll()
    }

    /// Call this when the leader requests entries or a snapshot from its disk.
    mutating func beginReading() { reign.probes.readingSince = reign.probes.readingSince ?? clock.now }

    /// Call this when the disk responds to such a request.
    mutating func endReading() { reign.probes.readingSince = nil }

    /// The first of the repeated probes with which the log ends, or nil if it ends with another entry.
    private var firstTrailingRepeat: LogIndex? {
        guard let repeats = reign.probes.repeats, repeats.upperBound == lastIndex else { return nil }
        return repeats.lowerBound
    }

    /// True if the last entry is still unwritten, and is too old to show how fast the other disks are now.
    private var isWriteOverdue: Bool {
        guard isDiskHanging, let age: UInt64 = disk.age(ofWriting: lastIndex, at: clock.now) else { return false }
        guard age >= UInt64(settings.electionTicks), !othersCommitFaster else { return false }
        // On a disk that is merely slow, each probe would otherwise cause the next.
        let areOnlyRepeatsUnwritten = firstTrailingRepeat.map { $0 <= disk.durable.next } ?? false
        return !areOnlyRepeatsUnwritten
    }

    private var isReadOverdue: Bool {
        guard let since: UInt64 = reign.probes.readingSince else { return false }
        return clock.now - since >= UInt64(Self.readTimeoutsMax * settings.electionTicks)
    }
}
