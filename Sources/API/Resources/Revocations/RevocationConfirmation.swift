import Bodies
import Cluster
import EventLoop
import HashTreeCollections
import JOSE
import Tokens
import TrustStore

/// Checks the member's current state after a revocation of tokens, so that clients report an observed result.
enum RevocationConfirmation {
    /// Adds `confirmed`, the number of requested tokens that are revoked now. For IDs it also adds `stored`,
    /// the number that belong to stored tokens.
    static func adding(to answer: Body<RevocationResultFields>, of request: RevocationRequest, _ exchange: Exchange)
        async -> Body<RevocationResultFields>
    {
        var answer = answer
        let view = exchange.member.view
        let state = view.tokens.state
        let count: @Sendable ([String]) -> (confirmed: Int, stored: Int) = { ids in
            (ids.count { state.revokedTokens.contains($0) }, ids.count { state.namedTokens[$0] != nil })
        }
        let counts: (confirmed: Int, stored: Int)
        switch request.subject {
        case .tokenID(let id): counts = count([id])
        case .many(let ids):
            // The revocation is committed, so a busy worker pool must not turn the response into an error.
            counts = (try? await exchange.offLoop { count(ids) }) ?? count(ids)
        case .token(let bytes):
            let verdict = exchange.member.verify(
                bytes.span, in: view, expecting: Expectation(), cache: exchange.workspace.value.signatures, isUse: false
            )
            if case .accepted = verdict { answer.confirmed = 0 } else { answer.confirmed = 1 }
            return answer
        default: return answer
        }
        answer.confirmed = Int64(counts.confirmed)
        answer.stored = Int64(counts.stored)
        return answer
    }
}
