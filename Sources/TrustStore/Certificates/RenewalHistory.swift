import HashTreeCollections

/// What a trust store entry remembers after the cluster CA has renewed its certificate. Its size is bounded.
package struct RenewalHistory: Sendable, Equatable, Record {
    /// The entry's certificate before the first renewal. Issuance traces identify the entry by it.
    package var firstFingerprint = ""
    package var previousFingerprint = ""
    /// DER.
    var previousCertificate: [UInt8] = []
    /// The last second in which the previous certificate is trusted.
    package var previousTrustedUntil: Int64 = 0
    /// True after a forced renewal. The previous certificate's tokens are then rejected too.
    var isPreviousEnded: Bool = false
    /// When a superseded certificate last tried to renew with another key. Later renewals keep it.
    package var conflictAt: Int64?
    /// The first digits of the most recent fingerprints before the previous one. Operators find them in old logs.
    package var earlierPrefixes: [String] = []
    /// The certificates before the previous one that had not expired at the last renewal, oldest first. They are not
    /// trusted, but the CRL must list them when the entry is revoked.
    var displacedFingerprints: [String] = []
    /// The place of the current certificate among the entry's renewals. Nil if its serial number does not encode one.
    var position: RenewalPosition?
    /// The position of the last certificate from an earlier epoch that was renewed. Each restore or recovery of the
    /// cluster starts a new epoch.
    var continuedFrom: RenewalPosition?

    static let displacedMax: Int = 16
    package static let prefixDigitsCount: Int = 16
    static let prefixesMax: Int = 64

    /// The value of `earlierPrefixes` after the next renewal.
    func prefixesAfterRenewal(in state: TrustState) -> [String] {
        guard state.follows(.fingerprintPrefixes) else { return [] }
        let previousPrefix = String(previousFingerprint.prefix(Self.prefixDigitsCount))
        return (earlierPrefixes + [previousPrefix]).suffix(Self.prefixesMax)
    }

    /// The superseded certificates that still identify the entry.
    package var fingerprints: [String] {
        let recent: [String] = recentFingerprints
        return recent.contains(firstFingerprint) ? recent : recent + [firstFingerprint]
    }

    /// The superseded certificates that may not have expired, oldest first.
    package var recentFingerprints: [String] { displacedFingerprints + [previousFingerprint] }

    func unexpiredFingerprints(in state: TrustState, at now: Int64) -> [String] {
        recentFingerprints.filter { fingerprint in
            guard let issued = state.issuedCertificates[fingerprint] else { return false }
            return issued.expiresAt >= now
        }
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("first_fingerprint", &firstFingerprint)
        visit("previous_fingerprint", &previousFingerprint)
        visit("previous_certificate", &previousCertificate)
        visit("previous_trusted_until", &previousTrustedUntil)
        visit("conflict_at", &conflictAt)
        visit("earlier_prefixes", &earlierPrefixes, absent: [], max: Self.prefixesMax)
        visit("displaced_fingerprints", &displacedFingerprints, absent: [], max: Self.displacedMax)
        visit("position", &position)
        visit("continued_from", &continuedFrom)
        visit("previous_ended", &isPreviousEnded, absent: false)
    }
}
