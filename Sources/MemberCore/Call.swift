package import Raft
package import TrustStore

/// Identifies one waiting caller. The driver chooses the values, in increasing order, and holds the continuations.
package struct CallID: Hashable, Comparable, Sendable {
    package let rawValue: UInt64

    package init(_ rawValue: UInt64) { self.rawValue = rawValue }

    package static func < (left: CallID, right: CallID) -> Bool { left.rawValue < right.rawValue }
}

/// A request that may have to wait. The core answers each call exactly once, with `Effect.answer`.
package enum MemberCall: Sendable {
    /// Replicates a change. The result is `committed` once this member's view contains the change.
    case propose(EncodedProposal, timeout: Duration)
    /// The result is `applied` once this member's view contains the entry.
    case waitUntilApplied(LogIndex, timeout: Duration)
    /// The result is `applied` once this member's view contains every change that was acknowledged before the call.
    case readBarrier(timeout: Duration)
    /// The result is `propagated` once every member has applied the entry or the staleness bound has passed. A member
    /// that is stale already is not waited for. `limit` ends the wait earlier.
    case waitEverywhere(LogIndex, limit: Duration? = nil)
    /// The result is `transferred`. Without a name, the leader chooses the voter that is furthest along.
    case transferLeadership(to: String?, timeout: Duration)
    /// Makes a replica request the other members' reports from a voter. The result is always `done`.
    case refreshReports
    /// Replaces the log and state with the leader's snapshot. The result is `done` once the snapshot is requested.
    case heal
}

/// The answer to a `MemberCall`.
package enum CallResult: Equatable, Sendable {
    case committed(Committed)
    case applied(LogIndex)
    case propagated([MemberEffect])
    /// The value is the name of the new leader.
    case transferred(String)
    case done
    case failed(ProposeError)
    case transferFailed(TransferError)
    case healFailed(HealError)

    init(_ outcome: CommandOutcome) {
        switch outcome {
        case .done(let result): self = .committed(Committed(index: result.index, result: result))
        case .refused(let refusal): self = .failed(.refused(refusal))
        }
    }
}

/// The reason why a member's state was not replaced.
package enum HealError: Error, Equatable, Sendable {
    /// The member has halted or stopped.
    case notRunning
    case nobodyToHealFrom
    /// A leader cannot heal from itself.
    case leads
}

extension TrustStore.Actor {
    /// The author of the changes that the cluster makes without a request.
    package static let system = TrustStore.Actor(id: "cluster", method: "member", address: nil)
}
