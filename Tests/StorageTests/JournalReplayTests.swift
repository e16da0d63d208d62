import Raft
import Testing
import TrustStore

@testable import Storage

/// During a stream of changes, version 0.2.0 wrote entries only to the journal. A kill then left a `log.db` that lacked
/// acknowledged entries.
@Suite("Entries that version 0.2.0 left only in the journal")
struct JournalReplayTests {
    private let scratch = Scratch()
    private let killed = Scratch()
    private let chain: [UInt8]

    /// Leaves entries 1 and 2 in `log.db`, and entries 3 to 9 only in the journal.
    init() throws {
        let store = try LogStore.create(
            path: scratch.file("log.db"), identity: Samples.identity, entries: Samples.entries(1...2),
            hardState: HardState(term: Term(1)))
        scratch.copy(["log.db", "log.db-wal"].filter(scratch.exists), to: killed)
        try store.perform([StorageOperation(id: 1, entries: Samples.entries(3...5))])
        try store.perform([StorageOperation(id: 2, entries: Samples.entries(6...9))])
        scratch.copy(["log.db.mark", "log.db.journal"], to: killed)
        chain = store.lastChain
    }

    @Test("are replayed when the log is opened")
    func replayed() throws {
        let log = try LogStore.open(path: killed.file("log.db"), identity: Samples.identity)
        #expect(!log.isRecovering && log.lastChain == chain)
        #expect(try log.all() == Samples.entries(1...9))
    }

    @Test("are missing without the journal")
    func onlyInJournal() throws {
        let copy = Scratch()
        killed.copy(["log.db", "log.db-wal", "log.db.mark"].filter(killed.exists), to: copy)
        #expect(
            try LogStore.open(path: copy.file("log.db"), identity: Samples.identity).all() == Samples.entries(1...2))
    }

    @Test("are replayed even if the log must start after a damaged entry")
    func afterDamage() throws {
        let file = try SQLiteFile.open(path: killed.file("log.db"), durability: .full)
        try file.write { try $0.execute("UPDATE entries SET payload = x'00' WHERE idx = 1") }
        try file.close()
        let applied = AppliedPoint(
            position: Samples.entry(2).position,
            chain: Samples.entries(1...2).reduce(LogChain.start) { LogChain.link($1, after: $0) },
            configuration: .empty,
            effects: EffectsDigest.start)
        let log = try LogStore.open(path: killed.file("log.db"), identity: Samples.identity, applied: applied)
        #expect(!log.isRecovering && log.lastChain == chain)
        #expect(try log.entries(from: LogIndex(3), through: .max, bytesMax: .max) == Samples.entries(3...9))
    }
}
