import Raft
import Testing
import TrustStore

@testable import Storage

@Suite("Entries of a stream that only the journal has")
struct LogBacklogTests {
    private let scratch = Scratch()
    /// What a kill leaves.
    private let left = Scratch()
    private let store: LogStore

    /// Entries 1 and 2 are in the file, 3 to 9 in the backlog.
    init() throws {
        store = try LogStore.create(
            path: scratch.file("log.db"), identity: Samples.identity, entries: Samples.entries(1...2),
            hardState: HardState(term: Term(1)))
        store.featureLevel = LogJournal.featureLevel
        try append(3...5)
        try append(6...9)
        try #require(try countInFile() == 2)
    }

    private func append(_ range: ClosedRange<UInt64>) throws(StorageError) {
        try store.perform(
            [StorageOperation(id: range.upperBound, entries: Samples.entries(range))], allowsBacklog: true)
    }

    private func countInFile() throws -> UInt64 {
        try store.file.read { try $0.firstRow("SELECT count(*) FROM entries")?.counter(0) ?? 0 }
    }

    private func kill(applied: AppliedPoint? = nil) throws -> LogStore {
        scratch.copy(["log.db", "log.db-wal", "log.db.mark", "log.db.journal"].filter(scratch.exists), to: left)
        let log = try LogStore.open(path: left.file("log.db"), identity: Samples.identity, applied: applied)
        #expect(!log.isRecovering && log.lastChain == store.lastChain)
        return log
    }

    @Test("are back after a kill")
    func killed() throws { #expect(try kill().all() == Samples.entries(1...9)) }

    enum Reader: CaseIterable { case entries, chain, restart, audit }

    @Test("are there for whoever reads the log", arguments: Reader.allCases)
    func read(by reader: Reader) throws {
        switch reader {
        case .entries: #expect(try store.all() == Samples.entries(1...9))
        case .chain: #expect(try store.chain(at: LogIndex(7)) == kill().chain(at: LogIndex(7)))
        case .restart: #expect(try store.recover(applied: .zero, window: 100).entries == Samples.entries(1...9))
        case .audit:
            let run = try store.auditRun(after: .zero, through: .max, archiveEnd: nil, countMax: 100, bytesMax: .max)
            #expect(run?.records.map(\.entry) == Samples.entries(1...9))
        }
    }

    @Test("are in the file before a mark makes the journal void", arguments: [true, false])
    func marked(byClosing: Bool) throws {
        let mark = scratch.read("log.db.mark")
        if byClosing { try store.close() }
        var last: UInt64 = 9
        while scratch.read("log.db.mark") == mark, last < 1_000 {
            last += 1
            try append(last...last)
        }
        #expect(last < 1_000)
        #expect(try kill().all() == Samples.entries(1...last))
    }

    @Test("may be replaced by a later leader")
    func replaced() throws {
        let others = Samples.entries(5...6, term: 2)
        let operation = StorageOperation(
            id: 10, hardState: HardState(term: Term(2)), truncateFrom: LogIndex(5), entries: others)
        try store.perform([operation], allowsBacklog: true)
        #expect(try kill().all() == Samples.entries(1...4) + others)
    }

    @Test("are written when they would be more than may be owed")
    func bounded() throws {
        for first in stride(from: UInt64(10), to: 3_000, by: 100) {
            try append(first...first + 99)
            #expect(try Int(first + 99 - countInFile()) * LogSchema.rowBytes <= LogBacklog.bytesMax)
        }
        #expect(try kill().all() == Samples.entries(1...3_009))
    }

    @Test("outlast a full disk", arguments: ["log.db-wal", "log.db.journal"])
    func fullDisk(file: String) throws {
        let fault = try #require(DescriptorFault(DescriptorFault.full, under: scratch.file(file)))
        let error = #expect(throws: StorageError.self) {
            if file == "log.db-wal" { try store.writeBacklog() } else { try append(10...11) }
        }
        fault.heal()
        #expect(error?.passes == true)
        try append(10...11)
        try store.writeBacklog()
        #expect(try countInFile() == 11 && kill().all() == Samples.entries(1...11))
    }

    @Test("are joined by no more once a sync has failed")
    func failedSync() throws {
        let fault = try #require(DescriptorFault(DescriptorFault.failingSync, under: scratch.file("log.db-wal")))
        let error = try #require(throws: StorageError.self) { try store.file.syncCommits() }
        fault.heal()
        #expect(throws: error) { try append(10...10) }
    }

    @Test("are back also when the log has to begin behind damage")
    func healed() throws {
        let chain = Samples.entries(1...2).reduce(LogChain.start) { LogChain.link($1, after: $0) }
        try store.file.write { try $0.execute("UPDATE entries SET payload = x'00' WHERE idx = 1") }
        let applied = AppliedPoint(
            position: Samples.entry(2).position, chain: chain, configuration: .empty, effects: EffectsDigest.start)
        let log = try kill(applied: applied)
        #expect(try log.entries(from: LogIndex(3), through: .max, bytesMax: .max) == Samples.entries(3...9))
    }
}
