import HashTreeCollections
import JOSE
import MemberCore
import Testing
import TrustStore

@testable import MemberSimulation

/// Each test also requires that no invariant of the simulation was violated.
@Suite("Scripted scenarios on a simulated cluster")
struct ScriptedClusterTests {
    @Test("wait=everywhere responds immediately if every member is reachable")
    func reachableMembers() {
        let cluster = SimulatedCluster(voters: 3, replicas: 1, verifiers: 1, seed: 7)
        #expect(cluster.membersAccepting("t1").count == 5)
        let revocation = cluster.revoke("t1", through: .replica(0), waitEverywhere: true)
        cluster.run(for: .milliseconds(50))
        #expect(revocation.members?.values.filter { $0 == .applied }.count == 5)
        #expect(cluster.membersAccepting("t1").isEmpty && cluster.membersAccepting("t2").count == 5)
        #expect(cluster.violation == nil)
    }

    @Test("a revocation reaches a fleet of verifiers")
    func fleet() { #expect(FleetRun.run(verifiers: 30, seed: 7)) }

    @Test("a replica examines the reachability of the voters, and a voter that of every member")
    func reachability() throws {
        let cluster = SimulatedCluster(voters: 3, replicas: 2, seed: 7)
        cluster.partition([cluster[.voter(2)], cluster[.replica(1)]])
        cluster.run(for: .seconds(5))
        let ofReplica = try #require(cluster[.replica(0)].process).query { $0.peerReachability(at: $1) }
        #expect(ofReplica.reachable == [cluster[.voter(0)].address, cluster[.voter(1)].address])
        #expect(ofReplica.unreachableVoters == [cluster[.voter(2)].address] && ofReplica.unreachableReplicas.isEmpty)
        let ofVoter = try #require(cluster[.voter(0)].process).query { $0.peerReachability(at: $1) }
        #expect(ofVoter.unreachableReplicas == [cluster[.replica(1)].address])
    }

    @Test("wait=everywhere reports a partitioned replica as stale, and only after the staleness bound")
    func partitionedReplica() {
        let cluster = SimulatedCluster(voters: 3, replicas: 1, seed: 7)
        cluster.partition(.replica(0))
        let revocation = cluster.revoke("t1", through: .voter(1), waitEverywhere: true)
        cluster.run(for: .seconds(1))
        #expect(cluster.membersAccepting("t1") == ["replica0"])
        cluster.run(for: .seconds(4))
        #expect(revocation.members == nil)
        cluster.run(for: .seconds(1))
        #expect(revocation[.replica(0)] == .stale && revocation[.voter(0)] == .applied)
        #expect(cluster.membersAccepting("t1").isEmpty)
        #expect(cluster.violation == nil)
    }

    @Test("under the policy serve, wait=everywhere reports a partitioned replica as unknown")
    func policyServe() throws {
        let cluster = SimulatedCluster(voters: 3, replicas: 1, seed: 7)
        cluster.calls.propose(
            ChangeSettings(SettingsChange([.stalenessPolicy: "serve"])), on: try #require(cluster.leader))
        cluster.run(for: .seconds(1))
        cluster.partition(.replica(0))
        let revocation = cluster.revoke("t1", through: .voter(1), waitEverywhere: true)
        cluster.run(for: .seconds(6))
        #expect(revocation[.replica(0)] == .unknown && cluster.membersAccepting("t1") == ["replica0"])
        #expect(cluster.violation == nil)
    }

    @Test("under the policy serve, a removed member is unknown although it was sent a notice of its removal")
    func removedMemberUnderPolicyServe() throws {
        let cluster = SimulatedCluster(voters: 1, verifiers: 1, seed: 7)
        let verifier = cluster[.verifier(0)]
        let leader = try #require(cluster.leader)
        cluster.calls.propose(ChangeSettings(SettingsChange([.stalenessPolicy: "serve"])), on: leader)
        cluster.run(for: .seconds(1))
        cluster.partition([verifier])
        cluster.calls.propose(ChangeMember(verifier.id, isLeaving: true), on: leader)
        #expect(cluster.run(for: .seconds(5), until: { leader.view.state.members.count == 1 }))
        // The verifier's handshake arrives, and the response is lost in the partition.
        #expect(leader.core.identify(publicKey: verifier.publicKey) == .failure(.fenced(Lifecycle.removedReason)))
        let revocation = cluster.revoke("t1", on: leader, waitEverywhere: true)
        cluster.run(for: .seconds(6))
        #expect(revocation[.verifier(0)] == .unknown && cluster.membersAccepting("t1") == ["verifier0"])
        #expect(cluster.violation == nil)
    }

    @Test("after a restart, a member that was removed earlier does not make wait=everywhere uncertain")
    func restartAfterRemoval() throws {
        let cluster = SimulatedCluster(voters: 1, replicas: 1, seed: 7)
        let changes: [any Change] = [
            ChangeSettings(SettingsChange([.maxStalenessMilliseconds: 2_000])),
            ChangeMember(cluster[.replica(0)].id, isLeaving: true),
        ]
        for change in changes {
            cluster.calls.propose(change, on: try #require(cluster.leader))
            cluster.run(for: .seconds(2))
        }
        cluster.crash(cluster[.voter(0)])
        cluster.start(cluster[.voter(0)])
        cluster.run(for: .seconds(4))
        let revocation = cluster.revoke("t1", through: .voter(0), waitEverywhere: true)
        cluster.run(for: .milliseconds(100))
        #expect(revocation.members == ["voter0": .applied])
        #expect(cluster.violation == nil)
    }

    @Test("a member's uses are in the log when it is removed", arguments: 0..<5)
    func usesOfRemovedMember(slot: Int) throws {
        var profile = ClusterProfile(voters: 3, replicas: 1, verifiers: 1)
        profile.reportsUses = true
        let cluster = SimulatedCluster(profile, seed: 7)
        cluster.run(for: .seconds(10))
        cluster.calls.propose(
            ChangeSettings(SettingsChange([.useReportSeconds: 600])), on: try #require(cluster.leader))
        cluster.run(for: .seconds(2))
        let machine: Machine = cluster.machines[slot]
        let token = UsedCredential(.token, SimulatedTokens.probe)
        try #require(machine.process).deliver(.credentialsUsed([token: UTCDay(containing: SimulatedTokens.issuedAt)]))
        cluster.calls.propose(ChangeMember(machine.id, isLeaving: true), on: try #require(cluster.leader))
        #expect(cluster.run(for: .seconds(20), until: { cluster.leader?.view.state.removedMembers[machine.id] != nil }))
        #expect(cluster.leader?.view.state.namedTokens[token.id]?.lastUsedOn != nil)
        #expect(cluster.violation == nil)
    }

    @Test("a change fails with no_leader on a partitioned voter, and has no effect after the partition")
    func noLeader() {
        let cluster = SimulatedCluster(voters: 3, seed: 7)
        cluster.partition(.voter(0))
        cluster.run(for: .seconds(4))
        let revocation = cluster.revoke("t1", through: .voter(0), waitEverywhere: false)
        cluster.run(for: .seconds(6))
        #expect(revocation.committed == .failed(.noLeader))
        cluster.network.heal()
        cluster.run(for: .seconds(5))
        #expect(cluster.membersAccepting("t1").count == 3)
        #expect(cluster.violation == nil)
    }

    @Test("a replica whose state diverges rejects all tokens until it has installed a snapshot")
    func divergence() throws {
        let cluster = SimulatedCluster(voters: 3, replicas: 1, seed: 7)
        let replica = try #require(cluster[.replica(0)].process)
        cluster.checker.expectsQuarantine = true
        replica.digests.diverge()
        _ = cluster.revoke("t1", through: .voter(0), waitEverywhere: false)
        #expect(cluster.run(for: .seconds(2), until: { replica.view.isQuarantined }))
        #expect(!cluster.membersAccepting("t2").contains("replica0"))
        #expect(cluster.run(for: .seconds(5), until: { cluster.membersAccepting("t2").count == 4 }))
        #expect(cluster.coverage[.snapshotInstalled] == 1 && cluster.membersAccepting("t1").isEmpty)
        #expect(cluster.violation == nil)
    }

    @Test("a seed has the same trace in each run, and another seed has a different one")
    func sameTrace() {
        let traces = [1, 1, 2].map { RandomRun.outcome(ofSeed: $0).trace }
        #expect(traces[0] == traces[1] && traces[0] != traces[2])
    }
}
