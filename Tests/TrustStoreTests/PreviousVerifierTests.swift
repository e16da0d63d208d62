import HashTreeCollections
import Raft
import Testing

@testable import TrustStore

@Suite("Verifiers that a rebuild left behind")
struct PreviousVerifierTests {
    private static let trace: IssuanceTrace = {
        var trace = IssuanceTrace()
        trace.add(IssuanceTrace.Step(principal: "AAAAAAAAAAAAAAAA", index: LogIndex(1), seconds: Fixtures.startSeconds))
        return trace
    }()
    private static let system = Actor(id: "cluster", method: "member", address: nil)

    /// Changes that random commands rarely reach, in an order in which they take effect.
    static var rareChanges: [any Change] {
        var token = Fixtures.joinToken("t8", for: "web", secret: 8)
        token.admission = Admission(isForVerifiers: true)
        let member = Fixtures.member(8, name: "web")
        let rebuild = RebuildCluster(origin: .survivor, member: Fixtures.member(1, name: "m1"))
        return [token, Fixtures.join("t8", secret: 8, member), rebuild, RemovePreviousVerifier(named: "web")]
            + Fixtures.allBodies.filter { $0.kind.name.hasSuffix("_role") || $0 is MarkTestCopy }
    }

    private func invite(_ number: UInt8, by actor: Actor, in log: inout Log) {
        var token = Fixtures.joinToken("t\(number)", for: "web", secret: number)
        token.admission = Admission(isForVerifiers: true)
        #expect(log.apply(token, by: actor).refusal == nil)
    }

    private func join(_ number: UInt8, in log: inout Log) -> RefusalCode? {
        let member = Fixtures.member(UInt64(number), name: "web")
        return log.apply(Fixtures.join("t\(number)", secret: number, member)).refusal
    }

    private func rebuilt(atLevel level: Int64 = TrustState.featureLevel) -> Log {
        var log = Log.founded(level: level)
        invite(2, by: Actor(id: "ops", method: "token", address: nil, trace: Self.trace), in: &log)
        #expect(join(2, in: &log) == nil)
        log.apply(RebuildCluster(origin: .survivor, member: Fixtures.member(1, name: "m1")))
        return log
    }

    @Test(
        "a verifier keeps its trace when it follows, but not when an operator adds it again", arguments: [true, false])
    func keepsTrace(follows: Bool) throws {
        var log = rebuilt()
        invite(3, by: follows ? Self.system : Fixtures.actor, in: &log)
        #expect(join(3, in: &log) == nil)
        #expect(log.state.member(named: "web")?.trace == (follows ? Self.trace : IssuanceTrace()))
        #expect(log.state.previousMembers.map(\.isOpen) == [false])
        #expect(try log.reloaded() == log.state)
    }

    @Test("a removal cancels the token with which the verifier is about to follow")
    func removal() {
        var log = rebuilt()
        invite(3, by: Self.system, in: &log)
        #expect(log.apply(RemovePreviousVerifier(named: "web")).refusal == nil)
        #expect(join(3, in: &log) == .joinTokenUnknown)
        #expect(log.apply(RemovePreviousVerifier(named: "web")).refusal == .memberUnknown)
    }

    @Test("a verifier that may have followed counts as running, and its revocations are no longer discarded")
    func mayHaveFollowed() {
        var log = rebuilt()
        let ids = log.state.previousMembers.map(\.id)
        log.apply(SettlePreviousMembers(ids, haveStopped: true, discardThrough: SettlePreviousMembers.allEntries))
        var doubt = SettlePreviousMembers(ids)
        doubt.mayHaveFollowed = true
        #expect(!doubt.isKnown(at: 5) && log.apply(doubt).refusal == nil)
        #expect(log.state.previousMembers.map { $0.mayBeRunning && $0.discardThrough == .zero } == [true])
    }

    @Test("below feature level 6, the record has no new fields")
    func earlierLevel() {
        var log = rebuilt(atLevel: 5)
        invite(3, by: Self.system, in: &log)
        #expect(join(3, in: &log) == nil)
        #expect(log.state.previousMembers.map { $0.isOpen && $0.trace.isEmpty } == [true])
    }
}
