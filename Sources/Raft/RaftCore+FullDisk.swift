/// A disk without space, or one that hangs (docs/consensus.md §10).
///
/// On a full disk, what is appended waits, and nobody is told that it is there. Only what must be written nevertheless still
/// is, from space that the shell keeps for it: so members go on electing, and proving that their states are current.
extension RaftCore {
    /// A write has been on its way for more than E/2: none that follows it can be relied on soon.
    var isDiskStuck: Bool {
        disk.oldestAge(at: clock.now, whenFull: isDiskFull) > UInt64(settings.electionTicks / 2)
    }

    /// Before a term, a vote or the log's end is put forward: forgets entries that no space was found for, as a crash would.
    /// Their acknowledgements were held back and go with them, and whoever leads sends them again. What is known to be
    /// committed stays: a majority has it, which elects nobody that lacks it.
    mutating func letGoOfUnwritten() {
        let kept = max(disk.durable, commitIndex)
        guard isDiskFull, !isLeader, incoming?.holdsLog != true, kept < lastIndex else { return }
        truncate(from: kept.next)
        disk.dropAcknowledgements(beyond: kept)
    }

    /// Without the entries up to `index` states cannot be proved current, and perhaps they are not written here.
    mutating func need(through index: LogIndex) {
        guard isDiskFull, index > disk.durable, index > neededThrough else { return }
        neededThrough = index
        staged.needed = index
    }

    /// What is not written may still be let go of, and so is not called committed yet.
    mutating func commit(onceWritten index: LogIndex) {
        committedOnceWritten = max(committedOnceWritten, index)
        commitWritten()
    }

    /// Without being told again: a learner that has acknowledged everything hears nothing for seconds.
    mutating func commitWritten() {
        guard role == .follower, incoming?.holdsLog != true else { return }
        commit(through: min(committedOnceWritten, disk.durable))
    }

    /// A leader on a full disk keeps its office, because those of the others may be full too. Once a voter has written what it
    /// could not, that one can go on with the changes.
    mutating func handOverToWriter() {
        guard waitsForSpace, transfer == nil, clock.now >= reign.handOverDueAt else { return }
        let writers = reign.peers.filter {
            $0.isVoter && $0.match == lastIndex && $0.isProvenActive(at: clock.now, within: settings.electionTicks)
                && !$0.heals(at: clock.now, patience: healingPatience)
        }
        guard let writer = writers.first else { return }
        // Reads are refused meanwhile, so one that does not take over is not asked all the time.
        reign.handOverDueAt = clock.now + UInt64(4 * settings.electionTicks)
        beginTransfer(to: writer.id)
    }

    /// There is no space for what is at the end of the log: not for the entry with which this leader began, which is written
    /// all the same.
    private var waitsForSpace: Bool { isDiskFull && disk.durable < lastIndex && !disk.isWritingEssentials }

    /// Why another entry would only wait with those before it. One at a time is taken on a full disk: it shows who has space.
    var obstacleToWriting: ProposalRejection? {
        if isDiskFull, disk.durable < lastIndex { return .diskFull }
        let patience = UInt64(2 * settings.electionTicks)
        return commitIndex < lastIndex && clock.now - reign.progressAt > patience ? .majorityCannotWrite : nil
    }
}
