import Notation

/// How the addresses and certificates of staging, production and a test copy of production change for one seed.
struct MixUpPlan {
    enum Cluster: String, CaseIterable {
        case staging, production, copy
    }

    enum Step {
        /// Starts the cluster on the machine. A cluster that runs there gets the machine that becomes free, or stops.
        case move(Cluster, machine: Int)
        case stop(Cluster)
        /// Installs the wildcard certificate that all clusters have, or else a certificate from the cluster's own CA.
        case setCertificate(Cluster, isShared: Bool)
        /// Stops production, and restores it on the machine.
        case restore(machine: Int)
        /// Replaces the test copy with a new one on the machine.
        case createCopy(machine: Int)
    }

    static let machines = [1, 2, 3]
    private static let stepCount = 6

    /// Whether both clusters have the wildcard certificate when the laptop adds their remotes.
    let startsWithSharedCertificate: Bool
    let steps: [Step]

    init(seed: UInt64) {
        var random = SplitMix64(seed: seed)
        startsWithSharedCertificate = random.pick([true, true, false])
        steps = (0..<Self.stepCount).map { _ in
            let cluster = random.pick(Cluster.allCases)
            let machine = random.pick(Self.machines)
            let move = Step.move(cluster, machine: machine)
            return random.pick([
                move, move, move, .stop(cluster), .setCertificate(cluster, isShared: random.pick([true, false])),
                .restore(machine: machine), .createCopy(machine: machine),
            ])
        }
    }
}
