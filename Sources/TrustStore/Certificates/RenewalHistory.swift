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
    /// When a superseded certificate tried to renew with another key. Later renewals keep it.
    package var conflictAt: Int64?
    /// The first digits of the most recent fingerprints before the previous one. Operators find them in old logs.
    package var earlierPrefixes: [String] = []
    /// The certificates before the previous one that had not expired at the last renewal, oldest first. They are not
    /// trusted, but the CRL must list them when the entry is revoked.
    var displacedFingerprints: [String] = []
    /// The position of the current certificate. Nil if its serial number is not a `RenewalSerial`.
    var position: RenewalPosition?
    /// The position of the last certificate from an earlier epoch that was renewed.
    var continuedFrom: RenewalPosition?

    static let displacedMax: Int = 16
    package static let prefixDigitsCount: Int = 16
    static let prefixesMax: Int = 64

    func prefixesAfterRenewal(in state: TrustState) -> [String] {
        guard state.supports(.fingerprintPrefixes) else { return [] }
        return (earlierPrefixes + [String(previousFingerprint.prefix(Self.prefixDigitsCount))]).suffix(Self.prefixesMax)
    }

    /// The superseded certificates that still identify the entry.
    package var fingerprints: [String] {
        let recent: [String] = recentFingerprints
        return recent.contains(firstFingerprint) ? recent : recent + [firstFingerprint]
    }

    /// The superseded certificates that may not have expired, oldest first.
    package var recentFingerprints: [String] { displacedFingerprints + [previousFingerprint] }

    func unexpiredFingerprints(in state: TrustState, at now: Int64) -> [String] {
        recentFingerprints.filter { (state.issuedCertificates[$0]?.expiresAt ?? .min) >= now }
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
    }
}

/// Leads from one of `RenewalHistory.fingerprints` to the entry.
struct SupersededCertificateRecord: TableRow {
    static let collection = StateCollection("superseded_certificates")

    var fingerprint = ""
    var currentFingerprint = ""

    var key: String { fingerprint }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("fingerprint", &fingerprint)
        visit("current_fingerprint", &currentFingerprint)
    }
}

extension TrustedCertificateRecord {
    package var isRenewable: Bool { renewsForSeconds != nil }

    /// Identifies the entry across renewals.
    package var firstFingerprint: String { history?.firstFingerprint ?? fingerprint }

    /// For a record that stands for the previous certificate, the last second of the overlap. Nil otherwise.
    package var trustedUntil: Int64? { successor == nil ? nil : history?.previousTrustedUntil }

    /// The entry with its previous certificate in place of the current one. It is never stored.
    package var previous: TrustedCertificateRecord? {
        guard successor == nil, let history else { return nil }
        var record = self
        record.successor = fingerprint
        record.entry.fingerprint = history.previousFingerprint
        record.entry.certificate = history.previousCertificate
        return record
    }
}

extension TrustState {
    /// The stored entry whose current, previous or first certificate has this fingerprint. Use it to find the target
    /// of an administrator's request, and never to authenticate.
    package func certificateEntry(everNamed fingerprint: String) -> TrustedCertificateRecord? {
        if let record = certificates[fingerprint] { return record }
        guard fingerprint.utf8.count == Fingerprint.digitsCount else { return nil }
        return self[SupersededCertificateRecord.self][fingerprint].flatMap { certificates[$0.currentFingerprint] }
    }

    /// The record that applies to a client with this certificate, which may be the previous one of an entry. A caller
    /// that authenticates with it must also check `trustedUntil`.
    package func certificateEntry(presented fingerprint: String) -> TrustedCertificateRecord? {
        guard let record = certificateEntry(everNamed: fingerprint) else { return nil }
        if record.history == nil || record.fingerprint == fingerprint { return record }
        return record.history?.previousFingerprint == fingerprint ? record.previous : nil
    }
}

extension Step {
    /// Call this before an entry is removed or gets another certificate.
    mutating func unlinkSupersededCertificates(of record: TrustedCertificateRecord) {
        for fingerprint in record.history?.fingerprints ?? [] { remove(SupersededCertificateRecord.self, fingerprint) }
    }
}
