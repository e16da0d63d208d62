import Instants
import Raft
import Testing
import TrustStore

@testable import MemberCore

@Suite("Members that are online but cannot serve")
struct TroubleTests {
    private func trouble(of member: Int, seenBy observer: Int, in cluster: TestCluster) -> MemberTrouble? {
        cluster.call(.refreshReports, on: observer)
        return cluster.cores[observer]?.status(judged: .zero, at: cluster.clocks).members
            .first { $0.id == Fixtures.id(member) }?.trouble
    }

    @Test("voters and replicas learn that another member's disk is full, and that it has recovered", arguments: [2, 5])
    func fullDisk(member: Int) throws {
        let cluster = try TestCluster(members: 5)
        cluster.send(.diskFull("no space"), to: member)
        cluster.run(for: .seconds(2))
        for observer in 1...5 { #expect(trouble(of: member, seenBy: observer, in: cluster) == .storage, "\(observer)") }
        cluster.send(.diskRecovered, to: member)
        cluster.run(for: .seconds(2))
        for observer in 1...5 { #expect(trouble(of: member, seenBy: observer, in: cluster) == nil, "\(observer)") }
    }

    @Test("a member with a full disk is ready only while no quorum of other voters can write")
    func readiness() throws {
        let cluster = try TestCluster(members: 4)
        func unready() -> [Int] {
            cluster.run(for: .seconds(3))
            return (1...4).filter { member in
                let changes = (cluster.effects[member] ?? []).compactMap { effect -> Bool? in
                    guard case .notify(.readinessChanged(let isReady, _)) = effect else { return nil }
                    return isReady
                }
                return changes.last == false
            }
        }
        #expect(unready() == [])
        for member in [3, 4] { cluster.send(.diskFull("no space"), to: member) }
        #expect(unready() == [3, 4])
        cluster.send(.diskFull("no space"), to: 2)
        #expect(unready() == [])
        cluster.send(.diskFull("no space"), to: 1)
        #expect(unready() == [])
        for member in [1, 2] { cluster.send(.diskRecovered, to: member) }
        #expect(unready() == [3, 4])
    }

    @Test("a healthy voter cannot be removed if the remaining quorum needs a voter whose disk is full")
    func removal() throws {
        let cluster = try TestCluster()
        cluster.send(.diskFull("no space"), to: 3)
        cluster.run(for: .seconds(1))
        let core = try #require(cluster.cores[1])
        #expect(core.obstacle(toRemoving: Fixtures.id(2), at: cluster.clocks)?.contains("m3 cannot commit") == true)
        #expect(core.obstacle(toRemoving: Fixtures.id(3), at: cluster.clocks) == nil)
    }

    @Test("a voter may stop only if a quorum of the others has reported since, and is not stopping too")
    func stopping() throws {
        let cluster = try TestCluster()
        func obstacle(of member: Int) -> String? {
            let since = cluster.clocks.monotonic
            cluster.run(for: .milliseconds(500))
            return cluster.cores[member]?.obstacleToStopping(reportsSince: since, at: cluster.clocks)
        }
        cluster.run(for: .seconds(3))
        cluster.send(.stopping(true), to: 2)
        #expect(obstacle(of: 2) == nil)
        cluster.send(.stopping(true), to: 2)
        cluster.send(.stopping(false), to: 2)
        #expect(obstacle(of: 1)?.contains("m2 was asked to stop too") == true, "one announcement is left")
        cluster.send(.stopping(false), to: 2)
        #expect(obstacle(of: 1) == nil)
        cluster.partitioned = [3]
        cluster.run(for: .milliseconds(100))
        #expect(obstacle(of: 1)?.contains("repair m3") == true)
    }

    @Test(
        "a trouble survives the wire with and without the cluster's time", arguments: MemberTrouble.allCases,
        [true, false])
    func wire(trouble: MemberTrouble, hasTime: Bool) throws {
        var report: PeerReport = Fixtures.report(applied: 1)
        report.trouble = trouble
        if !hasTime { report.clusterTimeMilliseconds = nil }
        var bytes: [UInt8] = []
        PeerFrame.status(report).encode(into: &bytes)
        #expect(try PeerFrame(decoding: Array(bytes.dropFirst(PeerFrame.lengthBytes))) == .status(report))
    }

    @Test("a superseded leader is stale immediately and stays so, and its process is not ended")
    func superseded() throws {
        let cluster = try TestCluster()
        let member: Int = cluster.leader
        cluster.send(.superseded("replaced"), to: member)
        for _ in 0..<2 {
            #expect(cluster.cores[member]?.freshness(at: cluster.clocks).ageMilliseconds == nil)
            cluster.run(for: .seconds(10))
        }
        let call: CallID = cluster.revoke(1, through: member)
        #expect(cluster.results[call] == .failed(.halted("replaced")))
        #expect(cluster.effects[member]?.contains { if case .halt = $0 { true } else { false } } == false)
    }
}
