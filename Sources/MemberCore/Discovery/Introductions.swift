import Raft

/// The rosters that known members return in one round of discovery (docs/consensus.md §10). A pure value.
///
/// Accepting a key from a roster allows its owner to send Raft messages to this member. A key is therefore accepted
/// only if all qualified responders list it.
struct Introductions {
    /// The maximum number of members that are queried in one round.
    static let respondersMax = 8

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
    /// The members from which a roster was requested in this round.
    private var asked: Set<MemberID> = []

    /// The members that any roster lists, whether or not that roster is trusted.
    var named: Set<MemberID> { Set(rosters.values.flatMap { $0.members.map(\.id) }) }

    /// Starts a new round, and discards the rosters of the previous one.
    mutating func ask(_ responders: [MemberID]) {
        rosters = [:]
        asked = Set(responders)
    }

    /// Ignores unsolicited rosters.
    mutating func heard(_ roster: PeerRoster, from responder: MemberID) {
        if asked.contains(responder) { rosters[responder] = roster }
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
        let knownKeys = Dictionary(
            listener.peers.map { ($0.id, $0.publicKey) }, uniquingKeysWith: { first, _ in first })
        let qualified = qualifiedRosters(for: listener, knownKeys: knownKeys)
        guard let firstRoster = qualified.min(by: { $0.key < $1.key })?.value else { return [] }
        let keysInUse = Set(knownKeys.values)
        return firstRoster.members.filter { member in
            let hasNewID = member.id != listener.id && knownKeys[member.id] == nil
            let hasNewKey = member.publicKey != listener.publicKey && !keysInUse.contains(member.publicKey)
            guard hasNewID, hasNewKey else { return false }
            return qualified.values.allSatisfy { $0.names(member.id, withKey: member.publicKey) }
        }
    }

    /// Returns the rosters of the responders that qualify by the rules of `newcomers(to:)`.
    private func qualifiedRosters(for listener: Listener, knownKeys: [MemberID: [UInt8]]) -> [MemberID: PeerRoster] {
        let plausible = rosters.filter { responder, roster in
            guard let key = knownKeys[responder], roster.index >= listener.appliedIndex else { return false }
            return roster.names(responder, withKey: key) && roster.names(listener.id, withKey: listener.publicKey)
        }
        let current = plausible.filter(\.value.isCurrent)
        guard current.isEmpty else { return current }
        let agreeingVoters = listener.voters.count { $0 == listener.id || plausible[$0] != nil }
        return agreeingVoters > listener.voters.count / 2 ? plausible : [:]
    }
}
