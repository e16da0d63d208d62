import Bodies
import Cluster
import EventLoop
import Tokens

/// Fetches an external issuer's keys when a request carries a token with an unknown key.
struct IssuerKeyRefresh {
    let exchange: Exchange

    /// Catches up, or refreshes the issuer's keys, if the token may be signed with a new key. Returns the exchange with a
    /// view that has it.
    func knowingKey(of token: [UInt8]) async throws(Problem) -> Exchange {
        var current: Exchange = exchange
        var reason: RejectionReason? = Self.rejection(of: token, in: current)
        if reason?.suggestsNewRecord == true, let newer: Exchange = await current.caughtUp() {
            current = newer
            reason = Self.rejection(of: token, in: current)
        }
        guard reason?.suggestsNewIssuerKey == true,
            let issuer = TokenVerifier.issuerOfUnknownKey(token.span, in: current.view.tokens)
        else { return current }
        try await refreshKeys(of: issuer)
        return current.with(view: current.member.view)
    }

    private static func rejection(of token: [UInt8], in exchange: Exchange) -> RejectionReason? {
        let verdict: Verdict = exchange.member.authenticate(
            token.span, in: exchange.view, expecting: Expectation(), cache: exchange.workspace.value.signatures,
            isUse: false)
        return verdict.reason
    }

    /// Afterwards, `member.view` has the keys that the issuer returned.
    func refreshKeys(of issuer: String) async throws(Problem) {
        do throws(ProposeError) { try await exchange.member.refreshedKeys(of: issuer) } catch {
            // Unauthenticated clients see this message, so it has no details about disks or members.
            throw .unavailable(
                .busy, "this member cannot fetch new keys from the token's issuer right now; retry on any member")
        }
    }
}
