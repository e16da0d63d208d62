package import MemberCore
import Raft
import Synchronization
import Tokens
package import TrustStore

/// A private copy of the replicated state, to which changes are applied instead of to the log.
///
/// Its view must never be used with a signature cache or a path cache, because it gives its records the same versions
/// that real changes will have.
package final class Rehearsal: Sendable {
    private let latest: Mutex<MemberView>
    private let refusal = Mutex<RefusalCode?>(nil)

    package init(startingFrom view: MemberView) { latest = Mutex(view) }

    /// The state after all changes so far.
    package var view: MemberView { latest.withLock { $0 } }

    /// Returns the code with which the state last rejected a change, and forgets it.
    package func takeRefusal() -> RefusalCode? { refusal.withLock { $0.take() } }

    /// - Parameter now: Unix seconds.
    package func apply(_ change: any Change, by actor: TrustStore.Actor, at now: Int64) throws(ProposeError)
        -> Committed
    {
        let before: MemberView = view
        guard change.isKnown(at: before.state.featureLevel) else {
            throw .featureLevel(needed: change.featureLevel, behind: ["at least one member"])
        }
        let proposal = Proposal(requestID: .random(), proposedAfter: before.index, actor: actor, change: change)
        let encoded = try EncodedProposal(proposal)

        let index = LogIndex(before.index.rawValue + 1)
        let transition: Transition = before.state.forRehearsal.applying(
            Command(encoded.proposal, stampedAtMilliseconds: now * 1_000), at: index)
        switch transition.outcome {
        case .refused(let reason):
            refusal.withLock { $0 = reason.code }
            throw .refused(reason)
        case .done(let result):
            let keys: KeyRing = Self.keys(before.tokens.keys, after: change.subject(result), in: transition.state)
            let after = MemberView(
                tokens: TokenView(state: transition.state, keys: keys), index: index, proven: before.proven)
            latest.withLock { $0 = after }
            return Committed(index: index, result: result)
        }
    }

    /// Updates the parsed certificates, CAs or issuer keys that a change affects. Signing keys and imported keys are
    /// not updated.
    private static func keys(_ before: KeyRing, after subject: Subject, in state: TrustState) -> KeyRing {
        var keys: KeyRing = before
        switch subject.collection {
        case "certificates": keys.follow(certificates: [subject.id].compactMap(\.self), in: state)
        case "authorities": keys.follow(authoritiesIn: state)
        case "issuers": keys.follow(issuersIn: state)
        default: break
        }
        return keys
    }
}
