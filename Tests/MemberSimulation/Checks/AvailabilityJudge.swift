import HashTreeCollections
import MemberCore
import Raft
import TrustStore

/// Checks the promises of docs/getting-started/concepts.md. Members accept a valid token (E14), a change through a ready
/// member succeeds (E15), and no timer removes or replaces a running member (E16).
///
/// Only an injected fault excuses a failure. The judge never asks whether the cluster has a leader, so an election
/// that the members start without need is a violation.
final class AvailabilityJudge {
    /// The time to elect a leader, or to join or rejoin, once the necessary disks work.
    private static let recoveryMax: Duration = .seconds(20)
    /// The time to catch up once the member's own disk works.
    private static let catchUpMax: Duration = .seconds(6)

    private unowned let cluster: SimulatedCluster
    let waits: WaitJudge
    private var electionEnd: TrueTime = 0
    private var writesExcusedUntil: TrueTime = 0
    private var excusedUntil = [TrueTime](repeating: 0, count: SimulatedCluster.machinesMax)
    /// The members that have joined, and have not accepted a token yet.
    private var newcomers: [Machine] = []

    init(of cluster: SimulatedCluster) {
        self.cluster = cluster
        waits = WaitJudge(of: cluster)
    }

    /// Call this when the leader has failed while disks or the network are slow.
    func allowElection() { electionEnd = cluster.now + Self.recoveryMax.microseconds }

    /// Call this when a member has to connect to the others again.
    func allowRecovery(of machine: Machine) { excuse(machine, for: Self.recoveryMax) }

    /// Call this when a new member starts.
    func allowJoin(of machine: Machine) {
        newcomers.append(machine)
        waits.allowDisturbance()
        allowRecovery(of: machine)
    }

    func check() {
        let processes: [MemberProcess] = cluster.liveProcesses
        waits.observe()
        excuseStalledDisks(of: processes)
        for process in processes where !isExcused(process.machine, at: cluster.now) {
            guard !process.view.vouches(at: process.now) else { continue }
            cluster.checker.fail(.available, "\(process.machine.name) rejects a valid token")
        }
        for process in processes { checkMembership(of: process) }
    }

    /// Judges a change that began while its member was ready.
    func answered(_ result: CallResult, on machine: Machine, begunAt start: TrueTime) {
        if case .committed = result { return }
        guard start >= writesExcusedUntil, !isExcused(machine, at: start) else { return }
        cluster.checker.fail(.writable, "a change through \(machine.name) ends with \(result)")
    }

    /// A verifier's disk excuses nothing.
    private func excuseStalledDisks(of processes: [MemberProcess]) {
        let committed: LogIndex = processes.map(\.view.index).max() ?? .zero
        let stalled = processes.filter { $0.storage.isStalled && !$0.machine.isVerifier }
        for process in stalled {
            if process.machine.disk.lastIndex < committed || process.storage.hasUnwrittenTerm {
                excuse(process.machine, for: Self.catchUpMax)
            }
        }
        newcomers.removeAll { machine in machine.process.map { $0.view.vouches(at: $0.now) } == true }
        let voters: Int = cluster.profile.voters
        guard stalled.count(where: { $0.machine.slot < voters }) > voters / 2 else { return }
        writesExcusedUntil = cluster.now + Self.catchUpMax.microseconds
        if cluster.now < electionEnd { allowElection() }
        for machine in newcomers { allowRecovery(of: machine) }
    }

    private func checkMembership(of process: MemberProcess) {
        guard let leader = cluster.leader else { return }
        let machine = process.machine
        let state = leader.view.state
        if state.removedMembers[machine.id] != nil || state.members[machine.id]?.isLeaving == true {
            cluster.checker.fail(.keepsRunningMembers, "\(machine.name) is removed although it is running")
        }
        if case .voter = machine.member, !leader.core.voters.contains(machine.id) {
            cluster.checker.fail(.keepsRunningMembers, "\(machine.name) is replaced although it is running")
        }
    }

    private func isExcused(_ machine: Machine, at time: TrueTime) -> Bool {
        time < max(electionEnd, excusedUntil[machine.slot])
    }

    private func excuse(_ machine: Machine, for duration: Duration) {
        excusedUntil[machine.slot] = max(excusedUntil[machine.slot], cluster.now + duration.microseconds)
    }
}
