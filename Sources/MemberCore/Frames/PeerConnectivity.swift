package import Raft

/// The numbers of tokens that a member has accepted and rejected since it started.
package struct JudgedTotals: Equatable, Sendable {
    package let accepted: UInt64
    package let refused: UInt64

    package static let zero = JudgedTotals(accepted: 0, refused: 0)

    package init(accepted: UInt64, refused: UInt64) {
        self.accepted = accepted
        self.refused = refused
    }
}

/// The peers that a member can reach, and its token counters. The status displays show both, and the leader uses the
/// peers to choose detours.
package struct PeerConnectivity: Equatable, Sendable {
    /// The members from which the sender has recently received a report on a direct link.
    package let hears: [MemberID]
    package let judged: JudgedTotals

    package init(hears: [MemberID], judged: JudgedTotals) {
        self.hears = Array(hears.prefix(Peer.countMax))
        self.judged = judged
    }

    func encode(into bytes: inout [UInt8]) {
        bytes.appendInteger(judged.accepted)
        bytes.appendInteger(judged.refused)
        bytes.appendInteger(UInt64(hears.count))
        for member in hears { bytes.appendMember(member) }
    }

    init?(from reader: inout FrameFieldReader) {
        guard let accepted = reader.integer(), let refused = reader.integer(), let count = reader.integer(),
            count <= UInt64(Peer.countMax)
        else { return nil }
        var hears: [MemberID] = []
        for _ in 0..<count {
            guard let member = reader.member() else { return nil }
            hears.append(member)
        }
        self.init(hears: hears, judged: JudgedTotals(accepted: accepted, refused: refused))
    }
}
