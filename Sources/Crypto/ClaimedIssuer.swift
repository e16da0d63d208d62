/// The issuer that a CRL names. No signature has confirmed it.
package struct ClaimedIssuer: Sendable {
    static let unreadable: ClaimedIssuer = ClaimedIssuer(commonName: nil, nameHash: "")

    package let commonName: String?
    /// In the form of `Certificate.issuerName`.
    let nameHash: String

    package func isSubject(of certificate: Certificate) -> Bool { certificate.issuerName == nameHash }
    package func isIssuer(of certificate: Certificate) -> Bool {
        certificate.namesAsIssuer(AuthorityIdentity(nameHash))
    }
}
