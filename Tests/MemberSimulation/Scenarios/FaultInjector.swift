import HashTreeCollections
import JOSE
import MemberCore
import Raft
import TrustStore

/// Injects faults at random times. Most faults end on their own after a random duration.
final class FaultInjector {
    /// This initial member never changes its address and is never removed, so the others can always find the cluster.
    let anchor: Machine
    /// The machines that have not started yet, because their join has not been committed.
    private(set) var joining: [Machine] = []

    private unowned let cluster: SimulatedCluster
    private let workload: Workload
    private var random: SeededRandom
    private var end: TrueTime = 0

    init(on cluster: SimulatedCluster, workload: Workload, seed: UInt64) {
        self.cluster = cluster
        self.workload = workload
        random = SeededRandom(seed: seed, purpose: 4)
        anchor = random.pick(cluster.machines.filter { !$0.isVerifier }) ?? cluster.machines[0]
    }

    /// Schedules faults of the given kinds until the given time.
    func run(_ faults: [Fault], until end: TrueTime) {
        self.end = end
        guard cluster.now < end else { return }
        if let fault = random.pick(faults), let victim = random.pick(cluster.liveProcesses) { inject(fault, victim) }
        after(random.milliseconds(in: 100...2_500)) { $0.run(faults, until: end) }
    }

    /// Ends all faults, and restarts the members that are down or have halted because of their disk.
    func heal() {
        cluster.trace.note("all faults end", at: cluster.now)
        cluster.onFreshnessConfirmed = nil
        cluster.network.heal()
        for machine in cluster.machines where !joining.contains(where: { $0 === machine }) {
            machine.clock.wallOffsetMilliseconds = 0
            if machine.process?.storage.hasFailed == true { cluster.crash(machine) }
            machine.process?.resume()
            machine.process?.storage.setFull(false)
            cluster.start(machine)
        }
    }

    /// Restarts all members except the anchor at new addresses.
    func moveAllButOne() {
        let moving = cluster.machines.filter { $0 !== anchor && $0.process != nil }
        for machine in moving { cluster.crash(machine, closesConnections: false) }
        for machine in moving {
            machine.address = cluster.makeAddress()
            cluster.start(machine)
        }
    }

    /// Starts each joining machine that is a member in the leader's state, with the peers of a join response.
    func startJoinedMembers() {
        guard !joining.isEmpty, let leader = cluster.leader else { return }
        for machine in joining where leader.view.state.members[machine.id] != nil {
            joining.removeAll { $0 === machine }
            machine.seedAddresses = [anchor.address]
            cluster.start(machine, joinedThrough: leader)
        }
    }

