import Crypto
import JOSE
import Notation
import Raft
import Testing

@testable import Cluster
@testable import MemberCore
@testable import TrustStore

@Suite("What a verifier needs to follow a successor")
struct FollowingTests {
    private static let year: Int64 = 366 * 86_400

    private func history(_ texts: String...) throws -> RebuildHistory { try #require(RebuildHistory(texts: texts)) }

    @Test("two logs are equal up to the first rebuild that only one of them has")
    func commonIndex() throws {
        let first = try history("100.12")
        #expect(first.commonIndex(with: first) == nil)
        #expect(first.commonIndex(with: RebuildHistory()) == LogIndex(10))
        #expect(try first.commonIndex(with: history("200.32")) == LogIndex(10))
        #expect(try first.commonIndex(with: history("200.7")) == LogIndex(5))
        #expect(try first.commonIndex(with: history("100.12", "200.32")) == LogIndex(30))
        #expect(try history("100.12", "\(Self.year).32").commonIndex(with: history("\(Self.year).32")) == nil)
        #expect(try history("200.7").isLater(than: first) && !first.isLater(than: first))
        let long = RebuildHistory(texts: (1...RebuildHistory.countMax + 1).map { "\($0).\($0)" })
        #expect(long?.texts.count == RebuildHistory.countMax && long?.texts.first == "2.2")
    }

    @Test("a cluster descends from another only if it has all of its rebuilds and one more")
    func descent() throws {
        let first = try history("100.12")
        #expect(try first.descends(from: RebuildHistory()) && history("100.12", "200.32").descends(from: first))
        #expect(!first.descends(from: first) && !RebuildHistory().descends(from: first))
        #expect(try !history("200.12").descends(from: first))
    }

    @Test("a kept export is reported unless a restore has read all of its changes")
    func reviewedExports() throws {
        // The cluster was never rebuilt, and the export continues after a rebuild at index 12.
        let export = VerifierFile.Export(
            name: "v.audit", history: try history("100.12"), lastChangeIndex: LogIndex(30), keptAt: 0)
        func isReported(afterReading histories: [String: UInt64]) -> Bool {
            var state = TrustState()
            for (history, last) in histories {
                ReviewedHistoryRecord(history: history, readThrough: LogIndex(last)).put(into: &state)
            }
            return export.hasUnreviewedChanges(for: state)
        }
        #expect(isReported(afterReading: [:]) && isReported(afterReading: ["200.12": 99, "original": 99]))
        #expect(isReported(afterReading: ["100.12": 29]))
        #expect(!isReported(afterReading: ["200.12": 99, "100.12": 30]))
    }

    @Test("an earlier key counts only if an unbroken chain of signatures leads to the current key")
    func predecessors() throws {
        let keys = try (0..<4).map { _ in try PrivateKey.generate(.p256) }
        func link(_ old: Int, _ new: Int) throws -> Predecessor {
            try Predecessor(MemberID(high: 1, low: UInt64(old)), key: keys[old], endorsing: keys[new].publicKey)
        }
        let chain = [try link(1, 2), try link(0, 1)]
        #expect(Predecessor.verified(chain, of: keys[2].publicKey.spki) == chain)
        #expect(Predecessor.verified(chain, of: keys[3].publicKey.spki) == [])
        let stolen = [try link(2, 3), chain[1]]
        #expect(Predecessor.verified(stolen, of: keys[3].publicKey.spki) == [stolen[0]])
        #expect(Predecessor(text: chain[0].text) == chain[0])
    }

    @Test("an edit is harmless only if the verifier saw that itself")
    func harmlessEdits() {
        let proposal = TrustStore.Proposal(
            requestID: .random(), proposedAfter: .zero, actor: .system, change: SuspendSubject("a", reason: nil))
        var edits = HarmlessEdits()
        func note(_ index: UInt64, isHarmless: Bool = true) {
            let applied = AppliedCommand(
                index: LogIndex(index), command: Command(proposal, stampedAtMilliseconds: 0),
                outcome: .done(CommandResult(id: "", index: LogIndex(index))), isHarmlessEdit: isHarmless)
            edits.note(AppliedChanges(first: LogIndex(index), through: LogIndex(index), commands: [applied]))
        }
        for index: UInt64 in [1, 2, 3, 4, 6] { note(index, isHarmless: index != 3) }
        #expect(edits.ranges == [1...2, 4...4, 6...6])
        for number in 0..<UInt64(HarmlessEdits.rangesMax) { note(10 + 2 * number) }
        #expect(edits.ranges.count == HarmlessEdits.rangesMax && !edits.contains(LogIndex(6)))
    }

    /// A log that lacks the entries up to `base`. A read returns at most 300 records.
    private func scan(base: UInt64 = 0, revocations: Set<UInt64> = [], checked: ClosedRange<UInt64>? = nil)
        -> RemovalScan
    {
        let proposal = TrustStore.Proposal(
            requestID: .random(), proposedAfter: .zero, actor: Actor(id: "ops", method: "token", address: nil),
            change: Revoke(.everything(before: 1), reason: "test"))
        let payload = Command(proposal, stampedAtMilliseconds: 0).encode()
        let indexes = checked.map { LogIndex($0.lowerBound)...LogIndex($0.upperBound) }
        return RemovalScan(harmlessEdits: HarmlessEdits(), checked: indexes) { after, last in
            let start = max(after.rawValue, base)
            guard start < last.rawValue else { return nil }
            let records = (start + 1...last.rawValue).prefix(300).map { index in
                let kind: EntryKind = revocations.contains(index) ? .command : .configuration
                return AuditRecord(
                    entry: Entry(index: LogIndex(index), term: Term(1), kind: kind, payload: payload), chain: [])
            }
            return AuditRun(base: LogPosition(term: Term(1), index: LogIndex(start)), baseChain: [], records: records)
        }
    }

    @Test("a missing entry counts as a revocation, unless the verifier checked it before")
    func removalScan() async throws {
        func last(_ scan: RemovalScan, after floor: UInt64 = 10) async throws -> UInt64? {
            try await scan.lastRemoval(after: LogIndex(floor), through: LogIndex(2_500))?.rawValue
        }
        #expect(try await last(scan(revocations: [10])) == nil)
        for index: UInt64 in [11, 500, 501, 1_500, 2_500] {
            #expect(try await last(scan(revocations: [11, index])) == index)
        }
        #expect(try await last(scan(base: 40)) == 40)
        #expect(try await last(scan(base: 2_500)) == 2_500)
        #expect(try await last(scan(base: 40, checked: 11...40)) == nil)
        #expect(try await last(scan(base: 40, checked: 12...40)) == 11)
        #expect(try await last(scan(base: 40, checked: 11...39)) == 40)
        #expect(try await last(scan(base: 40, revocations: [41], checked: 11...40)) == 41)

        let end = LogIndex(RemovalScan.rememberedEntriesMax + 5)
        #expect(try await scan().harmlessEntries(through: end) == LogIndex(6)...end)
        #expect(try await scan(revocations: [7]).harmlessEntries(through: end) == LogIndex(8)...end)
        #expect(try await scan(revocations: [7]).harmlessEntries(through: LogIndex(7)) == nil)
    }

    @Test("a damaged file is read in part, and what is read is written unchanged", arguments: UInt64(1)...4)
    func file(seed: UInt64) throws {
        var random = SplitMix64(seed: seed)
        let id = MemberID(high: 1, low: 2)
        var file = VerifierFile()
        file.remember(["a:1", "b:2"])
        file.membership = .init(id: id, history: try history("5.9"), testCopyID: "c", harmlessEdits: [3...4])
        file.predecessors = [try #require(Predecessor(text: "\(id).AQID.BAUG"))]
        file.exports = [.init(name: "v.audit", history: try history("1.4"), lastChangeIndex: LogIndex(7), keptAt: 8)]
        file.checkedEntries = .init(indexes: LogIndex(2)...LogIndex(6), lastChain: [1, 2, 3])
        #expect(VerifierFile(json: file.json) == file)
        for _ in 0..<500 {
            var bytes = file.json.encoded()
            bytes[Int.random(in: bytes.indices, using: &random)] = UInt8.random(in: 0x20...0x7E, using: &random)
            guard let read = (try? JSON(parsing: bytes)).map(VerifierFile.init) else { continue }
            #expect(VerifierFile(json: read.json) == read && !read.exports.contains { $0.name.contains("/") })
        }
        file.remember((1...VerifierFile.addressesMax).map { "c:\($0)" })
        #expect(file.addresses.count == VerifierFile.addressesMax && !file.addresses.contains("a:1"))
    }
}
