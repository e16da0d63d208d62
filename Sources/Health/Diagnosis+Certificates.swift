import Crypto
package import JOSE
import Notation
import Tokens

/// Checks the certificates of the members, the server and the CA, and the CRLs.
extension Diagnosis {
    static let expiryWarningSeconds: Int64 = 30 * 86_400
    static let listWarningSeconds: Int64 = 86_400

    func certificate(_ entry: JSON, _ name: String) -> [Finding] {
        guard let text = entry["certificate_expires_at"]?.stringValue, let expiresAt = RFC3339.seconds(text) else {
            return []
        }
        return [
            expiry(
                "certificate of \(name)", expiresAt,
                advice: "the leader should renew it automatically; check the leader's log for the reason"
            ).explained(by: "a-members-certificate")
        ]
    }

    /// Checks the server certificate in the response to `GET /1.0`.
    package func serverCertificate(_ server: JSON) -> Finding {
        clientsCertificate(server).explained(by: "the-certificate-that-clients-see")
    }

    private func clientsCertificate(_ server: JSON) -> Finding {
        let check = "certificate for clients"
        guard let pem = server["environment"]?["certificate"]?.stringValue, let certificate = try? Certificate(pem: pem)
        else {
            return Finding(
                check: check, outcome: .skipped, detail: "the member does not disclose the certificate to this caller")
        }
        if ServerNames.isCustom(in: server) {
            let advice =
                "check the job that renews your certificate, and install a valid one with credence cluster update-certificate CERTIFICATE KEY"
            return early(check, certificate, advice: advice)
                ?? expiry(
                    check, certificate.notAfterAt, advice: advice,
                    warningSeconds: ServerCertificateWarning.seconds(before: certificate))
        }
        if let early = early(
            check, certificate,
            advice:
                "run credence cluster update-certificate --reset; clients that pinned the old certificate must trust the new one"
        ) {
            return early
        }
        return expiry(
            check, certificate.notAfterAt,
            advice:
                "a certificate from the cluster CA is renewed automatically; replace a custom one with credence cluster update-certificate"
        )
    }

    /// Checks the responses to `GET /1.0` and `GET /1.0/cluster/status`. Returns nil if no member address is missing
    /// from the server certificate.
    package func serverNames(_ server: JSON, _ status: JSON) -> Finding? {
        let missing = ServerNames.missing(in: server, of: status)
        guard !missing.isEmpty else { return nil }
        return Finding(
            check: "certificate for clients", outcome: .warning,
            detail:
                "the certificate does not include \(missing.joined(separator: ", ")): clients that verify the host name cannot connect there",
            advice:
                "run credence cluster update-certificate --reset; clients that pinned the old certificate must trust the new one",
            alarm: "the-certificate-that-clients-see")
    }

    /// Checks the cluster CA certificate in the response to `GET /1.0`. Clients that do not pin the server certificate
    /// trust this CA. Returns nil if the response has no readable CA certificate.
    package func authority(_ server: JSON) -> Finding? {
        let check = "certificate of the CA"
        guard let pem = server["environment"]?["certificate_authority"]?.stringValue,
            let certificate = try? Certificate(pem: pem)
        else { return nil }
        if let early = early(
            check, certificate,
            advice: "run credence cluster rotate-authority --overlap 0, then give clients the new CA certificate")
        {
            return early
        }
        return expiry(
            check, certificate.notAfterAt,
            advice:
                "run credence cluster rotate-authority, and have clients trust both CA certificates until the overlap ends"
        )
        .explained(by: "the-certificate-that-clients-see")
    }

    private func expiry(
        _ check: String, _ expiresAt: Int64, advice: String, warningSeconds: Int64 = Self.expiryWarningSeconds
    ) -> Finding {
        let detail = "valid until \(RFC3339.text(expiresAt))"
        if expiresAt <= now {
            return Finding(check: check, outcome: .failure, detail: "expired: was \(detail)", advice: advice)
        }
        if expiresAt - now < warningSeconds {
            return Finding(check: check, outcome: .warning, detail: detail, advice: advice)
        }
        return Finding(check: check, outcome: .good, detail: detail)
    }

    /// Returns a failure if the certificate is not valid yet.
    private func early(_ check: String, _ certificate: Certificate, advice: String) -> Finding? {
        guard certificate.notBeforeAt > now else { return nil }
        return Finding(
            check: check, outcome: .failure,
            detail:
                "not valid before \(RFC3339.text(certificate.notBeforeAt)): the certificate was issued while a clock was ahead",
            advice: advice, alarm: "the-certificate-that-clients-see")
    }

    /// Checks the response to `GET /1.0/crls`.
    package func revocationLists(_ lists: JSON) -> [Finding] {
        (lists.arrayValue ?? []).compactMap { list in
            guard let text = list["next_update"]?.stringValue, let next = RFC3339.seconds(text) else { return nil }
            let isOwn = (list["authority"] ?? .null) == .null
            let check = isOwn ? "the cluster's CRL" : "CRL of \(Self.text(list["issuer"]))"
            let advice =
                isOwn
                ? "the leader should sign a new CRL automatically; check the leader's log for the reason"
                : "import a current CRL with credence authority import-crl, or set --crl-url on the authority"
            let alarm = isOwn ? "the-clusters-own-crl" : "an-authoritys-crl"
            if next <= now {
                return Finding(
                    check: check, outcome: .failure, detail: "overdue since \(text)", advice: advice, alarm: alarm)
            }
            if next - now < Self.listWarningSeconds {
                return Finding(
                    check: check, outcome: .warning, detail: "next update due \(text)", advice: advice, alarm: alarm)
            }
            return Finding(check: check, outcome: .good, detail: "next update due \(text)")
        }
    }
}
