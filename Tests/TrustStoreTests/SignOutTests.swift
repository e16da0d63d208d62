import HashTreeCollections
import Raft
import Testing

@testable import TrustStore

@Suite("Back-channel logouts in the revocation table")
struct SignOutTests {
    @Test("the reason that marks a stored logout keeps its released text")
    func storedReason() { #expect(SignOuts.reason(issuer: "corp") == "signed out at corp") }

    private static let issuer = Fixtures.issuer().name
    private static let provider = Actor(id: issuer, method: SignOuts.method, address: nil)
    private static let day: Int64 = 86_400_000

    private static func log(level: Int64 = TrustState.featureLevel) -> Log {
        var log = Log.founded(level: level)
        log.apply(Fixtures.issuer())
        return log
    }

    private static func logout(_ target: Revoke.Target) -> Revoke {
        Revoke(target, reason: SignOuts.reason(issuer: issuer))
    }

    private static func targets(_ log: Log) -> Set<RevocationTarget> {
        Set(log.state.broadRevocations.values.map(\.target))
    }

    @Test("administrators can revoke when logouts have filled the table")
    func reserve() {
        var full = TreeDictionary<String, BroadRevocationRecord>()
        for number in 0..<StateLimits.earlierBroadRevocationsMax { full[String(number)] = BroadRevocationRecord() }
        func refusal(_ change: Revoke, by actor: Actor, level: Int64) -> RefusalCode? {
            var state = Self.log(level: level).state
            state.broadRevocations = full
            let proposal = TrustStore.Proposal(
                requestID: RequestID(high: 9, low: 9), proposedAfter: LogIndex(9), actor: actor, change: change)
            return state.applying(Command(proposal, stampedAtMilliseconds: Fixtures.start), at: LogIndex(10)).refusal
        }
        let stolen = Revoke(.certificate(fingerprint: Fixtures.fingerprint("a")), reason: nil)
        #expect(refusal(stolen, by: Fixtures.actor, level: 3) == nil)
        #expect(refusal(Self.logout(.session("s", issuer: Self.issuer)), by: Self.provider, level: 3) == .limitReached)
        #expect(
            refusal(stolen, by: Fixtures.actor, level: 2) == .limitReached,
            "a replay of level 2 must reach the same result")
        for number in full.count..<full.count + SignOuts.reservedRows { full[String(number)] = BroadRevocationRecord() }
        #expect(refusal(stolen, by: Fixtures.actor, level: 3) == .limitReached)
    }

    @Test("a logout leaves other entries alone, and the sweep removes expired sessions")
    func sessions() throws {
        var log = Self.log()
        log.apply(Self.logout(.session("old", issuer: Self.issuer)), by: Self.provider)
        #expect(!ForgetBroadRevocations.isDue(in: log.state, at: log.clock / 1_000))
        log.apply(Self.logout(.session("new", issuer: Self.issuer)), by: Self.provider, after: 31 * Self.day)
        #expect(log.state.broadRevocations.count == 2)
        #expect(ForgetBroadRevocations.isDue(in: log.state, at: log.clock / 1_000))
        log.apply(ForgetBroadRevocations())
        #expect(
            Array(log.state.broadRevocations.keys) == [RevocationTarget.name(ofSession: "new", issuer: Self.issuer)])
        #expect(try log.reloaded() == log.state)
    }

    @Test("old logouts are replaced with one revocation of the issuer, and an administrator's revocation stays")
    func oldLogouts() throws {
        var log = Self.log()
        let start = Fixtures.startSeconds
        log.apply(Self.logout(.subject("\(Self.issuer):ann", before: start - 9)), by: Self.provider)
        log.apply(Self.logout(.subject("\(Self.issuer):bob", before: start - 5)), by: Self.provider)
        log.apply(Revoke(.subject("\(Self.issuer):eve", before: start), reason: nil))
        let all = Self.targets(log)
        let retention = SignOuts.retentionSeconds(in: log.state)
        #expect(retention >= log.state.settings.tokenSecondsMax)
        log.apply(ForgetBroadRevocations(), after: retention * 1_000 - Self.day)
        #expect(Self.targets(log) == all, "tokens that the cluster issued before the logouts may still be valid")
        log.apply(ForgetBroadRevocations(), after: 2 * Self.day)
        #expect(
            Self.targets(log) == [
                .issuer(Self.issuer, before: start - 5), .subject("\(Self.issuer):eve", before: start),
            ])
        #expect(!ForgetBroadRevocations.isDue(in: log.state, at: log.clock / 1_000))
        #expect(try log.reloaded() == log.state)
    }

    @Test("one sweep removes a bounded number of entries")
    func bounded() {
        var state = Self.log().state
        for number in 0..<ForgetBroadRevocations.countMax + 3 {
            let record = BroadRevocationRecord(target: .session(String(number), issuer: Self.issuer, until: 1))
            record.put(into: &state)
        }
        let proposal = TrustStore.Proposal(
            requestID: RequestID(high: 9, low: 9), proposedAfter: LogIndex(9), actor: Fixtures.actor,
            change: ForgetBroadRevocations())
        #expect(
            state.applying(Command(proposal, stampedAtMilliseconds: Fixtures.start), at: LogIndex(10)).state
                .broadRevocations.count == 3)
    }
}
