import HashTreeCollections
import Raft

extension Step {
    /// Returns the trust store entry, or rejects the command. A nil version skips the version check.
    func certificate(_ fingerprint: String, expecting version: LogIndex?) throws(CommandRefusal)
        -> TrustedCertificateRecord
    {
        guard let record = state.certificates[fingerprint] else {
            throw CommandRefusal(.certificateUnknown, "Certificate not found")
        }
        guard version == nil || version == record.version else {
            throw CommandRefusal(
                .certificateChanged, "ETag doesn't match: \(record.version.rawValue) vs \(version?.rawValue ?? 0)")
        }
        return record
    }

    /// Rejects duplicate and revoked certificates. An entry for a revoked certificate would be misleading, and would
    /// waste an enrollment token.
    func checkMayBeTrusted(_ fingerprint: String) throws(CommandRefusal) {
        guard state.certificateEntry(everNamed: fingerprint) == nil else {
            throw CommandRefusal(.certificateExists, "Certificate already in trust store")
        }
        guard let revocation = state.broadRevocations[RevocationTarget.name(ofCertificate: fingerprint)] else { return }
        throw CommandRefusal(
            .certificateRevoked,
            "the certificate is revoked; withdraw revocation \(revocation.id) first, if it was a mistake")
    }

    /// Rejects a certificate that the cluster CA has already issued.
    func checkWasNotIssued(_ fingerprint: String) throws(CommandRefusal) {
        guard state.issuedCertificates[fingerprint] == nil else {
            throw CommandRefusal(.certificateExists, "this certificate was issued before")
        }
    }

    func checkRoomForIssuedCertificate() throws(CommandRefusal) {
        try checkRoom(
            state.issuedCertificates.count, below: StateLimits.issuedCertificatesMax,
            "certificates issued by the cluster that have not expired")
    }

    /// Undoes `blockFormerCertificate` for a certificate that gets an entry again.
    mutating func unblockFormerCertificate(_ fingerprint: String) {
        let name = RevocationTarget.name(ofFormerCertificate: fingerprint)
        if state.broadRevocations[name] != nil { remove(BroadRevocationRecord.self, name) }
    }

    /// Prevents trusted CAs from accepting a certificate whose entry is gone. The entry overrode the CAs, so removing
    /// it must not give the certificate the access that a CA grants.
    ///
    /// - Parameter until: The time until which a CA could accept the certificate. Nil if no CA could.
    mutating func blockFormerCertificate(_ fingerprint: String, until: Int64?, roleID: String? = nil)
        throws(CommandRefusal)
    {
        let now = now
        guard let until, until >= now else { return }
        if state.broadRevocations.count >= state.broadRevocationsMax {
            removeAll(in: BroadRevocationRecord.formerCertificatesByEnd, below: now)
        }
        try putRevocation(of: .formerCertificate(fingerprint: fingerprint, until: until), roleID: roleID)
    }
}
