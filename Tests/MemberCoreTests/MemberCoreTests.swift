import Raft
import Testing
import TrustStore

@testable import MemberCore

@Suite("Whole members without sockets")
struct MemberCoreTests {
    @Test("wait=everywhere reports a partitioned replica as stale, and only after the staleness bound")
    func partitionedReplica() throws {
        let cluster = try TestCluster(members: 4)
        cluster.partitioned = [4]
        let index = try cluster.committedIndex(of: cluster.revoke(1, through: 1))
        let call = cluster.call(.waitEverywhere(index), on: 1)
        try #require(cluster.isFresh(4))
        // The bound counts from the replica's last request, which was just before the partition.
        for _ in 0..<52 {
            if cluster.isFresh(4) { #expect(cluster.results[call] == nil) }
            cluster.run(for: .milliseconds(100))
        }
        let expected = (1...4).map { MemberEffect(member: "m\($0)", standing: $0 == 4 ? .stale : .applied) }
        #expect(cluster.results[call] == .propagated(expected))
        #expect(!cluster.isFresh(4))
    }

    @Test("wait=everywhere does not wait for periodic reports, on a voter or on a replica", arguments: [1, 4])
    func propagatesWithoutTicks(member: Int) throws {
        let cluster = try TestCluster(members: 5)
        let index = try cluster.committedIndex(of: cluster.revoke(1, through: cluster.leader))
        cluster.run(for: .milliseconds(100))
        let call = cluster.call(.waitEverywhere(index), on: member)
        #expect(
            cluster.results[call] == .propagated((1...5).map { MemberEffect(member: "m\($0)", standing: .applied) }))
    }

    @Test("a change that was sent to a lost leader is committed by the next one")
    func leaderLost() throws {
        let cluster = try TestCluster()
        let member = cluster.follower
        cluster.partitioned = [cluster.leader]
        let call = cluster.revoke(1, through: member)
        cluster.run(for: .milliseconds(4_900))
        #expect(try cluster.committedIndex(of: call) > .zero)
    }

    @Test("an offer that is repeated after its change was applied does not enter the log again")
    func repeatedOffer() throws {
        let cluster = try TestCluster()
        let leader = try #require(cluster.cores[cluster.leader])
        let before = leader.raftStatus.lastIndex
        let offer = Fixtures.revocation(1, after: leader.applied.index).encode()
        for _ in 0..<2 {
            cluster.send(
                .received(.proposal(offer), from: Fixtures.id(cluster.follower), asVerifier: false), to: cluster.leader)
        }
        #expect(leader.raftStatus.lastIndex == before.next)
    }

    @Test("leadership is transferred to the named voter, at the request of any member")
    func transfer() throws {
        let cluster = try TestCluster(members: 4)
        let target = cluster.follower
        let call = cluster.call(.transferLeadership(to: "m\(target)", timeout: .seconds(5)), on: 4)
        cluster.run(for: .seconds(1))
        #expect(cluster.results[call] == .transferred("m\(target)") && cluster.leader == target)
    }

    @Test("a halt or a stop answers every kind of waiting call", arguments: [true, false])
    func endsAllCalls(isStop: Bool) throws {
        let cluster = try TestCluster(members: 4)
        cluster.partitioned = [4]
        let calls: [MemberCall] = [
            .waitUntilApplied(.max, timeout: .seconds(5)), .readBarrier(timeout: .seconds(5)), .waitEverywhere(.max),
            .transferLeadership(to: nil, timeout: .seconds(5)), .refreshReports,
        ]
        let ids = calls.map { cluster.call($0, on: 4) } + [cluster.revoke(1, through: 4)]
        #expect(cluster.results.isEmpty)
        cluster.send(isStop ? .stop : .diskFailed("I/O error"), to: 4)
        let error: ProposeError = isStop ? .stopping : .halted("I/O error")
        #expect(
            ids.map { cluster.results[$0] } == [
                .failed(error), .failed(error), .failed(error), .transferFailed(TransferError(error)), .done,
                .failed(.outcomeUnknown(storageTrouble: nil)),
            ])
        #expect(cluster.isFresh(4) == !isStop, "a halted member verifies until it is stale")
    }

    @Test("a verifier cannot fence a member, and neither can an unsolicited frame")
    func fencing() throws {
        let cluster = try TestCluster()
        cluster.send(.fenced("old copy", byVerifier: true), to: 1)
        cluster.send(.received(.fenced("old copy"), from: Fixtures.id(2), asVerifier: false), to: 1)
        #expect(cluster.cores[1]?.lifecycle.isRunning == true)
        cluster.send(.fenced("old copy", byVerifier: false), to: 1)
        #expect(cluster.cores[1]?.lifecycle.haltReason == "old copy")
        let saved = cluster.effects[1]?.compactMap {
            if case .saveLineage(let record) = $0 { record.fenceReason } else { nil }
        }
        #expect(saved == ["old copy"])
    }

    @Test("the same seed produces the same frames")
    func deterministic() throws {
        func frames() throws -> [PeerFrame] {
            let cluster = try TestCluster(members: 6, seed: 7)
            cluster.partitioned = [cluster.leader]
            for number: UInt64 in 1...10 { cluster.revoke(number, through: 5) }
            cluster.run(for: .seconds(4))
            return (1...6).flatMap { cluster.effects[$0] ?? [] }.compactMap { effect in
                switch effect {
                case .send(let frame, _): frame
                case .forward(_, let encoded, _): .proposal(encoded)
                default: nil
                }
            }
        }
        let isEqual = try frames() == frames()
        #expect(isEqual)
    }
}
