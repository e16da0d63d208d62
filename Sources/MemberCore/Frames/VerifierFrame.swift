import Raft
import TrustStore

/// Decides how a frame from a verifier is handled. A verifier runs alongside an application, and anyone who compromises
/// that machine has its key. It may therefore follow the log and report its progress, but must not be able to influence
/// other members.
enum VerifierFrame: Equatable {
    /// The frame is handled as if it came from any replica.
    case heard
    /// The verifier has seen an unknown key from this issuer. The recipient requests a fetch in its own name, with the
    /// same rate limit as for any token.
    case wantsKeys(issuer: String)
    /// The verifier has served its last request. This affects only the sender, whichever members it names.
    case hasStopped
    case ignored

    /// The switch has no default case, so that each new frame type needs an explicit decision.
    ///
    /// - Parameter term: The recipient's term. A message with a later term would depose a leader.
    init(_ frame: PeerFrame, term: Term) {
        switch frame {
        case .raft(let message):
            let isHarmless = message.term <= term && Self.isFollowerMessage(message.body)
            self = isHarmless ? .heard : .ignored
        // The recipient at the end of the detour decides again.
        case .routed(let inner, _, _): self = VerifierFrame(inner, term: term) == .ignored ? .ignored : .heard
        case .status, .connectivity, .rosterAsked, .relayAsked: self = .heard
        // The last-used time of a credential never affects access decisions.
        case .use(.report): self = .heard
        // `AuditBackfill` decides which entries a verifier may read.
        case .audit(.request): self = .heard
        case .proposal(let encoded):
            switch (try? TrustStore.Proposal(decoding: encoded))?.change {
            case let request as AskForIssuerKeys: self = .wantsKeys(issuer: request.issuer)
            case is ForgetVerifiers: self = .hasStopped
            default: self = .ignored
            }
        case .hello, .goodbye, .proposalRejected, .transfer, .fenced, .reached, .roster, .relayed, .reportWanted,
            .relayWanted, .use(.reportTimes), .audit, .staleMembers:
            self = .ignored
        }
    }

    /// Returns true for the messages that a member needs in order to follow the log.
    private static func isFollowerMessage(_ body: Message.Body) -> Bool {
        switch body {
        case .appendReply, .heartbeatReply, .readIndex, .snapshotWanted, .snapshotRequest: true
        case .preVote, .preVoteReply, .vote, .voteReply, .append, .heartbeat, .newerTerm, .readIndexReply, .timeoutNow,
            .snapshotOffer, .snapshotChunk:
            false
        }
    }
}
