import HashTreeCollections
import Raft
import TestTraits
import Testing

@testable import TrustStore

@Suite("Making room for API keys and their revocations")
struct KeyReclamationTests {
    private typealias Keys = APIKeyCommandTests

    static let changes: [any Change] = [ForgetAPIKeys(tokenIDs: [Keys.hash(1).tokenID])]
    private static let month = KeyReclamation.undoSeconds * 1_000

    private let ids = (0..<8).map { Keys.hash($0).tokenID }

    private var backend: Actor {
        var actor = Actor(id: "backend", method: "token", address: nil)
        actor.role = ActingRole(RoleRecord(id: "r", name: "backend"))
        return actor
    }

    /// Eight keys of one role. Each has its number as its subject.
    private func cluster(level: Int64 = TrustState.featureLevel) -> Log {
        var log = Log.founded(level: level)
        let limits = RoleLimits(allow: [.tokens, .revoke], subjects: ["**"], scopes: ["orders"], audiences: ["api"])
        log.apply(PutRole(name: "backend", newID: "r", limits: limits))
        for number in ids.indices {
            var key = Keys.created(number)
            key.subject = "\(number)"
            #expect(log.apply(key, by: backend, after: 1_000).refusal == nil)
        }
        return log
    }

    private func offboarding(_ number: Int) -> Revoke { Revoke(.subject("\(number)", before: nil), reason: nil) }

    private func revocation(_ id: String) -> RevokeToken {
        var change = RevokeToken(tokenID: id, expiresAt: nil, reason: nil)
        change.verifiedSubject = "0"
        return change
    }

    private func importOutcome(_ number: Int, in log: Log) -> ImportAPIKeys.Outcome {
        ImportAPIKeys.outcome(of: Keys.key(number), in: log.state, at: log.clock / 1_000)
    }

    @Test("records stay while there is room, and only permanently revoked keys are deleted before 30 days")
    func selection() {
        var log = cluster()
        for number in [1, 5] { log.apply(offboarding(number)) }
        log.apply(revocation(ids[3]))
        log.apply(SuspendSubject("0", reason: nil))
        func selected(limit: Int, after milliseconds: Int64) -> [String] {
            KeyReclamation(log.state, limit: limit).select(at: (log.clock + milliseconds) / 1_000)
        }
        #expect(selected(limit: 12, after: Self.month) == [])
        #expect(selected(limit: 9, after: Self.month - 1_000) == [])
        #expect(selected(limit: 9, after: Self.month) == [ids[1], ids[3]])
        #expect(selected(limit: 8, after: 0) == [ids[3]])
        #expect(selected(limit: 4, after: Self.month) == [ids[1], ids[3], ids[5]])
    }

    @Test("no secret of a deleted key can be imported, even after an undo")
    func permanence() throws {
        var log = cluster()
        log.apply(Keys.rotation(of: 1, to: 11, overlap: 60))
        log.apply(Keys.rotation(of: 1, to: 12, overlap: 60))
        let undoID = try #require(log.apply(offboarding(1)).result?.id)
        let revokedAt = log.clock / 1_000
        #expect(!log.state.mayHaveDeletedKeys(revokedAt: revokedAt))
        log.apply(ForgetAPIKeys(tokenIDs: ids), after: Self.month)
        #expect(log.apply(WithdrawRevocation(id: undoID)).refusal == nil)
        #expect(ids.filter { !log.state.namedTokens.contains($0) } == [ids[1]])
        #expect([1, 11, 12, 13].map { importOutcome($0, in: log) } == [.revoked, .revoked, .revoked, .imported])
        #expect(Set(log.state.revokedTokens.sorted().map(\.id)).count == 3)
        #expect(log.state.revokedTokens.ended(before: .max, max: 9).isEmpty)
        #expect([0, 1].map { log.state.mayHaveDeletedKeys(revokedAt: revokedAt + $0) } == [true, false])
        #expect(try log.reloaded() == log.state)
    }

    @Test("a key stays if its revocation was undone or is recent")
    func recheck() throws {
        var log = cluster()
        let undoID = try #require(log.apply(offboarding(1)).result?.id)
        var everything = Revoke(.everything(before: nil), reason: nil, keepsAPIKeys: true)
        everything.isReversible = true
        log.apply(everything)
        log.apply(WithdrawRevocation(id: undoID), after: Self.month)
        #expect(!log.state.namedTokens.values.contains(where: log.state.isRevoked(apiKey:)))
        everything.keepsAPIKeys = false
        everything.target = .everything(before: Fixtures.startSeconds)
        log.apply(everything)
        #expect(log.state.namedTokens.values.allSatisfy(log.state.isRevoked(apiKey:)))
        log.apply(ForgetAPIKeys(tokenIDs: ids))
        #expect(log.state.namedTokens.count == ids.count)
    }

