import Raft

/// A frame that a voter passes on between the leader and a member.
struct DetouredFrame: Equatable {
    let frame: PeerFrame
    let author: MemberID
    let recipient: MemberID

    /// The frame as it is sent on both links, or nil if it cannot take a detour.
    var wrapped: PeerFrame? { frame.mayDetour ? .routed(frame, from: author, to: recipient) : nil }
}

extension PeerFrame {
    /// False for votes, and for the frames that belong to one connection. A frame takes at most one detour.
    fileprivate var mayDetour: Bool {
        switch self {
        case .raft(let message): message.body.mayDetour
        case .hello, .goodbye, .fenced, .reached, .routed: false
        case .proposal, .proposalRejected, .status, .transfer, .rosterAsked, .roster, .connectivity, .relayAsked,
            .relayed, .reportWanted, .relayWanted, .use, .audit, .staleMembers:
            true
        }
    }
}

extension Message.Body {
    /// Elections use only direct links, so a new leader always has a direct link to a majority.
    fileprivate var mayDetour: Bool {
        switch self {
        case .preVote, .preVoteReply, .vote, .voteReply: false
        case .append, .appendReply, .heartbeat, .heartbeatReply, .readIndex, .readIndexReply, .newerTerm, .timeoutNow,
            .snapshotOffer, .snapshotWanted, .snapshotChunk, .snapshotRequest:
            true
        }
    }
}
