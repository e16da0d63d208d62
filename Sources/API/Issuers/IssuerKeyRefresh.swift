import Bodies
import Cluster
import EventLoop
import Tokens

/// Fetches an external issuer's keys when a request carries a token with an unknown key.
struct IssuerKeyRefresh {
    let exchange: Exchange

    /// As it goes on once a token's issuer has been asked for the key that signed it, where nobody here knows that.
    func knowingKey(of token: [UInt8]) async throws(Problem) -> Exchange {
        let verdict = exchange.member.authenticate(
            token.span, in: exchange.view, expecting: Expectation(), cache: exchange.workspace.value.signatures,
            isUse: false)
        guard verdict.reason?.suggestsNewIssuerKey == true,
            let issuer = TokenVerifier.issuerOfUnknownKey(token.span, in: exchange.view.tokens)
        else { return exchange }
        try await refreshKeys(of: issuer)
        var later = exchange
        later.view = exchange.member.view
        return later
    }

    /// For a token with a key that is not known here. Afterwards `member.view` has what the issuer said.
    func refreshKeys(of issuer: String) async throws(Problem) {
        do throws(ProposeError) { try await exchange.member.refreshedKeys(of: issuer) } catch {
            // Strangers read this, so it has nothing of disks or members.
            throw .unavailable(
                .busy, "this member cannot fetch new keys from the token's issuer right now; retry on any member")
        }
    }
}
