import JOSE
import Notation
import Raft
import Testing

@testable import TrustStore

@Suite("The packed table of stored tokens")
struct TokenTableTests {
    private func record(_ id: String, _ random: inout SplitMix64) -> NamedTokenRecord {
        func pick<Value>(_ values: [Value]) -> Value { values[Int.random(in: values.indices, using: &random)] }
        func hash() -> APIKeyHash { APIKeyHash(InlineArray { _ in UInt8.random(in: 0...255, using: &random) }) }
        let texts = ["a", "a", "a", "a", "b", "customer/0123456789", "Zo\u{EB}", "Zoe\u{308}"]
        var record = NamedTokenRecord(
            createdAt: pick([0, 5, 1 << 33]), createdBy: pick(texts), roleID: pick([nil, "r"]))
        record.token = RecordToken(
            id: id, name: pick(texts), subject: pick(texts), scopes: pick([[], ["x", "y"]]), keyID: "",
            issuedAt: pick([0, 7]), expiresAt: pick([9, StoredAPIKey.neverExpiresAt]))
        record.token.audiences = pick([nil, [], ["a"], ["a"]])
        record.lastUsedOn = pick([nil, UTCDay(containing: 0)])
        for letter in pick(["", "AB"]) {
            record.trace.add(
                .init(
                    principal: String(repeating: letter, count: 16), index: LogIndex(pick([0, 300])),
                    seconds: pick([1, 1 << 32])))
        }
        guard pick([true, true, true, false]) else {
            record.token.keyID = "k"
            record.statusIndex = pick([0, 200])
            record.token.originClaims = pick([nil, [1]])
            record.token.certificateFingerprint = pick([nil, "ab"])
            return record
        }
        var key = StoredAPIKey(
            hash: hash(), prefix: pick([nil, "crd"]), lastFour: pick([nil, "abcd"]), metadata: pick([nil, [1, 2]]))
        key.isSHA512 = pick([true, false])
        key.holds = pick([[], [], [], [Hold(reason: "r")]])
        key.previousSecrets = pick([
            [], [], [], [.init(hash: hash(), expiresAt: 8, lastFour: "wxyz", lastUsedOn: record.lastUsedOn)],
        ])
        record.token.apiKey = key
        return record
    }

    @Test("it returns the same bytes as a dictionary, keeps copies apart, and has the same indexes after loading")
    func model() throws {
        var random = SplitMix64(seed: 1)
        var table = TokenTable()
        var rows = [String: [UInt8]]()
        var copies: [(TokenTable, [String: [UInt8]])] = []
        for step in 1...24_000 {
            let id = "t\(Int.random(in: 0..<7_000, using: &random))"
            let new = Int.random(in: 0..<10, using: &random) < (step > 12_000 ? 9 : 1) ? nil : record(id, &random)
            table.set(new, for: id)
            rows[id] = new.map { RecordEncoder.encode($0) }
            if step.isMultiple(of: 12_000) { copies.append((table, rows)) }
        }
        for (table, rows) in copies {
            let loaded = try TrustState.load(
                LoadingTests.rows.filter { $0.collection == "meta" } + rows.map { ("named_tokens", $0, $1) }
            ).namedTokens
            #expect((loaded == table) as Bool && table.count == rows.count)
            for copy in [table, loaded] {
                #expect(rows.count { id, row in copy[id].map { RecordEncoder.encode($0) } != row } == 0)
            }
        }
    }

    @Test("the fast reader of rows agrees with the JSON reader, also on damaged rows")
    func rows() throws {
        var random = SplitMix64(seed: 2)
        var readCount = 0
        var id = "t"
        for _ in 0..<20_000 {
            id = "t\(readCount)"
            let original = record(id, &random)
            var bytes = RecordEncoder.encode(original)
            let shared = APIKeyRow(bytes.span, key: id.utf8.span)?.shared
            bytes[Int.random(in: bytes.indices, using: &random)] ^= UInt8.random(in: 0..<8, using: &random)
            guard let row = APIKeyRow(bytes.span, key: id.utf8.span), row.shared == shared else { continue }
            #expect(row.record(like: original) == (try NamedTokenRecord(json: JSON(trusting: bytes))))
            readCount += 1
        }
        #expect(readCount > 300)
    }
}
