/// The direct links between the voters, and how many failures the cluster survives with them.
///
/// Votes take no detour, so a voter that reaches only the leader is of no use in the next election. The result depends on
/// what the voters report, and not on the member that collected the reports.
struct VoterLinks {
    enum State {
        case working, broken
        /// Neither voter has reported which members it reaches.
        case unknown
    }

    /// Raft allows no more voters. The limit bounds the search for a response that lists more.
    private static let votersMax: Int = 9

    let voterCount: Int
    /// The voters that the responding member or one of its online voters reaches.
    let running: [ListedMember]

    init(_ members: [ListedMember]) {
        let voters: [ListedMember] = members.filter(\.isVoter)
        let reachedByOthers = Set<String>(voters.filter(\.isOnline).flatMap { $0.hears ?? [] })
        voterCount = voters.count
        running = voters.filter { $0.isOnline || reachedByOthers.contains($0.label) }
    }

    /// The size of a quorum.
    var needed: Int { voterCount / 2 + 1 }

    /// The running voters that count toward a quorum.
    var able: [ListedMember] { running.filter { !$0.cannotCommit } }

    /// The pairs of running voters whose link has this state, each as `m2 and m3`.
    func pairs(_ state: State) -> [String] {
        running.indices.flatMap { position in
            let first: ListedMember = running[position]
            let others: [ListedMember] = running[(position + 1)...].filter { Self.state(first, $0) == state }
            return others.map { "\(first.label) and \($0.label)" }
        }
    }

    /// The largest number of voters that can fail in any combination. It is negative if an election may fail already.
    ///
    /// - Parameter usable: The states of the links to rely on.
    func failuresTolerated(using usable: Set<State>) -> Int {
        let voters = Array(able.prefix(Self.votersMax))
        let neighbors: [Set<Int>] = voters.indices.map { own in
            Set(voters.indices.filter { $0 != own && usable.contains(Self.state(voters[own], voters[$0])) })
        }
        var tolerated: Int = voters.count
        for failed in 0..<(1 << voters.count) where failed.nonzeroBitCount <= tolerated {
            let survivors = Set(voters.indices.filter { failed & (1 << $0) == 0 })
            if !canElectLeader(among: survivors, neighbors) { tolerated = failed.nonzeroBitCount - 1 }
        }
        return tolerated
    }

    /// A voter rejects a candidate whose log is behind its own, so one well-connected voter is not enough. Some group must
    /// exist in which every voter has links to a quorum of that group. The voter with its newest log can then win.
    private func canElectLeader(among voters: Set<Int>, _ neighbors: [Set<Int>]) -> Bool {
        var group: Set<Int> = voters
        while let weak = group.first(where: { neighbors[$0].intersection(group).count + 1 < needed }) {
            group.remove(weak)
        }
        return !group.isEmpty
    }

    private static func state(_ first: ListedMember, _ second: ListedMember) -> State {
        let reports: [Bool] = [first.hears?.contains(second.label), second.hears?.contains(first.label)]
            .compactMap(\.self)
        guard !reports.isEmpty else { return .unknown }
        return reports.contains(false) ? .broken : .working
    }
}
