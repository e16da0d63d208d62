/// How a renewal differs from an ordinary one.
package struct RenewalTerms: Sendable, Equatable {
    /// The key may have leaked, so the previous certificate gets no overlap.
    package var isForced: Bool = false
    /// The proposer found that the current cluster CA did not sign the certificate.
    package var isForNewAuthority: Bool = false
    package var unrecorded: UnrecordedCertificate?

    package init() {}

    func lostCertificate(of record: TrustedCertificateRecord) -> UnrecordedCertificate? {
        unrecorded?.fingerprint == record.fingerprint ? nil : unrecorded
    }
}
