import Raft
import Testing

@testable import Storage

@Suite("Appends are acknowledged after a single journal sync")
struct JournalTests {
    private let scratch = Scratch()
    /// The files that survive a power failure.
    private let left = Scratch()
    private let store: LogStore

    /// Starts with entries 1 and 2 in a synced log.
    init() throws {
        store = try LogStore.create(
            path: scratch.file("log.db"), identity: Samples.identity, entries: Samples.entries(1...2),
            hardState: HardState(term: Term(1)))
        logReachesDisk()
    }

    private func append(_ ranges: ClosedRange<UInt64>..., payload: String = "payload") throws(StorageError) {
        for range in ranges {
            try store.perform([StorageOperation(id: range.upperBound, entries: Samples.entries(range, payload))])
        }
    }

    private func logReachesDisk() { scratch.copy(["log.db", "log.db-wal"], to: left) }

    /// - Parameter damaged: The journal blocks to corrupt.
    private func cutPower(damaged: [Int] = [], applied: AppliedPoint? = nil) throws -> LogStore {
        scratch.copy(["log.db.mark"], to: left)
        var journal = scratch.read("log.db.journal")
        for block in damaged { journal[block * LogJournal.blockBytes + 100] ^= 1 }
        left.write("log.db.journal", journal)
        return try LogStore.open(path: left.file("log.db"), identity: Samples.identity, applied: applied)
    }

    private func expectWhole(_ log: LogStore, _ entries: [Entry], at place: SourceLocation = #_sourceLocation) throws {
        #expect(try log.all() == entries, sourceLocation: place)
        #expect(!log.isRecovering && log.damage == nil, sourceLocation: place)
        #expect(log.mark?.position == entries.last?.position, sourceLocation: place)
    }

    @Test("entries that the log loses in a power failure are restored from the journal", arguments: 0...3)
    func putBack(keptCount: Int) throws {
        let mark = scratch.read("log.db.mark")
        for (number, range) in [3...5, 6...6, 7...UInt64(90)].enumerated() {
            try append(range)
            if number < keptCount { logReachesDisk() }
        }
        #expect(scratch.read("log.db.mark") == mark)
        let log = try cutPower()
        try expectWhole(log, Samples.entries(1...90))
        #expect(log.lastChain == store.lastChain)
    }

    @Test("a state that reached the disk before its log is not treated as corruption")
    func stateAhead() throws {
        try append(3...5, 6...9)
        let applied = AppliedPoint(
            position: Samples.entry(7).position, chain: try #require(try store.chain(at: LogIndex(7))),
            configuration: .empty, effects: EffectsDigest.start)
        try expectWhole(try cutPower(applied: applied), Samples.entries(1...9))
    }

    @Test("one corrupt block loses nothing, even in the newest record", arguments: 0..<6)
    func oneCopy(block: Int) throws {
        try append(3...3, 4...4, 5...5)
        try expectWhole(try cutPower(damaged: [block]), Samples.entries(1...5))
    }

    @Test("a record torn by a power failure is discarded, because it was never acknowledged")
    func torn() throws {
        try append(3...3, 4...4)
        try expectWhole(try cutPower(damaged: [2, 3]), Samples.entries(1...3))
    }

    @Test("losing both copies of an acknowledged record puts the member in recovery, even after another restart")
    func bothCopies() throws {
        try append(3...3, 4...4, 5...5)
        try cutPower(damaged: [2, 3]).close()
        let log = try LogStore.open(path: left.file("log.db"), identity: Samples.identity)
        #expect(try log.all() == Samples.entries(1...3))
        #expect(log.isRecovering && log.mark?.position == Samples.entry(5).position)
    }

    @Test("journal entries are not appended to a log with different preceding entries")
    func otherLog() throws {
        try append(3...4)
        let other = Scratch()
        let entries = Samples.entries(1...2, "other")
        try LogStore.create(path: other.file("log.db"), identity: Samples.identity, entries: entries).close()
        other.copy(["log.db"], to: left)
        left.remove("log.db-wal")
        let log = try cutPower()
        #expect(try log.all() == entries && log.isRecovering)
    }

    @Test("truncated entries are not restored, although the mark is back at its earlier position")
    func cutOff() throws {
        try append(3...5)
        try store.perform([StorageOperation(id: 6, truncateFrom: LogIndex(3))])
        logReachesDisk()
        try expectWhole(try cutPower(), Samples.entries(1...2))
    }

    @Test("a mark file restored from an older copy hides no later record")
    func olderMark() throws {
        let older = scratch.read("log.db.mark")
        for term in UInt64(2)...6 {
            try store.perform([StorageOperation(id: 1, hardState: HardState(term: Term(term)))])
        }
        logReachesDisk()
        try append(3...3, 4...4, 5...5)
        scratch.write("log.db.mark", older)
        let log = try cutPower()
        try expectWhole(log, Samples.entries(1...5))
        let again = Scratch()
        left.copy(["log.db", "log.db-wal"], to: again)
        try log.perform([StorageOperation(id: 6, entries: [Samples.entry(6)])])
        left.copy(["log.db.mark", "log.db.journal"], to: again)
        try expectWhole(
            try LogStore.open(path: again.file("log.db"), identity: Samples.identity), Samples.entries(1...6))
    }