    private func inject(_ fault: Fault, _ victim: MemberProcess) {
        let machine = victim.machine
        let duration = random.milliseconds(in: 100...7_000)
        cluster.trace.note("fault: \(fault), \(machine.name), \(duration)", at: cluster.now)
        switch fault {
        case .isolate: partition([machine], for: duration)
        case .split: partition(cluster.machines.filter { _ in random.chance(percent: 50) }, for: duration)
        case .blockOneDirection:
            let others = cluster.machines.filter { $0 !== machine && random.chance(percent: 70) }
            let unblock =
                random.chance(percent: 50)
                ? cluster.network.block(from: [machine], to: others)
                : cluster.network.block(from: others, to: [machine])
            after(duration) { _ in unblock() }
        case .breakLinkToLeader:
            guard let leader = cluster.leader?.machine else { return }
            let unblock = cluster.network.block(from: [machine, leader], to: [machine, leader])
            after(duration + .seconds(2)) { _ in unblock() }
        case .resetConnection: if let socket = random.pick(victim.transport.sockets) { cluster.network.reset(socket) }
        case .crash: crash(machine, for: duration)
        case .crashLeader: crash(cluster.leader?.machine ?? machine, for: duration)
        case .powerLoss:
            for process in cluster.liveProcesses { crash(process.machine, for: random.milliseconds(in: 100...1_500)) }
        case .pause: pause(victim, for: duration)
        case .stallDisk: victim.storage.stall(for: duration / 2)
        case .fillDisks:
            for process in cluster.liveProcesses where random.chance(percent: 70) {
                process.storage.setFull(true)
                after(duration) { _ in process.storage.setFull(false) }
            }
        case .failDisk: victim.storage.fail()
        case .stepWallClock: machine.clock.wallOffsetMilliseconds = Int64(random.int(in: -3_600...3_600)) * 1_000
        case .move:
            guard machine !== anchor else { return }
            crash(machine, for: duration / 4)
            machine.address = cluster.makeAddress()
        case .join: join()
        case .remove: if random.chance(percent: 50) { remove(machine) } else { removeAndRestart(machine) }
        case .changeRole: propose(ChangeMember(machine.id, role: random.pick(RoleWish.allCases)))
        case .changeStalenessSettings:
            let bound = JSON.integer(random.pick(RunPlan.stalenessBounds) ?? 5_000)
            let policy = JSON.string((random.chance(percent: 25) ? StalenessPolicy.serve : .refuse).rawValue)
            propose(ChangeSettings(SettingsChange([.maxStalenessMilliseconds: bound, .stalenessPolicy: policy])))
        case .diverge, .damageState: corrupt(victim, diverges: fault == .diverge)
        case .verifierSendsHigherTerm: sendHigherTerm()
        case .isolateFreshMember: whenFresh(slowestFollower ?? machine) { $0.revokeOnLeader() }
        case .removeIsolatedMember:
            whenFresh(machine) { injector in
                injector.remove(machine)
                injector.revokeAfterRemoval(of: machine)
            }
        case .crashLeaderDuringBurst: crashLeaderDuringBurst(for: duration)
        case .cutPowerOfStalledVerifier: cutPowerOfStalledVerifier(after: duration / 3)
        }
    }

    // MARK: - Machines

    private func partition(_ side: [Machine], for duration: Duration) {
        let heal = cluster.partition(side)
        after(duration) { _ in heal() }
    }

    private func crash(_ machine: Machine, for duration: Duration) {
        cluster.crash(machine, closesConnections: random.chance(percent: 60))
        after(duration) { $0.cluster.start(machine) }
    }

    private func pause(_ process: MemberProcess, for duration: Duration) {
        guard !process.isPaused else { return }
        process.pause()
        after(duration) { _ in process.resume() }
    }

    /// A cluster can repair only a minority, so each run corrupts at most one member.
    private func corrupt(_ process: MemberProcess, diverges: Bool) {
        guard !exchange(&cluster.checker.expectsQuarantine, with: true) else { return }
        if diverges { process.digests.diverge() } else { process.deliver(.stateDamaged("a row has a wrong checksum")) }
    }

    // MARK: - Membership

    private func propose(_ change: any Change, then completion: @escaping (CallResult) -> Void = { _ in }) {
        guard let process = cluster.leader ?? random.pick(cluster.liveProcesses.filter { !$0.machine.isVerifier })
        else { return }
        cluster.calls.propose(change, on: process, timeout: .seconds(3), then: completion)
    }

    private func join() {
        let number = cluster.machines.count
        guard number < SimulatedCluster.machinesMax else { return }
        let verifier: SimulatedCluster.Member = random.chance(percent: 50) ? .verifier(number) : .ephemeral(number)
        let machine = cluster.addMachine(random.chance(percent: 40) ? verifier : .replica(number))
        joining.append(machine)
        propose(Bootstrap.joinToken(for: machine)) { [unowned self] result in
            guard case .committed = result else { return }
            propose(Bootstrap.join(machine)) { [unowned self] _ in after(.zero) { $0.startJoinedMembers() } }
        }
    }

    private func remove(_ machine: Machine) {
        if machine !== anchor { propose(ChangeMember(machine.id, isLeaving: true)) }
    }

    // MARK: - Faults that aim at one invariant

