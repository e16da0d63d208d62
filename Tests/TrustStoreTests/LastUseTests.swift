import HashTreeCollections
import JOSE
import Notation
import Raft
import Testing

@testable import TrustStore

@Suite("The last use of credentials in the replicated state")
struct LastUseTests {
    private static let dayMilliseconds: Int64 = UTCDay.seconds * 1_000
    private let token = UsedCredential(.token, "j1")
    private let certificate = UsedCredential(.certificate, Fixtures.fingerprint("a"))
    private let clientID: String = Fixtures.client(1).id

    /// Counted from the day on which the cluster was founded.
    private func day(_ number: Int64) -> UTCDay { UTCDay(containing: Fixtures.startSeconds + number * UTCDay.seconds) }

    private func secret(_ byte: UInt8) -> UsedCredential {
        UsedCredential(client: clientID, secretHash: Fixtures.secretHash(byte))
    }

    /// The credentials are created on day 0, and tracking starts on `start`.
    private func log(trackingFrom start: Int64 = 0) -> Log {
        var log: Log = Log.founded(level: 2)
        for change in [Fixtures.named("j1"), Fixtures.certificate(), Fixtures.client(1)] as [any Change] {
            log.apply(change)
        }
        #expect(UseTracking(log.state) == nil)
        log.apply(RaiseFeatureLevel(TrustState.featureLevel), after: start * Self.dayMilliseconds)
        return log
    }

    /// Of the token, the certificate and the client.
    private func uses(_ log: Log) throws -> [LastUse] {
        let tracking: UseTracking = try #require(UseTracking(log.state))
        return [
            tracking.lastUse(of: try #require(log.state.namedTokens[token.id])),
            tracking.lastUse(of: try #require(log.state.certificates[certificate.id])),
            tracking.lastUse(of: try #require(log.state.oauthClients[clientID])),
        ]
    }

    @Test("the later day is kept, unknown credentials are skipped, and versions do not change")
    func laterDay() throws {
        var log: Log = log()
        let before: TrustState = log.state
        let all: [UsedCredential] = [token, certificate, secret(1), secret(9), UsedCredential(.token, "unknown")]
        log.apply(NoteUse(all, on: day(2)), after: 3 * Self.dayMilliseconds)
        log.apply(NoteUse(all, on: day(1)))
        #expect(try uses(log) == Array(repeating: LastUse(day: day(2), trackedSince: day(0)), count: 3))
        #expect(log.state.certificates[certificate.id]?.version == before.certificates[certificate.id]?.version)
        #expect(log.state.oauthClients[clientID]?.version == before.oauthClients[clientID]?.version)
        #expect(try log.reloaded() == log.state)
    }

    @Test("no day is later than the log's time, also after that time is set back")
    func futureDay() throws {
        var log: Log = log()
        log.apply(NoteUse([token, certificate, secret(1)], on: day(50)), after: 9 * Self.dayMilliseconds)
        #expect(try uses(log).map(\.day) == [day(9), day(9), day(9)])
        #expect(log.apply(SetTime(seconds: day(1).start, keyIDs: ["k0"])).refusal == nil)
        #expect(try uses(log).map(\.day) == [day(1), day(1), day(1)])
    }

    @Test("a use stays with its secret when the secret is rotated, before or after the use is recorded")
    func rotation() throws {
        var log: Log = log()
        log.apply(NoteUse([secret(1)], on: day(0)))
        let new: ChangeOAuthClient.NewSecret = .init(hash: Fixtures.secretHash(2), formerSeconds: 600)
        log.apply(ChangeOAuthClient(id: clientID, secret: new), after: 2 * Self.dayMilliseconds)
        #expect(try uses(log)[2] == LastUse(day: nil, trackedSince: day(2), previousSecretDay: day(0)))
        log.apply(NoteUse([secret(1)], on: day(2)))
        #expect(try uses(log)[2] == LastUse(day: nil, trackedSince: day(2), previousSecretDay: day(2)))
        #expect(try !uses(log)[2].isUnused(since: day(2)) && uses(log)[2].isUnused(since: day(3)))
    }

    @Test("a credential is not unused for longer than it has been tracked")
    func upgrade() throws {
        let use: LastUse = try uses(log(trackingFrom: 5))[0]
        #expect(use == LastUse(day: nil, trackedSince: day(5)))
        #expect(!use.isUnused(since: day(4)) && use.isUnused(since: day(5)))
    }

    @Test("tracking starts again after a restore, and after it was turned off", arguments: [true, false])
    func restart(isRestore: Bool) throws {
        var log: Log = log()
        log.apply(NoteUse([token], on: day(0)))
        if isRestore {
            log.apply(RebuildCluster(origin: .backup, member: Fixtures.member(1)), after: 7 * Self.dayMilliseconds)
        } else {
            log.apply(ChangeSettings(SettingsChange([.trackUse: false])))
            #expect(UseTracking(log.state) == nil)
            log.apply(ChangeSettings(SettingsChange([.trackUse: true])), after: 7 * Self.dayMilliseconds)
        }
        log.apply(ChangeSettings(SettingsChange([.trackUse: true])), after: Self.dayMilliseconds)
        #expect(try uses(log)[0] == LastUse(day: nil, trackedSince: day(7)))
        #expect(try log.reloaded() == log.state)
    }

    @Test("the largest entry fits into the log, and a larger one is rejected")
    func limit() throws {
        let longest = UsedCredential(
            .token, String(repeating: "\"", count: StateLimits.tokenIDBytesMax))
        let full = NoteUse(Array(repeating: longest, count: NoteUse.credentialsMax), on: day(0))
        let proposal = TrustStore.Proposal(
            requestID: RequestID(high: 1, low: 1), proposedAfter: .zero, actor: Fixtures.actor, change: full)
        #expect(try TrustStore.Proposal(decoding: proposal.encode()) == proposal)
        #expect(throws: CommandRefusal.self) { try NoteUse(full.credentials + [token], on: day(0)).check() }
    }

    @Test("a day survives its text, and other text is rejected")
    func dayText() {
        var random = SplitMix64(seed: 1)
        for _ in 0..<200 {
            let day = UTCDay(containing: .random(in: -1_000...300_000_000_000, using: &random))
            #expect(UTCDay(day.description) == day)
        }
        for text in ["", "2026-02-30", "2026-1-1", "1969-12-31", "2026-01-01T00:00:00Z", "90d"] {
            #expect(UTCDay(text) == nil)
        }
    }
}
