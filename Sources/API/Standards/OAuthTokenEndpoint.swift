import Bodies

/// Serves `/oauth2/token`, where a client requests tokens (RFC 6749 §4.4) or exchanges them for narrower ones
/// (RFC 8693). The client authenticates with mTLS (RFC 8705 §2), a JWT signed with its certificate's key (RFC 7523), or
/// a secret.
enum OAuthTokenEndpoint {
    static let path = "/oauth2/token"

    static let all: [Endpoint] = [
        .postFormWaiting(path, document) { (exchange, form) async throws(Problem) in
            try exchange.limitStrangers()
            do throws(OAuthError) {
                let request = try OAuthTokenRequest(form)
                let exchange = try await OAuthClientAuthentication(exchange: exchange).knowingKeys(for: request)
                do throws(OAuthError) {
                    return try await grant(request, exchange)
                } catch {
                    guard error.mayBeOutdated, let newer: Exchange = await exchange.caughtUp() else { throw error }
                    return try await grant(request, newer)
                }
            } catch {
                return error.answer
            }
        }
    ]

    private static func grant(_ request: OAuthTokenRequest, _ exchange: Exchange) async throws(OAuthError) -> Answer {
        let authentication = OAuthClientAuthentication(exchange: exchange)
        let client: OAuthClient
        if let holder = try authentication.holder(of: request) {
            client = holder
        } else {
            client = try await authentication.oauthClient(assertion: request.assertion, clientID: request.clientID)
        }
        return try await OAuthGrant(exchange: exchange).grant(request, to: client)
    }

    private static let document = EndpointDocument(
        id: "requestOAuthToken", tag: .oauth, access: .proof(.client), result: OAuthTokenFields.schema,
        summary:
            "Issue a token to a client that authenticates with a trusted certificate or a secret. Supports client_credentials (RFC 6749) and exchange for a narrower token (RFC 8693)",
        body: OAuthTokenRequestFields.requestProperties, bodyType: .form, statuses: [200, 400, 401, 429, 503])
}