    /// The follower whose clock takes longest to reach the staleness bound.
    private var slowestFollower: Machine? {
        let followers = cluster.liveProcesses.filter { !$0.core.isLeader && $0.view.vouches(at: $0.now) }.map(\.machine)
        return followers.max { $0.clock.trueLength(of: .seconds(1)) < $1.clock.trueLength(of: .seconds(1)) }
    }

    /// Partitions the machine when it next confirms its freshness, and then runs the action.
    private func whenFresh(_ machine: Machine, _ action: @escaping (FaultInjector) -> Void) {
        cluster.onFreshnessConfirmed = { [unowned self] process in
            guard process.machine === machine, !process.core.isLeader else { return }
            cluster.onFreshnessConfirmed = nil
            partition([machine], for: .seconds(7))
            after(.zero, action)
        }
    }

    private func revokeOnLeader() {
        if let leader = cluster.leader { workload.revoke(on: leader, waitEverywhere: true) }
    }

    private func revokeAfterRemoval(of machine: Machine) {
        guard cluster.leader?.view.state.removedMembers[machine.id] == nil else { return revokeOnLeader() }
        if cluster.now < end { after(.milliseconds(50)) { $0.revokeAfterRemoval(of: machine) } }
    }

    /// Changes the staleness bound, removes the machine, restarts all members and revokes a token. Only the saved notes
    /// then show that the removed member has the new bound.
    private func removeAndRestart(_ machine: Machine) {
        let bound: Int64 = max(1_000, cluster.profile.settings.maxStalenessMilliseconds / 2)
        propose(ChangeSettings(SettingsChange([.maxStalenessMilliseconds: .integer(bound)])))
        after(.milliseconds(300)) { $0.remove(machine) }
        after(.seconds(2)) { injector in
            guard injector.cluster.now < injector.end else { return }
            for process in injector.cluster.liveProcesses { injector.crash(process.machine, for: .milliseconds(100)) }
            injector.after(.seconds(2)) { $0.revokeOnLeader() }
        }
    }

    private func crashLeaderDuringBurst(for duration: Duration) {
        guard let leader = cluster.leader,
            let follower = random.pick(cluster.liveProcesses.filter { $0 !== leader && !$0.machine.isVerifier })
        else { return }
        for _ in 0..<random.int(in: 2...4) {
            workload.revoke(on: follower, waitEverywhere: false, timeout: random.milliseconds(in: 1_500...4_000))
        }
        let delay = random.int(in: 1...4) * cluster.random.int(in: cluster.profile.networkLatency)
        after(.microseconds(delay)) { $0.crash(leader.machine, for: duration) }
    }

    private func cutPowerOfStalledVerifier(after delay: Duration) {
        let permanent = cluster.liveProcesses.map(\.machine).filter { $0.isVerifier && !$0.isEphemeral }
        guard let machine = random.pick(permanent) else { return }
        if random.chance(percent: 50) {
            machine.diskStalledUntil = cluster.now + delay.microseconds + 1
        } else {
            // The state file can still be written then.
            machine.process?.storage.setFull(true)
        }
        revokeOnLeader()
        after(delay) { injector in
            guard injector.cluster.now < injector.end else { return }
            // In a partition, the restarted verifier has only its disk to go by.
            if injector.random.chance(percent: 50) { injector.partition([machine], for: .seconds(2)) }
            injector.crash(machine, for: .milliseconds(100))
        }
    }

    /// Anyone who controls a verifier's machine has its key, and can send any frame.
    private func sendHigherTerm() {
        guard let verifier = random.pick(cluster.liveProcesses.filter(\.machine.isVerifier)),
            let target = cluster.leader
        else { return }
        let term = Term(target.core.term.rawValue + 5)
        let message = Message(
            from: verifier.machine.id, to: target.machine.id, term: term, body: .heartbeatReply(round: 0))
        if verifier.transport.send(.raft(message), to: target.machine.id) {
            cluster.coverage.note(.verifierSentHigherTerm)
        }
    }

    private func after(_ delay: Duration, _ action: @escaping (FaultInjector) -> Void) {
        cluster.events.schedule(after: delay) { [unowned self] in action(self) }
    }
}
