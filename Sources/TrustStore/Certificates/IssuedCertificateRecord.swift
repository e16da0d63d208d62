import HashTreeCollections

/// A client certificate signed by the cluster CA. The record is kept until after the certificate expires, even if it is
/// not trusted. It maps the fingerprint in a revocation to the serial number that the cluster's CRL needs.
package struct IssuedCertificateRecord: Sendable, Equatable {
    package var fingerprint = ""
    /// The content octets of the serial number's ASN.1 INTEGER.
    package var serial: [UInt8] = []
    package var subject = ""
    package var expiresAt: Int64 = 0
    package var issuedAt: Int64 = 0
    package var issuedBy = ""
    /// True after a renewal replaced the certificate. A trusted CA must not accept it once its entry stops accepting
    /// it.
    package var isSuperseded = false
    /// The principals that issued the certificate. This copy remains after its trust store entry is removed.
    package var trace = IssuanceTrace()
    /// The role against whose quota the record counts. Nil if it counts against none.
    package var roleID: String?

    /// How long the record is kept after the certificate expires. A revoked certificate must appear in one more CRL
    /// after its expiry (RFC 5280 §3.3), and this period is longer than the lifetime of any CRL.
    package static let keptSeconds: Int64 = 8 * 86_400
}

extension IssuedCertificateRecord: TableRow {
    static let collection = StateCollection("issued_certificates")
    static var table: WritableKeyPath<TrustState, TreeDictionary<String, IssuedCertificateRecord>>? {
        \.issuedCertificates
    }
    var key: String { fingerprint }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("fingerprint", &fingerprint)
        visit("serial", &serial)
        visit("subject", &subject)
        visit("expires_at", &expiresAt)
        visit("issued_at", &issuedAt)
        visit("issued_by", &issuedBy)
        visit("is_superseded", &isSuperseded, absent: false)
        visit("trace", &trace, absent: IssuanceTrace())
        visit("role_id", &roleID)
    }
}
