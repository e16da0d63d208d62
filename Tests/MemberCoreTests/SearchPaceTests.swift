import Instants
import Raft
import Testing

@testable import MemberCore

@Suite("Replicas that find no leader")
struct SearchPaceTests {
    private let start = MonotonicInstant(nanoseconds: 0)

    @Test(
        "replicas query twice a second, and less often in a cluster of hundreds",
        arguments: [(3, 60), (99, 60), (300, 10)])
    func rounds(members: Int, inHalfAMinute: Int) {
        var pace = SearchPace()
        let asked = (0...300).count {
            pace.admitsRound(with: BackoffFactor(amongMembers: members), now: start + .milliseconds(100 * $0))
        }
        #expect(asked == inHalfAMinute)
    }

    @Test("in a small cluster, a replica chooses guides immediately and again every five seconds")
    func few() {
        #expect(secondsOfChoices(by: 7, among: 23, within: 12) == [0, 5, 10])
    }

    @Test("in a large cluster, every replica gets a turn, at most 100 in five seconds", arguments: [100, 300, 1_000])
    func many(members: Int) {
        let choices = (0..<members).map { secondsOfChoices(by: $0, among: members, within: 200) }
        #expect(choices.allSatisfy { $0.count >= 2 })
        #expect(Dictionary(grouping: choices.joined()) { $0 / 5 }.values.allSatisfy { $0.count <= 100 })
    }

    @Test("a replica that has had contact with a member waits for its turn again")
    func anew() {
        var pace = SearchPace()
        let member = MemberID(high: 0, low: 0)
        let patience = BackoffFactor(amongMembers: 300)
        _ = pace.admitsChoice(by: member, with: patience, now: start)
        pace.contactRestored()
        let chosen = [60, 65].map { pace.admitsChoice(by: member, with: patience, now: start + .seconds($0)) }
        #expect(chosen == [false, true])
    }

    private func secondsOfChoices(by number: Int, among members: Int, within seconds: Int) -> [Int] {
        var pace = SearchPace()
        let member = MemberID(high: 0, low: UInt64(number))
        let patience = BackoffFactor(amongMembers: members)
        return (0..<seconds).filter { pace.admitsChoice(by: member, with: patience, now: start + .seconds($0)) }
    }
}
