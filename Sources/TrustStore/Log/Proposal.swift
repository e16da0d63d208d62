import JOSE
package import Raft

/// A change somebody wants, before the leader has given it its time. Made by any member, carried to
/// the leader as these bytes.
package struct Proposal: Sendable, Equatable {
    /// The same for every attempt to get the same thing done.
    package let requestID: RequestID
    /// The applied index at the proposer when the request was first made. It bounds how long the
    /// proposal may wander: far beyond it the answer might be forgotten, and the command run twice.
    package let proposedAfter: LogIndex
    package let actor: Actor
    /// Kept as this, since to find out that a change is one takes long.
    let applied: any AppliedChange

    package var change: any Change { applied }
    package var kind: ChangeKind { type(of: applied).kind }

    /// Nil for a change of another kind, sooner than `as?` says so.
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

    package static func == (one: Proposal, other: Proposal) -> Bool {
        one.requestID == other.requestID && one.proposedAfter == other.proposedAfter && one.actor == other.actor
            && one.applied.isEqual(other.change)
    }

    /// A proposal longer than this is turned down by every decoder. 256 KiB holds the largest
    /// founding command that passes its checks.
    package static let encodedBytesMax = 1 << 18

    package func encode() -> [UInt8] { CommandEnvelope.encode(self) }

    /// The leader cannot answer a proposal that it cannot decode, so the proposer checks first. Size is checked separately.
    package func refusal(ifUndecodable encoded: [UInt8]) -> CommandRefusal? {
        guard encoded.count <= Self.encodedBytesMax else { return nil }
        do throws(CommandError) {
            _ = try Proposal(decoding: encoded)
            return nil
        } catch let undecodable {
            do throws(CommandRefusal) { try applied.checkFields() } catch { return error }
            return CommandRefusal(.invalid, "the change cannot be stored, because \(undecodable)")
        }
    }

    package init(decoding bytes: [UInt8]) throws(CommandError) {
        (self, _) = try CommandEnvelope.open(bytes, bytesMax: Self.encodedBytesMax) { (_) throws(JSONFieldError) in }
    }

    /// A revocation of what was issued until now says until when that is: the log's own time may be behind that of whoever
    /// has just issued something.
    ///
    /// - Parameter latest: Unix seconds; nobody can have dated anything later.
    package func revoking(upTo latest: Int64) -> Proposal {
        guard let revocation = change(Revoke.self), let dated = revocation.dated(latest) else { return self }
        return Proposal(requestID: requestID, proposedAfter: proposedAfter, actor: actor, change: dated)
    }
}
