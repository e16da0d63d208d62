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

    /// When a third of the lifetime is left, and the holder should renew.
    package static func dueAt(notBefore: Int64, notAfter: Int64) -> Int64 {
        let span = notAfter - notBefore
        return notAfter - (span - min(span / 11, backdatedSecondsMax)) / 3
    }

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
        var fingerprints = [record.fingerprint] + (record.history?.fingerprints ?? []) + (record.renewal?.former ?? [])
        let lost: UnrecordedCertificate? = terms.lostCertificate(of: record)
        if let lost {
            guard state.isLost(lost, of: record) else { return .unknown }
            fingerprints.append(lost.fingerprint)
        }
        let isRevoked = fingerprints.contains {
            state.broadRevocations[RevocationTarget.name(ofCertificate: $0)] != nil
        }
        guard !isRevoked, state.revocation(covering: record.trace) == nil else { return .revoked }
        guard record.isRenewable else { return .notRenewable }
        guard lifetime(of: record, in: state) != nil else { return .roleForbids }
        let issued: IssuedCertificateRecord? = lost == nil ? state.issuedCertificates[record.fingerprint] : nil
        guard let expiresAt: Int64 = issued?.expiresAt ?? terms.unrecorded?.expiresAt,
            now <= expiresAt + state.settings.renewAfterExpirySeconds
        else { return .expired }
        if terms.isForced {
            let count: Int = record.history?.unexpiredFingerprints(in: state, at: now).count ?? 0
            return count < forcedRenewalsMax ? nil : .tooOften
        }
        guard let issued, !terms.isForNewAuthority else { return nil }
        let earliestAt = issued.issuedAt + (issued.expiresAt - issued.issuedAt + 1) / 2
        return now < earliestAt ? .tooEarly(earliestAt: earliestAt) : nil
    }

    /// The lifetime of the entry's next certificate. Nil if it is not renewable, or if its role no longer allows it.
    package static func lifetime(of record: TrustedCertificateRecord, in state: TrustState) -> Int64? {
        guard record.isRenewedThroughRole else { return record.renewsForSeconds }
        return lifetime(of: record, through: record.roleID.flatMap { state.roles[$0] })
    }

    /// The same for an entry that renews through `role`, which is nil if it has been removed.
    package static func lifetime(of record: TrustedCertificateRecord, through role: RoleRecord?) -> Int64? {
        guard let role, let seconds: Int64 = record.renewsForSeconds.map(role.lifetime(default:)),
            lifetimeSecondsRange.contains(seconds),
            (try? role.checkCertificate(name: record.name, isRestricted: record.isRestricted, projects: record.projects))
                != nil
        else { return nil }
        return seconds
    }
}
