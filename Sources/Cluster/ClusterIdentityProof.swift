import Crypto
import Intake
import TLS
import TrustStore

/// Lets a client that knows the cluster CA authenticate a member regardless of the server certificate.
///
/// An operator's server certificate changes every few weeks and rarely names the members' own addresses. A client that lists
/// `MemberContact.clusterCAMarker` in ALPN gets HTTP/1.1 with the member certificate and the cluster CA instead.
enum ClusterIdentityProof {
    /// Returns the ALPN marker, and the identity to present to a client that lists it. Returns nil until the state has
    /// the CA that issued the member certificate.
    static func alternative(for member: TLSIdentity, in cluster: ClusterRecord?) -> (
        marker: String, identity: TLSIdentity
    )? {
        let authorities: [Certificate] = cluster?.authorityCertificates ?? []
        guard let leaf = member.chain.first, let authority = authorities.first(where: { leaf.isIssued(by: $0) }) else {
            return nil
        }
        return (MemberContact.clusterCAMarker, TLSIdentity(chain: [leaf, authority], key: member.key))
    }
}

extension ClusterRecord {
    /// The current cluster CA, followed by the previous one during a rotation. An unreadable certificate is left out.
    var authorityCertificates: [Certificate] {
        var encoded: [[UInt8]] = [caCertificate]
        if let formerAuthority { encoded.append(formerAuthority.certificate) }
        return encoded.compactMap { try? Certificate(der: $0) }
    }
}
