/// How a renewal differs from an ordinary one.
package struct RenewalTerms: Sendable, Equatable {
    /// The key may have leaked, so the previous certificate gets no overlap.
    package var isForced: Bool = false
    /// The proposer found that the current cluster CA did not sign the certificate.
    package var isForNewAuthority: Bool = false
    /// The certificate that the client presented, if the state has no record of its issuance.
    package var unrecorded: UnrecordedCertificate?

    package init() {}

    /// The presented certificate, if it is unrecorded and is not the entry's current one. The client then claims that
    /// a restore lost its renewal, which `TrustState.isLost` checks.
    func lostCertificate(of record: TrustedCertificateRecord) -> UnrecordedCertificate? {
        unrecorded?.fingerprint == record.fingerprint ? nil : unrecorded
    }
}
