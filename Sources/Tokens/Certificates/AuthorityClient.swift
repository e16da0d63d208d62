package import Crypto
internal import HashTreeCollections
package import JOSE
internal import Notation
internal import Synchronization
internal import TrustStore

/// The certificate of a client that got a token because an authority admitted it. It has no entry, so the token brings it, and
/// is good only as long as the client would be let in with it.
package final class AuthorityClient: Sendable {
    static let claim = "client_certificate"
    /// The client's own, and what it sent to lead to the authority.
    static let certificatesMax = 4

    let certificate: Certificate
    private let sent: [Certificate]
    /// Whether the token speaks for the client, and so permits no more than it may do itself.
    private let isOwnGrant: Bool
    /// The path found last, and among which authorities.
    private let found = Mutex<(set: AuthoritySet, path: VouchedPath)?>(nil)

    /// Nil where there is no such claim.
    ///
    /// - Parameter client: that got the token.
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

    /// What the token says of its client, without the authorities that every member knows; nil when that is too much.
    package static func claim(_ certificate: Certificate, sent: [Certificate], in view: TokenView) -> JSON? {
        let certificates = [certificate] + sent.filter { view.state.authorities[$0.fingerprint] == nil }
        guard certificates.count <= certificatesMax else { return nil }
        return .strings(certificates.map { Base64URL.encode($0.der) })
    }

    /// Why a token with these scopes is refused with its client.
    func refusal(of scopes: ScopeSet, in view: TokenView, at now: Int64) -> RejectionReason? {
        do throws(RejectionReason) {
            let record = try CertificateVerifier.vouched(
                certificate, by: try path(in: view.keys.authorities, at: now), in: view, at: now)
            guard record.type == .client else { return .unknownCertificate }
            return record.isRestricted && isOwnGrant && !scopes.names.isEmpty ? .insufficientScope : nil
        } catch {
            return error
        }
    }

    private func path(in set: AuthoritySet, at now: Int64) throws(RejectionReason) -> VouchedPath {
        if let found = found.withLock({ $0 }), found.set === set, found.path.validity.contains(now) {
            return found.path
        }
        let path = try set.path(of: certificate, sent: sent, at: now)
        found.withLock { $0 = (set, path) }
        return path
    }
}
