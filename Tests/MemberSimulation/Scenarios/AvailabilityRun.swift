import MemberCore
import Raft

/// Runs one seed with faults that must not interrupt verification. The cluster has the production settings, and the safety
/// invariants apply too.
final class AvailabilityRun {
    private enum Slowness: CaseIterable {
        case none, allDisks, someDisks, network, disksAndNetwork
    }

    private enum Failure: CaseIterable {
        case none, allDisksStall, someDisksStall, leaderDiskStalls, linkBreaks, linkBreaksWhileDisksStall
        case followerCrashes, leaderCrashes
    }

    private let cluster: SimulatedCluster
    private let workload: Workload
    private let judge: AvailabilityJudge
    private let slowness: Slowness
    private let failure: Failure
    private var random: SeededRandom

    static func outcome(ofSeed seed: UInt64, printsTrace: Bool = false) -> RandomRun.Outcome {
        let run = AvailabilityRun(seed: seed, printsTrace: printsTrace)
        run.perform()
        let cluster: SimulatedCluster = run.cluster
        let violation: Violation? = cluster.violation.map {
            Violation(
                invariant: $0.invariant, time: $0.time,
                detail: "\($0.detail) (slow: \(run.slowness), failure: \(run.failure))")
        }
        return RandomRun.Outcome(
            seed: seed, violation: violation, trace: cluster.trace.hash.value, eventCount: cluster.trace.eventCount,
            coverage: cluster.coverage)
    }

    private init(seed: UInt64, printsTrace: Bool) {
        random = SeededRandom(seed: seed, purpose: 5)
        let profile = ClusterProfile(
            voters: random.pick([3, 3, 3, 5]) ?? 3, replicas: random.int(in: 0...1), verifiers: random.int(in: 0...1))
        slowness = random.pick(Slowness.allCases) ?? .none
        failure = random.pick(Failure.allCases) ?? .none
        cluster = SimulatedCluster(profile, seed: seed, printsTrace: printsTrace)
        workload = Workload(on: cluster, seed: seed)
        workload.transfersLeadership = false
        judge = AvailabilityJudge(of: cluster)
    }

    private func perform() {
        cluster.run(
            for: .seconds(10),
            until: { cluster.membersAccepting(SimulatedTokens.probe).count == cluster.machines.count })
        guard let leader: Machine = cluster.leader?.machine else {
            return cluster.checker.fail(.available, "there is no leader")
        }
        let duration: Duration = random.milliseconds(in: 7_000...10_000)
        // A short workload leaves the cluster idle with a single pending write.
        workload.run(until: cluster.now + random.milliseconds(in: 2_000...14_000).microseconds)
        slowDown()
        watch(for: random.milliseconds(in: 0...2_000))
        inject(leader: leader, for: duration)
        watch(for: duration + .seconds(3))
        // The slowness lasts until every excuse has ended.
        while cluster.violation == nil,
            cluster.membersAccepting(SimulatedTokens.probe).count < cluster.liveProcesses.count
        {
            watch(for: .seconds(1))
        }
    }

    private func watch(for duration: Duration) {
        cluster.run(for: duration) {
            judge.check()
            return false
        }
    }

    private func slowDown() {
        // The concepts page allows 800 ms for a round trip and a sync together.
        let total: Int = random.int(in: 400_000...800_000)
        let roundTrip: Int = slowness == .network ? total : slowness == .disksAndNetwork ? random.int(in: 0...total) : 0
        cluster.network.congestion = roundTrip / 2
        for machine in cluster.machines
        where slowness != .none && (slowness != .someDisks || random.chance(percent: 50)) {
            machine.syncDelay = (total - roundTrip) * random.int(in: 70...100) / 100
        }
        cluster.trace.note("round trip \(roundTrip), syncs \(cluster.machines.map(\.syncDelay))", at: cluster.now)
    }

    private func inject(leader firstLeader: Machine, for duration: Duration) {
        let leader: Machine = cluster.leader?.machine ?? firstLeader
        let other: Machine = random.pick(cluster.machines.filter { $0 !== leader }) ?? leader
        cluster.trace.note("fault: \(failure), \(other.name), \(duration)", at: cluster.now)
        switch failure {
        case .none: break
        case .allDisksStall: stall(cluster.machines, leader: leader, for: duration)
        case .someDisksStall:
            stall(cluster.machines.filter { _ in random.chance(percent: 50) }, leader: leader, for: duration)
        case .leaderDiskStalls: stall([leader], leader: leader, for: duration)
        case .linkBreaks: breakLink(leader, other, for: duration)
        case .linkBreaksWhileDisksStall:
            breakLink(leader, other, for: duration)
            stall(cluster.machines, leader: leader, for: duration)
        case .followerCrashes: cluster.crash(other, closesConnections: random.chance(percent: 50))
        case .leaderCrashes:
            cluster.crash(leader, closesConnections: random.chance(percent: 50))
            if slowness != .none { judge.allowElection() }
        }
    }

    private func stall(_ machines: [Machine], leader: Machine, for duration: Duration) {
        for machine in machines {
            machine.diskStalledUntil = cluster.now + (duration + random.milliseconds(in: 0...300)).microseconds
        }
        let voters: Int = cluster.profile.voters
        let isLeaderReplaceable: Bool =
            machines.contains { $0 === leader } && machines.count { $0.slot < voters } <= voters / 2
        if isLeaderReplaceable, slowness != .none { judge.allowElection() }
    }

    private func breakLink(_ leader: Machine, _ other: Machine, for duration: Duration) {
        let directions: [(Machine, Machine)] = [(leader, other), (other, leader)]
        for (from, to) in random.pick([directions, directions, [directions[0]], [directions[1]]]) ?? [] {
            cluster.events.schedule(after: duration, cluster.network.block(from: [from], to: [to]))
        }
        // Noticing the break takes up to three of the five seconds, which leaves no room for other delays.
        if slowness != .none { judge.allowRecovery(of: other) }
    }
}
