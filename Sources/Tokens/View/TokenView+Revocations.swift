internal import Crypto
internal import HashTreeCollections
package import TrustStore

/// Revocations of individual certificates. They apply to TLS connections, to tokens that the certificate signed, and to
/// tokens that are bound to it.
extension TokenView {
    /// The revocation of a certificate, or of one that it was renewed from.
    func revocation(ofCertificate fingerprint: String) -> BroadRevocationRecord? {
        let revocations = state.broadRevocations
        guard !revocations.isEmpty else { return nil }
        return revocations[RevocationTarget.name(ofCertificate: fingerprint)]
            ?? revocation(beforeRenewalsOf: fingerprint)
    }

    /// Whether the certificate is revoked, either directly or by its issuer's CRL. Used in listings.
    package func isRevoked(_ record: TrustedCertificateRecord, at now: Int64) -> Bool {
        revocation(ofCertificate: record.fingerprint) != nil
            || listRefusal(ofEntry: record, at: now) == .certificateRevoked
    }

    /// The revocation of another certificate of the same entry. Revoking one of them revokes all.
    func revocation(beforeRenewalsOf fingerprint: String) -> BroadRevocationRecord? {
        // An entry has a `renewal` after its owner replaced the certificate, and a `history` after the cluster CA
        // renewed it.
        guard let record = state.certificateEntry(everNamed: fingerprint),
            record.renewal != nil || record.history != nil
        else { return nil }
        let related = [record.fingerprint] + (record.history?.fingerprints ?? []) + (record.renewal?.former ?? [])
        return related.lazy.filter { $0 != fingerprint }.compactMap { [state] in
            state.broadRevocations[RevocationTarget.name(ofCertificate: $0)]
        }.first
    }

    /// Any other former certificate no longer belongs to an entry.
    func isEndedByForcedRenewal(_ fingerprint: String) -> Bool {
        state.broadRevocations[RevocationTarget.name(ofFormerCertificate: fingerprint)] != nil
            && state.certificateEntry(everNamed: fingerprint) != nil
    }

    /// The certificates whose connections must close, given those that were revoked or lost their entry. A renewal
    /// closes no connections. A revocation also closes the connections of the entry's other certificates.
    package func certificatesToDisconnect(after distrusted: Set<String>) -> Set<String> {
        Set(
            distrusted.flatMap { fingerprint -> [String] in
                guard let record = state.certificateEntry(everNamed: fingerprint), let history = record.history
                else { return [fingerprint] }
                return revocation(ofCertificate: fingerprint) == nil ? [] : [record.fingerprint] + history.fingerprints
            })
    }

    /// Whether trusted CAs must not accept this path. That is the case if the certificate was superseded or had its own
    /// trust store entry, or if the path contains a CA that was revoked and then removed.
    func isBarred(_ path: VouchedPath, leaf fingerprint: String) -> Bool {
        if state.issuedCertificates[fingerprint]?.isSuperseded == true { return true }
        // The twin is the same certificate with another form of its issuer's signature, and so with another
        // fingerprint.
        if let twin = path.leafTwin, state.issuedCertificates[twin]?.isSuperseded == true { return true }
        let revocations = state.broadRevocations
        guard !revocations.isEmpty else { return false }
        let hadEntry: Bool = [fingerprint, path.leafTwin].compactMap(\.self).contains {
            revocations[RevocationTarget.name(ofFormerCertificate: $0)] != nil
        }
        // `strangers` are the names of the intermediate CAs in the path that are not trusted CAs themselves.
        return hadEntry || path.strangers.contains { revocations[RevocationTarget.name(ofFormerAuthority: $0)] != nil }
    }
}

extension TokenView {
    /// For a token that is rejected as `tokenRevoked`, whether an undo could make it valid again.
    package func mayUndoRevocation(of token: VerifiedToken) -> Bool {
        let ids: [String] = [token.tokenID] + token.lineage.tokenIDs
        if ids.contains(where: { state.revokedTokens.contains($0) }) { return false }
        if state.revocation(covering: token.trace)?.group != nil { return true }
        return state.revocationsOfEverything.contains(where: \.isReversible)
    }
}
