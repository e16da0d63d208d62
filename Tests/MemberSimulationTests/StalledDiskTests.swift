import MemberCore
import Raft
import Testing
import TrustStore

@testable import MemberSimulation

@Suite("Stalled disks")
struct StalledDiskTests {
    private func makeCluster(policy: StalenessPolicy = .refuse) -> SimulatedCluster {
        var profile = ClusterProfile(voters: 3, verifiers: 1)
        profile.settings.stalenessPolicy = policy
        profile.raft.maxReplayBytes = 0
        let cluster = SimulatedCluster(profile, seed: 7)
        cluster.run(for: .seconds(5))
        return cluster
    }

    private func stall(_ machine: Machine) { machine.diskStalledUntil = Duration.seconds(1_000).microseconds }

    @Test(
        "a verifier that loses a revocation with its power accepts nothing until it has the revocation again",
        arguments: [StalenessPolicy.refuse, .serve])
    func powerLoss(policy: StalenessPolicy) {
        let cluster = makeCluster(policy: policy)
        let verifier = cluster[.verifier(0)]
        stall(verifier)
        let revocation = cluster.revoke("t1", through: .voter(0), waitEverywhere: true)
        cluster.run(for: .seconds(10))
        #expect(revocation[.verifier(0)] == .applied && cluster.membersAccepting("t0").count == 4)

        cluster.crash(verifier, closesConnections: false)
        #expect(cluster.coverage[.verifierLostAppliedEntries] == 1)
        verifier.diskStalledUntil = 0
        let heal = cluster.partition([verifier])
        cluster.start(verifier)
        cluster.run(for: .seconds(3))
        #expect(cluster.membersAccepting("t0").count == 3)
        heal()
        cluster.run(for: .seconds(3))
        #expect(cluster.membersAccepting("t0").count == 4 && cluster.membersAccepting("t1").isEmpty)
        #expect(cluster.violation == nil)
    }

    @Test("a verifier joins a quiet cluster whose leader's disk hangs", arguments: [true, false])
    func join(hasLeaderStoredJoin: Bool) throws {
        let cluster = makeCluster()
        let leader = try #require(cluster.leader)
        let sponsor = try #require(cluster.liveProcesses.first { $0 !== leader })
        let machine = cluster.addMachine(.verifier(1))
        if !hasLeaderStoredJoin { stall(leader.machine) }
        cluster.admit(machine, through: sponsor)
        stall(leader.machine)
        cluster.start(machine, joinedThrough: sponsor)
        cluster.run(for: .seconds(10))
        #expect(cluster.membersAccepting("t0").contains(machine.name) && cluster.violation == nil)
    }

    @Test("a leader whose disk is only slower than the others stops probing it")
    func probesEnd() throws {
        let cluster = makeCluster()
        let leader = try #require(cluster.leader)
        for machine in cluster.machines { machine.syncDelay = machine === leader.machine ? 3_000_000 : 600_000 }
        cluster.revoke("t1", on: leader, waitEverywhere: false)
        cluster.run(for: .seconds(30))
        #expect(leader.core.isLeader && leader.machine.disk.entries.count(where: \.isDiskProbe) == 1)
    }

    @Test("a leader whose syncs take 800 ms stays although the other disks are fast")
    func slowLeader() throws {
        let cluster = makeCluster()
        let leader = try #require(cluster.leader)
        leader.machine.syncDelay = 800_000
        for number in 1...20 {
            cluster.revoke("t\(number)", on: leader, waitEverywhere: false)
            cluster.run(for: .milliseconds(200))
        }
        #expect(leader.core.isLeader)
    }

    @Test("a voter may stop only after the others have stored a new entry", arguments: [true, false])
    func stopping(isStalled: Bool) throws {
        let cluster = makeCluster()
        let leader = try #require(cluster.leader)
        if isStalled { stall(try #require(cluster.machines.first { $0 !== leader.machine })) }
        let since = leader.now
        let probe = try #require(leader.core.indexToTestBeforeStopping)
        cluster.calls.propose(NoteRequest([]), on: leader)
        cluster.run(for: .seconds(1))
        #expect(leader.query { $0.obstacleToStopping(reportsSince: since, at: $1) } == nil)
        #expect((leader.query { $0.obstacleToStopping(reportsSince: since, probe: probe, at: $1) } != nil) == isStalled)
    }

    @Test("a voter with a stalled disk does not count for a quorum, and a verifier's disk is only slow")
    func reports() throws {
        let cluster = makeCluster()
        let leader = try #require(cluster.leader)
        let followers = cluster.machines.prefix(3).filter { $0 !== leader.machine }
        let stalled = [followers[0], cluster[.verifier(0)]]
        func troubles() -> [MemberTrouble?] {
            let members = leader.query { $0.status(judged: .zero, at: $1) }.members
            return stalled.map { machine in members.first { $0.id == machine.id }?.trouble }
        }
        for machine in stalled { stall(machine) }
        cluster.revoke("t1", on: leader, waitEverywhere: false)
        cluster.run(for: .seconds(3))
        #expect(troubles() == [.slowDisk, .slowDisk])
        let since = leader.now
        cluster.run(for: .seconds(3))
        #expect(troubles() == [.stalledDisk, .slowDisk])
        #expect(leader.query { $0.obstacle(toRemoving: followers[1].id, at: $1) }?.contains("cannot commit") == true)
        #expect(leader.query { $0.obstacleToStopping(reportsSince: since, at: $1) } != nil)
    }
}
