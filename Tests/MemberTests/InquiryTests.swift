import EventLoop
import Raft
import Testing

@testable import Cluster

@Suite("Asking who has applied a change")
struct InquiryTests {
    private let first = MemberID(high: 0, low: 1)
    private let second = MemberID(high: 0, low: 2)

    @Test("one question is out at a time, and the next is about the newest change that waits")
    func oneAtATime() {
        var inquiry = Inquiry()
        let asked = [[], [7], [7], [7, 9, 8], [9, 8], [9]].map { inquiry.next(for: $0.map { LogIndex($0) }) }
        #expect(asked == [nil, LogIndex(7), nil, nil, LogIndex(9), nil])
    }

    @Test("it is answered when the last who was asked reports its entry, and not by an older report")
    func lastAnswer() {
        var inquiry = Inquiry()
        _ = inquiry.next(for: [LogIndex(7)])
        for member in [first, second] { inquiry.asked(member) }
        let reports: [(UInt64, MemberID)] = [(7, first), (7, first), (6, second), (8, second), (9, second)]
        let isLast = reports.map { inquiry.isLastAnswer(LogIndex($0.0), from: $0.1) }
        #expect(isLast == [false, false, false, true, false])
    }

    @Test("who did not answer one question does not hold up the next")
    func silentMember() {
        var inquiry = Inquiry()
        _ = inquiry.next(for: [LogIndex(7)])
        inquiry.asked(first)
        _ = inquiry.next(for: [LogIndex(8)])
        inquiry.asked(second)
        let isLast = inquiry.isLastAnswer(LogIndex(8), from: second)
        #expect(isLast)
    }

    @Test("a report is owed once, from its entry on, and to members only")
    func owed() {
        var owed = OwedReports()
        owed.owe(LogIndex(7), to: first)
        owed.owe(LogIndex(9), to: second)
        let due = [6, 7, 8].map { owed.takeDue(applied: LogIndex($0)) }
        #expect(due == [[], [first], []])
        owed.keep([first])
        let left = owed.takeDue(applied: LogIndex(9))
        #expect(left.isEmpty)
    }

    @Test("a replica that asks without end takes one place among the waits, for its newest question")
    func onePlace() {
        var waiters = EffectWaiters()
        waiters.add(LogIndex(1), key: 0, until: .now()) { _ in }
        waiters.add(LogIndex(2), key: 1, until: .now(), inPlaceOf: second) { _ in }
        for number in UInt64(3)...UInt64(2 * EffectWaiters.countMax) {
            waiters.add(LogIndex(number), key: number, until: .now(), inPlaceOf: first) { _ in }
        }
        #expect(waiters.indexes.map(\.rawValue) == [1, 2, UInt64(2 * EffectWaiters.countMax)])
    }

    @Test("a voter does not wait for an entry that is not committed")
    func farAhead() async throws {
        let home = try TestDirectory()
        let member = try await home.ready()
        #expect(await Self.waits(on: member.node, for: first) == false)
        await member.stop()
    }

    private static func waits(on node: isolated Node, for replica: MemberID) -> Bool {
        node.owe(accountsOf: node.core.commitIndex.next, to: replica)
        return node.waiters.effects.isWaiting
    }

    @Test("an index beyond all logs is no question", arguments: [PeerFrame.reportWanted(.max), .accountsWanted(.max)])
    func beyondMax(frame: PeerFrame) throws {
        var body = Array(FrameTests.encoded([frame]).dropFirst(PeerFrame.lengthBytes))
        #expect(try PeerFrame(decoding: body) == frame)
        body[body.count - 1] += 1
        #expect(throws: PeerFrameError.self) { try PeerFrame(decoding: body) }
    }

    @Test("a verifier makes nobody ask or wait", arguments: [PeerFrame.reportWanted(.max), .accountsWanted(.max)])
    func verifier(frame: PeerFrame) {
        #expect(VerifierFrame(frame, term: Term(1)) == .ignored)
    }
}
