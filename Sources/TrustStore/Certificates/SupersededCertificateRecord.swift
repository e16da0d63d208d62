import HashTreeCollections

/// Maps a certificate that a renewal has replaced to the current fingerprint of its trust store entry. There is one
/// record for each of `RenewalHistory.fingerprints`.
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

extension TrustState {
    /// The stored entry whose current or first certificate, or a recently superseded one, has this fingerprint. Use it
    /// to find the target of an administrator's request, and never to authenticate.
    package func certificateEntry(everNamed fingerprint: String) -> TrustedCertificateRecord? {
        if let record = certificates[fingerprint] { return record }
        guard fingerprint.utf8.count == Fingerprint.digitsCount else { return nil }
        guard let superseded = self[SupersededCertificateRecord.self][fingerprint] else { return nil }
        return certificates[superseded.currentFingerprint]
    }

    /// The record that applies to a client with this certificate, which may be the previous one of an entry. A caller
    /// that authenticates with it must also check `trustedUntil`.
    package func certificateEntry(presented fingerprint: String) -> TrustedCertificateRecord? {
        guard let record = certificateEntry(renewing: fingerprint) else { return nil }
        let isEnded: Bool = record.successor != nil && record.history?.isPreviousEnded == true
        return isEnded ? nil : record
    }

    /// Like `certificateEntry(presented:)`, but also for the certificate that a forced renewal has ended. Its owner may have
    /// lost the response, or may not be the party that forced the renewal.
    package func certificateEntry(renewing fingerprint: String) -> TrustedCertificateRecord? {
        guard let record = certificateEntry(everNamed: fingerprint) else { return nil }
        if record.history == nil || record.fingerprint == fingerprint { return record }
        return record.history?.previousFingerprint == fingerprint ? record.previous : nil
    }
}

extension Step {
    /// Deletes the links to an entry. Call this before the entry is removed or gets another certificate.
    mutating func unlinkSupersededCertificates(of record: TrustedCertificateRecord) {
        for fingerprint in record.history?.fingerprints ?? [] { remove(SupersededCertificateRecord.self, fingerprint) }
    }
}
