import HashTreeCollections

/// The limits and rules for certificates that the cluster CA renews at their holder's request.
package enum CertificateRenewalRules {
    /// The lifetimes for which the cluster CA issues client certificates.
    package static let lifetimeSecondsRange: ClosedRange<Int64> = 30...825 * 86_400
    /// How long the previous certificate stays trusted, unless it expires sooner.
    package static let overlapSeconds: Int64 = 86_400
    /// A renewal cannot be forced while the entry has this many superseded certificates that have not expired.
    package static let forcedRenewalsMax: Int = 5

    private static let backdatedSecondsMax: Int64 = 300

    /// How long before its issuance a renewable certificate begins. Other certificates begin years earlier, but the
    /// holder of a renewable one must be able to tell its lifetime.
    package static func backdatedSeconds(lifetime: Int64) -> Int64 { min(lifetime / 10, backdatedSecondsMax) }

    /// The time at which a third of the lifetime is left, and the holder should renew.
    package static func dueAt(notBefore: Int64, notAfter: Int64) -> Int64 {
        let validitySeconds = notAfter - notBefore
        // The validity period includes the backdating. A tenth of the lifetime is an eleventh of their sum.
        let backdatedSeconds = min(validitySeconds / 11, backdatedSecondsMax)
        let lifetimeSeconds = validitySeconds - backdatedSeconds
        return notAfter - lifetimeSeconds / 3
    }

    /// The reason why a certificate cannot be renewed.
    package enum Obstacle: Error, Equatable {
        case unknown, notRenewable, revoked, expired
        /// The role through which the certificate was issued has been removed, or no longer allows it.
        case roleForbids
        /// Less than half of the lifetime has passed. This limits the number of unexpired certificates of an entry.
        case tooEarly(earliestAt: Int64)
        /// A forced renewal would exceed `forcedRenewalsMax`.
        case tooOften
    }

    /// Why the entry cannot be renewed now, or nil if it can.
    package static func obstacle(
        to record: TrustedCertificateRecord, on terms: RenewalTerms, in state: TrustState, at now: Int64
    ) -> Obstacle? {
        // A lost certificate comes from a renewal that a restore removed from the state. `isLost` checks that claim.
        let lost = terms.lostCertificate(of: record)
        if let lost, !state.isLost(lost, of: record) { return .unknown }
        guard !isRevoked(record, lost: lost, in: state) else { return .revoked }
        guard record.isRenewable else { return .notRenewable }
        guard lifetime(of: record, in: state) != nil else { return .roleForbids }

        // The expiry is that of the presented certificate. The terms supply it if the state has no record of it.
        let issued: IssuedCertificateRecord? = lost == nil ? state.issuedCertificates[record.fingerprint] : nil
        guard let expiresAt = issued?.expiresAt ?? terms.unrecorded?.expiresAt else { return .expired }
        guard now <= expiresAt + state.settings.renewAfterExpirySeconds else { return .expired }

        if terms.isForced {
            let unexpiredCount = record.history?.unexpiredFingerprints(in: state, at: now).count ?? 0
            return unexpiredCount < forcedRenewalsMax ? nil : .tooOften
        }
        // The waiting period does not apply to an unrecorded certificate, or to one that the current CA did not sign.
        guard let issued, !terms.isForNewAuthority else { return nil }
        let halfOfLifetime = (issued.expiresAt - issued.issuedAt + 1) / 2
        let earliestAt = issued.issuedAt + halfOfLifetime
        return now < earliestAt ? .tooEarly(earliestAt: earliestAt) : nil
    }

    /// Whether a revocation names any certificate of the entry, including a lost one, or covers the entry's trace.
    private static func isRevoked(
        _ record: TrustedCertificateRecord, lost: UnrecordedCertificate?, in state: TrustState
    ) -> Bool {
        var fingerprints = [record.fingerprint]
        fingerprints += record.history?.fingerprints ?? []
        fingerprints += record.renewal?.former ?? []
        if let lost { fingerprints.append(lost.fingerprint) }
        let isRevokedByFingerprint = fingerprints.contains {
            state.broadRevocations[RevocationTarget.name(ofCertificate: $0)] != nil
        }
        return isRevokedByFingerprint || state.revocation(covering: record.trace) != nil
    }

    /// The lifetime of the entry's next certificate. Nil if it is not renewable, or if its role no longer allows it.
    package static func lifetime(of record: TrustedCertificateRecord, in state: TrustState) -> Int64? {
        guard record.isRenewedThroughRole else { return record.renewsForSeconds }
        guard let roleID = record.roleID else { return nil }
        return lifetime(of: record, through: state.roles[roleID])
    }

    /// The lifetime of the next certificate of an entry that renews through a role. Nil if the role does not allow it.
    ///
    /// - Parameter role: Nil if the role has been removed.
    package static func lifetime(of record: TrustedCertificateRecord, through role: RoleRecord?) -> Int64? {
        guard let role, let requestedSeconds = record.renewsForSeconds else { return nil }
        let seconds: Int64 = role.lifetime(default: requestedSeconds)
        guard lifetimeSecondsRange.contains(seconds) else { return nil }
        do {
            try role.checkCertificate(name: record.name, isRestricted: record.isRestricted, projects: record.projects)
            return seconds
        } catch {
            return nil
        }
    }
}
