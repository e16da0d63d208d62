package import Crypto

/// When the doctor and the log warn about a server certificate that the operator renews.
package enum ServerCertificateWarning {
    package static let secondsMax: Int64 = 30 * 86_400

    /// certbot, cert-manager and step renew when a third of the lifetime remains. The warning starts when half of that has passed.
    package static func seconds(before certificate: Certificate) -> Int64 {
        let lifetime: Int64 = certificate.notAfterAt - certificate.notBeforeAt
        return min(secondsMax, lifetime / 6)
    }
}
