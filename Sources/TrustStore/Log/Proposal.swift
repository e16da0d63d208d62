import JOSE
package import Raft

/// A requested change that the leader has not yet timestamped. Any member can create one and send it to the leader.
package struct Proposal: Sendable, Equatable {
    /// The same for every retry of a request.
    package let requestID: RequestID
    /// The proposer's applied index when the request was first made. It limits how late the proposal may be applied.
    /// Much later, its result might have been evicted and the command could run twice.
    package let proposedAfter: LogIndex
    package let actor: Actor
    /// Stored as `AppliedChange`, because a dynamic cast to that protocol is slow.
    let applied: any AppliedChange

    package var change: any Change { applied }
    package var kind: ChangeKind { type(of: applied).kind }

    /// Returns nil for a change of another kind. In that case it is faster than `as?`.
    package func change<Kind: Change>(_ kind: Kind.Type) -> Kind? { type(of: applied) == kind ? applied as? Kind : nil }

    package init(requestID: RequestID, proposedAfter: LogIndex, actor: Actor, change: any Change) {
        self.init(requestID: requestID, proposedAfter: proposedAfter, actor: actor, applied: change.applied)
    }

    init(requestID: RequestID, proposedAfter: LogIndex, actor: Actor, applied: any AppliedChange) {
        self.requestID = requestID
        self.proposedAfter = proposedAfter
        self.actor = actor
        self.applied = applied
    }

    package static func == (left: Proposal, right: Proposal) -> Bool {
        left.requestID == right.requestID && left.proposedAfter == right.proposedAfter && left.actor == right.actor
            && left.applied.isEqual(right.change)
    }

    /// Every decoder rejects a larger proposal. 256 KiB is enough for the largest valid bootstrap command.
    package static let encodedBytesMax = 1 << 18

    package func encode() -> [UInt8] { CommandEnvelope.encode(self) }

    /// Reads this proposal back from its encoding. Throws if a value cannot be stored.
    package func decoded(from encoded: [UInt8]) throws(CommandRefusal) -> Proposal {
        do throws(CommandError) {
            return try Proposal(decoding: encoded)
        } catch {
            // A violated field rule explains the problem better than the decoder's error.
            try applied.checkFields()
            throw CommandRefusal(.invalid, "the change cannot be stored, because \(error)")
        }
    }

    package init(decoding bytes: [UInt8]) throws(CommandError) {
        // A proposal has no timestamp to read.
        let (proposal, _) = try CommandEnvelope.open(bytes, bytesMax: Self.encodedBytesMax) {
            (_) throws(JSONFieldError) in
        }
        self = proposal
    }

    /// Gives an explicit cutoff to a revocation of everything issued so far. The log's time cannot be the cutoff,
    /// because it may be behind the clock of a member that has just issued a token.
    ///
    /// - Parameter latest: The latest issue time that any token can have, in Unix seconds.
    package func revoking(upTo latest: Int64) -> Proposal {
        guard let revocation = change(Revoke.self), let dated = revocation.dated(latest) else { return self }
        return Proposal(requestID: requestID, proposedAfter: proposedAfter, actor: actor, change: dated)
    }
}
