import HashTreeCollections
import JOSE
import MemberCore
import Testing
import TrustStore

@testable import MemberSimulation

@Suite("wait=everywhere while a member is offline")
struct OfflineMemberTests {
    @Test("no member waits for a voter that is stale already", arguments: [true, false])
    func offlineVoter(wasLeader: Bool) throws {
        let cluster = SimulatedCluster(voters: 3, replicas: 1, seed: 7)
        let leader = try #require(cluster.leader)
        let victim = wasLeader ? leader.machine : try follower(in: cluster)
        cluster.crash(victim, closesConnections: false)
        cluster.run(for: .seconds(10))
        for (number, process) in cluster.liveProcesses.enumerated() {
            let revocation = cluster.revoke("t\(number + 1)", on: process, waitEverywhere: true)
            cluster.run(for: .milliseconds(50))
            #expect(revocation.members?[victim.name] == .stale, "on \(process.machine.name)")
            #expect(revocation.members?.values.count { $0 == .applied } == 3, "on \(process.machine.name)")
        }
        #expect(cluster.violation == nil)
    }

    @Test("a member that went offline a moment ago is waited for only until it is stale")
    func remainingBound() {
        let cluster = SimulatedCluster(voters: 3, verifiers: 1, seed: 7)
        cluster.partition(.verifier(0))
        cluster.run(for: .seconds(3))
        let revocation = cluster.revoke("t1", through: .voter(1), waitEverywhere: true)
        cluster.run(for: .seconds(1))
        #expect(revocation.members == nil && cluster.membersAccepting("t1") == ["verifier0"])
        cluster.run(for: .milliseconds(1_500))
        #expect(revocation[.verifier(0)] == .stale && cluster.violation == nil)
    }

    @Test("a new leader waits for a member that its predecessor may have confirmed")
    func newLeader() throws {
        let cluster = SimulatedCluster(voters: 3, seed: 7)
        cluster.run(for: .seconds(20))
        let previous = try #require(cluster.leader)
        cluster.partition([previous.machine])
        let hasSuccessor = { cluster.liveProcesses.contains { $0 !== previous && $0.core.isLeader } }
        #expect(cluster.run(for: .seconds(3), until: hasSuccessor))
        let successor = try #require(cluster.liveProcesses.first { $0 !== previous && $0.core.isLeader })
        let revocation = cluster.revoke("t1", on: successor, waitEverywhere: true)
        cluster.run(for: .milliseconds(200))
        #expect(revocation.members == nil && cluster.membersAccepting("t1") == [previous.machine.name])
        cluster.run(for: .seconds(6))
        #expect(revocation.members?[previous.machine.name] == .stale && cluster.violation == nil)
    }

    @Test("a member that reaches the leader only through a detour is not stale")
    func detour() throws {
        let cluster = SimulatedCluster(voters: 3, seed: 7)
        let leader = try #require(cluster.leader)
        let distant = try follower(in: cluster)
        cluster.network.block(from: [leader.machine], to: [distant])
        cluster.network.block(from: [distant], to: [leader.machine])
        cluster.run(for: .seconds(20))
        #expect(leader.core.isLeader && cluster.membersAccepting("t1").count == 3)
        let third = try #require(cluster.liveProcesses.first { $0 !== leader && $0.machine !== distant })
        distant.process?.storage.stall(for: .seconds(1))
        let revocations = [
            cluster.revoke("t1", on: third, waitEverywhere: true),
            cluster.revoke("t2", on: leader, waitEverywhere: true),
        ]
        cluster.run(for: .seconds(3))
        #expect(revocations.allSatisfy { $0.members?[distant.name] == .applied } && cluster.violation == nil)
    }

    @Test("under the policy serve, an offline member is unknown without a wait")
    func policyServe() {
        var profile = ClusterProfile(voters: 3, verifiers: 1)
        profile.settings.stalenessPolicy = .serve
        let cluster = SimulatedCluster(profile, seed: 7)
        cluster.partition(.verifier(0))
        cluster.run(for: .seconds(10))
        let revocation = cluster.revoke("t1", through: .voter(1), waitEverywhere: true)
        cluster.run(for: .milliseconds(50))
        #expect(revocation[.verifier(0)] == .unknown && cluster.violation == nil)
    }

    @Test(
        "removing an offline member does not bring the wait back", arguments: [MemberEffect.Standing.stale, .unknown])
    func removal(standing: MemberEffect.Standing) throws {
        let cluster = SimulatedCluster(voters: 3, verifiers: 1, seed: 7)
        cluster.crash(cluster[.verifier(0)])
        cluster.run(for: .seconds(10))
        let leader = try #require(cluster.leader)
        if standing == .unknown { cluster.calls.propose(Self.shorterBound, on: leader) }
        cluster.calls.propose(ChangeMember(cluster[.verifier(0)].id, isLeaving: true), on: leader)
        #expect(cluster.run(for: .seconds(60), until: { leader.view.state.members.count == 3 }))
        let revocation = cluster.revoke("t1", on: try #require(try follower(in: cluster).process), waitEverywhere: true)
        cluster.run(for: .milliseconds(50))
        #expect(revocation[.verifier(0)] == standing && cluster.violation == nil)
    }

    @Test("a restarted voter learns from the others that an offline member has the current bound")
    func restartedCaller() throws {
        let cluster = SimulatedCluster(voters: 3, verifiers: 1, seed: 7)
        cluster.calls.propose(Self.shorterBound, on: try #require(cluster.leader))
        cluster.run(for: .seconds(2))
        let caller = try follower(in: cluster)
        cluster.crash(cluster[.verifier(0)])
        cluster.crash(caller)
        cluster.start(caller)
        cluster.run(for: .seconds(10))
        let revocation = cluster.revoke("t1", on: try #require(caller.process), waitEverywhere: true)
        cluster.run(for: .milliseconds(50))
        #expect(revocation[.verifier(0)] == .stale && cluster.violation == nil)
    }

    private static let shorterBound = ChangeSettings(SettingsChange([.maxStalenessMilliseconds: 4_000]))

    private func follower(in cluster: SimulatedCluster) throws -> Machine {
        try #require(cluster.liveProcesses.first { $0.core.voters.contains($0.machine.id) && !$0.core.isLeader })
            .machine
    }
}
