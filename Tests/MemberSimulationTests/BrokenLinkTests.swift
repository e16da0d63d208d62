import MemberCore
import Raft
import Testing
import TrustStore

@testable import MemberSimulation

@Suite("A broken link to the leader")
struct BrokenLinkTests {
    private let cluster = SimulatedCluster(
        ClusterProfile(voters: 3, replicas: 1, verifiers: 1, ephemeralVerifiers: 1), seed: 7)
    private let leader: MemberProcess
    private let followers: [MemberProcess]

    init() throws {
        cluster.run(for: .seconds(5))
        leader = try #require(cluster.leader)
        followers = cluster.liveProcesses.prefix(3).filter { !$0.core.isLeader }
    }

    private func breakLink(to machine: Machine) {
        cluster.network.block(from: [leader.machine, machine], to: [leader.machine, machine])
    }

    private func status(of machine: Machine) throws -> MemberStatus {
        try #require(leader.query { $0.status(judged: .zero, at: $1) }.members.first { $0.id == machine.id })
    }

    @Test("an ephemeral verifier is forgotten only once no voter reaches it")
    func ephemeralVerifier() {
        let verifier = cluster[.ephemeral(0)]
        breakLink(to: verifier)
        cluster.run(for: .seconds(45))
        #expect(cluster.membersAccepting("t0").contains(verifier.name))
        cluster.partition([verifier])
        cluster.run(for: .seconds(35))
        #expect(leader.view.state.member(named: verifier.name) == nil && cluster.violation == nil)
    }

    @Test("a revocation through the affected member is applied everywhere", arguments: [true, false])
    func revocation(isVoter: Bool) throws {
        let member = try #require(isVoter ? followers[0] : cluster[.replica(0)].process)
        breakLink(to: member.machine)
        cluster.run(for: .seconds(10))
        let revocation = cluster.revoke("t1", on: member, waitEverywhere: true)
        cluster.run(for: .seconds(1))
        #expect(revocation.members?.values.count { $0 == .applied } == 6 && cluster.violation == nil)
    }

    @Test("the status names the detour until the link works again, and its voter cannot be removed")
    func statusAndRemoval() throws {
        cluster.crash(cluster[.replica(0)])
        breakLink(to: followers[0].machine)
        cluster.run(for: .seconds(10))
        let detoured = try status(of: followers[0].machine)
        #expect(detoured.state == .online && detoured.reachedThrough == followers[1].machine.name)
        #expect(detoured.hears?.contains(leader.machine.name) == false)
        #expect(leader.query { $0.obstacle(toRemoving: followers[1].machine.id, at: $1) } != nil)

        cluster.network.heal()
        cluster.run(for: .seconds(5))
        #expect(try status(of: followers[0].machine).reachedThrough == nil)
        cluster.revoke("t1", on: followers[0], waitEverywhere: false)
        cluster.run(for: .seconds(1))
        #expect(cluster.membersAccepting("t1").isEmpty && cluster.coverage[.changeTookDetour] == 0)
    }

    @Test("the voter of a detour may not stop, and is demoted only after the link works again")
    func relayStays() {
        let relay = followers[1]
        cluster.crash(cluster[.replica(0)])
        breakLink(to: followers[0].machine)
        cluster.run(for: .seconds(5))
        cluster.calls.propose(ChangeMember(relay.machine.id, role: .replica), on: relay)
        let since = relay.now
        cluster.run(for: .seconds(10))
        #expect(leader.core.voters.count == 3 && cluster.membersAccepting("t0").count == 5)
        #expect(relay.query { $0.obstacleToStopping(reportsSince: since, at: $1) }?.contains("links") == true)
        cluster.network.heal()
        cluster.run(for: .seconds(10))
        #expect(leader.core.voters.count == 2 && cluster.violation == nil)
    }

    @Test("either end of the broken link can be demoted", arguments: [true, false])
    func demotion(ofLeader: Bool) {
        let machine = ofLeader ? leader.machine : followers[0].machine
        cluster.crash(cluster[.replica(0)])
        breakLink(to: followers[0].machine)
        cluster.run(for: .seconds(5))
        cluster.calls.propose(ChangeMember(machine.id, role: .replica), on: leader)
        cluster.run(for: .seconds(10))
        #expect(cluster.leader?.core.voters.contains(machine.id) == false && cluster.membersAccepting("t0").count == 5)
    }

    @Test("the leader takes no change from a verifier, even if a voter passes it on")
    func changeOfVerifier() {
        for (token, author) in [("t1", cluster[.verifier(0)]), ("t2", cluster[.replica(0)])] {
            let proposal = TrustStore.Proposal(
                requestID: cluster.makeRequestID(), proposedAfter: leader.view.index, actor: .system,
                change: RevokeToken(tokenID: token, expiresAt: nil, reason: nil))
            let frame = PeerFrame.routed(.proposal(proposal.encode()), from: author.id, to: leader.machine.id)
            followers[0].transport.send(frame, to: leader.machine.id)
        }
        cluster.run(for: .seconds(1))
        #expect(cluster.membersAccepting("t1").count == 6 && cluster.membersAccepting("t2").isEmpty)
    }

    @Test("a member that restarts behind a detour is not taken for a copy when the link returns")
    func restart() {
        let machine = followers[0].machine
        breakLink(to: machine)
        cluster.crash(machine)
        cluster.start(machine)
        cluster.run(for: .seconds(10))
        #expect(cluster.membersAccepting("t0").count == 6)
        cluster.network.heal()
        cluster.run(for: .seconds(10))
        #expect(cluster.membersAccepting("t0").count == 6 && cluster.violation == nil)
    }

    @Test("a verifier joins although it has never reached the leader")
    func join() {
        let machine = cluster.addMachine(.ephemeral(1))
        breakLink(to: machine)
        cluster.admit(machine, through: followers[0])
        cluster.start(machine, joinedThrough: followers[0])
        cluster.run(for: .seconds(5))
        #expect(cluster.membersAccepting("t0").contains(machine.name) && cluster.violation == nil)
    }
}

extension SimulatedCluster {
    /// Commits a join token and its redemption, without starting the machine.
    func admit(_ machine: Machine, through sponsor: MemberProcess) {
        for change in [Bootstrap.joinToken(for: machine), Bootstrap.join(machine)] as [any Change] {
            calls.propose(change, on: sponsor)
            run(for: .milliseconds(100))
        }
    }
}
