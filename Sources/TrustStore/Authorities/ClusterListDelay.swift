import HashTreeCollections

/// Whether the published CRL of the cluster CA lists the client certificates that were revoked or removed.
package enum ClusterListDelay: Sendable, Equatable {
    case current
    /// The leader has not had time to sign a new CRL yet.
    case pending
    /// A revocation has been missing from the CRL for longer than `graceSeconds`.
    case behind

    package static let graceSeconds: Int64 = 10
    /// What an operator should do about a CRL that is behind.
    package static let advice: String = "Check the leader's log for the reason."

    /// The leader publishes the oldest revocations first, so it is enough to check the newest one of a period.
    package init(in state: TrustState, at now: Int64) {
        if !state.listsNewestRevocation(through: now - Self.graceSeconds) {
            self = .behind
        } else if !state.listsNewestRevocation(through: .max) {
            self = .pending
        } else {
            self = .current
        }
    }

    /// Whether the CRL is behind, or lacks a removed certificate. This reads every removal, so do not call it in a
    /// loop.
    package static func lacksEntries(in state: TrustState, at now: Int64) -> Bool {
        if ClusterListDelay(in: state, at: now) == .behind { return true }
        return state.certificateRevocations(through: now - graceSeconds).contains { revocation in
            guard case .formerCertificate = revocation.target else { return false }
            return state.listing(of: revocation) == .missing
        }
    }

    /// The warning for a caller that revokes or removes a certificate of the cluster CA. Nil if the CRL will list it
    /// within seconds.
    package static func warning(in state: TrustState, at now: Int64) -> String? {
        guard ClusterListDelay(in: state, at: now) == .behind else { return nil }
        return "The cluster's CRL is behind, so other software may still accept this certificate. " + advice
    }
}

/// Whether the cluster's CRL reflects one revocation.
private enum RevocationListing {
    case listed
    case missing
    /// The revocation covers no certificate of the cluster CA, so it does not belong in the CRL.
    case notApplicable
}

extension TrustState {
    /// Whether the CRL lists the last certificate of the cluster CA that was revoked up to this second. True if
    /// there is no such certificate.
    fileprivate func listsNewestRevocation(through time: Int64) -> Bool {
        guard !issuedCertificates.isEmpty else { return true }
        for revocation in certificateRevocations(through: time) {
            switch listing(of: revocation) {
            case .listed: return true
            case .missing: return false
            case .notApplicable: continue
            }
        }
        return true
    }

    fileprivate func listing(of revocation: BroadRevocationRecord) -> RevocationListing {
        guard let serial = issuedCertificates(endedBy: revocation).first?.serial else { return .notApplicable }
        guard let clusterList else { return .missing }
        // A CRL without a layout has its entries in its DER.
        let isListed =
            clusterList.layout == nil ? clusterList.der.contains(serial) : hasClusterListEntry(serial: serial)
        return isListed ? .listed : .missing
    }

    /// The client certificates of the cluster CA that a revocation or a removal adds to its CRL. Revoking any
    /// certificate of a renewed entry revokes all of its unexpired ones.
    package func issuedCertificates(endedBy revocation: BroadRevocationRecord) -> [IssuedCertificateRecord] {
        var fingerprints: [String]
        switch revocation.target {
        case .certificate(let fingerprint):
            fingerprints = [fingerprint]
            if let entry = certificateEntry(everNamed: fingerprint), let history = entry.history {
                fingerprints += [entry.fingerprint] + history.recentFingerprints
            }
        case .formerCertificate(let fingerprint, _): fingerprints = [fingerprint]
        default: fingerprints = []
        }
        return fingerprints.compactMap { issuedCertificates[$0] }
    }
}
