import MemberCore

/// Revokes a token in a cluster with more verifiers than one machine can run as processes.
///
/// The simulated time includes the network, the disks and the members' timers, but no CPU time.
enum FleetRun {
    static let voters: Int = 3
    private static let tokenID: String = "t1"
    private static let waitMillisecondsMax: Int = 10_000

    static func run(verifiers: Int, seed: UInt64) -> Bool {
        let cluster = SimulatedCluster(voters: voters, verifiers: verifiers, seed: seed)
        let count: Int = cluster.machines.count
        let becameStale: Bool = cluster.run(for: .seconds(10)) { cluster.membersAccepting(tokenID).count < count }
        guard !becameStale, let leader: MemberProcess = cluster.leader else {
            return fail("a member rejected a valid token", in: cluster)
        }
        let revocation: SimulatedCluster.Revocation = cluster.revoke(tokenID, on: leader, waitEverywhere: true)
        guard let rejected: Int = milliseconds(in: cluster, until: { cluster.membersAccepting(tokenID).isEmpty }),
            let confirmed: Int = milliseconds(in: cluster, until: { revocation.members != nil }),
            revocation.members?.values.count(where: { $0 == .applied }) == count, cluster.violation == nil
        else { return fail("not every member applied the revocation", in: cluster) }
        print("\(count) members rejected the token \(rejected) ms after the request")
        print("wait=everywhere responded after \(rejected + confirmed) ms")
        return true
    }

    private static func milliseconds(in cluster: SimulatedCluster, until isDone: () -> Bool) -> Int? {
        for elapsed in 0...waitMillisecondsMax {
            if isDone() { return elapsed }
            cluster.run(for: .milliseconds(1))
        }
        return nil
    }

    private static func fail(_ reason: String, in cluster: SimulatedCluster) -> Bool {
        print(cluster.violation?.description ?? reason)
        return false
    }
}
