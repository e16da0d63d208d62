/// Handles a full or stalled disk (docs/consensus.md §10).
///
/// On a full disk, appended entries wait and are not acknowledged. Essential writes still use space that the shell
/// reserves for them, so members can keep electing leaders and confirming that their state is up to date.
///
/// E is the election timeout, and the shell is the code that performs the I/O for this core.
extension RaftCore {
    /// True if a write has been pending for more than E/2. Later writes cannot be expected to complete soon.
    var isDiskStuck: Bool { oldestWriteTicks > stuckAfterTicks }

    /// True if a write has been pending for more than 2E. A leader whose disk is only slow stays, because each election
    /// risks an outage if the other disks stall during it.
    var isDiskHanging: Bool { oldestWriteTicks > UInt64(2 * settings.electionTicks) }

    /// The age of the oldest pending write.
    package var oldestWriteTicks: UInt64 { disk.oldestAge(at: clock.now, whenFull: isDiskFull) }

    private var stuckAfterTicks: UInt64 { UInt64(settings.electionTicks / 2) }

    /// Discards entries that could not be written, as a crash would. Call this before sending a term, a vote or the
    /// last log position. The withheld acknowledgements are discarded too, and the leader resends the entries. Entries
    /// that are known to be committed are kept, because a majority has them and elects no member that lacks them.
    mutating func letGoOfUnwritten() {
        let kept = max(disk.durable, commitIndex)
        // An incoming snapshot holds the log from its verification on. Nothing else may change the log then.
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
    /// voter, the leader stays, because the other disks may be as full or as slow. Confirming reads needs no disk, but
    /// an election does.
    mutating func handOverToWriter() {
        guard waitsForSpace || isOutpaced, transfer == nil, clock.now >= reign.handOverDueAt else { return }
        let wanted: LogIndex = waitsForSpace ? lastIndex : max(commitIndex, disk.durable.next)
        // `reign` is the state that only a leader has. A peer's `match` is the last entry that it has acknowledged.
        let writers = reign.peers.filter { peer in
            guard peer.isVoter, peer.match >= wanted else { return false }
            let isActive = peer.isProvenActive(at: clock.now, within: settings.electionTicks)
            return isActive && !peer.heals(at: clock.now, patience: healingPatience)
        }
        guard let writer = writers.max(by: { $0.match < $1.match }) else { return }
        // Reads are rejected during a transfer, so a failed transfer is not retried immediately.
        reign.handOverDueAt = clock.now + UInt64(4 * settings.electionTicks)
        beginTransfer(to: writer.id)
    }

    /// Call this after each acknowledgement. Once the others have committed an entry, this leader writes it from its
    /// reserve. The next tick would rarely find it waiting, and it would lead until the reserve is used up.
    mutating func handOverIfWaitingForSpace() {
        if isLeader, waitsForSpace { handOverToWriter() }
    }

    /// Other disks count as better only if they are this many times as fast. Equally slow disks differ by a few syncs.
    private static let outpacingFactor: UInt64 = 8

    /// True if this leader's disk is stuck, and a majority could work without it.
    var isOutpaced: Bool {
        guard isDiskStuck else { return false }
        return (isDiskHanging && othersCommitFaster) || quorumWaitsForOwnDisk
    }

    /// True if the others have just committed an entry that was proposed after this disk had become stuck. An earlier
    /// entry proves nothing, because shared storage may have stalled between their writes and this leader's.
    ///
    /// The disk must be stuck.
    var othersCommitFaster: Bool {
        let stuckTicks: UInt64 = oldestWriteTicks - stuckAfterTicks
        guard let entryAge: UInt64 = disk.age(ofWriting: commitIndex, at: clock.now) else { return false }
        return entryAge * Self.outpacingFactor < stuckTicks
    }

    /// True if nothing commits only because a necessary voter waits for older entries from this leader's disk.
    private var quorumWaitsForOwnDisk: Bool {
        // This is the index that the other voters could commit if the waiting ones received everything.
        let attainable: UInt64 = quorumValue(own: 0) { peer in
            let waitsForLoad = peer.load != nil
            let waitsForSnapshot = peer.phase == .snapshotting && peer.transfer?.offered == nil
            guard waitsForLoad || waitsForSnapshot else { return peer.match.rawValue }
            let isActive = peer.isProvenActive(at: clock.now, within: settings.electionTicks)
            return isActive ? lastIndex.rawValue : peer.match.rawValue
        }
        return obstacleToWriting == .majorityCannotWrite && attainable == lastIndex.rawValue
    }

    /// True if there is no space for the entries at the end of the log. This leader's first entry does not count,
    /// because it is written even on a full disk.
    private var waitsForSpace: Bool { isDiskFull && disk.durable < lastIndex && !disk.isWritingEssentials }

    /// The reason why a new entry would only queue behind earlier ones. On a full disk, one entry at a time is
    /// accepted, because it reveals which members have space.
    var obstacleToWriting: ProposalRejection? {
        if isDiskFull, disk.durable < lastIndex { return .diskFull }
        let patience = UInt64(2 * settings.electionTicks)
        let isCommitOverdue = commitIndex < lastIndex && clock.now - reign.progressAt > patience
        return isCommitOverdue ? .majorityCannotWrite : nil
    }
}
