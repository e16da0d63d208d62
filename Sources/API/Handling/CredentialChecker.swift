import Crypto
import EventLoop
import HTTP
import HTTPTypes
import Tokens
import TrustStore

/// Checks single credentials against one state. `caller(of:)` decides from the results who sent a request, in the same
/// way for a real request and for a rehearsal.
protocol CredentialChecker {
    var view: TokenView { get }
    /// A process of this user is an administrator on the Unix socket.
    var ownUserID: UInt32 { get }

    func verdict(on token: [UInt8], expecting expectation: Expectation) -> Verdict
    /// - Parameter sent: the intermediate certificates that the client sent.
    func entry(for certificate: Certificate, sent: [Certificate]) throws(RejectionReason) -> TrustedCertificateRecord
    func client(with credentials: ClientCredentials) throws(RejectionReason) -> OAuthClientRecord
}

extension CredentialChecker {
    /// The Unix socket's peer counts first, then a client's secret or a bearer token, and then the TLS certificate.
    func caller(of request: IncomingRequest, query: QueryParameters, to endpoint: borrowing Endpoint) -> Caller {
        if let peer = request.connection.unixPeer, peer.userID == 0 || peer.userID == ownUserID {
            return .operatingSystemUser(peer.userID)
        }
        if endpoint.isOAuth, let credentials = ClientCredentials(request) {
            do throws(RejectionReason) {
                return .client(try client(with: credentials))
            } catch {
                return .untrusted(refused: error)
            }
        }
        let token: [UInt8]?
        do throws(Problem) {
            token = try BearerToken.bytes(request.head, query, endpoint.tokenPlacement)
        } catch {
            // The query names the parameter twice. JSON-RPC lets anonymous callers read, so it treats that as a bad token.
            if endpoint.tokenPlacement == .rpc { return .untrusted(refused: .malformed) }
            token = nil
        }
        guard let token else { return certificateCaller(of: request, to: endpoint) ?? .untrusted(refused: nil) }
        return caller(with: token, of: request, to: endpoint)
    }

    /// Under `/1.0`, a rejected token leaves the certificate in effect, as in Incus. Elsewhere, the rejection is final.
    private func caller(with token: [UInt8], of request: IncomingRequest, to endpoint: borrowing Endpoint) -> Caller {
        var expectation = Expectation(clientCertificateThumbprint: request.connection.clientCertificate?.fingerprint)
        expectation.audience = .api

        switch verdict(on: token, expecting: expectation) {
        // A token that a client signed with its certificate's key authenticates the caller as that certificate.
        case .accepted(let accepted) where accepted.method == .certificate:
            guard let record = view.state.certificateEntry(presented: accepted.keyID) else {
                return .untrusted(refused: .unknownCertificate)
            }
            return .certificate(record, token: accepted)
        case .accepted(let accepted):
            guard view.lacksRequiredAPIAudience(accepted) else { return .token(accepted) }
            if endpoint.isUnderAPI, let fallback = certificateCaller(of: request, to: endpoint) { return fallback }
            return .untrusted(refused: .audienceMismatch)
        // A node's clients send its token with every call. It is valid, and grants what an anonymous caller has.
        case .rejected(.audienceMismatch, let node?)
        where endpoint.tokenPlacement == .rpc && view.verifyingKeyID(of: node) != nil:
            return .untrusted(refused: nil)
        case .rejected(let reason, _):
            // A page that signed in with the token must not continue with whatever certificate the browser has.
            let isFromBrowser: Bool = request.head.range(of: .secFetchSite) != nil
            if endpoint.isUnderAPI, !isFromBrowser, let fallback = certificateCaller(of: request, to: endpoint) {
                return fallback
            }
            return .untrusted(refused: reason)
        }
    }

    /// Nil if there is no certificate, if it is not trusted, or if it is a metrics certificate on another route. The
    /// request is then anonymous. If this member cannot decide, for example because it is stale, the result is an
    /// untrusted caller with that reason.
    private func certificateCaller(of request: IncomingRequest, to endpoint: borrowing Endpoint) -> Caller? {
        guard let certificate: Certificate = request.connection.clientCertificate else { return nil }
        do throws(RejectionReason) {
            let record: TrustedCertificateRecord = try entry(for: certificate, sent: request.connection.intermediates)
            guard record.type == .metrics else { return .certificate(record, token: nil) }
            return endpoint.access.isForMetrics ? .metrics(record) : nil
        } catch {
            return error.isOfMember ? .untrusted(refused: error) : nil
        }
    }
}
