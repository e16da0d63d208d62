import HashTreeCollections
import Notation
import Raft
import Testing

@testable import TrustStore

@Suite("Indexes give the same results as a scan of the table")
struct TableIndexTests {
    @Test("tokens are listed by creation, name and expiry while they are added, replaced and removed")
    func tokens() {
        var random = SplitMix64(seed: 1)
        var state = TrustState()
        for _ in 0..<1_500 {
            let id: String = "t\(Int.random(in: 0..<400, using: &random))"
            var record = NamedTokenRecord(token: Fixtures.named(id), createdAt: .random(in: 0..<50, using: &random))
            record.token.name = "t\(Int.random(in: 0..<9, using: &random))"
            record.token.expiresAt = .random(in: 0..<50, using: &random)
            state.namedTokens.set(Int.random(in: 0..<4, using: &random) == 0 ? nil : record, for: id)
        }
        let sorted: [NamedTokenRecord] = state.namedTokens.values.sorted {
            ($0.createdAt, $0.id) < ($1.createdAt, $1.id)
        }
        var paged: [NamedTokenRecord] = []
        for _ in sorted.indices { paged += state.tokensByCreation(after: paged.last).prefix(7) }
        #expect(paged == sorted && sorted.count > 200)
        for text in ["t0", "t3", "t8", "t77", "t399", "none"] {
            let expected: [NamedTokenRecord] = sorted.filter { $0.name == text || $0.id == text }
            #expect(Array(state.tokens(withNameOrID: text)) == expected)
            #expect(Array(state.tokens(withNameOrID: text, after: expected.first)) == Array(expected.dropFirst()))
        }
        let byExpiry: [NamedTokenRecord] = sorted.sorted { ($0.expiresAt, $0.id) < ($1.expiresAt, $1.id) }
        #expect(Array(state.tokensByExpiry(from: 21)) == byExpiry.filter { $0.expiresAt > 20 })
        #expect(Array(state.namedTokens.records(.expiry, in: .min...19)) == byExpiry.filter { $0.expiresAt < 20 })
    }

    @Test("obsolete tokens are those that have expired or whose role is gone")
    func obsoleteTokens() {
        var log = Log.founded()
        for id in ["r1", "r3"] {
            log.apply(PutRole(name: id, newID: id, limits: RoleLimits(allow: [.revoke], subjects: ["shop/*"])))
        }
        var state: TrustState = log.state
        #expect(state.roles.count == 2)
        var expected: Set<String> = []
        for number in 0..<200 {
            var record = NamedTokenRecord(token: Fixtures.named("t\(number)"))
            record.token.expiresAt = Int64(number)
            record.roleID = number % 5 == 0 ? nil : "r\(number % 5)"
            record.put(into: &state)
            if number <= 20 || number % 5 == 2 || number % 5 == 4 { expected.insert(record.id) }
        }
        #expect(RoleQuota.obsoleteTokens(in: state, at: 20, countMax: .max) == expected)
    }

    @Test("a renamed certificate is found only by its new name, also after a restart")
    func certificates() throws {
        var log = Log.founded()
        for digit in ["c", "a", "b"] { log.apply(Fixtures.certificate(digit, name: "ci")) }
        log.apply(ChangeCertificate(fingerprint: Fixtures.fingerprint("b"), name: "caf\u{E9}"))
        for state in [log.state, try log.reloaded()] {
            #expect(state.certificates(named: "ci").map(\.fingerprint) == ["a", "c"].map(Fixtures.fingerprint))
            #expect(state.certificates(named: "cafe\u{301}").map(\.fingerprint) == [Fixtures.fingerprint("b")])
            #expect(
                state.certificatesByFingerprint(from: "b").map(\.fingerprint) == ["b", "c"].map(Fixtures.fingerprint))
        }
    }

    @Test("below feature level 3, a logout removes exactly the ended sessions, in the order of their keys")
    func endedSessions() {
        var log = Log.founded(level: 2)
        let issuer: String = Fixtures.issuer().name
        log.apply(Fixtures.issuer())
        for session in ["b", "a", "c"] {
            log.apply(Revoke(.session(session, issuer: issuer), reason: nil), after: 1_000)
        }
        let last = log.apply(
            Revoke(.session("d", issuer: issuer), reason: nil), after: Revoke.sessionSecondsMax * 1_000)
        let removed: [String] = last.changes.filter { $0.collection == .broadRevocations && $0.value == nil }.map(\.key)
        #expect(removed == ["a", "b"].map { RevocationTarget.name(ofSession: $0, issuer: issuer) })
    }

    @Test("revoked tokens are listed in both directions after removals, replacements and loading")
    func revokedTokens() {
        var random = SplitMix64(seed: 2)
        var table = RevocationTable()
        var loader = RevocationTableLoader()
        var records: [RevocationRecord] = (0..<2 * RecentRevocations.countMax + 300).map { number in
            let bytes: [UInt8] = (0..<16).map { _ in UInt8.random(in: 0...255, using: &random) }
            return RevocationRecord(
                tokenID: number % 9 == 0 ? "other \(number)" : Base64URL.encode(bytes), createdBy: "alice",
                index: LogIndex(UInt64(UInt32.max) - 20 + UInt64(number / 100)), ordinal: UInt16(number % 100))
        }
        for record in records.prefix(3_000) { table.insert(record) }
        for number in stride(from: 0, to: 3_000, by: 7) {
            // An expiry of -1 does not fit the compact form.
            records[number].expiresAt = number % 2 == 0 ? 5 : -1
            table.insert(records[number])
        }
        for record in records[500..<900] { table.remove(record.tokenID) }
        for record in records.dropFirst(3_000) { table.insert(record) }
        records.removeSubrange(500..<900)
        for record in records.shuffled(using: &random) { loader.insert(record) }
        for table in [table, loader.finish()] {
            #expect(Array(table.records(past: nil, newestFirst: false)) == records)
            #expect(Array(table.records(past: nil, newestFirst: true)) == records.reversed())
            for edge in [0, 499, 500, 2_599, 2_600, records.count - 1] {
                let place: RevocationPlace = records[edge].place
                #expect(
                    Array(table.records(past: place, newestFirst: false).prefix(80))
                        == Array(records[(edge + 1)...].prefix(80)))
                #expect(
                    Array(table.records(past: place, newestFirst: true).prefix(80))
                        == records[..<edge].suffix(80).reversed())
            }
        }
    }

    @Test("a position finds its revocation in a part that has more lists than the position has bits for")
    func largePart() {
        var random = SplitMix64(seed: 3)
        let elements: [CompactRevocations.Element] = (0..<70_000).compactMap { number in
            let high: UInt64 = random.next()
            let digits: String = "1\(high % 10_000_000_000 + 10_000_000_000)\(100_000_000 + number)A"
            let entry = CompactRevocation(createdAt: 1, expiresAt: nil, cause: 0, index: UInt64(number), ordinal: 0)
            return CompactTokenID(digits).map { ($0, entry) }
        }
        let part = CompactRevocations(elements, hashes: elements.map { RevocationKey.hash($0.key) })
        #expect(part.count == 70_000 && MemoryLayout<CompactPosition>.stride == 12)
        for (id, entry) in elements.prefix(100) {
            #expect(part.elements(at: CompactPosition(entry, hash: RevocationKey.hash(id))).map(\.key) == [id])
        }
    }
}
