import MemberCore
import Raft

/// Checks invariant E14: a member accepts a valid token while the conditions in docs/getting-started/concepts.md hold.
///
/// Only an injected fault excuses a rejection. The judge never asks whether the cluster has a leader, so an election
/// that the members start without need is a violation.
final class AvailabilityJudge {
    /// The time to elect a leader, or to rejoin, once the necessary disks work.
    private static let recoveryMax: Duration = .seconds(20)
    /// The time to catch up once the member's own disk works.
    private static let catchUpMax: Duration = .seconds(6)

    private unowned let cluster: SimulatedCluster
    private var electionEnd: TrueTime = 0
    private var excusedUntil: [TrueTime]

    init(of cluster: SimulatedCluster) {
        self.cluster = cluster
        excusedUntil = cluster.machines.map { _ in 0 }
    }

    /// Call this when the leader has failed while disks or the network are slow.
    func allowElection() { electionEnd = cluster.now + Self.recoveryMax.microseconds }

    /// Call this when a member has to connect to the others again.
    func allowRecovery(of machine: Machine) { excuse(machine, for: Self.recoveryMax) }

    func check() {
        let processes: [MemberProcess] = cluster.liveProcesses
        let committed: LogIndex = processes.map(\.view.index).max() ?? .zero
        for process in processes where process.storage.isStalled {
            if cluster.now < electionEnd { allowElection() }
            let disk: Disk = process.machine.disk
            if disk.entries.last?.index ?? disk.base.position.index < committed || process.storage.hasUnwrittenTerm {
                excuse(process.machine, for: Self.catchUpMax)
            }
        }
        for process in processes where cluster.now >= max(electionEnd, excusedUntil[process.machine.slot]) {
            guard !process.view.vouches(at: process.now) else { continue }
            cluster.checker.fail(.available, "\(process.machine.name) rejects a valid token")
        }
    }

    private func excuse(_ machine: Machine, for duration: Duration) {
        excusedUntil[machine.slot] = max(excusedUntil[machine.slot], cluster.now + duration.microseconds)
    }
}
