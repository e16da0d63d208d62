import Cluster
import Crypto
import EventLoop
import HTTP
import HTTPTypes
import HashTreeCollections
import JOSE
import Tokens
import TrustStore

/// Determines which client sent a request to the token endpoint, or an assertion to the revocation endpoint.
struct OAuthClientAuthentication {
    let exchange: Exchange
    var path: String = OAuthTokenEndpoint.path

    /// Authenticates the client by its secret or its assertion. If it sent neither, the certificate of the connection counts.
    func oauthClient(assertion text: String?, clientID: String?) async throws(OAuthError) -> OAuthClient {
        if case .client(let record) = exchange.caller { return OAuthClient(record) }
        let client: OAuthClient
        let assertion: ClientAssertion?
        do throws(RejectionReason) {
            // The request had a wrong client secret, or this member could not check its credential.
            if case .untrusted(let reason?) = exchange.caller,
                [.unknownClient, .roleChanged].contains(reason) || reason.isOfMember
            {
                throw reason
            }
            assertion = try clientAssertion(text)
            client = if let assertion { OAuthClient(assertion.client) } else { try presentedClient() }
        } catch {
            var failure: OAuthError = Self.failure(error)
            // The handler has caught up for the other credentials already.
            failure.mayBeOutdated = text != nil && error.suggestsNewRecord
            throw failure
        }
        if let clientID, clientID.lowercased() != client.id {
            throw OAuthError(
                .invalidClient,
                "client_id must be the fingerprint of the trusted client certificate that authenticates this request")
        }
        if let assertion { try await useUp(assertion) }
        return client
    }

    /// Converts the rejection of a client's credential.
    private static func failure(_ reason: RejectionReason) -> OAuthError {
        if reason.isOfMember { return OAuthError(.temporarilyUnavailable, Problem(ofMember: reason).message) }
        if reason == .tokenRevoked { return .assertionUsed }
        if reason == .unknownClient { return .wrongSecret }
        if reason == .roleChanged {
            return OAuthError(.invalidClient, "the client exceeds the role through which it was created")
        }
        var cause = reason.disclosed
        if reason == .expired || reason == .notYetValid {
            // The assertions of libraries can exceed this limit, and the reason alone does not reveal it.
            cause +=
                "; an assertion is valid for \(ClientAssertion.usableSecondsMax) s after its iat, and one without iat must expire within that time"
        }
        return OAuthError(
            .invalidClient,
            "client authentication failed: use a trusted TLS client certificate, a client_assertion signed with its key, or client_id and client_secret (\(cause))"
        )
    }

    /// Libraries name the token endpoint or the requested one as the audience.
    private func clientAssertion(_ text: String?) throws(RejectionReason) -> ClientAssertion? {
        guard let bytes: [UInt8] = text.map({ Array($0.utf8) }) else { return nil }
        do throws(RejectionReason) {
            return try exchange.member.authenticate(assertion: bytes.span, path: path, in: exchange.view)
        } catch .audienceMismatch where path != OAuthTokenEndpoint.path {
            return try exchange.member.authenticate(
                assertion: bytes.span, path: OAuthTokenEndpoint.path, in: exchange.view)
        }
    }

    /// Marks the assertion as used before anything is granted. If two requests have the same assertion, only one succeeds,
    /// even on different members. If the cluster cannot determine which is first, neither succeeds.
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

    /// Authenticates the certificate of the connection by its trust store entry or by a trusted CA. In the second case, the
    /// client's tokens carry the certificate.
    private func presentedClient() throws(RejectionReason) -> OAuthClient {
        guard let certificate = exchange.request.connection.clientCertificate else { throw .unknownCertificate }
        let sent = exchange.request.connection.intermediates
        let record = try exchange.member.authenticate(
            certificate, sent: sent, in: exchange.view, paths: exchange.workspace.value.paths)
        guard record.type == .client else { throw .unknownCertificate }
        guard exchange.state.certificateEntry(presented: record.fingerprint) == nil else { return OAuthClient(record) }
        guard let claim = AuthorityClient.claim(certificate, sent: sent, in: exchange.view.tokens)
        else {
            throw .unknownCertificate
        }
        return OAuthClient(record, certificates: claim)
    }

    /// A caller that exchanges a trusted issuer's token acts for itself, and needs no other credential.
    ///
    /// Returns nil if the caller has another credential, or if the token is not from an external issuer.
    func holder(of request: OAuthTokenRequest) throws(OAuthError) -> OAuthClient? {
        guard case .exchange(let text) = request.grant, request.assertion == nil else { return nil }
        // A nil reason means that no credential was rejected.
        guard case .untrusted(nil) = exchange.caller, !exchange.state.issuers.isEmpty else { return nil }
        guard (try? presentedClient()) == nil else { return nil }
        // Libraries always send a client ID. A caller that names a client of the cluster must authenticate as that client.
        if let clientID = request.clientID,
            OAuthClientID.isValid(clientID) || Fingerprint.isValid(clientID.lowercased())
        {
            return nil
        }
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

    /// Refreshes an external issuer's keys if the subject token needs that, and returns the exchange to continue with.
    func knowingKeys(for request: OAuthTokenRequest) async throws(OAuthError) -> Exchange {
        guard case .exchange(let text) = request.grant else { return exchange }
        do throws(Problem) {
            return try await IssuerKeyRefresh(exchange: exchange).knowingKey(of: Array(text.utf8))
        } catch { throw OAuthError(error) }
    }
}
