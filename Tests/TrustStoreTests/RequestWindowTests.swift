import HashTreeCollections
import Raft
import Testing
@testable import TrustStore

@Suite("A request is carried out once")
struct RequestWindowTests {
    private let window = StateLimits.requestWindowEntries
    private let revocation = RevokeToken(tokenID: "j1", expiresAt: nil, reason: nil)

    @Test("a repeated request gets the first answer and changes nothing but the time")
    func repeated() throws {
        var log = Log.founded()
        let request = log.nextRequest()
        let first = log.apply(Fixtures.joinToken(), request: request)
        log.apply(RemoveJoinToken(id: "t1"))
        let before = log.state
        let second = log.apply(Fixtures.joinToken(), request: request, proposedAfter: 1, after: 5)
        #expect(second.isRepeat && !first.isRepeat)
        #expect(second.outcome == first.outcome)
        #expect(log.state.joinTokens == before.joinTokens)
        #expect(Set(second.changes.map(\.collection)) == [.meta])
        #expect(log.state.appliedAtMilliseconds == before.appliedAtMilliseconds + 5)
    }

    @Test("a refusal is an answer too: the repeated request is refused though it would now be granted")
    func refusalRepeated() {
        var log = Log.founded()
        let request = log.nextRequest()
        let body = RemoveJoinToken(id: "t1")
        #expect(log.apply(body, request: request).refusal == .joinTokenUnknown)
        log.apply(Fixtures.joinToken())
        #expect(log.apply(body, request: request).refusal == .joinTokenUnknown)
        #expect(log.state.joinTokens["t1"] != nil)
    }

    @Test("a request id used again for something else is refused and does nothing")
    func reused() {
        var log = Log.founded()
        let request = log.nextRequest()
        log.apply(revocation, request: request)
        #expect(log.apply(Fixtures.joinToken(), request: request).refusal == .requestReused)
        #expect(log.state.joinTokens.isEmpty)
        // The first answer stays the answer.
        #expect(log.apply(revocation, request: request).result?.index == LogIndex(3))
    }

    @Test("an answer is remembered for exactly the window", arguments: [0, 1] as [UInt64])
    func eviction(beyond: UInt64) throws {
        var log = Log.founded()
        let request = log.nextRequest()
        log.apply(revocation, request: request)
        #expect(log.state.answer(to: request, kind: revocation.kind) != nil)
        // The entry that answered has index 3; others between are of no interest.
        log.index = 3 + window - 2 + beyond
        log.apply(RemoveJoinToken(id: "x"))
        #expect((log.state.answer(to: request, kind: revocation.kind) != nil) == (beyond == 0))
        #expect(try log.reloaded() == log.state)
    }

    @Test("a reader finds the answer to a command, also to one that repeats an earlier entry, and none to another")
    func forReaders() {
        var log = Log.founded()
        let request = log.nextRequest()
        let first = log.apply(revocation, request: request)
        for _ in 0..<40 { log.apply(RemoveJoinToken(id: "x")) }
        log.apply(revocation, request: request, proposedAfter: 1)
        func outcome(_ request: RequestID, at index: UInt64) -> CommandOutcome? {
            let actor = TrustStore.Actor(id: "a", method: "unix", address: nil)
            let proposal = TrustStore.Proposal(requestID: request, proposedAfter: LogIndex(1), actor: actor, change: revocation)
            return log.state.forReaders.outcome(of: Command(proposal, stampedAtMilliseconds: 0), at: LogIndex(index))
        }
        #expect(outcome(request, at: 2) == first.outcome)
        #expect(outcome(request, at: 43) == first.outcome)
        #expect(outcome(RequestID(high: 99, low: 99), at: 43) == nil)
    }

    @Test("a proposal as old as the window is carried out, one entry older is refused")
    func staleness() {
        for (age, expected) in [(window, nil), (window + 1, RefusalCode.requestTooOld)] {
            var log = Log.founded()
            log.index = 9 + age
            #expect(log.apply(revocation, proposedAfter: 10).refusal == expected, "age \(age)")
        }
    }

    @Test("however late a copy of a proposal arrives, it is recognised or refused, never carried out again")
    func noSecondTime() {
        // The original is applied right after it was proposed, or as late as is allowed.
        for applied in [11, 10 + window] as [UInt64] {
            for late in [1, window - 1, window, window + 1, window * 2] {
                var log = Log.founded()
                let request = log.nextRequest()
                log.index = applied - 1
                let first = log.apply(Fixtures.joinToken(), request: request, proposedAfter: 10)
                #expect(first.result != nil)
                log.index = applied + late - 1
                let copy = log.apply(Fixtures.joinToken(), request: request, proposedAfter: 10)
                #expect(copy.isRepeat || copy.refusal == .requestTooOld, "applied at \(applied), copy \(late) later")
            }
        }
    }

    @Test("a proposal from after its own entry is refused")
    func fromTheFuture() {
        var log = Log.founded()
        #expect(log.apply(revocation, proposedAfter: 3).refusal == .invalid)
        #expect(log.apply(revocation, proposedAfter: LogIndex.max.rawValue).refusal == .invalid)
        #expect(log.state.revokedTokens.isEmpty)
    }

    @Test("gaps in the log, however wide, forget what left the window and no more")
    func gaps() throws {
        var log = Log.founded()
        for _ in 0..<5 { log.apply(RemoveJoinToken(id: "x")) }
        log.index = 4 + window - 1
        log.apply(RemoveJoinToken(id: "x"))
        // Entries 1...4 left; 5, 6, 7 and the new one stay.
        #expect(log.state.rememberedRequestsCount == 4)
        #expect(log.rows[.requests]?.count == 4)
        log.index = 1 << 60
        log.apply(RemoveJoinToken(id: "x"))
        #expect(log.state.rememberedRequestsCount == 1)
        #expect(try log.reloaded() == log.state)
    }

    @Test("as the window moves on entry by entry, each forgets one answer, once, as a member that starts anew does")
    func moving() throws {
        var log = Log.founded()
        let requests = (0..<50).map { _ in log.nextRequest() }
        for request in requests { log.apply(revocation, request: request) }
        log.index = window + 1
        log.apply(revocation)
        for (place, request) in requests.enumerated() {
            let proposal = TrustStore.Proposal(requestID: request, proposedAfter: .zero, actor: Fixtures.actor, change: revocation)
            let (command, index) = (Command(proposal, stampedAtMilliseconds: 0), LogIndex(UInt64(3 + place)))
            #expect(log.state.answer(to: request, kind: revocation.kind) != nil && log.state.outcome(of: command, at: index) != nil)
            let removed = log.apply(revocation).changes.filter { $0.value == nil }
            #expect(removed.map(\.key) == [RequestRowKey.text(index)])
            #expect(log.state.answer(to: request, kind: revocation.kind) == nil && log.state.outcome(of: command, at: index) == nil)
            #expect(try log.reloaded() == log.state)
        }
    }

    @Test("a note keeps a limited number of values, and a rejected request has no result")
    func notes() throws {
        var log = Log.founded()
        let noted = log.nextRequest()
        let rejected = log.nextRequest()
        let values = (0...NoteRequest.valuesMax).map(String.init)
        log.apply(NoteRequest(values), request: noted)
        log.apply(RemoveJoinToken(id: "unknown"), request: rejected)
        #expect(try log.reloaded().result(of: noted).map(NoteRequest.values) == values.dropLast())
        #expect(log.state.result(of: rejected) == nil)
    }
}
