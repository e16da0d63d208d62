import JOSE
import Raft
import Testing
import Tokens
import TrustStore

@Suite("Collecting the uses of tokens")
struct UseRecorderTests {
    private let recorder = UseRecorder()
    private let today = UTCDay(containing: World.now)
    private let stored = UsedCredential(.token, "token-1")
    private var world: World

    init() throws {
        world = try World(.hs256)
    }

    private var record: RecordToken {
        RecordToken(
            id: stored.id, name: "ci", subject: "bob", scopes: [], keyID: world.keys[0].id, issuedAt: World.now,
            expiresAt: World.now + 600)
    }

    private func view(after changes: any Change...) throws -> TokenView {
        let first: TokenView = try world.view()
        var state: TrustState = first.state
        for change in changes {
            let index: LogIndex = state.lastCommandIndex
            let proposal = TrustStore.Proposal(
                requestID: RequestID(high: 1, low: index.rawValue), proposedAfter: index,
                actor: TrustStore.Actor(id: "alice", method: "token", address: nil), change: change)
            _ = state.apply(Command(proposal, stampedAtMilliseconds: World.now * 1_000), at: index.next)
        }
        return TokenView(state: state, keys: first.keys)
    }

    private func verified(_ claims: [String: JSON?] = ["status": [:]]) throws -> VerifiedToken {
        try #require(verdict(try world.token(claims: claims), try world.view()).accepted)
    }

    @Test("a million requests with one token are one use, and the next day has another")
    func oncePerDay() throws {
        let view: TokenView = try view(after: record)
        let token: VerifiedToken = try verified()
        recorder.record(token, in: view, now: World.now)
        #expect(recorder.take(in: view, upToDateAt: 0) == [stored: today])
        for _ in 1..<1_000_000 { recorder.record(token, in: view, now: World.now) }
        #expect(recorder.take(in: view, upToDateAt: .max).isEmpty)
        recorder.record(token, in: view, now: World.now + UTCDay.seconds)
        #expect(recorder.take(in: view, upToDateAt: 0) == [stored: UTCDay(containing: World.now + UTCDay.seconds)])
    }

    @Test("nothing is collected for a use that the state has, or while tracking is off")
    func nothingNew() throws {
        let token: VerifiedToken = try verified()
        let known: TokenView = try view(after: record, NoteUse([stored], on: today))
        recorder.record(try verified(), in: known, now: World.now)
        recorder.record(
            token, in: try view(after: record, ChangeSettings(SettingsChange([.trackUse: false]))), now: World.now)
        let tracking: TokenView = try view(after: record)
        #expect(recorder.take(in: tracking, upToDateAt: .max).isEmpty)
        recorder.record(token, in: tracking, now: World.now)
        #expect(recorder.take(in: tracking, upToDateAt: 0) == [stored: today])
    }

    @Test("a use before the member has applied the token's record is not lost")
    func recordArrivesLater() throws {
        let behind: TokenView = try view()
        recorder.record(try verified(), in: behind, now: World.now)
        #expect(recorder.take(in: behind, upToDateAt: World.now).isEmpty)
        #expect(recorder.take(in: try view(after: record), upToDateAt: World.now + 1) == [stored: today])
    }

    @Test("the use of a derived token is a use of its stored parent")
    func parent() throws {
        let view: TokenView = try view(after: record)
        recorder.record(try verified(["jti": "child", "parent_jti": [.string(stored.id)]]), in: view, now: World.now)
        #expect(recorder.take(in: view, upToDateAt: 0) == [stored: today])
    }

    @Test("a use whose record has not arrived is kept through a stop, until the next run has caught up")
    func stopBeforeRecordArrives() throws {
        let behind: TokenView = try view()
        recorder.record(try verified(), in: behind, now: World.now)
        let next = UseRecorder()
        next.restore(recorder.remaining)
        #expect(next.take(in: behind, upToDateAt: .min).isEmpty && next.remaining == [stored: today])
        #expect(next.take(in: try view(after: record), upToDateAt: World.now) == [stored: today])
        #expect(next.remaining.isEmpty)
    }

    @Test("a token that finds the queue of unconfirmed uses full is collected at its next request")
    func queueLimit() throws {
        let behind: TokenView = try view()
        let current: TokenView = try view(after: record)
        let other: VerifiedToken = try verified(["jti": "other", "status": [:]])
        let token: VerifiedToken = try verified()
        for day in 0..<Int64(UseRecorder.unconfirmedMax) {
            recorder.record(other, in: behind, now: day * UTCDay.seconds)
        }
        recorder.record(token, in: behind, now: World.now)
        #expect(recorder.take(in: current, upToDateAt: .max).isEmpty)
        recorder.record(token, in: current, now: World.now)
        #expect(recorder.take(in: current, upToDateAt: 0) == [stored: today])
    }
}
