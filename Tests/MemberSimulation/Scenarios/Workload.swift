import MemberCore
import Raft
import TrustStore

/// Sends the calls of clients and operators to random members.
final class Workload {
    private unowned let cluster: SimulatedCluster
    private var random: SeededRandom
    private var revokedCount = 0
    var transfersLeadership: Bool = true

    init(on cluster: SimulatedCluster, seed: UInt64) {
        self.cluster = cluster
        random = SeededRandom(seed: seed, purpose: 3)
    }

    /// Schedules calls until the given time.
    func run(until end: TrueTime) {
        guard cluster.now < end else { return }
        if let process = random.pick(cluster.liveProcesses) { call(process) }
        cluster.events.schedule(after: random.milliseconds(in: 0...700)) { [unowned self] in run(until: end) }
    }

    /// Revokes a token that has not been revoked before. The last token is reused if there are no others.
    @discardableResult func revoke(on process: MemberProcess, waitEverywhere: Bool, timeout: Duration = .seconds(3))
        -> SimulatedCluster.Revocation
    {
        revokedCount = min(revokedCount + 1, SimulatedTokens.count - 1)
        return cluster.revoke("t\(revokedCount)", on: process, waitEverywhere: waitEverywhere, timeout: timeout)
    }

    private func useStoredToken(on process: MemberProcess) {
        guard let id: String = random.pick(SimulatedTokens.stored), cluster.checker.accepts(id, on: process) else {
            return
        }
        process.usedTokens.insert(id)
        process.deliver(.credentialsUsed([UsedCredential(.token, id): UTCDay(containing: SimulatedTokens.issuedAt)]))
    }

    private func call(_ process: MemberProcess) {
        if cluster.profile.reportsUses, random.chance(percent: 20) { useStoredToken(on: process) }
        let timeout = random.milliseconds(in: 50...3_000)
        // A verifier takes no changes.
        switch random.int(in: process.machine.isVerifier ? 60...89 : 0...99) {
        case 0..<40: revoke(on: process, waitEverywhere: true, timeout: timeout)
        case 40..<60: revoke(on: process, waitEverywhere: false, timeout: timeout)
        case 60..<80: callAndPerhapsCancel(.readBarrier(timeout: timeout), on: process)
        case 80..<90:
            callAndPerhapsCancel(
                .waitUntilApplied(cluster.checker.acknowledgedIndex.next, timeout: timeout), on: process)
        case 90..<95: cluster.calls.begin(.refreshReports, on: process)
        case _ where !transfersLeadership: break
        default: cluster.calls.begin(.transferLeadership(to: nil, timeout: timeout), on: process)
        }
    }

    private func callAndPerhapsCancel(_ call: MemberCall, on process: MemberProcess) {
        let id = cluster.calls.begin(call, on: process)
        guard random.chance(percent: 30) else { return }
        process.schedule(after: random.milliseconds(in: 0...300)) { [unowned process] in process.handle(.cancel(id)) }
    }
}
