internal import HashTreeCollections
internal import TrustStore

extension RevocationListContents {
    /// RFC 5280 §6.3.3 (b) (2). A certificate that names no place for its issuer's list has all issuers' lists to fear: who keeps
    /// several has to name them.
    fileprivate func isAbout(_ link: AuthoritySet.Link) -> Bool {
        if isForUsersOnly, link.isSubordinate { return false }
        return points.isEmpty || link.points.isEmpty || !Set(points).isDisjoint(with: link.points)
    }
}

/// What the CRLs held say. One function for each kind of certificate, so that TLS, tokens and explain cannot come to differ.
extension TokenView {
    /// What is known of the certificates of one issuer.
    private enum Standing {
        case revoked, good, overdue, noList
        /// There is a list, and it is about others.
        case unsaid
    }

    private func standing(_ link: AuthoritySet.Link, at now: Int64) -> (Standing, OverduePolicy?) {
        var standing = Standing.noList
        var policy: OverduePolicy?
        for fingerprint in keys.authorities.fingerprints(ofIssuer: link.issuer) {
            if let own = state.authorities[fingerprint]?.overdue, policy != .refuse { policy = own }
            guard let list = state.revocationList(ofAuthority: fingerprint) else { continue }
            if state.revokedSerials[list.id]?.contains(link.serial) ?? false { return (.revoked, nil) }
            guard list.contents.isAbout(link) else {
                if standing == .noList { standing = .unsaid }
                continue
            }
            // RFC 5280 §5.1.2.5: a newer list is there by then, at the latest.
            if now < list.contents.nextUpdateAt { standing = .good } else if standing != .good { standing = .overdue }
        }
        return (standing, policy)
    }

    /// Once any authority on the path has a list, every issuer on it needs one (X509_V_FLAG_CRL_CHECK_ALL): whoever checks
    /// revocation half-way checks nothing.
    func listRefusal(ofPath path: VouchedPath, vouchedBy authority: AuthorityRecord, at now: Int64) -> RejectionReason? {
        guard !state.revocationLists.isEmpty else { return nil }
        let standings = path.links.map { standing($0, at: now) }
        if standings.contains(where: { $0.0 == .revoked }) { return .certificateRevoked }
        guard standings.contains(where: { $0.0 != .noList }) else { return nil }
        let isUnknown = standings.contains { standing, policy in
            standing != .good && (policy ?? authority.overdue) == .refuse
        }
        return isUnknown ? .crlOverdue : nil
    }

    /// Nil as well for a certificate without an entry, of which only the fingerprint is known here.
    func listRefusal(ofCertificate fingerprint: String, at now: Int64) -> RejectionReason? {
        state.certificateEntry(presented: fingerprint).flatMap { listRefusal(ofEntry: $0, at: now) }
    }

    /// An entry is trusted for itself, but not against its issuer's word. An issuer without a list says nothing.
    func listRefusal(ofEntry record: TrustedCertificateRecord, at now: Int64) -> RejectionReason? {
        guard !state.revocationLists.isEmpty else { return nil }
        // Of an entry that the ring does not have nobody can say here who issued it.
        guard let key = keys.trustedKey(for: record) else { return .crlOverdue }
        guard let link = key.link(in: keys.authorities) else { return nil }
        var isOverdue = false
        for link in keys.authorities.links(from: link) {
            switch standing(link, at: now) {
            case (.revoked, _): return .certificateRevoked
            case (.overdue, .refuse?): isOverdue = true
            default: continue
            }
        }
        return isOverdue ? .crlOverdue : nil
    }
}
