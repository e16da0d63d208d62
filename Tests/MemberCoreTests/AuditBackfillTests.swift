import HashTreeCollections
import Notation
import Raft
import Testing

@testable import MemberCore
@testable import TrustStore

/// Member 3 lacks the entries 1 to 40, and member 1 leads.
@Suite("Copying earlier audit log entries")
struct AuditBackfillTests {
    private static let range = LogIndex(1)...LogIndex(40)
    private static let gaps = AuditGaps([range])
    static let page = AuditRun(
        base: LogPosition(term: Term(1), index: LogIndex(39)), baseChain: Fixtures.digest(1).chain,
        records: [
            AuditRecord(
                entry: Entry(index: LogIndex(40), term: Term(2), kind: .command, payload: [1, 2]),
                chain: Fixtures.digest(2).chain)
        ])

    private let context = Fixtures.context(of: 3, members: 4)
    private var backfill = AuditBackfill()
    private var effects = Effects()

    init() { backfill.handle(.gapsChanged(Self.gaps, wanted: Self.gaps), context, &effects) }

    private func reports(from peers: [Int] = [1, 2, 4]) -> ReportTable {
        let report = PeerReport(
            appliedIndex: LogIndex(100), commitIndex: LogIndex(100), term: Term(1), isLeader: false, ageMilliseconds: 0,
            wallClockMilliseconds: 0, version: "", featureLevel: 8, lineageCounter: 1, digest: nil)
        var table = ReportTable()
        for peer in peers {
            table.record(ReceivedReport(report: report, at: context.now, wallClock: 0), from: Fixtures.id(peer))
        }
        return table
    }

    private mutating func receive(_ message: AuditMessage, from peers: Int...) {
        effects = Effects()
        for peer in peers { backfill.received(message, from: Fixtures.id(peer), context, &effects) }
    }

    /// Returns the members that were asked for a page.
    private mutating func tick() -> [Int] {
        effects = Effects()
        backfill.tick(reports(), context, &effects)
        return (1...4).filter { effects.frames(to: $0).contains(.audit(.request(Self.range))) }
    }

    private var work: [AuditWork] { effects.list.compactMap { if case .audit(let work) = $0 { work } else { nil } } }

    @Test("one page at a time is requested from a member that has it, and preferably not from the leader")
    mutating func pacing() {
        receive(.gaps(.none), from: 1, 4)
        receive(.gaps(Self.gaps), from: 2)
        #expect(tick() == [4])
        #expect(tick() == [])
        receive(.page(Self.page), from: 2)
        #expect(work == [])
        receive(.page(Self.page), from: 4, 4)
        #expect(work == [.store(Self.page)])
        #expect(tick() == [])
        backfill.handle(.stored, context, &effects)
        context.diskPace = .slow
        #expect(tick() == [])
        context.diskPace = .normal
        #expect(tick() == [4])
    }

    @Test("another member is asked after a timeout, a refusal or a bad page")
    mutating func failover() {
        receive(.gaps(.none), from: 1, 2, 4)
        #expect(tick() == [2])
        context.setTime(AuditBackfill.responseTimeout)
        #expect(tick() + tick() == [4])
        receive(.page(Self.page), from: 4)
        backfill.handle(.notStored(reason: "mismatch"), context, &effects)
        #expect(tick() == [1])
        receive(.unavailable, from: 1)
        #expect(tick() == [])
        context.setTime(AuditBackfill.responseTimeout + AuditBackfill.delayAfterUnavailable)
        #expect(tick() == [1])
    }

    @Test("voters receive the gaps, and a verifier's gaps are ignored")
    mutating func participants() {
        receive(.gaps(.none), from: 1)
        _ = tick()
        #expect(effects.frames(to: 2) == [.audit(.gaps(Self.gaps))])
        #expect(VerifierFrame(.audit(.gaps(.none)), term: Term(1)) == .ignored)
    }

