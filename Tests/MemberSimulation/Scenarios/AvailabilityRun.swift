import MemberCore
import Raft
import TrustStore

/// Runs one seed with faults that must not interrupt verification or writes. The cluster has the production settings,
/// but replaces and forgets offline members early. The safety invariants apply too.
final class AvailabilityRun {
    private enum Slowness: CaseIterable {
        case none, allDisks, someDisks, network, disksAndNetwork
        case leaderWakesLate, someWakeLate, allWakeLate, ticksAreDropped
    }

    private enum Failure: CaseIterable {
        case none, allDisksStall, someDisksStall, leaderDiskStalls, linkBreaks, linkBreaksWhileDisksStall
        case followerCrashes, leaderCrashes
        case verifierDisksStall, verifierDisksFill, verifierDisksStallAndLeaderCrashes, stalledVerifierLosesPower
        case followerDiskStalls, verifierReturnsWithoutLinkToFollower
    }

    /// When a new verifier joins.
    private enum Join: CaseIterable {
        case never, duringFailure
        /// The failure begins after the join is committed, and before the verifier has any state.
        case beforeFailure
    }

    private let cluster: SimulatedCluster
    private let workload: Workload
    private let judge: AvailabilityJudge
    private let slowness: Slowness
    private let failure: Failure
    private let join: Join
    private let writes: JudgedWrites
    private var random: SeededRandom

    static func outcome(ofSeed seed: UInt64, printsTrace: Bool = false) -> RandomRun.Outcome {
        let run = AvailabilityRun(seed: seed, printsTrace: printsTrace)
        run.perform()
        let cluster: SimulatedCluster = run.cluster
        let violation: Violation? = cluster.violation.map {
            Violation(
                invariant: $0.invariant, time: $0.time,
                detail: "\($0.detail) (slow: \(run.slowness), failure: \(run.failure), join: \(run.join))")
        }
        return RandomRun.Outcome(
            seed: seed, violation: violation, trace: cluster.trace.hash.value, eventCount: cluster.trace.eventCount,
            coverage: cluster.coverage)
    }

    private init(seed: UInt64, printsTrace: Bool) {
        random = SeededRandom(seed: seed, purpose: 5)
        var profile = ClusterProfile(
            voters: random.pick([3, 3, 3, 5]) ?? 3, replicas: random.int(in: 0...1), verifiers: random.int(in: 0...1))
        profile.ephemeralVerifiers = random.int(in: 0...1)
        // A new member gets a snapshot, as it does in a cluster with a long log.
        if random.chance(percent: 50) { profile.raft.maxReplayBytes = 0 }
        profile.settings.replaceAfterSeconds = 10
        profile.settings.forgetAfterSeconds = 30
        join = random.pick(Join.allCases) ?? .never
        slowness = random.pick(Slowness.allCases) ?? .none
        failure = random.pick(Failure.allCases) ?? .none
        cluster = SimulatedCluster(profile, seed: seed, printsTrace: printsTrace)
        workload = Workload(on: cluster, seed: seed)
        workload.transfersLeadership = false
        judge = AvailabilityJudge(of: cluster)
        writes = JudgedWrites(on: cluster, judge: judge, seed: seed)
    }

    private func perform() {
        cluster.run(
            for: .seconds(10),
            until: { cluster.membersAccepting(SimulatedTokens.probe).count == cluster.machines.count })
        guard let leader: Machine = cluster.leader?.machine else {
            return cluster.checker.fail(.available, "there is no leader")
        }
        // A long fault outlasts every timer, of which the longest is a minute.
        var duration: Duration = random.milliseconds(in: random.chance(percent: 35) ? 65_000...70_000 : 7_000...10_000)
        // Timers that fire late stretch a minute to several.
        if isShortOfCPU, random.chance(percent: 10) { duration = .seconds(180) }
        if needsLateWrites { duration = max(duration, .seconds(30)) }
        let joiner: Machine? = invite(through: leader)
        startWrites(faultDuration: duration)
        if isShortOfCPU { starve(leader: leader) } else { slowDown() }
        watch(for: random.milliseconds(in: 0...2_000))
        if let joiner, join == .beforeFailure {
            writes.join(joiner) { [unowned self] in inject(leader: leader, for: duration) }
        } else {
            inject(leader: leader, for: duration)
            if let joiner { writes.join(joiner) {} }
        }
        watch(for: duration + .seconds(6))
        // The slowness lasts until every excuse has ended.
        while cluster.violation == nil,
            cluster.membersAccepting(SimulatedTokens.probe).count < cluster.liveProcesses.count
        {
            watch(for: .seconds(1))
        }
    }

    /// Creates the join token of the verifier that will join, if there is one.
    private func invite(through leader: Machine) -> Machine? {
        guard join != .never, let process = leader.process else { return nil }
        let machine = cluster.addMachine(random.chance(percent: 50) ? .verifier(1) : .ephemeral(1))
        cluster.calls.propose(Bootstrap.joinToken(for: machine), on: process)
        watch(for: .milliseconds(100))
        return machine
    }

