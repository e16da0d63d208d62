import Raft
import Storage
import Testing
import TrustStore

@Suite("Filling the gaps of the audit archive")
struct AuditGapTests {
    /// Entry N is stamped at N seconds.
    private static let history = (1...100).map { Samples.command($0, stampedAtSeconds: Int64($0)) }

    private let scratch = Scratch()
    private let sourceLog: LogStore
    private let sourceArchive: AuditArchive

    /// The source has the entries 1 to 70 in its archive, and the others in its log.
    init() throws {
        sourceLog = try LogStore.create(
            path: scratch.file("source.db"), identity: Samples.identity, entries: Self.history)
        sourceArchive = AuditArchive(path: scratch.file("source-audit.db"), identity: Samples.identity)
        try sourceLog.cut(at: 70)
        try sourceArchive.takeAll(of: sourceLog)
        _ = try sourceLog.purge(archived: sourceArchive.archivedThrough)
    }

    /// A member that had these entries, and then loaded a snapshot at index 100.
    private func member(having entries: [Entry] = []) throws -> (log: LogStore, archive: AuditArchive) {
        let log = try LogStore.create(path: scratch.file("log.db"), identity: Samples.identity, entries: entries)
        let archive = AuditArchive(path: scratch.file("audit.db"), identity: Samples.identity)
        try archive.takeAll(of: log, through: UInt64(entries.count))
        let sample = AppliedPoint.at(100, term: 1)
        let chain = Self.history.reduce(LogChain.start) { LogChain.link($1, after: $0) }
        try log.install(
            AppliedPoint(
                position: sample.position, chain: chain, configuration: sample.configuration, effects: sample.effects))
        archive.logWasReplaced()
        try archive.align(with: log)
        return (log, archive)
    }

    private func page(_ range: ClosedRange<LogIndex>, countMax: Int = 16, bytesMax: Int = .max) throws -> AuditRun {
        let reader = AuditPageReader(endOf: range, countMax: countMax, bytesMax: bytesMax)
        let found = try reader.read(from: sourceLog, archiveEnd: sourceArchive.end) ?? reader.read(from: sourceArchive)
        return try #require(found)
    }

    @Test(
        "pages complete the chain, also across restarts, and replace the entries of another history",
        arguments: [(0, 0), (25, 0), (25, 3)])
    func fills(shared: Int, foreign: Int) throws {
        let other = (0..<foreign).map { Samples.entry(UInt64(shared + $0 + 1), "other") }
        var (log, archive) = try member(having: Self.history.prefix(shared) + other)
        for _ in 0..<20 {
            guard let gap = archive.gaps(with: log).ranges.last else { break }
            #expect(try archive.fill(with: page(gap), retention: .everything, now: 0) == .stored)
            try archive.close()
            #expect(try AuditFileCheck.check([archive.path]).stretches.last?.end == 100)
            archive = AuditArchive(path: archive.path, identity: Samples.identity)
        }
        try log.close()
        try archive.close()
        let report = try AuditFileCheck.check([archive.path, scratch.file("log.db")])
        #expect(report.stretches.map(\.after) == [0])
        #expect(report.entryCount == 100)
        #expect(report.setAsideCount == UInt64(foreign))
    }

    @Test("a page is rejected if it was altered, is from another history, or does not fit the gap")
    func mismatch() throws {
        let (log, archive) = try member(having: Array(Self.history.prefix(90)))
        let gap = LogIndex(91)...LogIndex(100)
        let valid = try page(gap, countMax: 1)
        let forged = Samples.entry(100, "forged")
        let recordLists = [
            [], [AuditRecord(entry: forged, chain: valid.records[0].chain)],
            [AuditRecord(entry: forged, chain: LogChain.link(forged, after: valid.baseChain))],
        ]
        var pages = recordLists.map { AuditRun(base: valid.base, baseChain: valid.baseChain, records: $0) }
        pages += [try page(LogIndex(91)...LogIndex(99)), try page(LogIndex(90)...LogIndex(100))]
        for page in pages { #expect(try archive.fill(with: page, retention: .everything, now: 0) == .mismatch) }
        #expect(archive.gaps(with: log).ranges == [gap])
    }

    @Test("entries beyond the retention are not stored", arguments: [AuditRetention.entries(10), .seconds(9)])
    func retention(_ retention: AuditRetention) throws {
        let (log, archive) = try member()
        #expect(try archive.fill(with: page(LogIndex(1)...LogIndex(100)), retention: retention, now: 100) == .stored)
        #expect(archive.gaps(with: log) == AuditGaps(through: LogIndex(90)))
        #expect(archive.expiredThrough == LogIndex(90))
    }

    @Test("a page stays within its limits, but has at least one entry", arguments: [UInt64(60), 99])
    func limits(last: UInt64) throws {
        let range = LogIndex(1)...LogIndex(last)
        #expect(try page(range).records.count == 16)
        #expect(try page(range, bytesMax: 3 * Self.history[50].payload.count).records.count == 3)
        #expect(try page(range, bytesMax: 1).records.map(\.entry.index) == [LogIndex(last)])
    }
}
