import Raft
import Testing

@testable import MemberCore

@Suite("Detours around a broken link")
struct DetourTests {
    private func message(from: Int, to: Int, _ body: Message.Body = .heartbeatReply(round: 1)) -> Message {
        Message(from: Fixtures.id(from), to: Fixtures.id(to), term: Term(1), body: body)
    }

    /// Member 1 receives the message. Member 2 leads, and members 4 and 5 do not vote.
    private func outcome(_ message: Message, from peer: Int) -> String {
        let context = Fixtures.context(members: 5)
        context.raft.leader = Fixtures.id(2)
        context.raft.configuration = Configuration(voters: [1, 2, 3].map(Fixtures.id))
        var detours = Detours()
        var effects = Effects()
        if detours.received(message, from: Fixtures.id(peer), context, &effects) { return "handled" }
        return (1...5).flatMap { effects.frames(to: $0) } == [.detoured(message)] ? "passed on" : "dropped"
    }

    @Test("a voter passes on only a sender's own messages to or from the leader")
    func passing() {
        #expect(outcome(message(from: 4, to: 2), from: 4) == "passed on")
        #expect(outcome(message(from: 2, to: 4), from: 2) == "passed on")
        #expect(outcome(message(from: 3, to: 2), from: 4) == "dropped")
        #expect(outcome(message(from: 4, to: 3), from: 4) == "dropped")
    }

    @Test("a member handles a detoured message only from a voter, by a member, and never as a vote")
    func handling() {
        #expect(outcome(message(from: 2, to: 1), from: 3) == "handled")
        #expect(outcome(message(from: 2, to: 1), from: 4) == "dropped")
        #expect(outcome(message(from: 9, to: 1), from: 3) == "dropped")
        #expect(
            outcome(message(from: 2, to: 1, .voteReply(VoteReply(round: 1, isGranted: true))), from: 3) == "dropped")
    }

    @Test("a verifier cannot send a later term on a detour")
    func verifier() {
        #expect(VerifierFrame(.detoured(message(from: 4, to: 2)), term: Term(1)) == .heard)
        #expect(VerifierFrame(.detoured(message(from: 4, to: 2)), term: .zero) == .ignored)
    }

    @Test("the frame survives the wire")
    func wire() throws {
        var bytes: [UInt8] = []
        let frame = PeerFrame.detoured(message(from: 4, to: 2))
        frame.encode(into: &bytes)
        #expect(try PeerFrame(decoding: Array(bytes.dropFirst(PeerFrame.lengthBytes))) == frame)
    }
}
