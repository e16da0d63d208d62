import HashTreeCollections
import Notation
import Raft
import TestTraits
import Testing

@testable import TrustStore

@Suite("Replicating the difference between two CRLs")
struct RevocationListDifferenceTests {
    private static let authority = Fixtures.fingerprint("a")

    static var changes: [any Change] {
        var list = Fixtures.clusterList(3)
        list.layout = ClusterListLayout(offset: 1, formerOffset: 2, byteCount: 40, sha256: Fixtures.secretHash(5))
        let entries = [ClusterListEntry(serial: [1], revokedAt: 5), ClusterListEntry(serial: [2], revokedAt: 6)]
        return [
            ReviseRevokedSerials(
                list: "0000000000000003", base: "0000000000000002", length: 1, start: 0, count: 2, toggled: [2, 3]),
            ReviseClusterList(removed: [], added: [entries[0]], list: nil),
            ReviseClusterList(removed: [entries[0]], added: [entries[1]], list: list),
        ]
    }

    /// The fields of feature level 7, for the golden file.
    static var amendingChanges: [any Change] {
        var contents = Fixtures.list("2")
        contents.deltaPoints = ["http://ca.example/b+.crl"]
        contents.delta = RevocationListDelta(
            number: "3", thisUpdateAt: 5, nextUpdateAt: 6, hash: Fixtures.secretHash(5))
        contents.delta?.basis = .merged
        var commit = CommitRevocationList(id: "0000000000000003")
        commit.base = "0000000000000002"
        commit.toggled = [ToggledSerials(length: 1, bytes: [2, 3])]
        var secure = ChangeAuthority(fingerprint: authority, listURL: "https://ca.example/b.crl")
        secure.listServerAuthorities = [[1]]
        var note = SharedRevocationListTests.failedFetch
        note.deltaError = "the server returned status 403"
        return [BeginRevocationList(authority: authority, contents: contents), commit, secure, note]
    }

    /// The fields for partitions, for the golden file.
    static var partialChanges: [any Change] {
        var contents = Fixtures.list("2")
        contents.omitsPartition = true
        var commit = CommitRevocationList(id: "0000000000000003")
        commit.retainedFor = "office"
        return [BeginRevocationList(authority: authority, contents: contents), commit]
    }

    /// Changes that a log at level 6 accepts after this many entries.
    static func refreshes(afterEntry count: Int) -> [any Change] {
        let authority = Fixtures.authority("9")
        let begin = BeginRevocationList(authority: authority.fingerprint, contents: Fixtures.list(nil))
        let first = RevocationListRecord.id(LogIndex(UInt64(count + 2)))
        let second = RevocationListRecord.id(LogIndex(UInt64(count + 5)))
        return [
            authority, begin, Fixtures.serials(first, [[1], [2]]), CommitRevocationList(id: first), begin,
            ReviseRevokedSerials(list: second, base: first, length: 1, start: 0, count: 2, toggled: [2, 3]),
            ReviseClusterList(removed: [], added: [ClusterListEntry(serial: [1], revokedAt: 5)], list: nil),
            CommitRevocationList(id: second),
        ]
    }

    private func log() -> Log {
        var log = Log.founded()
        log.apply(Fixtures.authority("a"))
        return log
    }

    private func groups(_ serials: Set<[UInt8]>) -> [PackedSerials] {
        Dictionary(grouping: serials, by: \.count).sorted { $0.key < $1.key }.map { length, all in
            PackedSerials(length: length, bytes: all.sorted { $0.lexicographicallyPrecedes($1) }.flatMap(\.self))
        }
    }

    private func active(in state: TrustState) -> [PackedSerials] {
        state.revocationList(ofAuthority: Self.authority).map { state.serials(of: $0).groups } ?? []
    }

    /// Begins an upload, and returns the changes that complete it.
    private func begin(_ groups: [PackedSerials], in log: inout Log) throws -> [any Change] {
        let contents = Fixtures.list(nil, count: Int64(groups.map(\.count).reduce(0, +)))
        let id = try #require(log.apply(BeginRevocationList(authority: Self.authority, contents: contents)).result?.id)
        let entries = RevocationListParts.plan(groups, asList: id, in: log.state)
        return entries.parts + [entries.commit]
    }

    /// Returns the size of the changes in the log.
    @discardableResult
    private func upload(_ groups: [PackedSerials], to log: inout Log) throws -> Int {
        var byteCount = 0
        for change in try begin(groups, in: &log) {
            let encoded = TrustStore.Proposal(
                requestID: log.nextRequest(), proposedAfter: LogIndex(log.index), actor: Fixtures.actor, change: change
            ).encode()
            byteCount += encoded.count
            let command = Command(try TrustStore.Proposal(decoding: encoded), stampedAtMilliseconds: log.clock)
            try #require(log.apply(command).refusal == nil)
        }
        #expect(active(in: log.state) == groups)
        return byteCount
    }

    private func numbers(_ numbers: some Sequence<Int>, length: Int) -> PackedSerials {
        let padding = [UInt8](repeating: 1, count: length - 3)
        return PackedSerials(
            length: length,
            bytes: numbers.flatMap { padding + [UInt8($0 >> 16), UInt8($0 >> 8 & 255), UInt8($0 & 255)] })
    }

