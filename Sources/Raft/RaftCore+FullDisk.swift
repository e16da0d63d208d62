/// Handles a full or stalled disk (docs/consensus.md §10).
///
/// On a full disk, appended entries wait and are not acknowledged. Essential writes still use space that the shell
/// reserves for them, so members can keep electing leaders and confirming that their state is up to date.
extension RaftCore {
    /// True if a write has been pending for more than E/2. Later writes cannot be expected to complete soon.
    var isDiskStuck: Bool {
        disk.oldestAge(at: clock.now, whenFull: isDiskFull) > UInt64(settings.electionTicks / 2)
    }

    /// Discards entries that could not be written, as a crash would. Call this before sending a term, a vote or the
    /// last log position. The withheld acknowledgements are discarded too, and the leader resends the entries. Entries
    /// that are known to be committed are kept, because a majority has them and elects no member that lacks them.
    mutating func letGoOfUnwritten() {
        let kept = max(disk.durable, commitIndex)
        guard isDiskFull, !isLeader, incoming?.holdsLog != true, kept < lastIndex else { return }
        truncate(from: kept.next)
        disk.dropAcknowledgements(beyond: kept)
    }

    /// Tells the shell that the entries through `index` are needed to confirm that the state is up to date, if a full
    /// disk keeps them from being written.
    mutating func need(through index: LogIndex) {
        guard isDiskFull, index > disk.durable, index > neededThrough else { return }
        neededThrough = index
        staged.needed = index
    }

    /// Defers the commit until the entries are durable, because unwritten entries may still be discarded.
    mutating func commit(onceWritten index: LogIndex) {
        committedOnceWritten = max(committedOnceWritten, index)
        commitWritten()
    }

    /// Commits newly durable entries without another message from the leader. A learner that has acknowledged
    /// everything receives none for seconds.
    mutating func commitWritten() {
        guard role == .follower, incoming?.holdsLog != true else { return }
        commit(through: min(committedOnceWritten, disk.durable))
    }

    /// Transfers leadership to a voter that has written the entries that this leader could not. Until there is such a
    /// voter, a leader with a full disk does not step down, because the other disks may be full too.
    mutating func handOverToWriter() {
        guard waitsForSpace, transfer == nil, clock.now >= reign.handOverDueAt else { return }
        let writers = reign.peers.filter {
            $0.isVoter && $0.match == lastIndex && $0.isProvenActive(at: clock.now, within: settings.electionTicks)
                && !$0.heals(at: clock.now, patience: healingPatience)
        }
        guard let writer = writers.first else { return }
        // Reads are rejected during a transfer, so a failed transfer is not retried immediately.
        reign.handOverDueAt = clock.now + UInt64(4 * settings.electionTicks)
        beginTransfer(to: writer.id)
    }

    /// True if there is no space for the entries at the end of the log. This leader's first entry does not count,
    /// because it is written even on a full disk.
    private var waitsForSpace: Bool { isDiskFull && disk.durable < lastIndex && !disk.isWritingEssentials }

    /// The reason why a new entry would only queue behind earlier ones. On a full disk, one entry at a time is
    /// accepted, because it reveals which members have space.
    var obstacleToWriting: ProposalRejection? {
        if isDiskFull, disk.durable < lastIndex { return .diskFull }
        let patience = UInt64(2 * settings.electionTicks)
        return commitIndex < lastIndex && clock.now - reign.progressAt > patience ? .majorityCannotWrite : nil
    }
}
