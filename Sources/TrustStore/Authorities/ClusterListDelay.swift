import HashTreeCollections

/// Whether the published CRL of the cluster CA lists the client certificates that were revoked or removed.
package enum ClusterListDelay: Sendable, Equatable {
    case current
    /// The leader has not had time to sign a new CRL yet.
    case pending
    /// A revocation has been missing from the CRL for longer than `graceSeconds`.
    case behind

    package static let graceSeconds: Int64 = 10
    /// More than one entry takes in the CRLs of the current and the previous CA together.
    private static let entryBytesMax: Int = 100

    /// The leader publishes the oldest revocations first, so the newest one of a period stands for all of them.
    package init(in state: TrustState, at now: Int64) {
        if !state.listsNewestRevocation(through: now - Self.graceSeconds) {
            self = .behind
        } else {
            self = state.listsNewestRevocation(through: .max) ? .current : .pending
        }
    }

    /// Whether the CRL is behind, or lacks a removed certificate. This reads every removal, so it is not for a loop.
    package static func lacksEntries(in state: TrustState, at now: Int64) -> Bool {
        ClusterListDelay(in: state, at: now) == .behind
            || state.certificateRevocations(through: now - graceSeconds).contains { revocation in
                guard case .formerCertificate = revocation.target else { return false }
                return state.lists(revocation) == false
            }
    }

    /// The warning for a caller that revokes or removes a certificate of the cluster CA. Nil if the CRL will list it
    /// within seconds.
    package static func warning(in state: TrustState, at now: Int64) -> String? {
        let isLimited: Bool = !state.supports(.clusterListRevisions)
        let isFull: Bool =
            isLimited && (state.clusterList?.byteCount ?? 0) + entryBytesMax > StateLimits.clusterListBytesMax
        guard isFull || ClusterListDelay(in: state, at: now) == .behind else { return nil }
        return
            "The cluster's CRL is \(isFull ? "full" : "behind"), so other software may still accept this certificate. "
            + advice(in: state)
    }

    package static func advice(in state: TrustState) -> String {
        !state.supports(.clusterListRevisions)
            ? "Upgrade every member to version 0.6.0 or later." : "Check the leader's log for the reason."
    }
}

extension TrustState {
    /// Whether the CRL lists the last certificate of the cluster CA that was revoked up to this second, if there is one.
    fileprivate func listsNewestRevocation(through time: Int64) -> Bool {
        guard !issuedCertificates.isEmpty else { return true }
        for revocation in certificateRevocations(through: time) {
            // A leader of an earlier version skips removals, so they say nothing about other revocations.
            if case .formerCertificate = revocation.target, !supports(.clusterListRevisions) { continue }
            if let isListed: Bool = lists(revocation) { return isListed }
        }
        return true
    }

    /// Nil if the revocation does not belong in the CRL.
    fileprivate func lists(_ revocation: BroadRevocationRecord) -> Bool? {
        guard let serial: [UInt8] = issuedCertificates(endedBy: revocation).first?.serial else { return nil }
        guard let clusterList else { return false }
        return clusterList.layout == nil ? clusterList.der.contains(serial) : hasClusterListEntry(serial: serial)
    }

    /// The client certificates of the cluster CA that a revocation or a removal adds to its CRL. Revoking any certificate
    /// of a renewed entry revokes all of its unexpired ones.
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
