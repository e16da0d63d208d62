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

    @Test("no member waits for a voter that is stale because its disk hangs, even while it has readers")
    func hangingDisk() throws {
        let cluster = SimulatedCluster(voters: 3, seed: 7)
        let leader = try #require(cluster.leader)
        let victim = try #require(try follower(in: cluster).process)
        victim.storage.stall(for: .seconds(60))
        cluster.revoke("t1", on: leader, waitEverywhere: false)
        for _ in 0..<45 {
            cluster.calls.begin(.readBarrier(timeout: .seconds(1)), on: victim)
            cluster.run(for: .seconds(1))
        }
        let revocation = cluster.revoke("t2", on: leader, waitEverywhere: true)
        cluster.run(for: .milliseconds(50))
        #expect(revocation.members?[victim.machine.name] == .stale)
        cluster.run(for: .seconds(16))
        #expect(cluster.membersAccepting("t0").count == 3 && cluster.violation == nil)
    }

    @Test("a follower without a link to a verifier that has returned reports it as up to date")
    func returnedVerifier() throws {
        let cluster = SimulatedCluster(voters: 3, verifiers: 1, seed: 7)
        let asked = try #require(try follower(in: cluster).process)
        let verifier = cluster[.verifier(0)]
        cluster.crash(verifier)
        cluster.network.block(from: [verifier], to: [asked.machine])
        cluster.run(for: .seconds(8))
        cluster.start(verifier)
        cluster.run(for: .seconds(3))
        let revocation = cluster.revoke("t1", on: asked, waitEverywhere: true)
        cluster.run(for: .seconds(1))
        #expect(revocation[.verifier(0)] == .applied)

        cluster.revoke("t2", on: asked, waitEverywhere: false)
        cluster.run(for: .seconds(6))
        cluster.calls.begin(.refreshReports, on: asked)
        cluster.run(for: .milliseconds(50))
        #expect(asked.query { $0.effectsByNow(of: asked.view.index, at: $1) }.allSatisfy { $0.standing == .applied })
    }

    @Test(
        "a removed verifier that missed the end of the policy serve is unknown until it is declared gone",
        arguments: [true, false])
    func removedUnderServe(isRemovedFirst: Bool) throws {
        var profile = ClusterProfile(voters: 1, verifiers: 2)
        profile.settings.stalenessPolicy = .serve
        let cluster = SimulatedCluster(profile, seed: 7)
        cluster.run(for: .seconds(5))
        let leader = try #require(cluster.leader)
        func commit(_ change: any Change) {
            cluster.calls.propose(change, on: leader)
            cluster.run(for: .seconds(3))
        }
        func remove(_ member: SimulatedCluster.Member) {
            commit(ChangeMember(cluster[member].id, isLeaving: true))
        }
        cluster.partition(.verifier(0))
        if isRemovedFirst { remove(.verifier(0)) }
        commit(ChangeSettings(SettingsChange([.stalenessPolicy: "refuse"])))
        if !isRemovedFirst { remove(.verifier(0)) }
        remove(.verifier(1))
        #expect(leader.view.state.servingRemovedMembers.map(\.name) == ["verifier0"])

        cluster.run(for: .seconds(620))
        let first = cluster.revoke("t1", on: leader, waitEverywhere: true)
        cluster.run(for: .seconds(6))
        #expect(first.members == ["voter0": .applied, "verifier0": .unknown])
        #expect(cluster.membersAccepting("t1") == ["verifier0"])

        cluster.crash(cluster[.verifier(0)])
        commit(SettlePreviousMembers([cluster[.verifier(0)].id], haveStopped: true))
        let second = cluster.revoke("t2", on: leader, waitEverywhere: true)
        cluster.run(for: .seconds(1))
        #expect(second.members == ["voter0": .applied] && cluster.violation == nil)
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