    @Test("a verifier may read only the entries since a recent rebuild")
    func verifierRange() {
        let verifier = Fixtures.id(4)
        var state = context.state
        state.members[verifier]?.isVerifier = true
        func mayRead(from first: UInt64) -> Bool {
            context.published(state, at: context.appliedIndex)
            var backfill = AuditBackfill()
            var effects = Effects()
            backfill.received(.request(LogIndex(first)...LogIndex(40)), from: verifier, context, &effects)
            return effects.frames(to: 4) != [.audit(.unavailable)]
        }
        #expect(!mayRead(from: 30))
        var previous = RemovedMemberRecord()
        previous.isLeftBehind = true
        previous.index = LogIndex(31)
        previous.removedAt = state.members[verifier]?.joinedAt ?? 0
        state.removedMembers[previous.id] = previous
        #expect(mayRead(from: 30) && !mayRead(from: 29))
        state.removedMembers[previous.id]?.removedAt -= 31 * 86_400
        #expect(!mayRead(from: 30))
    }

    @Test("a member reads only a limited number of pages at one time")
    mutating func readers() {
        receive(.request(Self.range), from: 1, 1, 2, 4)
        #expect(work == [1, 2].map { .read(Self.range, for: Fixtures.id($0)) })
        #expect(effects.frames(to: 4) == [.audit(.unavailable)])
        backfill.handle(.read(Self.page, for: Fixtures.id(2)), context, &effects)
        #expect(effects.frames(to: 2) == [.audit(.page(Self.page))])
        receive(.request(Self.range), from: 4)
        #expect(work.count == 1)
    }

    @Test("a removal loses the entries that no other online member is known to have")
    mutating func loss() {
        func loss(_ member: Int, online: [Int] = [1, 2, 4]) -> AuditLoss? {
            backfill.loss(byRemoving: Fixtures.id(member), reports(from: online), context)
        }
        #expect(loss(1) == AuditLoss(entries: Self.gaps, isCertain: false))
        receive(.gaps(AuditGaps(through: LogIndex(9))), from: 1)
        receive(.gaps(AuditGaps(through: LogIndex(30))), from: 2, 4)
        let oldest = AuditGaps([LogIndex(10)...LogIndex(30)])
        #expect(loss(1) == AuditLoss(entries: oldest, isCertain: true))
        #expect(loss(2) == nil)
        #expect(loss(1, online: [2, 4])?.isCertain == false)
        let lagging = backfill.loss(byRemoving: Fixtures.id(1), Fixtures.reports([1: 20, 2: 100, 4: 100]), context)
        #expect(lagging?.entries.ranges == [LogIndex(10)...LogIndex(20)])
        receive(.gaps(.none), from: 4)
        #expect(loss(1) == nil)
        #expect(loss(1, online: [1, 2]) == AuditLoss(entries: oldest, isCertain: false))
    }

    @Test("gaps behave like sets of indexes", arguments: UInt64(1)...50)
    func sets(seed: UInt64) {
        var random = SplitMix64(seed: seed)
        func ranges() -> [ClosedRange<LogIndex>] {
            (0..<random.below(6)).map { _ in
                let first = LogIndex(1).advanced(by: random.below(30))
                return first...first.advanced(by: random.below(6))
            }
        }
        func set(_ ranges: [ClosedRange<LogIndex>]) -> Set<UInt64> {
            Set(ranges.flatMap { $0.lowerBound.rawValue...$0.upperBound.rawValue })
        }
        let left = ranges()
        let right = ranges()
        #expect(set(AuditGaps(left).intersection(AuditGaps(right)).ranges) == set(left).intersection(set(right)))
        #expect(set(AuditGaps(left).subtracting(AuditGaps(right)).ranges) == set(left).subtracting(set(right)))
    }

    @Test("too many gaps are merged, and a page with too many entries is rejected")
    func limits() {
        let indexes = (1...AuditGaps.countMax + 1).map { LogIndex(UInt64(2 * $0)) }
        let gaps = AuditGaps(indexes.map { $0...$0 })
        #expect(gaps.ranges.count == AuditGaps.countMax)
        #expect(indexes.allSatisfy { gaps.range(containing: $0) != nil })

        let records = Array(repeating: Self.page.records[0], count: AuditMessage.pageEntriesMax + 1)
        let page = AuditRun(base: Self.page.base, baseChain: Self.page.baseChain, records: records)
        let body = FrameTests.encoded([.audit(.page(page))]).dropFirst(PeerFrame.lengthBytes)
        #expect(throws: PeerFrameError.self) { try PeerFrame(decoding: Array(body)) }
    }
}
