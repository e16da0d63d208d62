import HashTreeCollections
import JOSE
import Raft
import Testing

@testable import TrustStore

/// Tests the recovery of a log that is timestamped in the future.
@Suite("Setting the log's time")
struct TimeCommandTests {
    private static let year: Int64 = 31_536_000

    /// Returns a cluster with a second key whose time jumped a year ahead. After the jump, a subject was revoked, and a
    /// join token and an add token were created.
    private static func poisoned() -> Log {
        var log = Log.founded()
        log.apply(Fixtures.key("k1", .es256, .pending(activateInSeconds: nil)))
        log.apply(Revoke(.subject("bob", before: nil), reason: nil), after: year * 1_000)
        log.apply(Fixtures.joinToken(in: year + 600))
        log.apply(Fixtures.addToken("o1", secret: 1, in: year + 600))
        return log
    }

    @Test("the time is corrected, old keys and unused enrollment tokens are invalidated, and no one is locked out")
    func repair() throws {
        var log = Self.poisoned()
        let to = Fixtures.startSeconds + 10
        #expect(log.apply(SetTime(seconds: to, keyIDs: ["k1"])).refusal == nil)
        #expect(log.state.appliedAtMilliseconds == to * 1_000)
        #expect(log.state.signingKeys["k1"]?.state == .active && log.state.signingKeys["k1"]?.activatedAt == to)
        #expect(
            log.state.signingKeys.values.allSatisfy { $0.kid == "k1" || ($0.state == .retired && $0.retireAfter == to) }
        )
        #expect(log.state.joinTokens.isEmpty && log.state.addTokens.isEmpty)
        #expect(log.state.broadRevocations[RevocationTarget.name(ofSubject: "bob")]?.target.before == to)
        #expect(log.state.broadRevocations[RevocationTarget.nameOfEverything]?.target.before == to)
        #expect(try log.reloaded() == log.state)
        // Later timestamps advance the log's time again.
        log.apply(RemoveJoinToken(id: "x"), after: -Self.year * 1_000 + 60_000)
        #expect(log.state.appliedAtMilliseconds == Fixtures.start + 60_000)
    }

    @Test("the cluster's imported key is removed, even if it was added after a future-dated revocation of everything")
    func importedKey() throws {
        var log = Self.poisoned()
        log.apply(Revoke(.everything(before: nil), reason: nil))
        log.apply(Fixtures.imported("own", .cluster))
        #expect(log.state.clusterImportedKey != nil)
        #expect(log.apply(SetTime(seconds: Fixtures.startSeconds + 10, keyIDs: ["k1"])).refusal == nil)
        #expect(log.state.clusterImportedKey == nil)
        #expect(log.state.broadRevocations[RevocationTarget.nameOfEverything]?.index.rawValue == log.index)
        #expect(try log.reloaded() == log.state)
    }

    @Test("SetTime is rejected unless it goes back at least a minute and names an existing key")
    func refusals() {
        var log = Self.poisoned()
        let ahead = log.state.appliedAtMilliseconds / 1_000
        #expect(log.apply(SetTime(seconds: ahead - 59, keyIDs: ["k1"])).refusal == .invalid)
        #expect(log.apply(SetTime(seconds: ahead + 1_000, keyIDs: ["k1"])).refusal == .invalid)
        #expect(log.apply(SetTime(seconds: ahead - 60, keyIDs: ["gone"])).refusal == .signingKeyUnknown)
        #expect(log.state.appliedAtMilliseconds / 1_000 == ahead)
    }
}
