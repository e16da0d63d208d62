import Raft
import Testing
import TrustStore

@testable import MemberCore

@Suite("The lowest feature level at which a member serves")
struct FeatureFloorTests {
    private func level(of member: Int, in cluster: TestCluster) -> Int64? {
        cluster.cores[member]?.context.state.featureLevel
    }

    private func hello(level: Int64, from member: Int = 9) -> PeerHello {
        PeerHello(
            clusterID: "test", member: Fixtures.id(member), featureLevel: UInt32(level),
            lineage: Lineage(counter: 1, nonce: 1), known: nil)
    }

    @Test("a cluster below the floor rises to it without an offline member, and no further", arguments: [3, 4])
    func offlineMember(absent: Int) throws {
        let cluster = try TestCluster(stopped: Fixtures.state(members: 4, level: 5))
        cluster.partitioned = [absent]
        cluster.run(for: .seconds(10))
        for member in [1, 2] {
            #expect(level(of: member, in: cluster) == TrustState.featureLevelMin && cluster.isFresh(member))
        }
        #expect(level(of: absent, in: cluster) == 5 && !cluster.isFresh(absent))

        cluster.partitioned = []
        cluster.run(for: .seconds(10))
        #expect(cluster.isFresh(absent))
    }

    @Test("no member is fresh below the floor, and a change waits for it")
    func belowFloor() throws {
        let cluster = try TestCluster(stopped: Fixtures.state(members: 3, level: 5))
        cluster.run(for: .zero)
        let revocation = cluster.revoke(1, through: 1)
        for _ in 0..<500 {
            cluster.run(for: .milliseconds(10))
            for member in 1...3 where level(of: member, in: cluster) == 5 {
                try #require(!cluster.isFresh(member))
                try #require(member != 1 || cluster.results[revocation] == nil)
            }
        }
        #expect((1...3).allSatisfy(cluster.isFresh))
        _ = try cluster.committedIndex(of: revocation)
    }

    @Test("a peer below the floor is told to upgrade, and is logged once")
    func olderPeer() {
        let context = Fixtures.context()
        var floor = FeatureFloor()
        var effects = Effects()
        for _ in 0..<2 {
            let objection = floor.objection(to: hello(level: TrustState.featureLevelMin - 1), context, &effects)
            #expect("\(String(describing: objection))".contains("install version"))
        }
        #expect(effects.list.count == 1)
        #expect(floor.objection(to: hello(level: TrustState.featureLevelMin), context, &effects) == nil)
    }

    @Test("a joiner of the previous release that holds the level is recognized by its record")
    func holdingJoiner() {
        var floor = FeatureFloor()
        var effects = Effects()
        #expect(floor.objection(to: hello(level: 1, from: 2), Fixtures.context(), &effects) == nil)
    }
}
