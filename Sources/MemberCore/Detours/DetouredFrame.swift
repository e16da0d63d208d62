import Raft

/// A frame that a voter passes on between the leader and a member.
struct DetouredFrame: Equatable {
    enum Format {
        /// `PeerFrame.detoured`, which members of feature level 5 understand.
        case raftOnly
        /// `PeerFrame.routed`.
        case anyFrame
    }

    let frame: PeerFrame
    let author: MemberID
    let recipient: MemberID
    let format: Format

    /// The frame as it is sent on both links, or nil if it cannot take a detour in this format.
    var wrapped: PeerFrame? {
        guard frame.mayDetour else { return nil }
        switch (format, frame) {
        case (.anyFrame, _): return .routed(frame, from: author, to: recipient)
        case (.raftOnly, .raft(let message)): return .detoured(message)
        case (.raftOnly, _): return nil
        }
    }
}

extension PeerFrame {
    /// The contents of a frame that is on a detour, and nil for any other frame.
    var unwrapped: DetouredFrame? {
        switch self {
        case .detoured(let message):
            DetouredFrame(frame: .raft(message), author: message.from, recipient: message.to, format: .raftOnly)
        case .routed(let frame, let author, let recipient):
            DetouredFrame(frame: frame, author: author, recipient: recipient, format: .anyFrame)
        default: nil
        }
    }

    /// False for votes, and for the frames that belong to one connection. A frame takes at most one detour.
    fileprivate var mayDetour: Bool {
        switch self {
        case .raft(let message): message.body.mayDetour
        case .hello, .goodbye, .fenced, .reached, .detoured, .routed: false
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
