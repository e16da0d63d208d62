import HashTreeCollections
import Raft
import TestTraits
import Testing

@testable import TrustStore

/// The golden histories are too short to fill a table. These tests cover the limits that a later level has changed.
@Suite("Replaying entries that met the limits of an earlier level")
struct EarlierLimitTests {
    private var holder: Actor {
        var actor = Fixtures.actor
        actor.role = ActingRole(RoleRecord(id: "r", name: "shop"))
        return actor
    }

    private func cluster(atLevel level: Int64) -> Log {
        var log = Log()
        log.apply(Fixtures.founding())
        log.apply(RaiseFeatureLevel(level))
        let limits = RoleLimits(allow: [.certificates, .revoke], subjects: ["**"], projects: ["p*"])
        log.apply(PutRole(name: "shop", newID: "r", limits: limits))
        return log
    }

    /// Raises the level of a copy, so that one full table serves both levels.
    private func refusal(of change: any Change, by actor: Actor = Fixtures.actor, in log: Log, atLevel level: Int64)
        -> RefusalCode?
    {
        var log = log
        log.apply(RaiseFeatureLevel(level))
        return log.apply(change, by: actor).refusal
    }

    private func storeTokens(_ count: Int, in log: inout Log) {
        for number in 0..<count { log.insert(NamedTokenRecord(token: Fixtures.named("t\(number)"))) }
    }

    @Test("below level 4, the table has 100,000 tokens, and all expired ones are removed together", .slow)
    func storedTokens() {
        var log = cluster(atLevel: 3)
        storeTokens(StateLimits.earlierNamedTokensMax, in: &log)
        #expect(refusal(of: Fixtures.named("new"), in: log, atLevel: 3) == .limitReached)
        #expect(refusal(of: Fixtures.named("new"), in: log, atLevel: 4) == nil)
        log.apply(Fixtures.named("new"), after: 2 * Fixtures.hour * 1_000)
        #expect(log.state.namedTokens.count == 1)
    }

    @Test("at level 3, a full table has no reserve for administrators' tokens", .slow)
    func administratorReserve() {
        var log = cluster(atLevel: 3)
        storeTokens(StateLimits.earlierNamedTokensMax, in: &log)
        var token = Fixtures.named("new")
        token.scopes = ["admin"]
        #expect(log.apply(token).refusal == .limitReached)
    }

    @Test("the table of broad revocations gains a reserve at level 3, and ten times the room at level 6", .slow)
    func broadRevocations() {
        var log = cluster(atLevel: 2)
        func fill(to count: Int) {
            for number in log.state.broadRevocations.count..<count {
                log.insert(BroadRevocationRecord(target: .subject("left/\(number)", before: 1)))
            }
        }
        let revocation = Revoke(.subject("ann", before: nil), reason: nil)
        fill(to: StateLimits.earlierBroadRevocationsMax)
        #expect([2, 3].map { refusal(of: revocation, in: log, atLevel: $0) } == [.limitReached, nil])
        fill(to: StateLimits.earlierBroadRevocationsMax + SignOuts.reservedRows)
        #expect([5, 6].map { refusal(of: revocation, in: log, atLevel: $0) } == [.limitReached, nil])
    }

    @Test("the size up to which a role can add to the cluster's CRL grows at level 6")
    func clusterList() {
        var log = cluster(atLevel: 3)
        let issued = Fixtures.issued("b")
        #expect(log.apply(issued, by: holder).refusal == nil)
        var list = Fixtures.clusterList(1)
        list.der = Array(repeating: 1, count: StateLimits.clusterListBytesMax / 4 * 3)
        #expect(log.apply(list).refusal == nil)
        let revocation = Revoke(.certificate(fingerprint: issued.entry.fingerprint), reason: nil)
        #expect([3, 6].map { refusal(of: revocation, by: holder, in: log, atLevel: $0) } == [.limitReached, nil])
    }
}
