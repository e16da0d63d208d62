import Raft
import TrustStore

/// What a frame from a verifier counts for. A verifier runs beside somebody's service, and whoever takes that machine
/// has its key: so it may follow the log and say how far it is, and nothing that it says moves anybody else.
enum VerifierFrame: Equatable {
    /// As from any replica.
    case heard
    /// It has met an unknown key of this issuer. The reader asks in its own name, and no more often than for any token.
    case wantsKeys(issuer: String)
    case ignored

    /// No default: a new kind of frame must choose.
    ///
    /// - Parameter term: the reader's. A later one would depose a leader.
    init(_ frame: PeerFrame, term: Term) {
        switch frame {
        case .raft(let message): self = message.term <= term && Self.follows(message.body) ? .heard : .ignored
        case .status, .connectivity, .rosterAsked, .relayAsked: self = .heard
        // The last use of a credential never decides about access.
        case .use(.report): self = .heard
        case .proposal(let encoded):
            let question = (try? TrustStore.Proposal(decoding: encoded))?.change as? AskForIssuerKeys
            self = question.map { .wantsKeys(issuer: $0.issuer) } ?? .ignored
        case .hello, .goodbye, .proposalRejected, .transfer, .fenced, .reached, .roster, .relayed, .reportWanted,
            .relayWanted, .use(.reportTimes):
            self = .ignored
        }
    }

    private static func follows(_ body: Message.Body) -> Bool {
        switch body {
        case .appendReply, .heartbeatReply, .readIndex, .snapshotWanted, .snapshotRequest: true
        case .preVote, .preVoteReply, .vote, .voteReply, .append, .heartbeat, .newerTerm, .readIndexReply, .timeoutNow,
            .snapshotOffer, .snapshotChunk:
            false
        }
    }
}
