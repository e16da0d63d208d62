import HashTreeCollections

/// The last restore or recovery of the cluster. Renewals from before it may be missing from the state.
package struct RebuildRecord: Sendable, Equatable, Record {
    /// The time of the rebuild in Unix seconds. It increases with each rebuild, even if the clock does not.
    package var epoch: Int64 = 0
    /// The cluster CA at that time, in DER. No other CA can prove a lost renewal.
    package var authority: [UInt8] = []

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("epoch", &epoch)
        visit("authority", &authority)
    }
}

extension ClusterRecord {
    /// Whether the cluster no longer has the CA that it had when it was last restored or recovered.
    package var hasReplacedAuthoritySinceRebuild: Bool {
        guard let earlier: [UInt8] = rebuild?.authority else { return false }
        return earlier != caCertificate && earlier != formerAuthority?.certificate
    }
}

/// A certificate that a client presents for renewal, and for which the state has no `IssuedCertificateRecord`. Either
/// it expired long ago, or a restore lost its renewal. The proposer has checked the CA's signature of a lost one.
package struct UnrecordedCertificate: Sendable, Equatable, Record {
    package var fingerprint: String = ""
    /// DER.
    var certificate: [UInt8] = []
    var serial: [UInt8] = []
    var expiresAt: Int64 = 0

    init() {}

    package init(fingerprint: String, certificate: [UInt8], serial: [UInt8], expiresAt: Int64) {
        self.fingerprint = fingerprint
        self.certificate = certificate
        self.serial = serial
        self.expiresAt = expiresAt
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("fingerprint", &fingerprint, .fingerprint)
        visit("certificate", &certificate, .blob)
        visit("serial", &serial)
        visit("expires_at", &expiresAt, .time)
    }
}

extension TrustedCertificateRecord {
    /// Entries that are not renewable are included after their first renewal, so that their holders learn the reason.
    static let byRenewalPrefix = TableIndex<Self>("certificates by renewal prefix") { record in
        guard record.isRenewable || record.history != nil else { return nil }
        return IndexRank(hashing: record.renewalPrefix)
    }

    /// The digits that identify this entry in a `RenewalSerial`.
    var renewalPrefix: String { String(firstFingerprint.prefix(RenewalSerial.entryDigitsCount)) }

    /// The place of the current certificate among the entry's renewals: an epoch, and a count within that epoch. Both
    /// are zero if no renewal has recorded a position.
    var position: RenewalPosition { history?.position ?? RenewalPosition() }

    /// The position of the entry's last known certificate from before `currentEpoch`. Nil if none is known.
    func lastPosition(before currentEpoch: Int64) -> RenewalPosition? {
        position.epoch < currentEpoch ? position : history?.continuedFrom
    }
}

extension TrustState {
    /// The epoch of the last rebuild, or 0 if the cluster has never been rebuilt.
    var epoch: Int64 { cluster?.rebuild?.epoch ?? 0 }

    /// The entry that a certificate with this serial number claims to belong to. Nil unless exactly one entry matches.
    package func certificateEntry(renewedWith serial: RenewalSerial) -> TrustedCertificateRecord? {
        let candidates = records(TrustedCertificateRecord.byRenewalPrefix, at: IndexRank(hashing: serial.entryPrefix))
        let entries: [TrustedCertificateRecord] = candidates.filter { $0.renewalPrefix == serial.entryPrefix }
        return entries.count == 1 ? entries[0] : nil
    }

    /// Whether the certificate was signed before the last rebuild, and after every certificate that the entry knows
    /// from that time. The holder of the latest lost certificate therefore regains the entry, even if the holder of
    /// an earlier one was first.
    func isLost(_ certificate: UnrecordedCertificate, of record: TrustedCertificateRecord) -> Bool {
        guard let serial = RenewalSerial(certificate.serial), serial.entryPrefix == record.renewalPrefix else {
            return false
        }
        guard serial.position.epoch < epoch else { return false }
        let isRecorded =
            issuedCertificates[certificate.fingerprint] != nil
            || certificateEntry(everNamed: certificate.fingerprint) != nil
        guard !isRecorded, let lastKnown = record.lastPosition(before: epoch) else { return false }
        return lastKnown < serial.position
    }

    /// The serial number of the entry's next certificate.
    package func nextSerial(of record: TrustedCertificateRecord) -> RenewalSerial {
        let count: Int64 = record.position.epoch == epoch ? record.position.count + 1 : 1
        return RenewalSerial(
            firstFingerprint: record.firstFingerprint, position: RenewalPosition(epoch: epoch, count: count))
    }
}

extension Step {
    /// Starts a new epoch. Call it when the cluster is rebuilt.
    mutating func recordRebuild() {
        guard state.follows(.renewalTerms), var cluster = state.cluster else { return }
        cluster.rebuild = RebuildRecord(epoch: max(now, state.epoch + 1), authority: cluster.caCertificate)
        put(cluster)
    }
}
