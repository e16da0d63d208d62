import HashTreeCollections
import Raft
import TrustStore

/// The states of a history that a restore does not continue. It begins with the entries that an operator has dropped.
struct Branch {
    private struct Point {
        let state: TrustState
        let index: LogIndex

        init(_ replay: Replay) {
            state = replay.state.forReaders
            index = replay.applied.index
        }
    }

    let commonIndex: LogIndex
    private let droppedThrough: LogIndex
    /// The entries up to `droppedThrough` that are not part of the mistake.
    private let interleavedIndexes: Set<LogIndex>
    /// Those entries, and the later revocations and undos, without the mistake. Nil if there are no such entries.
    private var withoutMistake: RepeatedCommands?
    /// The state at the common entry, or the nearest one that the files have.
    private var fork: Point
    /// The first state that includes all dropped entries.
    private var resumption: Point
    private var end: Point
    /// The index of each certificate's last forced renewal, by its first fingerprint.
    private var forcedRenewals: [String: LogIndex] = [:]
    private var interim = InterimRecords()
    /// The restored state. If a mistake precedes the fork, both histories have it.
    private let restored: Point
    /// The later revocations on a state without any mistake. Nil until there is a later command.
    private var repeats: RepeatedCommands?
    /// The last entry that only a backup has.
    private var lastSkipped: LogIndex = .zero

    init(
        from start: Replay, commonIndex: LogIndex, droppedThrough: LogIndex, except interleaved: Set<LogIndex> = [],
        restored: Replay
    ) {
        self.restored = Point(restored)
        self.commonIndex = commonIndex
        interleavedIndexes = interleaved
        self.droppedThrough = droppedThrough
        fork = Point(start)
        resumption = fork
        end = fork
    }

    /// - Parameter observe: Receives each accepted command.
    mutating func follow(
        _ entries: some Sequence<Entry>, after start: Replay, observe: (Command, LogIndex) -> Void = { _, _ in }
    ) throws(StartError) {
        var replay: Replay = start
        for entry in entries {
            let previous: TrustState = replay.state.forReaders
            let batch: StateMachine.Batch = try replay.apply([entry])
            for applied in batch.commands {
                guard case .done(let result) = applied.outcome else { continue }
                observe(applied.command, entry.index)
                if interleavedIndexes.contains(entry.index) {
                    if withoutMistake == nil { withoutMistake = RepeatedCommands(on: fork.state) }
                    withoutMistake?.take(whole: applied.command, at: entry.index)
                } else if entry.index > max(droppedThrough, commonIndex) {
                    withoutMistake?.take(applied.command, at: entry.index)
                    if repeats == nil { repeats = RepeatedCommands(on: beforeMistake) }
                    repeats?.take(applied.command, at: entry.index)
                }
                interim.noteRevocations(repeatedBy: applied.command.change, at: entry.index, in: previous)
                if applied.command.mayRemoveAccess { interim.note(batch.changes, at: entry.index, in: previous) }
                if let renewal = applied.command.change as? RenewCertificate, renewal.terms.isForced,
                    let record = replay.state.certificates[result.id]
                {
                    forcedRenewals[record.firstFingerprint] = entry.index
                }
            }
            if entry.index <= max(commonIndex, droppedThrough) { resumption = Point(replay) }
            if entry.index <= commonIndex { fork = resumption }
        }
        end = Point(replay)
    }

    /// Continues with a later backup. If the gap has a dropped entry, the other changes in it cannot be told from that one.
    mutating func skip(to later: Replay) {
        if droppedThrough > max(end.index, commonIndex) { resumption = Point(later) }
        end = Point(later)
        lastSkipped = end.index
    }

    /// The index of the earliest state, if the files have none from before the history began.
    var unknownThrough: LogIndex? { fork.index > commonIndex ? fork.index : nil }
    var lastDroppedIndex: LogIndex { droppedThrough > commonIndex ? resumption.index : commonIndex }
    var lastIndex: LogIndex { end.index }

    /// All revocations of the history.
    var whole: RevocationComparison { comparison(from: fork, since: commonIndex, to: end) }
    /// Those of the dropped entries. Nil if there are none.
    var dropped: RevocationComparison? {
        guard lastDroppedIndex > commonIndex else { return nil }
        return comparison(from: fork, since: commonIndex, to: resumption)
    }
    /// Those after the dropped entries, and then those that repeat a dropped one.
    var remainder: [RevocationComparison] {
        let later: RevocationComparison = comparison(from: resumption, since: lastDroppedIndex, to: end)
        guard let repeats else { return [later] }
        return [
            later,
            RevocationComparison(
                before: beforeMistake, after: repeats.state, sinceIndex: max(droppedThrough, commonIndex)),
        ]
    }

    /// Those of the other requests that were logged during the mistake. Nil if there are none.
    var interleaved: RevocationComparison? {
        withoutMistake.map { RevocationComparison(before: fork.state, after: $0.state, sinceIndex: commonIndex) }
    }

    func lastingMistake(in target: TrustState) -> [String] {
        dropped.map { LastingMistake.warnings(about: $0, end: end.state, in: target) } ?? []
    }

    private var beforeMistake: TrustState { restored.index < fork.index ? restored.state : fork.state }

    private func comparison(from start: Point, since index: LogIndex, to last: Point) -> RevocationComparison {
        RevocationComparison(
            before: start.state, after: last.state, sinceIndex: index,
            forcedRenewals: Set(forcedRenewals.filter { $0.value > index }.keys),
            interim: interim.within(after: index, through: last.index), hasGap: lastSkipped > index)
    }
}
