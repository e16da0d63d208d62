import Bodies
import Cluster
import EventLoop
import Tokens

/// Fetches an external issuer's keys when a request carries a token with an unknown key.
struct IssuerKeyRefresh {
    let exchange: Exchange

    /// Refreshes the issuer's keys if the token may be signed with a new one. Returns the exchange with a view that has them.
    func knowingKey(of token: [UInt8]) async throws(Problem) -> Exchange {
        let verdict = exchange.member.authenticate(
            token.span, in: exchange.view, expecting: Expectation(), cache: exchange.workspace.value.signatures,
            isUse: false)
        guard verdict.reason?.suggestsNewIssuerKey == true,
            let issuer = TokenVerifier.issuerOfUnknownKey(token.span, in: exchange.view.tokens)
        else { return exchange }
        try await refreshKeys(of: issuer)
        return exchange.with(view: exchange.member.view)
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
