import JOSE
import Notation
import Raft
import TestTraits
import Testing
import TrustStore

@testable import Storage

@Suite("Revocations and request outcomes stored in bundles")
struct BundleTableTests {
    private let scratch = Scratch()
    private var path: String { scratch.file("state.db") }
    private var cluster: String { Samples.identity.clusterID }

    private static func id(_ number: Int) -> String { "token-0000000000-\(1_000 + number)A" }

    private static func revoking(_ numbers: some Sequence<Int>, until end: Int64? = nil) -> RevokeTokens {
        RevokeTokens(numbers.map { RevokeTokens.Token(id: id($0), expiresAt: end) }, reason: "leak")
    }

    /// Ten revocations from before feature level 2, and three bundles of later ones. The later ones are made singly at
    /// first, and then many per entry.
    private static let usual = {
        var history = History()
        history.apply(revoking(0..<10))
        history.apply(RaiseFeatureLevel(2))
        for number in 10..<10 + RowBundle.fullRows + 5 { history.apply(revoking([number])) }
        history.apply(revoking(200..<500))
        history.apply(revoking(500..<510))
        return history
    }()

    /// Revokes tokens, extends revocations and removes them in random order, before and after feature level 2. Old
    /// request outcomes drop out of their retention window.
    private static func eventful(seed: UInt64) -> History {
        var history = History()
        var random = SplitMix64(seed: seed)
        func numbers(_ countMax: Int) -> [Int] {
            let first = Int.random(in: 0..<900, using: &random)
            return (0..<Int.random(in: 1...countMax, using: &random)).map { first + $0 - $0 % 7 / 6 * 3 }
        }
        for step in 0..<400 {
            if step == 30 { history.apply(RaiseFeatureLevel(2)) }
            history.seconds += 10
            let end = history.seconds + Int64.random(in: 0..<300, using: &random)
            switch Int.random(in: 0..<20, using: &random) {
            case 0: history.apply(revoking(numbers(300), until: end))
            case 1...3: history.apply(ForgetRevocations(tokenIDs: numbers(400).map(id)))
            default: history.apply(revoking(numbers(3), until: end), skipping: 450)
            }
        }
        return history
    }

    private func create(_ history: History, batch: Int = .max, at path: String? = nil) throws -> StateStore {
        let store = try StateStore.create(path: path ?? self.path, clusterID: cluster)
        try history.write(to: store, batch: batch)
        return store
    }

    private func rows(_ sql: String, at path: String? = nil) throws -> [[SQLValue]] {
        try SQLiteFile.reading(path: path ?? self.path) { try $0.rows(sql).map(\.values) }
    }

    private func count(_ table: String) throws -> SQLValue? { try rows("SELECT count(*) FROM \(table)").first?.first }

    private func edit(_ sql: String) throws { try Database(path: path, isReadOnly: false).executeScript(sql) }

    private func isLoaded(as history: History, from store: StateStore) throws -> Bool {
        try store.loadState() == history.state
    }

    @Test("below feature level 2, the file keeps the format that the released version reads")
    func firstLevel() throws {
        var history = History()
        history.apply(Self.revoking(0..<10))
        try create(history).close()
        #expect(try rows("SELECT value FROM store WHERE name = 'format'") == [[.string("4")]])
        #expect(try count("revoked_tokens") == .integer(10))
    }

    @Test("at feature level 2, the file has a new format number, and existing rows stay in their table")
    func secondLevel() throws {
        try create(Self.usual).close()
        #expect(try rows("SELECT value FROM store WHERE name = 'format'") == [[.string("5")]])
        #expect(try count("revoked_tokens") == .integer(10))
        #expect(try count("revoked_tokens_bundles") == .integer(3))
        let isSame = try StateStore.load(path: path, clusterID: cluster).1 == Self.usual.state
        #expect(isSame)
    }

    @Test(
        "any history loads back to the same state, and yields the same bundles for any batch size", .slow,
        arguments: 0..<UInt64(3))
    func anyOrder(seed: UInt64) throws {
        let history = Self.eventful(seed: seed)
        var files: [[[SQLValue]]] = []
        for batch in [3, 37, .max] {
            let path = scratch.file("state-\(batch).db")
            let store = try create(history, batch: batch, at: path)
            #expect(try isLoaded(as: history, from: store), "\(batch)")
            try store.close()
            files.append(
                try rows("SELECT * FROM revoked_tokens_bundles UNION ALL SELECT * FROM requests_bundles", at: path))
        }
        let areSame = files.allSatisfy { $0 == files[0] }
        #expect(areSame && files[0].count > 3)
    }

    @Test("when the last bundle is deleted, new rows are added to the current contents of the previous one")
    func lastGoes() throws {
        var history = History()
        history.apply(RaiseFeatureLevel(2))
        for first in [0, 200] { history.apply(Self.revoking(first..<first + 200, until: History.startSeconds)) }
        history.seconds += 3_600
        history.apply(ForgetRevocations(tokenIDs: (0..<100).map(Self.id)))
        let store = try create(history)
        history.apply(ForgetRevocations(tokenIDs: ([100] + Array(200..<400)).map(Self.id)))
        history.apply(Self.revoking([500]))
        try history.write(to: store)
        #expect(try isLoaded(as: history, from: store))
    }

