import HashTreeCollections
import Raft
import Testing

@testable import TrustStore

@Suite("What a rebuilt cluster records about other copies of itself")
struct SecondClusterStateTests {
    static let changes: [any Change] = [found(2)]

    private static func found(_ number: UInt64) -> SettlePreviousMembers {
        SettlePreviousMembers(
            foundRunning: SecondClusterMember(id: Fixtures.memberID(number), name: "m\(number)", addresses: ["a:1"]))
    }

    /// m2 is left behind, unless it was removed before.
    private func rebuilt(atLevel level: Int64 = TrustState.featureLevel, afterRemoval: Bool = false) -> Log {
        var log = Log.founded(level: 1)
        log.apply(Fixtures.joinToken())
        log.apply(Fixtures.join())
        if afterRemoval { log.remove(2) }
        #expect(log.apply(RaiseFeatureLevel(level)).refusal == nil)
        log.apply(RebuildCluster(origin: .survivor, member: Fixtures.member(1, name: "m1")))
        return log
    }

    @Test("a rebuild keeps the previous addresses from feature level 7")
    func addresses() {
        #expect(rebuilt().state.previousMembers.map(\.addresses) == [["10.0.0.2:8443"]])
        #expect(rebuilt(atLevel: 6).state.previousMembers.map(\.addresses) == [[]])
    }

    @Test("a member of a second cluster is recorded once, until it has stopped")
    func lifetime() {
        var log = rebuilt()
        for number: UInt64 in [2, 2, 9] { #expect(log.apply(Self.found(number)).refusal == nil) }
        #expect(log.state.secondClusterMembers.map(\.name) == ["m2", "m9"])
        log.apply(SettlePreviousMembers([Fixtures.memberID(2)], discardThrough: LogIndex(5)))
        log.apply(SettlePreviousMembers([Fixtures.memberID(9)], haveStopped: true))
        #expect(log.state.secondClusterMembers.map(\.name) == ["m2"])
        log.apply(MarkTestCopy(id: "copy"))
        #expect(log.state.secondClusterMembers.isEmpty)
    }

    @Test("a current member and a removed one belong to no second cluster")
    func ownMembers() {
        var log = rebuilt(afterRemoval: true)
        for number: UInt64 in [1, 2] { #expect(log.apply(Self.found(number)).refusal == nil) }
        #expect(log.state.secondClusterMembers.isEmpty)
    }

    @Test("the list has a limit")
    func limits() {
        var log = rebuilt()
        for number in 0...SecondClusterMember.countMax { log.apply(Self.found(UInt64(10 + number))) }
        #expect(log.state.secondClusterMembers.count == SecondClusterMember.countMax)
    }
}
