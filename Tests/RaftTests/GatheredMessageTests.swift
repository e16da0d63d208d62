import Raft
import Testing

@Suite("Appends that have waited for each other")
struct GatheredMessageTests {
    private static let members = (1...3).map { MemberID(high: 0, low: UInt64($0)) }

    private func append(
        _ indexes: ClosedRange<UInt64>, commit: UInt64, term: UInt64 = 1, to: Int = 1, bytes: Int = 1
    ) -> Message {
        let payload = [UInt8](repeating: 7, count: bytes)
        let entries = indexes.map { Entry(index: LogIndex($0), term: Term(1), kind: .command, payload: payload) }
        let previous = LogPosition(term: Term(1), index: LogIndex(indexes.lowerBound - 1))
        let request = AppendRequest(previous: previous, entries: entries, commit: LogIndex(commit))
        return Message(from: Self.members[0], to: Self.members[to], term: Term(term), body: .append(request))
    }

    /// What a follower has stored, applied and last said once its disk has done everything.
    private func follow(_ messages: [Message]) throws -> (stored: [Entry], applied: [Entry], said: Message?) {
        var state = RestoredState()
        state.hardState = HardState(term: Term(1))
        let voters = Configuration(voters: Self.members)
        state.entries = [Entry(index: LogIndex(1), term: Term(1), kind: .configuration, payload: voters.encoded())]
        var core = try RaftCore(id: Self.members[1], settings: RaftSettings(), restored: state, seed: 1)
        var outputs = messages.map { core.step(.received($0)) }
        let operations = outputs.flatMap(\.storage)
        outputs.append(core.step(.persisted(upTo: try #require(operations.last).id)))
        return (operations.flatMap(\.entries), outputs.flatMap(\.committed), outputs.flatMap(\.messages).last)
    }

    @Test("a follower does with two as one what it does with both")
    func same() throws {
        let (first, second) = (append(2...4, commit: 1), append(5...6, commit: 4))
        let (apart, together) = (try follow([first, second]), try follow([try #require(first.joined(with: second))]))
        #expect(apart == together)
        #expect(together.stored.count == 5 && together.applied.count == 4)
    }

    @Test("only what goes on where the first ends, in its term and to its receiver, is joined")
    func others() {
        let first = append(2...4, commit: 2)
        let others = [
            append(6...6, commit: 2), append(4...6, commit: 2), append(5...6, commit: 1),
            append(5...6, commit: 2, term: 2), append(5...6, commit: 2, to: 2),
        ]
        for other in others { #expect(first.joined(with: other) == nil) }
    }

    @Test("nothing is joined that its receiver would refuse for its size")
    func bounds() {
        let (first, most) = (append(2...2, commit: 1), UInt64(Message.entriesMax))
        #expect(first.joined(with: append(3...most + 1, commit: 1)) != nil)
        #expect(first.joined(with: append(3...most + 2, commit: 1)) == nil)
        #expect(first.joined(with: append(3...3, commit: 1, bytes: Message.batchBytesMax)) == nil)
    }

    @Test("an append is made to name an earlier commit, and never a later one")
    func commit() {
        #expect(append(2...4, commit: 3).naming(commit: LogIndex(2)) == append(2...4, commit: 2))
        #expect(append(2...4, commit: 3).naming(commit: LogIndex(4)) == append(2...4, commit: 3))
    }
}