    @Test(
        "after random changes and abandoned uploads, the active CRL is exactly the last whole one", .slow,
        arguments: 0..<20)
    func randomChanges(seed: UInt64) throws {
        var random = SplitMix64(seed: seed)
        var log = log()
        var everListed: Set<[UInt8]> = []
        var serials: Set<[UInt8]> = []
        var revisionCount = 0
        for _ in 0..<25 {
            let committed = active(in: log.state)
            let keptPercent = [100, 100, 95, 95, 50, 0].randomElement(using: &random) ?? 100
            let sorted = serials.sorted { $0.lexicographicallyPrecedes($1) }
            serials = Set(sorted.filter { _ in Int.random(in: 0..<100, using: &random) < keptPercent })
            for _ in 0..<([0, 1, 3, 40].randomElement(using: &random) ?? 0) {
                let length = [1, 2, 20].randomElement(using: &random) ?? 1
                serials.insert((0..<length).map { _ in UInt8.random(in: 0...40, using: &random) })
            }
            let changes = try begin(groups(serials), in: &log)
            revisionCount += changes.count { $0 is ReviseRevokedSerials || ($0 as? CommitRevocationList)?.base != nil }
            let isAbandoned = Int.random(in: 0..<4, using: &random) == 0
            for change in isAbandoned ? changes.prefix(.random(in: 0..<changes.count, using: &random)) : changes[...] {
                #expect(active(in: log.state) == committed, "an upload has no effect before its last entry")
                #expect(log.apply(change).refusal == nil)
            }
            #expect(active(in: log.state) == (isAbandoned ? committed : groups(serials)))
            #expect(try log.reloaded() == log.state)
            everListed.formUnion(serials)
            if !isAbandoned, let list = log.state.revocationList(ofAuthority: Self.authority) {
                #expect(everListed.filter(log.state.serials(of: list).contains) == serials)
            }
        }
        #expect(revisionCount > 0)
        log.apply(RemoveAuthority(fingerprint: Self.authority))
        #expect(try log.reloaded().revokedSerials.isEmpty)
    }

    @Test("one new serial number takes little of the log, even if the CRL needs several revisions")
    func oneAddition() throws {
        var log = log()
        let count = RevocationListParts.copiedPerEntry + 10
        #expect(try upload([numbers(1...count, length: 3)], to: &log) > 3 * count)
        #expect(try upload([numbers(0...count, length: 3)], to: &log) < 2_048)
    }

    @Test("one new serial number changes a few small rows")
    func amendment() throws {
        var log = log()
        try upload([numbers(1...10_000, length: 20)], to: &log)
        let rows = try begin([numbers(0...10_000, length: 20)], in: &log).flatMap { log.apply($0).changes }
        #expect(rows.count < 8 && rows.compactMap(\.value).joined().count < 1_024)
        #expect(active(in: log.state) == [numbers(0...10_000, length: 20)])
    }

    @Test("a CRL is rewritten when its amendments are too many or too large", .slow, arguments: [false, true])
    func compaction(isLarge: Bool) throws {
        var log = log()
        let step = isLarge ? 4_900 : 1
        let first = isLarge ? 100 : 1
        let fitting = isLarge ? RevocationListParts.amendmentBytesMax / (20 * step) : RevocationListParts.amendmentsMax
        for round in 0...fitting + 1 {
            try upload([numbers(0..<first + round * step, length: isLarge ? 20 : 3)], to: &log)
            #expect(log.rows[RevokedSerialsAmendment.collection]?.count ?? 0 == (round > fitting ? 0 : round))
        }
    }

    @Test("an amendment of another base, with another result or out of order is rejected")
    func invalidAmendments() throws {
        var log = log()
        try upload([numbers(1...100, length: 3)], to: &log)
        let valid = try #require(try begin([numbers(0...100, length: 3)], in: &log).first as? CommitRevocationList)
        var invalid = [CommitRevocationList](repeating: valid, count: 7)
        invalid[0].base = valid.id
        invalid[1].toggled[0].bytes = [0, 0, 1]
        invalid[2].toggled[0].bytes = [1, 0, 2, 1, 0, 1, 0, 0, 1]
        invalid[3].toggled[0].bytes = [0, 0]
        invalid[4].toggled[0].length = 0
        invalid[5].base = nil
        invalid[6].retainedFor = "office"
        for change in invalid { #expect(log.apply(change).refusal == .invalid) }
        #expect(active(in: log.state) == [numbers(1...100, length: 3)])
        #expect(log.apply(valid).refusal == nil)
    }

    @Test("a difference that exceeds one log entry is divided")
    func largeDifference() throws {
        var log = log()
        let whole = try upload([numbers(0..<24_000, length: 20)], to: &log)
        let difference = try upload([numbers((0..<27_000).filter { $0 % 8 != 0 }, length: 20)], to: &log)
        #expect(difference > StateLimits.revokedSerialsBytesMax && difference < whole / 3)
    }

    @Test("a revision of another base, beyond the base or out of order is rejected")
    func invalidRevisions() throws {
        var log = log()
        // After the last amendment that fits, the next change is a revision.
        for last in 100...100 + RevocationListParts.amendmentsMax {
            try upload([numbers(1...900 + last, length: 3)], to: &log)
        }
        let valid = try #require(try begin([numbers(0...1_000, length: 3)], in: &log).first as? ReviseRevokedSerials)
        var invalid = [ReviseRevokedSerials](repeating: valid, count: 5)
        invalid[0].base = valid.list
        invalid[1].count += 1
        invalid[2].toggled = [0, 0, 2, 0, 0, 1]
        invalid[3].toggled = [0, 0]
        invalid[4].length = 0
        for change in invalid { #expect(log.apply(change).refusal == .invalid) }
        #expect(log.apply(valid).refusal == nil)
        #expect(log.apply(valid).refusal == .invalid, "a repetition does not ascend")
    }
}
