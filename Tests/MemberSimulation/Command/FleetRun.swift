import MemberCore
import Raft

/// Measures a cluster with more verifiers than one machine can run as processes: its idle leader, a revocation, and the
/// recovery from a crash of the leader.
///
/// The simulated time includes the network, the disks and the members' timers, but no CPU time. The leader's cost is the
/// real time in its `MemberCore`, without TLS, encoding and system calls.
struct FleetRun {
    static let voters: Int = 3
    private static let idleSeconds: Int = 5
    private static let waitMillisecondsMax: Int = 20_000

    private struct Failure: Error {
        let reason: String
    }

    private let cluster: SimulatedCluster

    static func run(verifiers: Int, seed: UInt64) -> Bool {
        let run = FleetRun(cluster: SimulatedCluster(voters: voters, verifiers: verifiers, seed: seed))
        run.cluster.measuresCost = true
        do throws(Failure) {
            try run.idle()
            try run.revoke("t1")
            try run.crashLeader()
            return true
        } catch {
            print(run.cluster.violation?.description ?? error.reason)
            return false
        }
    }

    private var isAnyMemberRejecting: Bool { cluster.liveProcesses.contains { !$0.view.vouches(at: $0.now) } }

    private func leader() throws(Failure) -> MemberProcess {
        guard let leader: MemberProcess = cluster.leader else { throw Failure(reason: "there is no leader") }
        return leader
    }

    private func idle() throws(Failure) {
        // The connections of the start must not count as idle cost.
        cluster.run(for: .seconds(3))
        let leader: MemberProcess = try leader()
        for process in cluster.liveProcesses { process.cost = MemberProcess.Cost() }
        guard !cluster.run(for: .seconds(Self.idleSeconds), until: { isAnyMemberRejecting }) else {
            throw Failure(reason: "a member rejected a valid token")
        }
        let inputs: Int = leader.cost.inputCount / Self.idleSeconds
        print(
            "the idle leader handled \(inputs) inputs in \(leader.cost.time.microseconds / Self.idleSeconds) µs per second"
        )
        let costs: [Int] = cluster.liveProcesses.map(\.cost.time.microseconds).sorted()
        print("the median idle member took \(costs[costs.count / 2] / Self.idleSeconds) µs per second")
    }

    private func revoke(_ tokenID: String) throws(Failure) {
        let leader: MemberProcess = try leader()
        leader.cost = MemberProcess.Cost()
        let revocation: SimulatedCluster.Revocation = cluster.revoke(tokenID, on: leader, waitEverywhere: true)
        let rejected: Int = try milliseconds { cluster.membersAccepting(tokenID).isEmpty }
        let confirmed: Int = try milliseconds { revocation.members != nil }
        let count: Int = cluster.liveProcesses.count
        guard revocation.members?.values.count(where: { $0 == .applied }) == count else {
            throw Failure(reason: "not every member applied the revocation")
        }
        print("\(count) members rejected the token \(rejected) ms after the request")
        print(
            "wait=everywhere responded after \(rejected + confirmed) ms, and cost the leader \(leader.cost.time.microseconds) µs"
        )
    }

    private func crashLeader() throws(Failure) {
        let previous: MemberProcess = try leader()
        let index: LogIndex = previous.view.index
        for process in cluster.liveProcesses { process.cost = MemberProcess.Cost() }
        cluster.crash(previous.machine, closesConnections: false)
        var hasRejected: Bool = false
        let recovered: Int = try milliseconds(step: 10) {
            hasRejected = hasRejected || isAnyMemberRejecting
            return cluster.liveProcesses.allSatisfy { $0.view.index > index }
        }
        let cost: Int = try leader().cost.time.microseconds
        print("all members followed a new leader \(recovered) ms after the crash, which cost that leader \(cost) µs")
        guard !hasRejected, !cluster.run(for: .seconds(6), until: { isAnyMemberRejecting }), cluster.violation == nil
        else { throw Failure(reason: "a member rejected a valid token") }
    }

    private func milliseconds(step: Int = 1, until isDone: () -> Bool) throws(Failure) -> Int {
        for elapsed in stride(from: 0, through: Self.waitMillisecondsMax, by: step) where cluster.violation == nil {
            if isDone() { return elapsed }
            cluster.run(for: .milliseconds(step))
        }
        throw Failure(reason: "the members did not finish within \(Self.waitMillisecondsMax) ms")
    }
}
