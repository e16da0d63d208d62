import MemberCore
import Raft
import TrustStore

/// Sends changes to ready members, as a load balancer does, and passes each result to the judge.
final class JudgedWrites {
    private unowned let cluster: SimulatedCluster
    private let judge: AvailabilityJudge
    private var random: SeededRandom
    private var count = 0

    init(on cluster: SimulatedCluster, judge: AvailabilityJudge, seed: UInt64) {
        self.cluster = cluster
        self.judge = judge
        random = SeededRandom(seed: seed, purpose: 6)
    }

    /// Schedules revocations until the given time.
    func run(until end: TrueTime) {
        guard cluster.now < end else { return }
        count += 1
        propose(RevokeToken(tokenID: "other\(count)", expiresAt: nil, reason: nil)) { _ in }
        cluster.events.schedule(after: random.milliseconds(in: 0...1_000)) { [unowned self] in run(until: end) }
    }

    /// Redeems the machine's join token, and starts it. As in production, it tries again after a failure.
    func join(_ machine: Machine, beforeStart: @escaping () -> Void) {
        propose(Bootstrap.join(machine)) { [unowned self] sponsor in
            cluster.events.schedule(after: .milliseconds(50)) { [unowned self] in
                guard let sponsor else { return join(machine, beforeStart: beforeStart) }
                beforeStart()
                judge.allowJoin(of: machine)
                cluster.start(machine, joinedThrough: sponsor)
            }
        }
    }

    /// - Parameter completion: Receives the member that has committed the change, or nil after a failure.
    private func propose(_ change: any Change, then completion: @escaping (MemberProcess?) -> Void) {
        let ready = cluster.liveProcesses.filter { !$0.machine.isVerifier && $0.view.vouches(at: $0.now) }
        guard let process = random.pick(ready) else { return completion(nil) }
        let start: TrueTime = cluster.now
        cluster.calls.propose(change, on: process) { [unowned self] result in
            judge.answered(result, on: process.machine, begunAt: start)
            guard case .committed(let committed) = result else { return completion(nil) }
            waitEverywhere(for: committed.index, on: process)
            completion(process)
        }
    }

    private func waitEverywhere(for index: LogIndex, on process: MemberProcess) {
        let start: TrueTime = cluster.now
        cluster.calls.begin(.waitEverywhere(index), on: process) { [unowned self] result in
            guard case .propagated(let members) = result else { return }
            judge.waits.answered(members, about: index, on: process.machine, begunAt: start)
        }
    }
}
