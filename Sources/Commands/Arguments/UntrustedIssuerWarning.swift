import Bodies
import Crypto
import Intake

/// A trust store entry has no chain, so CRLs apply to it only if its own issuer is trusted.
enum UntrustedIssuerWarning {
    /// Warns if a trusted CA with a CRL is above the entry, but cannot revoke it. A caller who cannot list the CAs gets no warning.
    ///
    /// - Parameter chain: The certificate of the entry, followed by its issuers.
    static func show(for chain: [Certificate], at remote: Remote) async {
        guard chain.count > 1,
            let authorities = try? await remote.getAll("/1.0/authorities?recursion=1", of: AuthorityFields.self)
        else { return }
        func signers(of certificate: Certificate) -> [Body<AuthorityFields>] {
            authorities.filter { (try? Certificate(pem: $0.certificate)).map(certificate.isSigned) ?? false }
        }
        guard signers(of: chain[0]).isEmpty,
            let above = chain.dropFirst().flatMap(signers).first(where: { $0.crl != nil })
        else { return }
        Terminal.error(
            Table.printable(
                "WARNING: the issuer \(CertificateFile.name(chain[1])) is not a trusted CA, so this entry stays accepted if CA \"\(above.name)\" revokes that issuer"
            ))
    }
}
