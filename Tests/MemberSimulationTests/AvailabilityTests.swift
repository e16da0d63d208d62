import MemberCore
import Raft
import Testing
import TrustStore

@testable import MemberSimulation

@Suite("Availability on a simulated cluster")
struct AvailabilityTests {
    @Test("slow disks, latency and a broken link reject no valid token", arguments: UInt64(1)...20)
    func random(seed: UInt64) { #expect(AvailabilityRun.outcome(ofSeed: seed).violation == nil) }

    @Test("a verifier that applies an entry just before it loses power is truthfully reported as applied")
    func appliedBeforePowerLoss() { #expect(AvailabilityRun.outcome(ofSeed: 1_921).violation == nil) }

    @Test("a leader is elected with slow disks or a slow network", arguments: [(3_000, 0), (0, 1_500)], UInt64(1)...3)
    func election(milliseconds: (sync: Int, roundTrip: Int), seed: UInt64) throws {
        let cluster = SimulatedCluster(voters: 3, seed: seed)
        for machine in cluster.machines { machine.syncDelay = milliseconds.sync * 1_000 }
        cluster.network.congestion = milliseconds.roundTrip * 500
        cluster.crash(try #require(cluster.leader).machine)
        cluster.run(for: .seconds(30))
        #expect(cluster.membersAccepting("t0").count == 2 && cluster.violation == nil)
    }

    @Test("replacing an offline voter on a slow network keeps the leader", arguments: UInt64(1)...8)
    func replacement(seed: UInt64) throws {
        var profile = ClusterProfile(voters: 3, replicas: 1)
        profile.settings.replaceAfterSeconds = 10
        let cluster = SimulatedCluster(profile, seed: seed)
        cluster.run(for: .seconds(5) + .milliseconds(100 * seed))
        let leader = try #require(cluster.leader)
        let term = leader.core.term
        cluster.network.congestion = 400_000
        cluster.crash(try #require(cluster.machines.first { $0 !== leader.machine }))
        cluster.run(for: .seconds(20))
        #expect(leader.core.term == term && leader.core.voters.contains(cluster[.replica(0)].id))
    }

    @Test("a leader with a stalled disk gives way only if the others can write", arguments: [true, false])
    func stalledLeader(isShared: Bool) throws {
        let cluster = SimulatedCluster(voters: 3, seed: 7)
        let leader = try #require(cluster.leader)
        leader.storage.stall(for: .seconds(60))
        for number in 1...8 {
            cluster.revoke("t\(number)", on: leader, waitEverywhere: false)
            cluster.run(for: .seconds(1))
            // The followers have stored the first change by then.
            if isShared { for process in cluster.liveProcesses { process.storage.stall(for: .seconds(60)) } }
        }
        #expect(leader.core.isLeader == isShared && cluster.membersAccepting("t0").count == 2)
        let members = try #require(cluster.leader).query { $0.status(judged: .zero, at: $1) }.members
        #expect(members.count { $0.trouble == .stalledDisk } == (isShared ? 3 : 1))
    }

    @Test(
        "a clock step ends the service of a partitioned member only under the policy refuse",
        arguments: [StalenessPolicy.serve, .refuse])
    func clockStep(policy: StalenessPolicy) {
        var profile = ClusterProfile(voters: 3, verifiers: 1)
        profile.settings.stalenessPolicy = policy
        let cluster = SimulatedCluster(profile, seed: 7)
        cluster.run(for: .seconds(5))
        cluster.partition(.verifier(0))
        cluster[.verifier(0)].clock.wallOffsetMilliseconds = 2_000
        cluster.run(for: .seconds(1))
        #expect(cluster.membersAccepting("t0").contains("verifier0") == (policy == .serve))
    }
}
