import Raft

/// Records, outside the log, which entries this member has acknowledged. It consists of the ack mark and the journal of
/// entries appended since that mark (docs/consensus.md §2).
final class Acknowledgements {
    private let markFile: AckMarkFile
    private let journal: LogJournal?
    /// The mark that the journal implies. It is cleared when the mark file is written.
    private var journaled: AckMark?
    /// The records that the journal contained when it was opened. They are cleared when the mark file is written.
    private var recordsAtOpen: [JournalRecord] = []

    /// The last acknowledged position, with the member's term at that time. Nil if none has been recorded.
    var mark: AckMark? { journaled ?? markFile.content?.mark }
    /// Term and vote are never in the journal.
    var hardState: HardState? { markFile.content?.hardState }
    /// Whether acknowledged entries may not yet be durable in the log file.
    var reliesOnJournal: Bool { journaled != nil }

    init(logPath: String, isSpaceShort: Bool) throws(StorageError) {
        markFile = try AckMarkFile.open(path: LogStore.markPath(logPath))
        journal = try LogJournal.open(
            path: LogStore.journalPath(logPath), isNew: markFile.content == nil, isSpaceShort: isSpaceShort)
        guard let journal else { return }
        recordsAtOpen = try journal.records(sinceMark: markFile.sequence)
        journaled = recordsAtOpen.last?.mark
    }

    /// Returns the entries after `tail` that the log lost in a power failure, as far as the journal has them without a
    /// gap.
    func entriesLost(after tail: LogTail) -> [Entry] {
        var tail = tail
        var lost = [Entry]()
        for record in recordsAtOpen where record.mark.position.index > tail.position.index {
            guard let entries = record.entries(after: tail) else { break }
            lost += entries
            tail = LogTail(position: record.mark.position, chain: record.chain)
        }
        return lost
    }

    /// Makes the entries durable with one sync, before the log itself is synced. Writes nothing and returns false if
    /// the journal cannot take them.
    ///
    /// - Parameter entries: All entries that were appended since the last acknowledgement, up to `tail`.
    func keep(_ entries: [Entry], through tail: LogTail, in term: Term) throws(StorageError) -> Bool {
        guard let journal, let first = entries.first else { return false }
        let continuesMark = mark?.position.index == first.index.previous
        guard continuesMark else { return false }
        let record = JournalRecord(markSequence: markFile.sequence, term: term, entries: entries, chain: tail.chain)
        guard try journal.append(record) else { return false }
        journaled = record.mark
        return true
    }

    /// Writes the mark file, which invalidates the journal's records. Call this only after the log has been synced.
    func write(_ mark: AckMark, _ hardState: HardState) throws(StorageError) {
        let content = AckMarkFile.Content(mark: mark, hardState: hardState)
        // If all journaled entries were truncated, the content is unchanged. It is still written, because only a new
        // mark invalidates the journal's records.
        guard content != markFile.content || reliesOnJournal else { return }
        try markFile.write(content)
        // If the mark file had lost marks, this write may not have moved its sequence number past the journal's.
        let hasRecordsThatLookCurrent = recordsAtOpen.contains { $0.markSequence >= markFile.sequence }
        if hasRecordsThatLookCurrent { try journal?.erase() }
        journal?.beginAnew()
        journaled = nil
        recordsAtOpen = []
    }
}
