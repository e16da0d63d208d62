import EventLoop
import HashTreeCollections
import Raft
import TrustStore

/// What other members told of what they see, and when this one last told them.
struct PeerSights {
    private(set) var told: [MemberID: PeerSight] = [:]
    fileprivate var telling = Throttle(Node.distantReportPeriod)

    mutating func heard(_ sight: PeerSight, from member: MemberID) { told[member] = sight }

    fileprivate mutating func forget(allBut members: (MemberID) -> Bool) { told = told.filter { members($0.key) } }
}

extension Node {
    func ownSight(now: MonotonicInstant) -> PeerSight {
        PeerSight(hears: membersHeard(now: now).sorted(), judged: judged.totals)
    }

    /// As often as replicas report. A replica tells voters, and asks one of them about the others.
    func tellSight(now: MonotonicInstant) {
        guard sights.telling.admits(now) else { return }
        sights.forget { state.members.keys.contains($0) }
        let sight = ownSight(now: now)
        for peer in isSparse ? otherVoters : Array(links.keys) { send(.sight(sight), to: peer) }
    }
}

extension Member {
    /// Who serves requests here says how many tokens were judged, whenever the other members are told.
    package func tellsJudged(_ totals: @escaping @Sendable () -> JudgedTotals) { node.judged.set(totals) }
}
