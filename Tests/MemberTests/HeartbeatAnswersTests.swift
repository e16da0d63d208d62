import Raft
import Testing

@testable import Cluster

@Suite("Answers to heartbeats")
struct HeartbeatAnswersTests {
    private func message(_ body: Message.Body, term: UInt64 = 1) -> Message {
        Message(from: MemberID(high: 0, low: 1), to: MemberID(high: 0, low: 2), term: Term(term), body: body)
    }

    @Test("only a second answer to a round is left out, and only where its heartbeat told of a commit")
    func repeated() {
        let steps: [(message: Message, afterCommit: Bool, isSent: Bool)] = [
            (message(.heartbeatReply(round: 7)), true, true),
            (message(.heartbeatReply(round: 7)), true, false),
            (message(.heartbeatReply(round: 7)), false, true),
            (message(.heartbeatReply(round: 8)), true, true),
            (message(.heartbeatReply(round: 8), term: 2), true, true),
            (message(.appendReply(.accepted(through: LogIndex(3)))), true, true),
            (message(.appendReply(.accepted(through: LogIndex(3)))), true, true),
        ]
        var answers = HeartbeatAnswers()
        #expect(steps.map { answers.isNews($0.message, afterCommit: $0.afterCommit) } == steps.map(\.isSent))
    }
}