    @Test("deleting a rotated key blocks the import of its current secret", arguments: [5, 6] as [Int64])
    func rotatedKey(level: Int64) {
        var log = cluster(level: level)
        log.apply(Keys.rotation(of: 1, to: 11, overlap: 0))
        log.apply(RemoveNamedToken(id: ids[1], reason: nil))
        #expect(importOutcome(11, in: log) == (level == 6 ? .revoked : .imported))
    }

    @Test("the keys of a removed role and expired imported keys stay revoked when they make room")
    func eviction() {
        var log = cluster()
        log.apply(Keys.importing([Keys.key(20, expiresAt: Fixtures.startSeconds + 60)]))
        var shortLived = Keys.created(21)
        shortLived.expiresAt = Fixtures.startSeconds + 60
        log.apply(shortLived)
        log.apply(RemoveRole(name: "backend"), after: 100_000)
        #expect(TableUsage.all(in: log.state).first { $0.name == "named tokens" }?.count == ids.count)
        let proposal = TrustStore.Proposal(
            requestID: log.nextRequest(), proposedAfter: .zero, actor: Fixtures.actor, change: Keys.created(22))
        var step = Step(
            state: log.state, command: Command(proposal, stampedAtMilliseconds: log.clock), index: LogIndex(99))
        for id in RoleQuota.obsoleteTokens(in: step.state, at: step.now, countMax: .max) { step.evictToken(id) }
        #expect(step.state.namedTokens.isEmpty)
        #expect([1, 20, 21].map { step.state.revokedTokens.contains(Keys.hash($0).tokenID) } == [true, true, false])
    }

    @Test("a bulk revocation names as many subjects as fit into its entry")
    func subjects() {
        var log = cluster()
        let keys = (100..<100 + RevokeTokens.countMax).map {
            Keys.key($0, subject: "\($0)" + String(repeating: "\"", count: 250))
        }
        for part in ImportAPIKeys.parts(of: keys) { log.apply(part) }
        let change = RevokeTokens(keys.map { .init(id: $0.hash.tokenID, expiresAt: $0.expiresAt) }, reason: nil)
            .withSubject(in: log.state)
        let proposal = TrustStore.Proposal(
            requestID: log.nextRequest(), proposedAfter: .zero, actor: backend, change: change)
        #expect(Command(proposal, stampedAtMilliseconds: 0).encode().count < TrustStore.Proposal.encodedBytesMax)
        #expect(!change.subjects(in: TrustState()).isEmpty)
    }

    @Test("a role can offboard more than 50,000 customers", .slow, arguments: [5, 6] as [Int64])
    func manyCustomers(level: Int64) {
        var log = cluster(level: level)
        for number in 0..<50_000 {
            log.insert(BroadRevocationRecord(target: .subject("left/\(number)", before: 1), roleID: "r"))
        }
        #expect(log.apply(offboarding(1), by: backend).refusal == (level == 6 ? nil : .roleShareFull))
    }

    @Test("a role that has used its share of revocations can still revoke a key", .long, arguments: [5, 6] as [Int64])
    func fullShare(level: Int64) {
        var log = cluster(level: level)
        for number in 0..<RoleRevocationRecord.countMax / 2 {
            log.insert(RoleRevocationRecord(tokenID: "\(number)", roleID: "r"))
        }
        #expect(log.apply(revocation("jwt"), by: backend).refusal == .roleShareFull)
        #expect(log.apply(revocation(ids[0]), by: backend).refusal == (level == 6 ? nil : .roleShareFull))
        #expect(log.state.roleID(ofRevokedToken: ids[0]) == nil)
    }

    @Test("a full table of revocations prevents new keys, and not the revocation of a stored one", .long)
    func fullTable() {
        var log = cluster(level: 5)
        func fill(to count: Int) {
            for number in log.state.revokedTokens.count..<count {
                let digits = String(number)
                log.insert(
                    RevocationRecord(
                        tokenID: digits + String(repeating: "A", count: 22 - digits.count),
                        index: LogIndex(UInt64(number))))
            }
        }
        fill(to: StateLimits.revocationsMax / 4 * 3)
        #expect(log.apply(Keys.created(19), by: backend).refusal == nil, "level 5 has no such limit")
        log.apply(RaiseFeatureLevel(TrustState.featureLevel))
        #expect(log.apply(Keys.created(20), by: backend).refusal == .revocationsFull)
        #expect(log.apply(Keys.created(20)).refusal == nil)
        fill(to: StateLimits.revocationsMax)
        #expect(log.apply(Keys.importing([Keys.key(21)])).refusal == .revocationsFull)
        #expect(log.apply(revocation("jwt")).refusal == .limitReached)
        #expect(log.apply(revocation(ids[0]), by: backend).refusal == nil)
    }
}