    @Test("an entry with the maximum number of tokens and the longest IDs and reason loads back")
    func largest() throws {
        var history = History()
        history.apply(RaiseFeatureLevel(2))
        let padding = String(repeating: "x", count: StateLimits.tokenIDBytesMax - Self.id(0).count)
        let tokens = (0..<RevokeTokens.countMax).map { RevokeTokens.Token(id: Self.id($0) + padding, expiresAt: nil) }
        history.apply(RevokeTokens(tokens, reason: String(repeating: "\"", count: StateLimits.textBytesMax)))
        try #require(history.state.revokedTokens.count == tokens.count)
        #expect(try isLoaded(as: history, from: create(history)))
    }

    @Test("a bundle is deleted with its last row")
    func emptied() throws {
        var history = History()
        history.apply(RaiseFeatureLevel(2))
        for first in [0, 200, 400] { history.apply(Self.revoking(first..<first + 200, until: History.startSeconds)) }
        history.seconds += 3_600
        history.apply(ForgetRevocations(tokenIDs: (0..<600).reversed().map(Self.id)), skipping: 70_000)
        try create(history, batch: 1).close()
        #expect(try count("revoked_tokens_bundles") == .integer(0))
        #expect(try count("requests_bundles") == .integer(1))
    }

    @Test(
        "the outcomes in an index range are found across feature levels and inside a bundle",
        arguments: [1...9, 100...135])
    func outcomes(range: ClosedRange<Int>) throws {
        let entries = Self.usual.entries[range].map { ($0.index, $0.outcome.encodedJSON.encoded()) }
        let indexes = Self.usual.entries[range.lowerBound].index...Self.usual.entries[range.upperBound].index
        #expect(try create(Self.usual).outcomes(in: indexes) == Dictionary(uniqueKeysWithValues: entries))
    }

    @Test("a backup counts bundled rows and reports the format")
    func backup() throws {
        let store = try create(Self.usual)
        let copy = try SnapshotFiles(directory: scratch.file("snapshots"), statePath: path, clusterID: cluster)
            .makeBackup()
        #expect(
            copy.rowCounts.first { $0.collection == "revoked_tokens" }?.count == Self.usual.state.revokedTokens.count)
        #expect(copy.format == 5)
        try store.close()
    }

    private static let damages = [
        "UPDATE revoked_tokens_bundles SET rows = CAST(replace(rows, '-1', '-2') AS BLOB)",
        "UPDATE revoked_tokens_bundles SET first = first - 1",
    ]

    @Test(
        "corruption is an error at startup and in a scrub, and never makes a revoked token valid",
        arguments: damages + ["ALTER TABLE revoked_tokens_bundles RENAME TO revoked_tokens_bundler"])
    func damaged(sql: String) throws {
        try create(Self.usual).close()
        try edit(sql)
        #expect(throws: StorageError.self) { try StateStore.load(path: path, clusterID: cluster) }
        #expect(throws: StorageError.self) { try StateStore.scrub(path: path) }
    }

    @Test("a bit flip that lowers the format number hides no bundle")
    func formatFlipped() throws {
        try create(Self.usual).close()
        try edit("UPDATE store SET value = '4' WHERE name = 'format'")
        #expect(try isLoaded(as: Self.usual, from: StateStore.open(path: path, clusterID: cluster)))
    }

    @Test("writes continue next to a corrupt bundle, and do not give it a new checksum", arguments: damages)
    func damageStays(sql: String) throws {
        var history = History()
        history.apply(RaiseFeatureLevel(2))
        history.apply(Self.revoking(0..<5, until: History.startSeconds))
        try create(history).close()
        try edit(sql)
        history.apply(Self.revoking(4..<8))
        let store = try StateStore.open(path: path, clusterID: cluster)
        try history.write(to: store)
        #expect(throws: StateSchema.damagedRow(of: .revokedTokens, file: path)) { try store.loadState() }
    }

    @Test("a full disk at the first bundle changes nothing, and the same call succeeds once there is space")
    func diskFull() throws {
        // Reopen the store so that nothing is read from the WAL, where the fault returns zeros.
        try create(History()).close()
        let store = try StateStore.open(path: path, clusterID: cluster)
        let fault = try #require(DescriptorFault(DescriptorFault.full, under: path + "-wal"))
        #expect(throws: StorageError.diskFull(file: path)) { try Self.usual.write(to: store) }
        fault.heal()
        #expect(try isLoaded(as: History(), from: store))
        try Self.usual.write(to: store)
        #expect(try isLoaded(as: Self.usual, from: store))
    }

    @Test("a state file with a newer format is rejected")
    func laterFormat() throws {
        try create(Self.usual).close()
        try edit("UPDATE store SET value = '6' WHERE name = 'format'")
        #expect(throws: StorageError.unsupportedVersion(file: path, found: "6", supported: 5)) {
            try StateStore.open(path: path, clusterID: cluster)
        }
    }
}
