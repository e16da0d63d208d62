import Instants
import JOSE
import Raft
import Testing
import TrustStore

@testable import MemberCore

@Suite("Propagation")
final class PropagationTests {
    private var context = Fixtures.context()
    private lazy var propagation = Propagation(context)
    private var effects = Effects()

    private func begin(_ call: UInt64 = 1) { propagation.begin(CallID(call), index: LogIndex(100), context, &effects) }

    @discardableResult private func update(_ applied: [Int: UInt64], at milliseconds: Int = 0) -> [MemberID] {
        context.setTime(.milliseconds(milliseconds))
        return propagation.update(Fixtures.reports(applied), context, &effects)
    }

    private func result(_ reasons: MemberEffect.Standing...) -> [CallResult] {
        [.propagated(reasons.enumerated().map { MemberEffect(member: "m\($0 + 1)", standing: $1) })]
    }

    @Test("a wait ends as soon as every member has applied the entry")
    func applied() {
        begin()
        update([2: 100, 3: 99])
        #expect(effects.results.isEmpty)
        #expect(effects.frames(to: 3) == [.reportWanted(LogIndex(100))] && effects.frames(to: 2).isEmpty)
        update([2: 100, 3: 100])
        #expect(effects.results == result(.applied, .applied, .applied))
    }

    @Test("a member that is behind counts as stale only after the bound and the clock margin")
    func stale() {
        begin()
        update([2: 100, 3: 99], at: 5_099)
        #expect(effects.results.isEmpty)
        update([2: 100, 3: 99], at: 5_100)
        #expect(effects.results == result(.applied, .applied, .stale))
    }

    @Test("a member is unknown if it serves stale verdicts or may lack the current bound", arguments: [true, false])
    func unknown(servesStale: Bool) {
        let setting = SettingsChange(servesStale ? [.stalenessPolicy: "serve"] : [.maxStalenessMilliseconds: 2_000])
        context = Fixtures.context(then: [ChangeSettings(setting)])
        begin()
        update([2: 100, 3: servesStale ? 99 : 1], at: 6_000)
        #expect(effects.results == result(.applied, .applied, .unknown))
    }

    @Test("a shorter wait names the members that have not confirmed")
    func shorterWait() {
        propagation.begin(CallID(1), index: LogIndex(100), limit: .seconds(1), context, &effects)
        update([2: 100, 3: 99], at: 999)
        #expect(effects.results.isEmpty)
        update([2: 100, 3: 99], at: 1_000)
        #expect(effects.results == result(.applied, .applied, .waiting))
    }

    @Test(
        "a leader's statement ends a wait only if it covers the entry and the bound",
        arguments: [(100, 5_000, true), (101, 9_000, true), (99, 5_000, false), (100, 4_999, false)])
    func statement(index: Int, bound: Int, endsWait: Bool) {
        begin()
        propagation.received(
            StaleMembers(
                commitIndex: LogIndex(UInt64(index)), boundMilliseconds: Int64(bound), members: [Fixtures.id(3)]))
        update([2: 100, 3: 50])
        #expect(effects.results == (endsWait ? result(.applied, .applied, .stale) : []))
    }

    @Test("a removed member is waited for until it is stale")
    func removedMember() {
        context = Fixtures.context(members: 4, then: Fixtures.removal(of: 4))
        propagation.membershipChanged(Fixtures.reports([4: 90]), context)
        begin()
        update([2: 100, 3: 100], at: 5_099)
        #expect(effects.results.isEmpty)
        update([2: 100, 3: 100], at: 5_100)
        #expect(effects.results == result(.applied, .applied, .applied, .stale))
    }

    private static let newBound = ChangeSettings(SettingsChange([.maxStalenessMilliseconds: 2_000]))

    private func standingOfRemoved(at seconds: Int) -> MemberEffect.Standing? {
        context.setTime(.seconds(seconds))
        return propagation.effectsByNow(of: LogIndex(100), ReportTable(), context).first { $0.member == "m4" }?.standing
    }

    @Test(
        "after a restart, a removed member is unknown only if it was unknown before",
        arguments: [(90, 10, false), (1, 10, true), (1, 606, true), (1, 607, false)])
    func restart(applied: Int, seconds: Int, isUnknown: Bool) throws {
        context = Fixtures.context(members: 4, then: [Self.newBound] + Fixtures.removal(of: 4))
        propagation.membershipChanged(Fixtures.reports([4: UInt64(applied)]), context)
        #expect(standingOfRemoved(at: seconds) == (isUnknown ? .unknown : nil))
        propagation = Propagation(
            context, saved: try propagation.removalsToSave(context).map { try RemovalNote($0.json) })
        propagation.membershipChanged(ReportTable(), context)
        #expect(standingOfRemoved(at: seconds + 3) == (isUnknown ? .unknown : nil))
    }

