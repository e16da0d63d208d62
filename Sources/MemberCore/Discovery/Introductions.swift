import Raft

/// What members that this one knows tell it about who else is one, in one round of asking (docs/consensus.md §10). A pure value.
///
/// A key that this member takes from them lets its holder speak to it in the log. So not one word alone counts, but what all say
/// who can be asked, and only of those who have a right to know.
struct Introductions {
    /// Asked in one round.
    static let tellersMax = 8

    /// Who listens, and whom it knows by itself.
    struct Listener {
        let id: MemberID
        let publicKey: [UInt8]
        let appliedIndex: LogIndex
        /// In the newest configuration that it has.
        let voters: [MemberID]
        let peers: [Peer]
    }

    private(set) var rosters: [MemberID: PeerRoster] = [:]
    private var asked: Set<MemberID> = []

    /// By any teller, believed or not.
    var named: Set<MemberID> { Set(rosters.values.flatMap { $0.members.map(\.id) }) }

    mutating func ask(_ tellers: [MemberID]) {
        rosters = [:]
        asked = Set(tellers)
    }

    /// Unasked nobody is listened to.
    mutating func heard(_ roster: PeerRoster, from teller: MemberID) {
        if asked.contains(teller) { rosters[teller] = roster }
    }

    /// The members that the listener does not know, and may listen to from now on.
    ///
    /// A teller must be a member by the listener's own state; know the listener by its key, and itself, and no less of the log;
    /// and have proved its state current, as no removed member can. While nobody has, for want of a leader, those who tell must
    /// with the listener be a majority of the voters that it knows: without one of them no later voters came to be.
    /// And all who tell must name the newcomer.
    func newcomers(to listener: Listener) -> [Peer] {
        let known = Dictionary(listener.peers.map { ($0.id, $0.publicKey) }, uniquingKeysWith: { first, _ in first })
        let sound = rosters.filter { teller, roster in
            guard let key = known[teller] else { return false }
            return roster.index >= listener.appliedIndex && roster.names(teller, withKey: key)
                && roster.names(listener.id, withKey: listener.publicKey)
        }
        var believed = sound.filter(\.value.isCurrent)
        if believed.isEmpty {
            let agreeing = listener.voters.count { $0 == listener.id || sound[$0] != nil }
            guard agreeing > listener.voters.count / 2 else { return [] }
            believed = sound
        }
        guard let first = believed.min(by: { $0.key < $1.key })?.value else { return [] }
        let keys = Set(known.values)
        return first.members.filter { member in
            member.id != listener.id && known[member.id] == nil && member.publicKey != listener.publicKey
                && !keys.contains(member.publicKey)
                && believed.values.allSatisfy { $0.names(member.id, withKey: member.publicKey) }
        }
    }
}
