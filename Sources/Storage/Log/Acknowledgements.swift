import Raft

/// What this member has acknowledged of its log, known apart from the log: the ack mark, and the journal of what was appended
/// since (docs/consensus.md §2).
final class Acknowledgements {
    private let markFile: AckMarkFile
    private let journal: LogJournal?
    /// The journal's, until the mark is written again.
    private var journaled: AckMark?
    /// What the journal held when it was opened; until then too.
    private var found: [JournalRecord] = []

    var mark: AckMark? { journaled ?? markFile.content?.mark }
    /// Term and vote are never in the journal.
    var hardState: HardState? { markFile.content?.hardState }
    /// The log's file may lack, on the disk, entries that were acknowledged.
    var reliesOnJournal: Bool { journaled != nil }

    init(logPath: String, isSpaceShort: Bool) throws(StorageError) {
        markFile = try AckMarkFile.open(path: LogStore.markPath(logPath))
        journal = try LogJournal.open(
            path: LogStore.journalPath(logPath), isNew: markFile.content == nil, isSpaceShort: isSpaceShort)
        guard let journal else { return }
        found = try journal.records(sinceMark: markFile.sequence)
        journaled = found.last?.mark
    }

    /// What a power cut has taken from a log that ends at `tail`, as far as the journal has it without a gap.
    func entriesLost(after tail: LogTail) -> [Entry] {
        var (tail, lost) = (tail, [Entry]())
        for record in found where record.mark.position.index > tail.position.index {
            guard let entries = record.entries(after: tail) else { break }
            lost += entries
            tail = LogTail(position: record.mark.position, chain: record.chain)
        }
        return lost
    }

    /// With one sync, and before the log's own. False, with nothing written, when the journal does not take them.
    ///
    /// - Parameter entries: all that were appended since the last acknowledgement, up to `tail`.
    func keep(_ entries: [Entry], through tail: LogTail, in term: Term) throws(StorageError) -> Bool {
        guard let journal, let first = entries.first, mark?.position.index == first.index.previous else { return false }
        let record = JournalRecord(markSequence: markFile.sequence, term: term, entries: entries, chain: tail.chain)
        guard try journal.append(record) else { return false }
        journaled = record.mark
        return true
    }

    /// Only after the log's sync.
    func write(_ mark: AckMark, _ hardState: HardState) throws(StorageError) {
        let content = AckMarkFile.Content(mark: mark, hardState: hardState)
        // The same again, when all that the journal holds was cut off: only a new mark makes its records void.
        guard content != markFile.content || reliesOnJournal else { return }
        try markFile.write(content)
        // The file had lost marks, and has not caught up with the journal by this one.
        if found.contains(where: { $0.markSequence >= markFile.sequence }) { try journal?.erase() }
        journal?.beginAnew()
        (journaled, found) = (nil, [])
    }
}
