import EventLoop
import Raft
import Testing

@testable import Cluster

@Suite("What a leader holds back while changes come in a stream")
struct PacingTests {
    /// A leader's side, with a clock that the test moves.
    private struct Leader {
        let voters: Configuration
        var pacing = Pacing()
        var now = MonotonicInstant(nanoseconds: 1_000_000_000)
        private(set) var last: UInt64 = 0

        /// Member 1 leads. A round of heartbeats is running.
        init(voters count: UInt64 = 3) {
            voters = Configuration(voters: (1...count).map(member))
            _ = pass([message(to: 2, .heartbeat(Heartbeat(commit: .zero, round: 1)))])
        }

        mutating func pass(_ messages: [Message]) -> [Message] { pacing.pass(messages, among: voters, at: now) }

        /// One more entry, a millisecond after the one before, which is committed.
        mutating func propose(to members: [UInt64] = [2, 3], bytes: Int = 1) -> [Message] {
            now = now + .milliseconds(1)
            pacing.proposedBatch(at: now)
            last += 1
            return pass(members.map { append(last...last, commit: last - 1, to: $0, bytes: bytes) })
        }

        /// The next batch makes it a stream. The first of `quickest` is.
        mutating func approachStream(quickest: [UInt64] = [2]) {
            for number in quickest.reversed() { pacing.count(on: member(number)) }
            for _ in 1..<Pacing.streamBatchesMin { #expect(propose().count == 2) }
        }

        func notice(to number: UInt64, round: UInt64 = 1) -> Message {
            message(to: number, .heartbeat(Heartbeat(commit: LogIndex(last), round: round)))
        }
    }

    @Test(
        "changes with pauses between them, and a few in a row, go to everybody at once, and so does word of their commit"
    )
    func noStream() {
        var leader = Leader()
        for _ in 0..<3 {
            leader.approachStream()
            #expect(leader.pass([leader.notice(to: 2), leader.notice(to: 3)]).count == 2)
            leader.now = leader.now + Pacing.gatheringTime
        }
        #expect(!leader.pacing.isHolding)
    }

    @Test("a voter that the majority does not need, and a replica, get the entries of a stream in one piece")
    func gathered() {
        var leader = Leader()
        leader.approachStream()
        for _ in 0..<3 { #expect(leader.propose(to: [2, 3, 9]).map(\.to) == [member(2)]) }
        let released = leader.pacing.release().sorted { $0.to < $1.to }
        #expect(released == [3, 9].map { append(leader.last - 2...leader.last, commit: leader.last - 1, to: $0) })
        #expect(!leader.pacing.isHolding)
    }

    @Test(
        "a majority always gets its entries at once",
        arguments: [
            (3, [], [2, 3]), (3, [3, 2], [3]), (2, [2], [2]), (5, [4], [2, 3, 4, 5]), (5, [4, 2, 5], [2, 4]),
            (4, [4, 3, 2], [3, 4]), (3, [9, 1], [2, 3]),
        ] as [(UInt64, [UInt64], [UInt64])])
    func majority(voters: UInt64, quickest: [UInt64], expected: [UInt64]) {
        var leader = Leader(voters: voters)
        leader.approachStream(quickest: quickest)
        #expect(leader.propose(to: Array(2...voters)).map(\.to) == expected.map(member))
    }

    @Test("the voter that answers in the place of a silent one is counted on from then on, and misses nothing")
    func takesOver() {
        var leader = Leader()
        leader.approachStream()
        _ = leader.propose()
        leader.pacing.count(on: member(3))
        let leaving = leader.propose()
        #expect(leaving == [append(leader.last - 1...leader.last, commit: leader.last - 1, to: 3)])
    }

    @Test("a voter that is needed hears of commits only when what was held is released")
    func commits() {
        var leader = Leader()
        leader.approachStream()
        let told = leader.last - 1
        for _ in 0..<3 {
            let leaving = leader.propose(to: [2])
            #expect(leaving == [append(leader.last...leader.last, commit: told, to: 2)])
            #expect(leader.pass([leader.notice(to: 2)]).isEmpty)
        }
        #expect(leader.pacing.release() == [leader.notice(to: 2)])
        let leaving = leader.propose(to: [2])
        #expect(leaving == [append(leader.last...leader.last, commit: leader.last - 2, to: 2)])
    }

    @Test("nothing waits for a member at which somebody waits, until it has not asked for a while")
    func asked() {
        var leader = Leader()
        leader.approachStream()
        leader.pacing.asked(by: member(3), at: leader.now)
        let until = leader.now + Pacing.attentionTime
        while leader.now + .milliseconds(1) < until {
            let leaving = leader.propose(to: [3])
            #expect(leaving == [append(leader.last...leader.last, commit: leader.last - 1, to: 3)])
            #expect(leader.pass([leader.notice(to: 3)]).count == 1)
        }
        #expect(leader.propose(to: [3]).isEmpty)
    }

    @Test(
        "a new round of heartbeats, and any other message, waits for nothing and comes behind what was held",
        arguments: [
            Message.Body.heartbeat(Heartbeat(commit: .zero, round: 2)), .readIndexReply(token: 1, index: LogIndex(1)),
            .timeoutNow(last: .zero), .append(AppendRequest(previous: .zero, entries: [], commit: .zero)),
        ])
    func urgent(body: Message.Body) {
        var leader = Leader()
        leader.approachStream()
        _ = leader.propose()
        let leaving = leader.pass([message(to: 3, body), message(to: 9, body)])
        let held = append(leader.last...leader.last, commit: leader.last - 1, to: 3)
        #expect(leaving == [held, message(to: 3, body), message(to: 9, body)])
        #expect(!leader.pacing.isHolding)
    }

    @Test("entries beyond the bound leave at once, with those that were held")
    func bound() {
        var leader = Leader()
        leader.approachStream()
        #expect(leader.propose(to: [3], bytes: Pacing.heldBytesMax).isEmpty)
        #expect(leader.propose(to: [3]).count == 1)
        #expect(!leader.pacing.isHolding)
    }
}

private func member(_ number: UInt64) -> MemberID { MemberID(high: 0, low: number) }

private func message(to number: UInt64, _ body: Message.Body) -> Message {
    Message(from: member(1), to: member(number), term: Term(1), body: body)
}

private func append(_ indexes: ClosedRange<UInt64>, commit: UInt64, to number: UInt64, bytes: Int = 1) -> Message {
    let payload = [UInt8](repeating: 0, count: bytes)
    let entries = indexes.map { Entry(index: LogIndex($0), term: Term(1), kind: .command, payload: payload) }
    let previous = LogPosition(term: Term(1), index: LogIndex(indexes.lowerBound - 1))
    return message(to: number, .append(AppendRequest(previous: previous, entries: entries, commit: LogIndex(commit))))
}
