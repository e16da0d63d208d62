package import Raft

/// A leader's statement that some members are stale, and can become fresh only by applying the entries through
/// `commitIndex` (docs/consensus.md §5). It stays true, so it may arrive late or from a leader that was deposed.
package struct StaleMembers: Equatable, Sendable {
    package let commitIndex: LogIndex
    /// The staleness bound that the leader assumed. The statement also holds for every shorter bound.
    package let boundMilliseconds: Int64
    package let members: [MemberID]

    package init(commitIndex: LogIndex, boundMilliseconds: Int64, members: [MemberID]) {
        self.commitIndex = commitIndex
        self.boundMilliseconds = boundMilliseconds
        self.members = Array(members.prefix(Peer.countMax))
    }

    func encode(into bytes: inout [UInt8]) {
        bytes.appendInteger(commitIndex.rawValue)
        bytes.appendInteger(UInt64(clamping: boundMilliseconds))
        bytes.appendInteger(UInt64(members.count))
        for member in members { bytes.appendMember(member) }
    }

    init?(from reader: inout FrameFieldReader) {
        guard let index = reader.index(), let bound = reader.integer().flatMap(Int64.init(exactly:)),
            let count = reader.integer(), count <= UInt64(Peer.countMax)
        else { return nil }
        var members: [MemberID] = []
        for _ in 0..<count {
            guard let member = reader.member() else { return nil }
            members.append(member)
        }
        self.init(commitIndex: index, boundMilliseconds: bound, members: members)
    }
}
