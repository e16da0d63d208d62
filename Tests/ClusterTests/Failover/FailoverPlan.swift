import Notation

/// The faults that one seed causes in a cluster of three voters, one after the other.
struct FailoverPlan: Equatable, CustomStringConvertible {
    enum Fault: CaseIterable {
        case stopped
        /// The process is suspended, so its port accepts connections and never responds.
        case frozen
        /// The member is partitioned from the other members, but the laptop still reaches it.
        case stale
        /// The member applies each change, but the laptop does not receive the response.
        case losingResponses
        /// The member is removed, and a new one joins on another machine afterwards.
        case removed
        /// A new member joins on another machine, and the member is removed afterwards.
        case replaced
        /// The member restarts on another machine.
        case moved
        /// A member of another cluster, which also trusts the laptop, listens at the address.
        case otherCluster
    }

    struct Step: Equatable {
        let fault: Fault
        /// The position of the member, in the order in which the current members got their addresses.
        let victim: Int
        /// Whether the member is made the leader before the fault.
        let isLeader: Bool
        /// The pause between the fault and the first command.
        let pause: Duration
    }

    static let stepCount = 3

    let steps: [Step]

    var description: String {
        steps.map { "\($0.fault) \($0.isLeader ? "leader" : "member") \($0.victim) + \($0.pause)" }
            .joined(separator: ", ")
    }

    init(seed: UInt64) {
        var random = SplitMix64(seed: seed)
        // Consecutive seeds begin with each fault. The oldest address is the one that a remote tries first.
        let first = Fault.allCases[Int(seed % UInt64(Fault.allCases.count))]
        steps = (0..<Self.stepCount).map { number in
            Step(
                fault: number == 0 ? first : random.pick(Fault.allCases),
                victim: number == 0 ? 0 : random.pick([0, 0, 0, 1, 2]), isLeader: random.pick([true, false]),
                pause: .milliseconds(random.pick([0, 0, 700, 2_000, 6_000])))
        }
    }
}