    @Test("a new log ignores a leftover journal")
    func leftOver() throws {
        try append(3...5)
        let other = Scratch()
        scratch.copy(["log.db.journal"], to: other)
        let entries = Samples.entries(1...2)
        try expectWhole(try .create(path: other.file("log.db"), identity: Samples.identity, entries: entries), entries)
    }

    @Test("a full journal starts over after a mark is written")
    func beyondTheFile() throws {
        let recordsMax = UInt64(LogJournal.fileBytes / (2 * LogJournal.blockBytes))
        var marks = [scratch.read("log.db.mark")]
        for index in 3...2 * recordsMax + 10 {
            try append(index...index)
            guard scratch.read("log.db.mark") != marks.last else { continue }
            marks.append(scratch.read("log.db.mark"))
            logReachesDisk()
        }
        #expect(marks.count == 3 && scratch.read("log.db.journal").count == LogJournal.fileBytes)
        try expectWhole(try cutPower(), Samples.entries(1...2 * recordsMax + 10))
    }

    @Test("an append that is too large for a journal record is acknowledged through the mark")
    func beyondARecord() throws {
        try append(3...3, payload: String(repeating: "x", count: LogJournal.recordBytesMax))
        #expect(scratch.read("log.db.journal").allSatisfy { $0 == 0 })
        #expect(try AckMarkFile.open(path: scratch.file("log.db.mark")).content?.mark.position.index == LogIndex(3))
    }

    @Test("nothing is acknowledged after a failed journal sync")
    func failedSync() throws {
        let fault = try #require(DescriptorFault(DescriptorFault.failingSync, under: scratch.file("log.db.journal")))
        let error = try #require(throws: StorageError.self) { try append(3...3) }
        fault.heal()
        #expect(error.isFinal)
        #expect(throws: error) { try append(3...3) }
    }

    @Test("a record that hit a full disk can be retried without duplicating entries")
    func noSpace() throws {
        let fault = try #require(DescriptorFault(DescriptorFault.full, under: scratch.file("log.db.journal")))
        #expect(throws: StorageError.diskFull(file: scratch.file("log.db.journal"))) { try append(3...4) }
        fault.heal()
        try append(3...4)
        logReachesDisk()
        try append(5...5)
        try expectWhole(try cutPower(), Samples.entries(1...5))
    }

    @Test("a batch that hit a full disk can be retried in parts, as the reserve allows")
    func triedInParts() throws {
        let file = "log.db.journal"
        let operations = (UInt64(3)...6).map { StorageOperation(id: $0, entries: [Samples.entry($0)]) }
        let fault = try #require(DescriptorFault(DescriptorFault.full, under: scratch.file(file)))
        #expect(throws: StorageError.diskFull(file: scratch.file(file))) { try store.perform(Array(operations[..<3])) }
        fault.heal()
        for part in [0..<1, 1..<2, 2..<4] { try store.perform(Array(operations[part])) }
        logReachesDisk()
        try expectWhole(try cutPower(), Samples.entries(1...6))
    }

    @Test("a retry that hits a full disk on later entries keeps the earlier ones")
    func noSpaceTwice() throws {
        let operations = (UInt64(3)...4).map { StorageOperation(id: $0, entries: [Samples.entry($0)]) }
        let fault = try #require(DescriptorFault(DescriptorFault.full, under: scratch.file("log.db.journal")))
        #expect(throws: StorageError.self) { try store.perform([operations[0]]) }
        fault.heal()
        // SQLite reports a full disk for a file that may not grow, but can still sync the file.
        try store.file.read { try $0.execute("PRAGMA max_page_count = 1") }
        let long = StorageOperation(id: 5, entries: Samples.entries(5...500))
        #expect(throws: StorageError.diskFull(file: scratch.file("log.db"))) { try store.perform(operations + [long]) }
        try store.file.read { try $0.execute("PRAGMA max_page_count = 1000") }
        try store.perform(operations + [long])
        logReachesDisk()
        try expectWhole(try cutPower(), Samples.entries(1...500))
    }

    @Test("a cleanly closed log needs no journal, and runs without one while space is low")
    func closed() throws {
        try append(3...5)
        try store.close()
        #expect(
            try AckMarkFile.open(path: scratch.file("log.db.mark")).content?.mark.position == Samples.entry(5).position)
        scratch.remove("log.db.journal")
        let log = try LogStore.open(path: scratch.file("log.db"), identity: Samples.identity, isSpaceShort: true)
        try log.perform([StorageOperation(id: 6, entries: [Samples.entry(6)])])
        try expectWhole(log, Samples.entries(1...6))
        #expect(!scratch.exists("log.db.journal"))
    }

    @Test("a record round-trips, and is rejected if it is truncated or any byte is changed")
    func record() {
        let entries = [Samples.entry(7, term: 2), Samples.configuration(8, term: 3, voters: [1, 2])]
        let record = JournalRecord(markSequence: 5, term: Term(4), entries: entries, chain: LogChain.start)
        var bytes: [UInt8] = []
        record.encode(into: &bytes)
        #expect(JournalRecord(decoding: bytes) == record)
        for place in bytes.indices {
            var changed = bytes
            changed[place] ^= 0x81
            #expect(JournalRecord(decoding: changed) == nil && JournalRecord(decoding: Array(bytes[..<place])) == nil)
        }
    }
}
