package import Raft
package import TrustStore

/// What one member must know about another in order to connect to it.
package struct Peer: Equatable, Sendable {
    /// The number of peers that a file or a frame may list.
    package static let countMax = 1024

    package let id: MemberID
    package let name: String
    package let addresses: [String]
    /// The SubjectPublicKeyInfo that the peer must present.
    package let publicKey: [UInt8]

    package init(id: MemberID, name: String, addresses: [String], publicKey: [UInt8]) {
        self.id = id
        self.name = name
        self.addresses = addresses
        self.publicKey = publicKey
    }

    package init(_ record: MemberRecord) {
        self.init(id: record.id, name: record.name, addresses: record.addresses, publicKey: record.publicKey)
    }
}

/// The peers with which the transport may have connections.
package struct PeerSet: Equatable, Sendable {
    /// The transport keeps dialing these peers, and closes the connections that it dialed to any other.
    package let dial: [Peer]
    /// The transport closes inbound connections from any other member, so that a removed key stops working immediately.
    package let allowed: Set<MemberID>
    /// The keys of allowed peers that are not in this member's state yet.
    package let introducedKeys: Set<[UInt8]>
    package let backoff: BackoffFactor
}

/// The reason why a peer may not use a connection. The transport sends the reason and closes the connection.
package enum PeerObjection: Error, Equatable, Sendable {
    /// The peer must halt permanently.
    case fenced(String)
    /// The peer may try again.
    case dismissed(String)
}
