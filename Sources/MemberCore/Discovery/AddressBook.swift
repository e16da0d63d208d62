import Instants
import Raft

/// The addresses of this member and its peers that may differ from those in the replicated state.
struct AddressBook {
    private let own: [String]
    private let announces: Bool
    /// The addresses that peers have advertised on their own connections.
    private var advertised: [MemberID: [String]] = [:]
    private var announcements = Throttle(.seconds(2))
    /// The leader at the time of the last announcement.
    private var announcedTo: MemberID?

    /// - Parameter announces: False if `own` is a guess, which must not replace the stored addresses.
    init(own: [String], announces: Bool) {
        self.own = own
        self.announces = announces
    }

    mutating func record(_ addresses: [String], advertisedBy peer: MemberID) { advertised[peer] = addresses }

    /// Returns the peer with its advertised addresses in front of its stored ones.
    func withAdvertisedAddresses(_ peer: Peer) -> Peer {
        let first = advertised[peer.id] ?? []
        let addresses = first + peer.addresses.filter { !first.contains($0) }
        return Peer(id: peer.id, name: peer.name, addresses: addresses, publicKey: peer.publicKey)
    }

    /// Forgets all other peers.
    mutating func retain(_ peers: Set<MemberID>) { advertised = advertised.filter { peers.contains($0.key) } }

    /// Returns this member's addresses if they should be proposed now. A new leader receives them immediately, because
    /// the next machine may move at any moment.
    mutating func announcement(stored: [String], leader: MemberID?, now: MonotonicInstant) -> [String]? {
        guard announces, stored != own else { return nil }
        if leader != nil, leader != announcedTo { announcements.reset() }
        guard announcements.admits(now) else { return nil }
        announcedTo = leader
        return own
    }
}
