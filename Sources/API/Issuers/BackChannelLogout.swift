import Bodies
import Cluster
import HTTP
import HTTPTypes
import HashTreeCollections
import JOSE
import TrustStore

/// Receives logout notifications from identity providers and revokes the user's tokens on every member.
enum BackChannelLogout {
    static let path = "/oidc/backchannel-logout"

    static let all: [Endpoint] = [
        .postFormWaiting(path, document) { (exchange, form) async throws(Problem) in
            try exchange.limitStrangers()
            guard let text = try form.value(\LogoutRequestFields.logoutToken) else {
                return OAuthError(.invalidRequest, "logout_token is required").answer
            }
            let token: LogoutToken
            do throws(Problem) { token = try await LogoutTokenReader(exchange: exchange).logoutToken(text) } catch {
                return OAuthError(error).answer
            }
            do throws(ProposeError) {
                try await revoke(token.target, of: token, exchange)
                try await revokeSession(of: token, exchange)
            } catch {
                return OAuthError(Problem(error)).answer
            }
            return Answer(status: .ok, body: .plain([], contentType: "text/plain")).with(.cacheControl, "no-store")
        }
    ]

    /// A replayed logout token writes nothing to the log.
    /// A stale member cannot tell that the logout is already stored, so it always proposes the change.
    private static func revoke(_ target: Revoke.Target, of token: LogoutToken, _ exchange: Exchange)
        async throws(ProposeError)
    {
        let member = exchange.member
        let view = member.view
        let isFresh = member.freshness(of: view).isFresh
        if isFresh, SignOuts.isCovered(target, in: view.state, at: member.time.roughSeconds) { return }
        let actor = Actor(id: token.issuer.name, method: SignOuts.method, address: exchange.actor.address)
        try await member.propose(
            Revoke(target, reason: SignOuts.reason(issuer: token.issuer.name)), by: actor,
            timeout: exchange.conditions.timeout)
    }

    /// An offline token can outlive the session at the provider. Its ID tokens are newer than the logout, but have the
    /// same `sid`.
    ///
    /// The subject is already revoked, so this entry is skipped when it could use up capacity that other logouts need.
    private static func revokeSession(of token: LogoutToken, _ exchange: Exchange) async throws(ProposeError) {
        guard let session = token.session,
            exchange.state.broadRevocations.count < exchange.state.broadRevocationsMax / 2
        else { return }
        try await revoke(session, of: token, exchange)
    }

    private static let document = EndpointDocument(
        id: "backChannelLogout", tag: .issuers, access: .open, result: .noJSON,
        summary:
            "Receive a logout notification from an identity provider and revoke all of that user's tokens (OpenID Connect Back-Channel Logout 1.0)",
        body: LogoutRequestFields.requestProperties, bodyType: .form,
        statuses: [200, 400, 429, 503], error: .either([Envelope.errorSchema, OAuthErrorFields.schema]))
}

/// Verifies the token of a back-channel logout request.
private struct LogoutTokenReader {
    let exchange: Exchange

    /// If the key is unknown or the signature is invalid, refreshes the provider's keys and verifies once more.
    func logoutToken(_ text: String) async throws(Problem) -> LogoutToken {
        do throws(LogoutToken.Flaw) {
            return try LogoutToken(text, in: exchange.state, at: exchange.member.time.roughSeconds)
        } catch .unknownKey(let issuer), .badSignature(let issuer) {
            try await IssuerKeyRefresh(exchange: exchange).refreshKeys(of: issuer.name)
        } catch {
            throw .badRequest("\(error)")
        }
        do throws(LogoutToken.Flaw) {
            return try LogoutToken(text, in: exchange.member.view.state, at: exchange.member.time.roughSeconds)
        } catch {
            throw .badRequest("\(error)")
        }
    }
}
