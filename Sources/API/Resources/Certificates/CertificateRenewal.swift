import Cluster
import Crypto
import HTTPTypes
import Tokens
import TrustStore

/// Checks that a caller who is not an administrator may replace their own certificate.
/// A renewal must not give the caller more rights, the certificate of another user, or more time.
struct CertificateRenewal {
    let exchange: Exchange

    /// A replacement requires the old certificate on this connection. A token signed with its key is not enough, because it
    /// may have been signed long ago.
    ///
    /// - Parameter proof: the request's `certificate_request`, a CSR in PEM.
    func checkSelfRenewal(_ change: ChangeCertificate, of record: TrustedCertificateRecord, proof: String?)
        throws(Problem)
    {
        guard case .certificate(let own, let token) = exchange.caller, own.fingerprint == record.fingerprint else {
            throw Problem(.forbidden, "Certificate is restricted")
        }
        guard Self.changesOnlyCertificate(change, of: record) else {
            throw Problem(.forbidden, "Only the certificate can be changed")
        }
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

    private static func changesOnlyCertificate(_ change: ChangeCertificate, of record: TrustedCertificateRecord) -> Bool
    {
        if let name = change.name, name != record.name { return false }
        if let isRestricted = change.isRestricted, isRestricted != record.isRestricted { return false }
        if let projects = change.projects, projects != record.projects { return false }
        return change.isRenewable == nil
    }

    /// Without this proof, a caller could restrict another user by putting that user's certificate into their own entry. The
    /// new key must sign the old fingerprint, so that a request made for another purpose proves nothing here.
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