    @Test("a voter that missed a removal learns its age from the other voters")
    func missedRemoval() {
        context = Fixtures.context(members: 4, then: [Self.newBound] + Fixtures.removal(of: 4))
        propagation.membershipChanged(ReportTable(), context)
        let later = context.now + .seconds(700)
        begin()
        update([2: 100, 3: 100])
        #expect(effects.frames(to: 2) == [.relayAsked])
        // This voter has not applied the removal, and relays the member's last report.
        propagation.received(Fixtures.reports([4: 1]).reportsToRelay(now: later))
        #expect(standingOfRemoved(at: 3) == .unknown)
        propagation.received(propagation.reportsOfRemovedMembers(now: later))
        #expect(standingOfRemoved(at: 3) == nil)
    }

    @Test("under the policy serve, a removed member stays unknown")
    func removedUnderServe() {
        let serve = ChangeSettings(SettingsChange([.stalenessPolicy: "serve"]))
        context = Fixtures.context(members: 4, then: [serve] + Fixtures.removal(of: 4))
        propagation.membershipChanged(Fixtures.reports([4: 90]), context)
        #expect(standingOfRemoved(at: 86_400) == .unknown)
    }

    @Test(
        "an ephemeral verifier that disappears is awaited until it is stale, and only then forgotten",
        arguments: ["refuse", "serve"])
    func ephemeral(policy: String) {
        let hash = [UInt8](repeating: 9, count: 32)
        let id = Fixtures.id(4)
        let joined: [any Change] = [
            ChangeSettings(SettingsChange([.stalenessPolicy: .string(policy)])),
            AddJoinToken(
                id: "e", memberName: "app", secretHash: hash, expiresAt: 4_000_000_000,
                admission: Admission(isForVerifiers: true, isEphemeral: true)),
            JoinMember(
                tokenID: "e", secretHash: hash,
                member: NewMember(
                    id: id, name: "app-00000000", addresses: ["h:1"], publicKey: [9, 9], certificate: [2])),
        ]
        context = Fixtures.context(of: 4, then: joined)
        #expect(!FreshnessRule(context).judge(point: context.now, now: context.now + .seconds(5)).vouches)
        for member in [Fixtures.id(2), id] { propagation.noteStop(of: member, context) }
        #expect(propagation.stoppedVerifiers(context) == [id])

        context = Fixtures.context(then: joined + [ForgetVerifiers([id], haveStopped: false)])
        // After a restart or a restore, only the state describes the verifier.
        propagation = Propagation(context)
        propagation.membershipChanged(ReportTable(), context)
        begin()
        update([2: 100, 3: 100], at: 5_099)
        #expect(effects.results.isEmpty && propagation.stoppedVerifiers(context).isEmpty)
        update([2: 100, 3: 100], at: 5_101)
        #expect(
            effects.results == result(.applied, .applied, .applied) && propagation.stoppedVerifiers(context) == [id])
    }

    @Test("a wait beyond the limit fails as busy, and a cancelled one is answered once")
    func limit() {
        for call in 0...Propagation.waitsMax { begin(UInt64(call)) }
        for _ in 0..<2 { propagation.cancel(CallID(7), &effects) }
        #expect(effects.results == [.failed(.busy), .failed(.cancelled)])
    }

    @Test("a replica has one wait, for its latest request, and none for an uncommitted entry")
    func replicaWaits() {
        let replica = Fixtures.id(4)
        #expect(propagation.begin(forReplica: replica, index: LogIndex(101), context) == false)
        #expect(!propagation.isWaiting)
        for index: UInt64 in 1...100 { _ = propagation.begin(forReplica: replica, index: LogIndex(index), context) }
        #expect(update([2: 99, 3: 99]).isEmpty)
        #expect(update([2: 100, 3: 100]) == [replica] && !propagation.isWaiting)
    }

    @Test("a report is owed once, from its entry on, and only to current peers")
    func owedReports() {
        propagation.oweReport(of: LogIndex(7), to: Fixtures.id(2))
        propagation.oweReport(of: LogIndex(9), to: Fixtures.id(3))
        #expect([6, 7, 8].map { propagation.takeOwedReports(applied: LogIndex($0)) } == [[], [Fixtures.id(2)], []])
        propagation.retain([Fixtures.id(2)], context)
        #expect(propagation.takeOwedReports(applied: LogIndex(9)) == [])
    }
}
