import Cluster
import Crypto
import EventLoop
import HTTP
import HTTPTypes
import HashTreeCollections
import JOSE
import Tokens
import TrustStore

/// Determines which client sent a request to the token endpoint.
struct OAuthClientAuthentication {
    let exchange: Exchange

    /// The client, by its secret or an assertion if there is one, else by the certificate of its connection.
    func oauthClient(_ request: OAuthTokenRequest) async throws(OAuthError) -> OAuthClient {
        if case .client(let record) = exchange.caller { return OAuthClient(record) }
        let client: OAuthClient
        let assertion: ClientAssertion?
        do throws(RejectionReason) {
            if case .untrusted(let reason?) = exchange.caller, reason == .unknownClient || reason.isOfMember {
                throw reason
            }
            assertion = try clientAssertion(request)
            client = if let assertion { OAuthClient(assertion.client) } else { try presentedClient() }
        } catch {
            guard !error.isOfMember else { throw OAuthError(.temporarilyUnavailable, Problem(ofMember: error).message) }
            guard error != .tokenRevoked else { throw .assertionUsed }
            guard error != .unknownClient else { throw .wrongSecret }
            throw OAuthError(
                .invalidClient,
                "client authentication failed: use a trusted TLS client certificate, a client_assertion signed with its key, or client_id and client_secret (\(error.disclosed)\(Self.limit(error)))"
            )
        }
        guard request.clientID.map({ $0.lowercased() == client.id }) ?? true else {
            throw OAuthError(
                .invalidClient,
                "client_id must be the fingerprint of the trusted client certificate that authenticates this request")
        }
        if let assertion { try await useUp(assertion) }
        return client
    }

    /// What libraries' assertions miss, and whoever reads `expired` would not guess.
    private static func limit(_ reason: RejectionReason) -> String {
        reason == .expired || reason == .notYetValid
            ? "; an assertion is valid for \(ClientAssertion.usableSecondsMax) s after its iat, and one without iat must expire within that time"
            : ""
    }

    private func clientAssertion(_ request: OAuthTokenRequest) throws(RejectionReason) -> ClientAssertion? {
        guard let text = request.assertion else { return nil }
        return try exchange.member.authenticate(
            assertion: Array(text.utf8).span, path: OAuthTokenEndpoint.path, in: exchange.view)
    }

    /// Before anything is granted: of two requests with one assertion, at whatever members, one is answered. Where that cannot
    /// be found out, none is.
    private func useUp(_ assertion: ClientAssertion) async throws(OAuthError) {
        let isFirst: Bool
        do throws(ProposeError) {
            isFirst = try await exchange.member.useUp(
                assertion, from: exchange.request.connection.peerText, timeout: exchange.conditions.timeout)
        } catch {
            throw OAuthError(
                .temporarilyUnavailable, "\(Problem(error).message); retry with a new client_assertion")
        }
        guard isFirst else { throw .assertionUsed }
    }

    /// By an entry, or by an authority: then its tokens carry the certificate, which members of the first version do not understand.
    private func presentedClient() throws(RejectionReason) -> OAuthClient {
        guard let certificate = exchange.request.connection.clientCertificate else { throw .unknownCertificate }
        let sent = exchange.request.connection.intermediates
        let record = try exchange.member.authenticate(
            certificate, sent: sent, in: exchange.view, paths: exchange.workspace.value.paths)
        guard record.type == .client else { throw .unknownCertificate }
        guard exchange.state.certificateEntry(presented: record.fingerprint) == nil else { return OAuthClient(record) }
        guard exchange.state.supports(.authorityClients),
            let claim = AuthorityClient.claim(certificate, sent: sent, in: exchange.view.tokens)
        else {
            throw .unknownCertificate
        }
        return OAuthClient(record, certificates: claim)
    }

    /// Whoever brings a trusted issuer's token asks for himself, and needs no other proof. Nil for who has one, and for other tokens.
    func holder(of request: OAuthTokenRequest) throws(OAuthError) -> OAuthClient? {
        guard case .exchange(let text) = request.grant, request.assertion == nil,
            case .untrusted(nil) = exchange.caller,
            !exchange.state.issuers.isEmpty, (try? presentedClient()) == nil,
            // Libraries name themselves always. Whoever names a client of the cluster has to prove it.
            request.clientID.map({ !OAuthClientID.isValid($0) && !Fingerprint.isValid($0.lowercased()) }) ?? true
        else { return nil }
        let verdict = OAuthGrant(exchange: exchange).judge(subjectToken: text)
        if let rejection = SignInRejection(of: text, verdict: verdict, member: exchange.member, view: exchange.view) {
            throw rejection.oauthError
        }
        switch verdict {
        case .accepted(let token) where token.foreign != nil: return OAuthClient(holderOf: token)
        case .rejected(let reason, _) where reason.isOfMember: throw OAuthError(Problem(ofMember: reason))
        // RFC 8693 §2.2.2.
        case .rejected(let reason, _):
            throw OAuthError(.invalidRequest, "subject_token was rejected: \(reason.disclosed)")
        case .accepted: return nil
        }
    }

    func knowingKeys(for request: OAuthTokenRequest) async throws(OAuthError) -> Exchange {
        guard case .exchange(let text) = request.grant else { return exchange }
        do throws(Problem) {
            return try await IssuerKeyRefresh(exchange: exchange).knowingKey(of: Array(text.utf8))
        } catch { throw OAuthError(error) }
    }
}
