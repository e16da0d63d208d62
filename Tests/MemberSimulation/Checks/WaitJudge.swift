import MemberCore
import Raft

/// Checks that `wait=everywhere` waits only for members that may accept a token without the change (E17), and that its
/// report about each member is true (E18).
final class WaitJudge {
    /// The time until the waiting member has learned that another one has applied an entry. It may have to relay that.
    private static let reportMax: Duration = .seconds(3)
    /// The time until a member that rejects all tokens is known to do so. It is the bound, and the leader's statement.
    private static let proofMax: Duration = .seconds(8)
    /// The time that a new leader needs for the same, and the members need to notice a broken link.
    private static let disturbanceMax: Duration = .seconds(9)

    private struct Sample {
        let time: TrueTime
        let index: LogIndex
    }

    private unowned let cluster: SimulatedCluster
    /// The applied indexes of each machine, by slot.
    private var samples = [[Sample]](repeating: [], count: SimulatedCluster.machinesMax)
    private var lastAcceptance = [TrueTime](repeating: 0, count: SimulatedCluster.machinesMax)
    private var lastRejection = [TrueTime](repeating: 0, count: SimulatedCluster.machinesMax)
    private var leader: (id: MemberID, term: Term)?
    private var disturbedUntil: TrueTime = 0

    init(of cluster: SimulatedCluster) { self.cluster = cluster }

    /// Call this when a link breaks, or when a member starts.
    func allowDisturbance() { disturbedUntil = cluster.now + Self.disturbanceMax.microseconds }

    func observe() {
        for machine in cluster.machines {
            let process: MemberProcess? = machine.process
            if let process, process.view.vouches(at: process.now) {
                lastAcceptance[machine.slot] = cluster.now
            } else {
                lastRejection[machine.slot] = cluster.now
            }
            guard let index: LogIndex = process?.view.index, index > samples[machine.slot].last?.index ?? .zero
            else { continue }
            samples[machine.slot].append(Sample(time: cluster.now, index: index))
        }
        let current = cluster.leader.map { (id: $0.machine.id, term: $0.core.term) }
        if current?.id != leader?.id || current?.term != leader?.term { allowDisturbance() }
        leader = current
    }

    func answered(_ members: [MemberEffect], about index: LogIndex, on asked: Machine, begunAt start: TrueTime) {
        observe()
        let reportedBy: TrueTime = cluster.now - Self.reportMax.microseconds
        let isExcused: Bool = start < disturbedUntil
        var hasReasonToWait: Bool = isExcused || start > reportedBy
        for member in members {
            guard let machine: Machine = cluster.machines.first(where: { $0.name == member.member }) else { continue }
            let appliedAt: TrueTime = samples[machine.slot].first { $0.index >= index }?.time ?? .max
            let isKnownToReject: Bool = lastAcceptance[machine.slot] < start - Self.proofMax.microseconds
            if appliedAt > reportedBy, !isKnownToReject { hasReasonToWait = true }

            let isHealthy: Bool = appliedAt <= reportedBy && lastRejection[machine.slot] < start
            let isUntrue: Bool = member.standing == .applied ? appliedAt == .max : isHealthy && !isExcused
            // A member may apply an entry and crash between two observations.
            guard isUntrue, machine.process != nil else { continue }
            cluster.checker.fail(.truthfulReport, "\(asked.name) reports \(machine.name) as \(member.standing)")
        }
        guard !hasReasonToWait else { return }
        cluster.checker.fail(.promptWait, "\(asked.name) waits \((cluster.now - start) / 1_000) ms without a reason")
    }
}
