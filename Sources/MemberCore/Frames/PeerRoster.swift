package import Raft
import TrustStore

/// The list of known members that a member sends to a peer without a leader.
package struct PeerRoster: Equatable, Sendable {
    /// The sender's applied index.
    package let index: LogIndex
    /// Whether the sender's state was confirmed to be up to date when it sent the roster.
    package let isCurrent: Bool
    /// Includes the sender and the recipient.
    package let members: [Peer]

    static let addressesMax = 4
    static let nameBytesMax = MemberName.lengthMax
    static let keyBytesMax = 4_096
    /// The limit for all members together. With typical keys, 1,024 members use a tenth of it.
    static let membersBytesMax = 2 << 20

    /// Keeps as many members as fit. Pass the most useful ones first.
    package init(index: LogIndex, isCurrent: Bool, members: [Peer]) {
        self.index = index
        self.isCurrent = isCurrent
        var fitting: [Peer] = []
        var bytesLeft = Self.membersBytesMax
        for member in members.prefix(Peer.countMax).map(Self.shortened) {
            bytesLeft -= Self.estimatedBytes(of: member)
            guard bytesLeft >= 0 else { break }
            fitting.append(member)
        }
        self.members = fitting
    }

    /// The encoded size of a member, with an allowance for its ID and the length fields.
    private static func estimatedBytes(of member: Peer) -> Int {
        let memberOverhead = 64
        let addressOverhead = 2
        let addressBytes = member.addresses.reduce(0) { $0 + $1.utf8.count + addressOverhead }
        return memberOverhead + member.name.utf8.count + member.publicKey.count + addressBytes
    }

    private static func shortened(_ member: Peer) -> Peer {
        Peer(
            id: member.id, name: member.name, addresses: Array(member.addresses.prefix(addressesMax)),
            publicKey: member.publicKey)
    }

    /// Returns true if the roster lists the member with this public key.
    func names(_ member: MemberID, withKey key: [UInt8]) -> Bool {
        members.contains { $0.id == member && $0.publicKey == key }
    }
}

extension PeerRoster {
    func encode(into bytes: inout [UInt8]) {
        bytes.appendInteger(index.rawValue)
        bytes.append(isCurrent ? 1 : 0)
        bytes.appendInteger(UInt64(members.count))
        for member in members {
            bytes.appendMember(member.id)
            bytes.appendText(member.name, bytesMax: Self.nameBytesMax)
            bytes.appendInteger(UInt64(member.publicKey.count))
            bytes.append(contentsOf: member.publicKey)
            bytes.appendAddresses(member.addresses)
        }
    }

    init?(from reader: inout FrameFieldReader) {
        guard let index = reader.integer(), index <= LogIndex.max.rawValue else { return nil }
        guard let isCurrent = reader.flag() else { return nil }
        guard let count = reader.integer(), count <= UInt64(Peer.countMax) else { return nil }
        var members: [Peer] = []
        for _ in 0..<count {
            guard let id = reader.member(), let name = reader.line(bytesMax: Self.nameBytesMax) else { return nil }
            guard let keyBytes = reader.integer(), keyBytes <= UInt64(Self.keyBytesMax) else { return nil }
            guard let key = reader.bytes(Int(keyBytes)), let addresses = reader.addresses() else { return nil }
            members.append(Peer(id: id, name: name, addresses: addresses, publicKey: key))
        }
        self.init(index: LogIndex(index), isCurrent: isCurrent, members: members)
    }
}

extension FrameFieldReader {
    /// Returns nil unless every address is a valid member address.
    mutating func addresses() -> [String]? {
        guard let count = byte(), Int(count) <= StateLimits.addressesMax else { return nil }
        var addresses: [String] = []
        for _ in 0..<count {
            guard let address = text(bytesMax: MemberAddress.lengthMax), MemberAddress.isValid(address) else {
                return nil
            }
            addresses.append(address)
        }
        return addresses
    }
}

extension [UInt8] {
    mutating func appendAddresses(_ addresses: [String]) {
        let addresses = addresses.prefix(StateLimits.addressesMax)
        append(UInt8(addresses.count))
        for address in addresses { appendText(address, bytesMax: MemberAddress.lengthMax) }
    }
}
