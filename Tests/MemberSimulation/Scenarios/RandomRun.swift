import HashTreeCollections
import MemberCore
import Raft
import TrustStore

/// Runs one seed: a period of random faults and calls, followed by a period in which the cluster must recover.
final class RandomRun {
    struct Outcome: Sendable {
        let seed: UInt64
        var violation: Violation?
        let trace: UInt64
        let eventCount: Int
        let coverage: Coverage
    }

    private static let recoveryLimit: Duration = .seconds(60)
    /// No call of the workload may wait longer than this.
    private static let callLimit: Duration = .seconds(10)

    private let plan: RunPlan
    private let cluster: SimulatedCluster
    private let workload: Workload
    private let injector: FaultInjector
    private var nextRepair: TrueTime = 0

    static func outcome(ofSeed seed: UInt64, printsTrace: Bool = false) -> Outcome {
        let run = RandomRun(seed: seed, printsTrace: printsTrace)
        run.injectFaults()
        run.recover()
        let cluster = run.cluster
        return Outcome(
            seed: seed, violation: cluster.violation, trace: cluster.trace.hash.value,
            eventCount: cluster.trace.eventCount, coverage: cluster.coverage)
    }

    private init(seed: UInt64, printsTrace: Bool) {
        plan = RunPlan(seed: seed)
        cluster = SimulatedCluster(plan.profile, seed: seed, printsTrace: printsTrace)
        workload = Workload(on: cluster, seed: seed)
        injector = FaultInjector(on: cluster, workload: workload, seed: seed)
        cluster.trace.note("\(plan); \(injector.anchor.name) keeps its address", at: 0)
    }

    private func injectFaults() {
        cluster.run(for: .seconds(3), until: { cluster.leader != nil })
        if plan.forgetsVerifier {
            cluster.run(for: .seconds(1))
            cluster.partition(.ephemeral(0))
            cluster.run(for: .seconds(28))
        }
        let end = cluster.now + plan.faultPeriod.microseconds
        workload.run(until: end)
        injector.run(plan.faults, until: end)
        cluster.run(for: plan.faultPeriod)
    }

    private func recover() {
        injector.heal()
        if plan.movesAllButOne { injector.moveAllButOne() }
        nextRepair = cluster.now + Duration.seconds(5).microseconds
        var revocation: SimulatedCluster.Revocation?
        let hasRecovered = cluster.run(for: Self.recoveryLimit, until: { isRecovered(&revocation) })
        guard hasRecovered else {
            return cluster.checker.fail(
                .recovers, "the cluster has not recovered: \(problem() ?? "it commits no change")")
        }
        if !cluster.run(for: Self.callLimit, until: { cluster.calls.unanswered.isEmpty }),
            let open = cluster.calls.unanswered.first
        {
            cluster.checker.fail(.answeredOnce, "\(open.process.machine.name) never answers \(open.call)")
        }
        if cluster.leader?.view.state.namedTokens.values.contains(where: { $0.lastUsedOn != nil }) == true {
            cluster.coverage.note(.useRecorded)
        }
        if plan.movesAllButOne, cluster.machines.count > 1 { cluster.coverage.note(.recoveredAfterAllButOneMoved) }
        if cluster.leader?.core.voters.map(\.slot) != Array(0..<plan.profile.voters) {
            cluster.coverage.note(.votersChanged)
        }
    }

    /// Returns true once a new revocation has been committed and all members are in order.
    private func isRecovered(_ revocation: inout SimulatedCluster.Revocation?) -> Bool {
        injector.startJoinedMembers()
        repairAsOperator()
        guard problem() == nil, let leader = cluster.leader else { return false }
        switch revocation?.committed {
        case .committed?: return true
        case nil where revocation != nil: break
        default: revocation = workload.revoke(on: leader, waitEverywhere: false)
        }
        return false
    }

    /// Takes the two steps that the manual leaves to an operator.
    private func repairAsOperator() {
        guard cluster.now >= nextRepair else { return }
        nextRepair = cluster.now + Duration.seconds(2).microseconds
        // A member repairs itself only if a majority agrees on the state.
        for process in cluster.liveProcesses where process.view.isQuarantined {
            cluster.calls.begin(.heal, on: process)
        }
        // A new member that has no state yet knows only the voters. If they have all moved, it needs `--peer`.
        for process in cluster.liveProcesses where !process.view.state.hasOrHad(member: process.machine.id) {
            let machine = process.machine
            let addresses = machine.bootstrapPeers.map { cluster.machines[$0.id.slot].address }
            guard machine.seedAddresses != addresses, !addresses.contains(injector.anchor.address) else { continue }
            machine.seedAddresses = addresses
            cluster.crash(machine)
            cluster.start(machine)
        }
    }

    /// Returns the first reason why the cluster is not in order yet.
    private func problem() -> String? {
        guard let leader = cluster.leader else { return "there is no leader" }
        for record in leader.view.state.members.values.sorted(by: { $0.id < $1.id }) {
            let machine = cluster.machines[record.id.slot]
            guard let process = machine.process else { return "\(machine.name) is not running" }
            if process.core.leader != leader.machine.id {
                return "\(machine.name) does not follow \(leader.machine.name)"
            }
            if process.view.isQuarantined { return "\(machine.name) is quarantined" }
            if process.view.applied != leader.view.applied {
                return "\(machine.name) has a different state than the leader"
            }
            if !cluster.checker.accepts(SimulatedTokens.probe, on: process) {
                return "\(machine.name) rejects a valid token"
            }
            if process.usedTokens.contains(where: { leader.view.state.namedTokens[$0]?.lastUsedOn == nil }) {
                return "the use of a token on \(machine.name) is not recorded"
            }
            if !machine.isVerifier, record.addresses != [machine.address] {
                return "the stored address of \(machine.name) is outdated"
            }
        }
        return nil
    }
}
