import Crypto
package import JOSE
import Notation
import Tokens

/// Checks the certificates of the members, the server and the CA, and the CRLs.
extension Diagnosis {
    private static let expiryWarningSeconds: Int64 = 30 * 86_400
    private static let crlWarningSeconds: Int64 = 86_400

    private static let serverCertificateCheck: String = "certificate for clients"
    /// An alarm is the anchor of the section in docs/operating/alarms.md that explains a finding.
    private static let serverCertificateAlarm: String = "the-certificate-that-clients-see"
    static let resetAdvice: String =
        "run `credence cluster update-certificate --reset`; clients that pinned the old certificate must trust the new one"

    /// Returns nil if the status does not say when the member's certificate expires.
    func certificate(of member: ListedMember, name: String) -> Finding? {
        guard let text = member.json["certificate_expires_at"]?.stringValue, let expiresAt = RFC3339.seconds(text)
        else { return nil }
        let advice = "the leader should renew it automatically; check the leader's log for the reason"
        return expiry("certificate of \(name)", expiresAt, advice: advice).explained(by: "a-members-certificate")
    }

    /// Checks the server certificate in the response to `GET /1.0`.
    package func serverCertificate(_ server: JSON) -> Finding {
        serverCertificateValidity(server).explained(by: Self.serverCertificateAlarm)
    }

    private func serverCertificateValidity(_ server: JSON) -> Finding {
        let check = Self.serverCertificateCheck
        guard let certificate = ServerNames.certificate("certificate", in: server) else {
            return Finding(
                check: check, outcome: .skipped, detail: "the member does not disclose the certificate to this caller")
        }
        if ServerNames.isCustom(in: server) {
            let advice =
                "check the job that renews your certificate, and install a valid one with `credence cluster update-certificate CERTIFICATE KEY`"
            if let failure = notYetValid(check, certificate, advice: advice) { return failure }
            return expiry(
                check, certificate.notAfterAt, advice: advice,
                warningSeconds: ServerCertificateWarning.seconds(before: certificate))
        }
        if let failure = notYetValid(check, certificate, advice: Self.resetAdvice) { return failure }
        let advice =
            "a certificate from the cluster CA is renewed automatically; replace a custom one with `credence cluster update-certificate`"
        return expiry(check, certificate.notAfterAt, advice: advice)
    }

    /// Checks the responses to `GET /1.0` and `GET /1.0/cluster/status`. Returns nil if no member address is missing
    /// from the server certificate.
    package func serverNames(_ server: JSON, _ status: JSON) -> Finding? {
        let missing = ServerNames.missing(in: server, of: status)
        guard !missing.isEmpty else { return nil }
        return Finding(
            check: Self.serverCertificateCheck, outcome: .warning,
            detail:
                "the certificate does not include \(missing.joined(separator: ", ")): clients that verify the host name cannot connect there",
            advice: Self.resetAdvice, alarm: Self.serverCertificateAlarm)
    }

    /// Checks the cluster CA certificate in the response to `GET /1.0`. Clients that do not pin the server certificate
    /// trust this CA. Returns nil if the response has no readable CA certificate.
    package func authority(_ server: JSON) -> Finding? {
        let check = "certificate of the CA"
        guard let certificate = ServerNames.certificate("certificate_authority", in: server) else { return nil }
        let replaceNow = "run `credence cluster rotate-authority --overlap 0`, then give clients the new CA certificate"
        if let failure = notYetValid(check, certificate, advice: replaceNow) { return failure }
        let replaceWithOverlap =
            "run `credence cluster rotate-authority`, and have clients trust both CA certificates until the overlap ends"
        return expiry(check, certificate.notAfterAt, advice: replaceWithOverlap).explained(
            by: Self.serverCertificateAlarm)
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
    private func notYetValid(_ check: String, _ certificate: Certificate, advice: String) -> Finding? {
        guard certificate.notBeforeAt > now else { return nil }
        return Finding(
            check: check, outcome: .failure,
            detail:
                "not valid before \(RFC3339.text(certificate.notBeforeAt)): the certificate was issued while a clock was ahead",
            advice: advice, alarm: Self.serverCertificateAlarm)
    }

    // MARK: - CRLs

    /// Checks the cluster's own CRL, as `GET /1.0/crls` shows it. A CRL without a next update has no finding.
    package func clusterList(_ list: JSON) -> Finding? {
        guard let dueText = list["next_update"]?.stringValue, let dueAt = RFC3339.seconds(dueText) else { return nil }
        let check: String = "the cluster's CRL"
        let advice: String = "the leader should sign a new CRL automatically; check the leader's log for the reason"
        let alarm: String = "the-clusters-own-crl"
        if dueAt <= now {
            return Finding(
                check: check, outcome: .failure, detail: "overdue since \(dueText)", advice: advice, alarm: alarm)
        }
        let detail = "next update due \(dueText)"
        if dueAt - now < Self.crlWarningSeconds {
            return Finding(check: check, outcome: .warning, detail: detail, advice: advice, alarm: alarm)
        }
        return Finding(check: check, outcome: .good, detail: detail)
    }
}
