package import Crypto
internal import HashTreeCollections
package import JOSE
internal import Notation
internal import Synchronization
internal import TrustStore

/// The certificate of a client that obtained a token because a trusted CA issued that certificate. The certificate has
/// no trust store entry, so the token carries it in a claim. The token is valid only while the certificate is accepted.
package final class AuthorityClient: Sendable {
    static let claim = "client_certificate"
    /// The limit counts the client's certificate and the intermediates that it sent.
    static let certificatesMax = 4

    let certificate: Certificate
    private let sent: [Certificate]
    /// True if the token was issued directly to the client as its subject. The token then grants no more than the
    /// client's certificate does.
    private let isOwnGrant: Bool
    /// Caches the most recent certification path and the set of CAs that it was built from.
    private let cached = Mutex<(set: AuthoritySet, path: ClientPaths)?>(nil)

    /// Returns nil if the token has no `client_certificate` claim.
    ///
    /// - Parameter client: The fingerprint of the client that obtained the token.
    init?(_ claims: borrowing JWTClaims, client: String?) throws(RejectionReason) {
        guard let value = claims.object[Self.claim] else { return nil }
        let texts = value.arrayValue?.compactMap(\.stringValue) ?? []
        let certificates = texts.compactMap { text in Base64URL.decode(text).flatMap { try? Certificate(der: $0) } }
        guard (1...Self.certificatesMax).contains(certificates.count), certificates.count == value.arrayValue?.count,
            certificates[0].fingerprint == client
        else { throw .malformed }
        certificate = certificates[0]
        sent = Array(certificates.dropFirst())
        isOwnGrant = claims.subject == certificate.fingerprint && claims.object["parent_jti"] == nil
    }

    /// Builds the claim from the client's chain. Trusted CAs are omitted, because every member has them. Returns nil if
    /// more than `certificatesMax` certificates remain.
    package static func claim(_ certificate: Certificate, sent: [Certificate], in view: TokenView) -> JSON? {
        let certificates = [certificate] + sent.filter { view.state.authorities[$0.fingerprint] == nil }
        guard certificates.count <= certificatesMax else { return nil }
        return .strings(certificates.map { Base64URL.encode($0.der) })
    }

    /// The reason to reject a token of this client that has these scopes, or nil if there is none.
    func refusal(of scopes: ScopeSet, in view: TokenView, at now: Int64) -> RejectionReason? {
        do throws(RejectionReason) {
            let record: TrustedCertificateRecord = try record(in: view, at: now)
            guard record.type == .client else { return .unknownCertificate }
            // A restricted certificate grants no scopes.
            let exceedsCertificate = record.isRestricted && isOwnGrant && !scopes.names.isEmpty
            return exceedsCertificate ? .insufficientScope : nil
        } catch {
            return error
        }
    }

    /// Describes the certificate as if it had a trust store entry. Throws if it is rejected.
    func record(in view: TokenView, at now: Int64) throws(RejectionReason) -> TrustedCertificateRecord {
        let paths: ClientPaths = try path(in: view.keys.authorities, at: now)
        return try CertificateVerifier.vouched(certificate, by: paths, in: view, at: now)
    }

    private func path(in set: AuthoritySet, at now: Int64) throws(RejectionReason) -> ClientPaths {
        if let cached = cached.withLock({ $0 }), cached.set === set, cached.path.areValid(at: now) {
            return cached.path
        }
        let path = try ClientPaths(of: certificate, sent: sent, in: set, at: now)
        cached.withLock { $0 = (set, path) }
        return path
    }
}
