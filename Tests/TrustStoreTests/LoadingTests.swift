import JOSE
import Notation
import Raft
import TestTraits
import Testing
@testable import TrustStore

@Suite("Loading stored rows")
struct LoadingTests {
    typealias Row = (collection: String, key: String, value: [UInt8])

    /// Rows of every collection.
    static let rows: [Row] = {
        var log = Log.founded(level: 1)
        log.apply(Fixtures.joinToken())
        log.apply(Fixtures.join("t1", Fixtures.recordedMember(2)))
        log.remove(2)
        log.apply(Fixtures.joinToken("t3", for: "m3"))
        log.apply(Fixtures.named("j1"))
        log.apply(Revoke(.subject("bob", before: nil), reason: nil))
        log.apply(Fixtures.certificate())
        log.apply(Fixtures.addToken())
        log.apply(RevokeToken(tokenID: "j2", expiresAt: nil, reason: nil))
        log.apply(Fixtures.imported("i1"))
        log.apply(Fixtures.client(1))
        log.apply(Fixtures.authority())
        log.apply(Fixtures.issued("f"))
        log.apply(Fixtures.clusterList(1))
        let begun = log.apply(BeginRevocationList(authority: Fixtures.fingerprint("a"), contents: Fixtures.list("1")))
        log.apply(Fixtures.serials(begun.result?.id ?? "", [[1], [2]]))
        let stored = log.rows.flatMap { collection, rows in rows.map { (collection: collection.rawValue, key: $0.key, value: $0.value) } }
        let others = Registry.things.flatMap(\.rows).filter { log.rows[$0.collection] == nil }.map { type in
            let record: any TrustStore.Row = type.sample
            return (collection: type.collection.rawValue, key: record.rowKey, value: record.json.encoded())
        }
        return stored + others
    }()

    @Test("no rows are the empty state; rows without the meta row are none")
    func empty() throws {
        #expect(try TrustState.load([] as [Row]) == TrustState())
        let rows = Self.rows.filter { $0.collection != "meta" }
        #expect(throws: StateLoadError.missingMeta) { try TrustState.load(rows) }
    }

    @Test("a collection of a later binary is named, not skipped")
    func unknownCollection() {
        let rows = Self.rows + [(collection: "future_things", key: "x", value: Array("{}".utf8))]
        #expect(throws: StateLoadError.unknownCollection("future_things")) { try TrustState.load(rows) }
    }

    @Test("a member that this binary does not know stops the load", arguments: StateCollection.allCases)
    func unknownField(collection: StateCollection) throws {
        let position = try #require(Self.rows.firstIndex { $0.collection == collection.rawValue })
        var rows = Self.rows
        rows[position].value = Array("{\"later\":1,".utf8) + rows[position].value.dropFirst()
        let error = try #require(throws: StateLoadError.self) { try TrustState.load(rows) }
        guard case .malformed(collection, _, _) = error else {
            Issue.record("\(error)")
            return
        }
    }

    @Test("a named token of an early version, which does not say what it is bound to, is read, and written as it was")
    func earlyNamedToken() throws {
        let row = try #require(Self.rows.first { $0.collection == StateCollection.namedTokens.rawValue })
        let text = String(decoding: row.value, as: UTF8.self)
        #expect(!text.contains("certificate_fingerprint"))
        var bound = Fixtures.named("j9")
        bound.certificateFingerprint = Fixtures.fingerprint("a")
        var log = Log.founded(level: 1)
        log.apply(bound)
        let written = try #require(log.rows[.namedTokens]?["j9"])
        #expect(String(decoding: written, as: UTF8.self).contains(Fixtures.fingerprint("a")))
        bound.certificateFingerprint = "x"
        #expect(log.apply(bound).refusal == .invalid)
    }

    @Test("a row under another key than its own is refused", arguments: StateCollection.allCases)
    func misplaced(collection: StateCollection) throws {
        let position = try #require(Self.rows.firstIndex { $0.collection == collection.rawValue })
        var rows = Self.rows
        rows[position].key += "x"
        let key = rows[position].key
        #expect(throws: StateLoadError.misplaced(collection: collection, key: key)) { try TrustState.load(rows) }
    }

    @Test("serial numbers that are not whole stop the load: they would be looked up beyond their end")
    func brokenSerials() throws {
        let row = try #require(Self.rows.firstIndex { $0.collection == StateCollection.revokedSerials.rawValue })
        for length in [0, 3, 20] {
            var rows = Self.rows
            rows[row].value = Array(String(decoding: rows[row].value, as: UTF8.self).replacing("\"length\":1", with: "\"length\":\(length)").utf8)
            #expect(rows[row].value != Self.rows[row].value)
            #expect(throws: StateLoadError.self) { try TrustState.load(rows) }
        }
    }

    @Test("damaged rows give an error, never a trap", .slow, arguments: 0..<UInt64(30))
    func damaged(seed: UInt64) {
        var random = SplitMix64(seed: seed)
        for position in Self.rows.indices {
            var rows = Self.rows
            let byte = Int.random(in: rows[position].value.indices, using: &random)
            rows[position].value[byte] ^= 1 << UInt8.random(in: 0..<8, using: &random)
            _ = try? TrustState.load(rows)
        }
    }
}
