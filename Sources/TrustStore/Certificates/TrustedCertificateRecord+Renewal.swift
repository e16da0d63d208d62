import HashTreeCollections

extension TrustedCertificateRecord {
    /// Turning renewal off also dismisses a recorded conflict, in which a superseded certificate tried to renew with
    /// another key. Turning it on keeps the lifetime of the current certificate, and is rejected unless the cluster CA
    /// issued that certificate.
    mutating func setRenewable(_ isRenewable: Bool, in state: TrustState) throws(CommandRefusal) {
        guard isRenewable else {
            renewsForSeconds = nil
            isRenewedThroughRole = false
            history?.conflictAt = nil
            return
        }
        guard renewsForSeconds == nil else { return }
        guard let issued = state.issuedCertificates[fingerprint] else {
            throw .invalid("renewable", "can be true only for a certificate that the cluster CA issued")
        }
        // A certificate that was already renewed can be trusted again, in an entry of its own. If that entry were
        // renewable, the later certificates would look like its own renewals that a restore lost, and could claim it.
        // Entries from below the feature level were accepted, and must replay with the same result.
        if issued.isSuperseded, state.follows(.renewalTerms) {
            throw CommandRefusal(.certificateSuperseded, arguments: [])
        }
        let range = CertificateRenewalRules.lifetimeSecondsRange
        let lifetimeSeconds = issued.expiresAt - issued.issuedAt
        renewsForSeconds = min(max(lifetimeSeconds, range.lowerBound), range.upperBound)
    }

    package var isRenewable: Bool { renewsForSeconds != nil }

    /// Identifies the entry across renewals.
    package var firstFingerprint: String { history?.firstFingerprint ?? fingerprint }

    /// The entry with its previous certificate in place of the current one, and with `successor` set to the current
    /// fingerprint. It is never stored. Nil if the entry was never renewed, or if this record is already such a copy.
    package var previous: TrustedCertificateRecord? {
        guard successor == nil, let history else { return nil }
        var record = self
        record.successor = fingerprint
        record.entry.fingerprint = history.previousFingerprint
        record.entry.certificate = history.previousCertificate
        return record
    }

    /// For the copy that `previous` returns, the last second of the overlap. Nil otherwise.
    package var trustedUntil: Int64? { successor == nil ? nil : history?.previousTrustedUntil }
}