    /// The cluster is quiet, becomes idle with a few pending writes, or takes writes throughout the fault.
    private func startWrites(faultDuration: Duration) {
        var periods: [Duration] = [.zero, random.milliseconds(in: 2_000...7_000), faultDuration + .seconds(2)]
        if needsLateWrites { periods.removeFirst(2) }
        let end: TrueTime = cluster.now + (random.pick(periods) ?? .zero).microseconds
        workload.run(until: end)
        writes.run(until: end)
    }

    private func watch(for duration: Duration) {
        cluster.run(for: duration) {
            judge.check()
            return false
        }
    }

    /// These failures matter only for the changes that come long after their start.
    private var needsLateWrites: Bool {
        [.followerDiskStalls, .verifierReturnsWithoutLinkToFollower].contains(failure)
    }

    private var isShortOfCPU: Bool {
        [.leaderWakesLate, .someWakeLate, .allWakeLate, .ticksAreDropped].contains(slowness)
    }

    /// The concepts page allows each member to wake 250 ms late.
    private func starve(leader: Machine) {
        for machine in cluster.machines {
            let delay: Int = random.int(in: 100_000...250_000)
            let isChosen: Bool = random.chance(percent: 50)
            switch slowness {
            case .leaderWakesLate where machine === leader, .someWakeLate where isChosen, .allWakeLate:
                machine.wakeDelay = delay
            case .ticksAreDropped where isChosen: machine.tickGapMax = 2 * delay
            default: break
            }
        }
        cluster.trace.note("late by \(cluster.machines.map { $0.wakeDelay + $0.tickGapMax })", at: cluster.now)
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
        // A member needs its disk to start.
        let running: [Machine] = cluster.liveProcesses.map(\.machine)
        let verifiers: [Machine] = running.filter(\.isVerifier)
        let follower: Machine? = running.first { $0 !== leader && !$0.isVerifier }
        cluster.trace.note("fault: \(failure), \(other.name), \(duration)", at: cluster.now)
        switch failure {
        case .none: break
        case .allDisksStall: stall(running, leader: leader, for: duration)
        case .someDisksStall:
            stall(running.filter { _ in random.chance(percent: 50) }, leader: leader, for: duration)
        case .leaderDiskStalls: stall([leader], leader: leader, for: duration)
        case .linkBreaks: breakLink(leader, other, for: duration)
        case .linkBreaksWhileDisksStall:
            breakLink(leader, other, for: duration)
            stall(running, leader: leader, for: duration)
        case .verifierDisksStall: stall(verifiers, leader: leader, for: duration)
        case .verifierDisksFill: for machine in verifiers { machine.process?.storage.setFull(true) }
        case .verifierDisksStallAndLeaderCrashes:
            stall(verifiers, leader: leader, for: duration)
            crash(leader: leader)
        case .stalledVerifierLosesPower:
            for machine in verifiers where !machine.isEphemeral { cutPower(of: machine, afterStall: duration / 2) }
        case .followerDiskStalls: stall([follower].compactMap(\.self), leader: leader, for: duration)
        case .verifierReturnsWithoutLinkToFollower:
            guard let follower, let verifier: Machine = verifiers.first(where: { !$0.isEphemeral }) else { break }
            restart(verifier, after: .seconds(8), withoutLinkTo: follower)
        case .followerCrashes: cluster.crash(other, closesConnections: random.chance(percent: 50))
        case .leaderCrashes: crash(leader: leader)
        }
    }

    private func crash(leader: Machine) {
        cluster.crash(leader, closesConnections: random.chance(percent: 50))
        if slowness != .none { judge.allowElection() }
    }

    private func cutPower(of machine: Machine, afterStall duration: Duration) {
        machine.diskStalledUntil = cluster.now + duration.microseconds + 1
        cluster.events.schedule(after: duration) { [unowned self] in
            // The judge must see the entries that this member has applied since the last observation.
            judge.waits.observe()
            cluster.crash(machine, closesConnections: false)
            start(machine)
        }
    }

    private func restart(_ machine: Machine, after downtime: Duration, withoutLinkTo other: Machine) {
        cluster.crash(machine)
        cluster.network.block(from: [machine], to: [other])
        cluster.network.block(from: [other], to: [machine])
        cluster.events.schedule(after: downtime) { [unowned self] in start(machine) }
    }

    private func start(_ machine: Machine) {
        judge.allowRecovery(of: machine)
        judge.waits.allowDisturbance()
        cluster.start(machine)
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
        judge.waits.allowDisturbance()
        // Noticing the break takes up to three of the five seconds, which leaves no room for other delays.
        if slowness != .none { judge.allowRecovery(of: other) }
    }
}
