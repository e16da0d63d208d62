import MemberCore
import Raft
import Testing

@testable import MemberSimulation

@Suite("Members that are short of CPU time")
struct BusyMachineTests {
    @Test("a verifier keeps its leader, even if that wakes too late to count all of the time", arguments: [150, 700])
    func lateLeader(milliseconds: Int) throws {
        let cluster = SimulatedCluster(voters: 1, verifiers: 1, seed: 7)
        try #require(cluster.leader).machine.wakeDelay = milliseconds * 1_000
        #expect(!cluster.run(for: .seconds(60), until: { cluster.membersAccepting("t0").count < 2 }))
    }

    @Test("a verifier keeps a leader whose timer almost never fires, as long as its reads are confirmed")
    func silentTimer() throws {
        let cluster = SimulatedCluster(voters: 1, verifiers: 1, seed: 7)
        try #require(cluster.leader).machine.tickGapMax = 6_000_000
        let verifier = try #require(cluster[.verifier(0)].process)
        #expect(!cluster.run(for: .seconds(60), until: { !verifier.view.vouches(at: verifier.now) }))
    }

    @Test("voters that all wake late replace a leader before they become stale", arguments: UInt64(1)...4)
    func election(seed: UInt64) throws {
        let cluster = SimulatedCluster(voters: 3, seed: seed)
        for machine in cluster.machines { machine.wakeDelay = 100_000 }
        cluster.run(for: .seconds(5))
        cluster.crash(try #require(cluster.leader).machine)
        #expect(!cluster.run(for: .seconds(15), until: { cluster.membersAccepting("t0").count < 2 }))
    }

    @Test("a leader that resumes after a pause reads its followers' responses before it judges their silence")
    func pause() throws {
        let cluster = SimulatedCluster(voters: 3, seed: 7)
        let leader = try #require(cluster.leader)
        let term = leader.core.term
        for process in cluster.liveProcesses { process.pause() }
        cluster.run(for: .seconds(3))
        for process in cluster.liveProcesses { process.resume() }
        cluster.run(for: .seconds(3))
        #expect(leader.core.isLeader && leader.core.term == term)
    }
}
