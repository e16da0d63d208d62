import Cluster
import Crypto
import HTTPTypes
import Tokens
import TrustStore

/// Checks that a caller who is not an administrator may replace their own certificate.
/// A renewal must not give the caller more rights, the certificate of another user, or more time.
struct CertificateRenewal {
    let exchange: Exchange

    /// The old certificate is on this connection; a token signed with its key, which may have been made long ago, is not enough.
    func checkSelfRenewal(_ change: ChangeCertificate, of record: TrustedCertificateRecord, proof: String?)
        throws(Problem)
    {
        guard case .certificate(let own, let token) = exchange.caller, own.fingerprint == record.fingerprint else {
            throw Problem(.forbidden, "Certificate is restricted")
        }
        let isOtherwiseSame =
            (change.name ?? record.name) == record.name
            && (change.isRestricted ?? record.isRestricted) == record.isRestricted
            && (change.projects ?? record.projects) == record.projects && change.isRenewable == nil
        guard isOtherwiseSame else { throw Problem(.forbidden, "Only the certificate can be changed") }
        guard let new = change.replacement, new.fingerprint != record.fingerprint else { return }
        guard token == nil else { throw Problem(.forbidden, "Certificate cannot be changed") }
        let certificate: Certificate
        do throws(CryptoError) { certificate = try Certificate(der: new.certificate) } catch {
            throw .badRequest("Invalid certificate material: \(error)")
        }
        try checkPossession(ofKeyIn: certificate, renewing: record.fingerprint, proof: proof)
        guard TokenView.mayRenew(record, by: certificate, at: exchange.member.time.roughSeconds)
        else {
            throw Problem(
                .forbidden,
                "The new certificate expires later than a self-renewal allows; ask an administrator to replace the certificate"
            )
        }
    }

    /// Else he could restrict somebody else, by putting that one's certificate into his own entry. The old fingerprint is in what
    /// the new key signs, so that a request made for another purpose proves nothing here.
    private func checkPossession(ofKeyIn certificate: Certificate, renewing fingerprint: String, proof: String?)
        throws(Problem)
    {
        let how = "create it with `openssl req -new -key NEW.key -subj /CN=\(fingerprint)`"
        guard let proof else {
            throw .field(
                "certificate_request", "is required, to prove that you hold the new certificate's key; \(how)")
        }
        let request: CertificateRequest
        do throws(CryptoError) {
            request = try CertificateRequest(text: proof)
        } catch {
            throw .field("certificate_request", "must be a PKCS #10 request in PEM with a valid signature; \(how)")
        }
        guard TokenView.proves(request, keyIn: certificate, renewing: fingerprint) else {
            throw .field(
                "certificate_request",
                "must be signed with the new certificate's key and have the old certificate's fingerprint as its common name; \(how)"
            )
        }
    }
}
