import JOSE
import Notation
import Raft
import TestTraits
import Testing

@testable import TrustStore

@Suite("The packed table of stored tokens")
struct TokenTableTests {
    private func record(_ id: String, _ random: inout SplitMix64) -> NamedTokenRecord {
        func pick<Value>(_ values: [Value]) -> Value { values[Int.random(in: values.indices, using: &random)] }
        func hash() -> APIKeyHash { APIKeyHash(InlineArray { _ in UInt8.random(in: 0...255, using: &random) }) }
        func day() -> UTCDay? { pick([nil, UTCDay(containing: 0), UTCDay(containing: 1 << 30)]) }
        func hold() -> Hold {
            Hold(
                createdAt: pick([0, 3]), createdBy: pick(["", "a"]), roleID: pick([nil, "r"]), reason: pick([nil, "r"]))
        }
        let texts = ["a", "a", "a", "a", "b", "customer/0123456789", "Zo\u{EB}", "Zoe\u{308}"]
        var record = NamedTokenRecord(
            createdAt: pick([0, 5, 1 << 33]), createdBy: pick(texts), roleID: pick([nil, "r"]))
        record.token = RecordToken(
            id: id, name: pick(texts), subject: pick(texts), scopes: pick([[], ["x", "y"]]), keyID: "",
            issuedAt: pick([0, 7]), expiresAt: pick([9, StoredAPIKey.neverExpiresAt]))
        record.token.audiences = pick([nil, [], ["a"], ["a"]])
        record.lastUsedOn = day()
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
        key.awaitsCurrentSecret = pick([true, false, false, false])
        key.isComplete = pick([true, false, false, false])
        key.holds = pick([[], [], [], [hold()]])
        key.previousSecrets = pick([
            [], [], [],
            [.init(hash: hash(), expiresAt: pick([8, 9]), lastFour: pick([nil, "wxyz"]), lastUsedOn: day())],
        ])
        record.token.apiKey = key
        return record
    }

    /// Adds the value of every stored property, at any depth, under the property's path.
    private func collect(_ value: Any, at path: String, into values: inout [String: Set<String>]) {
        if let hash = value as? APIKeyHash {
            values[path, default: []].insert(hash.tokenID)
            return
        }
        let mirror = Mirror(reflecting: value)
        switch mirror.displayStyle {
        case .optional, .collection:
            values[path, default: []].insert("\(mirror.children.count) elements")
            for child in mirror.children { collect(child.value, at: path, into: &values) }
        case .struct where !mirror.children.isEmpty:
            for child in mirror.children { collect(child.value, at: "\(path).\(child.label ?? "")", into: &values) }
        default:
            values[path, default: []].insert("\(value)")
        }
    }

    /// The other tests notice a field that the table loses only if that field varies.
    @Test("the generated records vary every field, including nested ones")
    func generatorVariesEveryField() {
        var random = SplitMix64(seed: 3)
        var values: [String: Set<String>] = [:]
        for number in 0..<1_000 { collect(record("t\(number)", &random), at: "record", into: &values) }
        #expect(values.keys.contains("record.token.apiKey.previousSecrets.lastFour"))
        let constant = values.filter { $0.value.count < 2 }.keys.sorted()
        #expect(constant == [], "vary these fields in `record`, and add them to TokenProfile")
    }

    @Test("it returns every field of a record, although records share their profiles")
    func everyField() {
        var random = SplitMix64(seed: 4)
        var table = TokenTable()
        let records = (0..<5_000).map { record("t\($0)", &random) }
        for record in records { table.set(record, for: record.id) }
        #expect(records.first { table[$0.id] != $0 } == nil)
    }

    @Test(
        "it returns the same bytes as a dictionary, keeps copies apart, and has the same indexes after loading", .slow)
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

    @Test("the fast reader of rows agrees with the JSON reader, also on damaged rows", .slow)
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
