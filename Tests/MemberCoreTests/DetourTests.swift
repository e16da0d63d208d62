import Raft
import Testing
import TrustStore

@testable import MemberCore

@Suite("Detours around a broken link")
struct DetourTests {
    private func message(from: Int, to: Int, _ body: Message.Body = .heartbeatReply(round: 1)) -> Message {
        Message(from: Fixtures.id(from), to: Fixtures.id(to), term: Term(1), body: body)
    }

    private func routed(_ frame: PeerFrame, from: Int, to: Int) -> PeerFrame {
        .routed(frame, from: Fixtures.id(from), to: Fixtures.id(to))
    }

    private func outcome(_ message: Message, from peer: Int) -> String {
        outcome(.routed(.raft(message), from: message.from, to: message.to), from: peer)
    }

    /// Member 1 receives the frame. Member 2 leads, and members 4 and 5 do not vote.
    private func outcome(_ frame: PeerFrame, from peer: Int) -> String {
        guard case .routed(let inner, let author, let recipient) = frame else { return "not on a detour" }
        let detoured = DetouredFrame(frame: inner, author: author, recipient: recipient)
        let context = Fixtures.context(members: 5)
        context.raft.leader = Fixtures.id(2)
        context.raft.configuration = Configuration(voters: [1, 2, 3].map(Fixtures.id))
        var detours = Detours()
        var effects = Effects()
        if detours.received(detoured, from: Fixtures.id(peer), context, &effects) { return "handled" }
        return (1...5).flatMap { effects.frames(to: $0) } == [frame] ? "passed on" : "dropped"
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
        #expect(VerifierFrame(routed(.raft(message(from: 4, to: 2)), from: 4, to: 2), term: Term(1)) == .heard)
        #expect(VerifierFrame(routed(.raft(message(from: 4, to: 2)), from: 4, to: 2), term: .zero) == .ignored)
    }

    @Test("a verifier's change or request for a transfer is not passed on")
    func verifierChange() {
        for frame in [PeerFrame.proposal(Fixtures.revocation(1).encode()), .transfer(to: nil)] {
            #expect(VerifierFrame(routed(frame, from: 4, to: 2), term: Term(1)) == .ignored)
        }
    }

    @Test("a frame that belongs to one connection, or is on a detour already, takes none")
    func connectionFrames() {
        #expect(outcome(routed(.relayAsked, from: 2, to: 1), from: 3) == "handled")
        for frame in [PeerFrame.fenced("no"), .reached(at: []), routed(.raft(message(from: 4, to: 1)), from: 4, to: 1)]
        {
            #expect(outcome(routed(frame, from: 2, to: 1), from: 3) == "dropped")
        }
    }

    @Test("nested routed frames are malformed")
    func nesting() {
        var bytes: [UInt8] = []
        routed(routed(.relayAsked, from: 1, to: 2), from: 1, to: 2).encode(into: &bytes)
        #expect(throws: PeerFrameError.malformed(kind: 28)) {
            try PeerFrame(decoding: Array(bytes.dropFirst(PeerFrame.lengthBytes)))
        }
    }

    @Test("the frame survives the wire")
    func wire() throws {
        var bytes: [UInt8] = []
        let frame = routed(.raft(message(from: 4, to: 2)), from: 4, to: 2)
        frame.encode(into: &bytes)
        #expect(try PeerFrame(decoding: Array(bytes.dropFirst(PeerFrame.lengthBytes))) == frame)
    }
}
