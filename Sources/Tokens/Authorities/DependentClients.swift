internal import Crypto
internal import HashTreeCollections
internal import TrustStore

/// How a client certificate can name one certificate of its CA, so that no other certificate of that CA admits it.
enum IssuerReference: String {
    case keyIdentifier = "key identifier"
    case serialNumber = "serial number"
}

/// The clients that were issued under one CA certificate, and cannot use the one that lasts longest.
struct DependentClients {
    let certificate: Certificate
    let reference: IssuerReference
    /// The time from which they are rejected. It may have passed.
    let acceptedUntil: Int64
}

extension TokenView {
    /// Why the clients that were issued under `old` cannot use `other`, which has the same name and key.
    ///
    /// The cluster does not know those clients. A CA tool writes the same kind of authority key identifier into all that it
    /// signs, so the CA's certificate, its CRL and the CAs below it show whether they name a serial number.
    func reference(to old: Certificate, excluding other: Certificate) -> IssuerReference? {
        if old.hasOtherKeyIdentifier(than: other) { return .keyIdentifier }
        if old.hasIssuerAndSerial(of: other) { return nil }
        let isNamedByList: Bool = authority(old.issuerIdentity).crls.contains(where: \.namesIssuerSerial)
        let isNamedBelow: Bool = keys.authorities.subordinates(ofIssuer: old.issuerIdentity).contains(
            where: \.namesIssuerSerial)
        return isNamedByList || isNamedBelow || old.namesIssuerSerial ? .serialNumber : nil
    }

    /// Empty if the CA has only one certificate, or if its clients are all rejected.
    func dependentClients(ofIssuer issuer: AuthorityIdentity, at now: Int64) -> [DependentClients] {
        let certificates: [Certificate] = keys.authorities.fingerprints(ofIssuer: issuer).compactMap(
            keys.authorities.certificate)
        guard certificates.count > 1 else { return [] }
        let chains: [AuthorityChain] = workingChains(ofIssuer: issuer, at: now)
        guard let longest: AuthorityChain = chains.longest else { return [] }

        return certificates.compactMap { certificate in
            guard let reference: IssuerReference = reference(to: certificate, excluding: longest.certificates[0]) else {
                return nil
            }
            let usable: [AuthorityChain] = chains.filter {
                self.reference(to: certificate, excluding: $0.certificates[0]) == nil
            }
            let end: Int64 = usable.longest?.path.validity.upperBound ?? min(certificate.notAfterAt, now)
            guard end < longest.path.validity.upperBound else { return nil }
            return DependentClients(certificate: certificate, reference: reference, acceptedUntil: end)
        }
    }
}

extension [AuthorityChain] {
    /// The chain that stays valid longest.
    var longest: AuthorityChain? { self.max { $0.path.validity.upperBound < $1.path.validity.upperBound } }
}
