import JOSE
package import Raft

/// A proposal with the leader's time: the payload of a log entry. Everything that apply depends on
/// besides the state is in here, so that every member computes the same.
package struct Command: Sendable, Equatable {
    /// Raised when bytes of an older version would mean something else. A leader writes a newer one
    /// only when every member's feature level allows it.
    package static let version: Int64 = 1
    /// What the leader's stamp adds to a proposal of the largest size.
    package static let encodedBytesMax = Proposal.encodedBytesMax + 64

    /// The leader's wall clock. Apply makes it monotone, so it is a lower bound, not the truth.
    package let stampedAtMilliseconds: Int64
    package let proposal: Proposal

    package var requestID: RequestID { proposal.requestID }
    package var proposedAfter: LogIndex { proposal.proposedAfter }
    package var actor: Actor { proposal.actor }
    package var change: any Change { proposal.change }
    package var kind: ChangeKind { proposal.kind }

    /// A clock outside 1970 to 9999 is brought to the nearer end: the entry must stay readable.
    package init(_ proposal: Proposal, stampedAtMilliseconds: Int64) {
        self.proposal = proposal
        self.stampedAtMilliseconds = min(max(stampedAtMilliseconds, 0), StateLimits.timeMillisecondsMax)
    }

    package func encode() -> [UInt8] { CommandEnvelope.encode(proposal, stampedAtMilliseconds: stampedAtMilliseconds) }

    package init(decoding bytes: [UInt8]) throws(CommandError) {
        (proposal, stampedAtMilliseconds) = try CommandEnvelope.open(bytes, bytesMax: Self.encodedBytesMax) { (reader) throws(JSONFieldError) in
            try reader.integer("stamped_at_milliseconds", in: 0...StateLimits.timeMillisecondsMax)
        }
    }
}
