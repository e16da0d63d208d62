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
    static func adding(to answer: JSON, of request: RevocationRequest, _ exchange: Exchange) async -> JSON {
        guard case .object(var object) = answer else { return answer }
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
            if case .accepted = verdict { object["confirmed"] = 0 } else { object["confirmed"] = 1 }
            return .object(object)
        default: return answer
        }
        object["confirmed"] = .integer(Int64(counts.confirmed))
        object["stored"] = .integer(Int64(counts.stored))
        return .object(object)
    }
}
