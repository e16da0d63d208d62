import Raft

/// The rosters that known members return in one round of discovery (docs/consensus.md §10). A pure value.
///
/// Accepting a key from a roster allows its owner to send Raft messages to this member. A key is therefore accepted
/// only if all qualified responders list it.
struct Introductions {
    /// The maximum number of members that are queried in one round.
    static let tellersMax = 8

    /// The member that receives the rosters, and the peers that it already knows.
    struct Listener {
        let id: MemberID
        let publicKey: [UInt8]
        let appliedIndex: LogIndex
        /// The voters in its newest configuration.
        let voters: [MemberID]
        let peers: [Peer]
    }

    private(set) var rosters: [MemberID: PeerRoster] = [:]
    private var asked: Set<MemberID> = []

    /// The members that any roster lists, whether or not that roster is trusted.
    var named: Set<MemberID> { Set(rosters.values.flatMap { $0.members.map(\.id) }) }

    mutating func ask(_ tellers: [MemberID]) {
        rosters = [:]
        asked = Set(tellers)
    }

    /// Ignores unsolicited rosters.
    mutating func heard(_ roster: PeerRoster, from teller: MemberID) {
        if asked.contains(teller) { rosters[teller] = roster }
    }

    /// Returns the members that the listener does not know yet and may accept from now on.
    ///
    /// A responder qualifies if all of these conditions hold:
    /// - It is a member according to the listener's state.
    /// - Its roster lists both itself and the listener with the expected keys.
    /// - It has applied at least as much of the log as the listener.
    /// - Its state is confirmed to be up to date, which is impossible for a removed member.
    ///
    /// Without a leader, no responder may meet the last condition. The responders and the listener must then form a
    /// majority of the voters that the listener knows, because no later voter can have been added without one of them.
    ///
    /// All qualified responders must list a new member.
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
