import Instants
import Raft
import Testing

@testable import MemberCore

@Suite("Integrity")
final class IntegrityTests {
    private let context = Fixtures.context(of: 2)
    private var integrity = Integrity(
        applied: AppliedPosition(
            position: LogPosition(term: Term(1), index: LogIndex(100)), digest: Fixtures.zeroDigest,
            configuration: .empty),
        lineage: LineageRecord(counter: 5), nonce: 1, scrubPeriod: .seconds(3_600))
    private var effects = Effects()

    private var saved: [LineageRecord] {
        effects.list.compactMap { if case .saveLineage(let record) = $0 { record } else { nil } }
    }

    private func check(own: Lineage = Lineage(counter: 3, nonce: 7), known: Lineage? = nil, fromVerifier: Bool = false)
        -> Integrity.HelloVerdict
    {
        let hello = PeerHello(clusterID: "test", member: Fixtures.id(3), featureLevel: 3, lineage: own, known: known)
        return integrity.check(hello, fromVerifier: fromVerifier, context, &effects)
    }

    private func wantsSnapshot(_ reports: ReportTable) -> Bool {
        if case .heal? = integrity.nextRepairStep(reports, context) { true } else { false }
    }

    @Test("only the leader's digest is compared")
    func comparison() {
        let report = Fixtures.report(applied: 100, isLeader: true, digest: Fixtures.digest(1))
        #expect(integrity.compare(with: report, of: Fixtures.id(3), context) == nil)
        #expect(
            integrity.compare(with: report, of: Fixtures.id(1), context)
                == "its log differs from the log of m1 at or before entry 100")
    }

    @Test("a quarantined member requests a snapshot only when a majority of the voters agree")
    func repair() {
        let agreeing = Fixtures.reports([1: 100, 3: 100], digest: Fixtures.digest(1))
        #expect(!wantsSnapshot(agreeing))
        context.lifecycle.quarantineReason = "test"
        #expect(!wantsSnapshot(Fixtures.reports([1: 100, 3: 99], digest: Fixtures.digest(1))))
        context.setTime(.milliseconds(500))
        #expect(wantsSnapshot(agreeing))
    }

    @Test("a member that a peer has seen in a later run is the copy, unless that peer is a verifier")
    func ownCopy() {
        let later = Lineage(counter: 6, nonce: 2)
        #expect(check(known: later, fromVerifier: true) == .accepted)
        if case .ownCopyDetected = check(known: later) {} else { Issue.record("the copy was not detected") }
    }

    @Test("a peer that returns with an older counter is fenced")
    func peerCopy() {
        #expect(check() == .accepted && check() == .accepted && saved.count == 1)
        if case .rejected(.fenced) = check(own: Lineage(counter: 2, nonce: 8)) {
        } else {
            Issue.record("the peer was not fenced")
        }
    }

    @Test("a counter is reported only after it is on disk, and a late confirmation does not lower it")
    func durableCounter() {
        for minutes in 0...2 { integrity.tick(now: Fixtures.start + .seconds(60 * minutes), &effects) }
        #expect(saved.map(\.counter) == [6, 7] && integrity.ownLineage.counter == 5)
        for counter: UInt64 in [7, 6] { integrity.lineageSaved(counter: counter) }
        #expect(integrity.ownLineage.counter == 7)
    }

    @Test("the first reason for a fence is kept")
    func fence() {
        for reason in ["a copy", "again"] { integrity.fence(reason, &effects) }
        #expect(saved.last?.fenceReason == "a copy")
    }
}
