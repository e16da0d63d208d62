import Raft
import Testing

@testable import MemberCore

@Suite("Asking who has applied a change")
struct ReportRequestTests {
    private let first = MemberID(high: 0, low: 1)
    private let second = MemberID(high: 0, low: 2)

    @Test("one question is out at a time, and the next is about the newest change that waits")
    func oneAtATime() {
        var request = ReportRequest()
        let asked = [[], [7], [7], [7, 9, 8], [9, 8], [9]].map { request.next(for: $0.map { LogIndex($0) }) }
        #expect(asked == [nil, LogIndex(7), nil, nil, LogIndex(9), nil])
    }

    @Test("it is answered when the last who was asked reports its entry, and not by an older report")
    func lastAnswer() {
        var request = ReportRequest()
        _ = request.next(for: [LogIndex(7)])
        for member in [first, second] { request.sent(to: member) }
        let reports: [(UInt64, MemberID)] = [(7, first), (7, first), (6, second), (8, second), (9, second)]
        let isLast = reports.map { request.isLastResponse(LogIndex($0.0), from: $0.1) }
        #expect(isLast == [false, false, false, true, false])
    }

    @Test("who did not answer one question does not hold up the next")
    func silentMember() {
        var request = ReportRequest()
        _ = request.next(for: [LogIndex(7)])
        request.sent(to: first)
        _ = request.next(for: [LogIndex(8)])
        request.sent(to: second)
        let isLast = request.isLastResponse(LogIndex(8), from: second)
        #expect(isLast)
    }

    @Test("an index beyond all logs is no question", arguments: [PeerFrame.reportWanted(.max), .relayWanted(.max)])
    func beyondMax(frame: PeerFrame) throws {
        var body = Array(FrameTests.encoded([frame]).dropFirst(PeerFrame.lengthBytes))
        #expect(try PeerFrame(decoding: body) == frame)
        body[body.count - 1] += 1
        #expect(throws: PeerFrameError.self) { try PeerFrame(decoding: body) }
    }

    @Test("a verifier makes nobody ask or wait", arguments: [PeerFrame.reportWanted(.max), .relayWanted(.max)])
    func verifier(frame: PeerFrame) {
        #expect(VerifierFrame(frame, term: Term(1)) == .ignored)
    }
}
