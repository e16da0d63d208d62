package import Crypto
internal import HashTreeCollections
package import TrustStore

/// What one view knows about a CA, which is a name and a key. The state stores that under single certificates.
///
/// A CA that was removed, or that only clients send, has no certificates here.
package final class TrustedCA: Sendable {
    package let identity: AuthorityIdentity
    /// The one that expires last comes first.
    package let certificates: [AuthorityRecord]
    /// Every list that revokes, oldest first. An import merges them into one.
    package let lists: [RevocationListRecord]
    let activeLists: [RevocationListRecord]
    /// The active CRL of each scope.
    package let crls: [RevocationListContents]
    /// That of the strictest certificate.
    package let policy: OverduePolicy?
    /// An administrator's revocation of any certificate with this name and key.
    package let revocation: BroadRevocationRecord?
    /// The link to a parent CA that lists a certificate of this one as compromised.
    let compromise: AuthoritySet.Link?

    init(
        _ identity: AuthorityIdentity, certificates: [AuthorityRecord] = [], lists: [RevocationListRecord] = [],
        revocation: BroadRevocationRecord? = nil, compromise: AuthoritySet.Link? = nil
    ) {
        self.identity = identity
        self.certificates = certificates
        self.lists = lists
        self.revocation = revocation
        self.compromise = compromise
        activeLists = lists.filter { $0.state == .active }
        crls = activeLists.flatMap(\.crls)
        policy = certificates.map(\.overdue).min { $0.isStricter(than: $1) }
    }

    package var isRevoked: Bool { revocation != nil || compromise != nil }

    /// What rejects the CA's clients on every chain.
    var revocationObstacle: CertificateObstacle? {
        guard case .certificate(let fingerprint)? = revocation?.target else { return compromise.map { .listed($0) } }
        return .revoked(fingerprint: fingerprint)
    }

    /// Of several active lists, this is the one that is due last.
    package var currentList: RevocationListRecord? {
        activeLists.max { $0.contents.nextUpdateAt < $1.contents.nextUpdateAt }
    }

    /// The certificate that has the CRL URL.
    package var source: AuthorityRecord? { certificates.first { $0.listURL != nil } }

    /// Whether the CA's policy applies even before its first CRL.
    var requiresList: Bool { certificates.contains(where: \.requiresList) }

    /// Whether its revocations are checked, or were before its removal.
    package var isChecked: Bool { !lists.isEmpty || source != nil || requiresList }

    /// The time from which a CRL counts as overdue (RFC 5280 §5.1.2.5).
    package func dueAt(_ crl: RevocationListContents) -> Int64 {
        guard policy != .ignoreDelta, let deltaDueAt: Int64 = crl.deltaDueAt else { return crl.nextUpdateAt }
        return min(crl.nextUpdateAt, deltaDueAt)
    }

    /// The list that revokes a certificate of this CA.
    func list(revoking link: AuthoritySet.Link, in state: TrustState) -> RevocationListRecord? {
        lists.first { state.isListed(link.serial, in: $0) && !isOverruled($0, about: link) }
    }

    /// A list that was retained before `Feature.lastingRevocations` yields to a later CRL that covers the certificate.
    /// A certificate without a distribution point may belong to any partition, so no partition can release it.
    private func isOverruled(_ list: RevocationListRecord, about link: AuthoritySet.Link) -> Bool {
        guard list.merged == nil, list.state == .retained || list.state == .staged else { return false }
        return crls.contains {
            $0.isAbout(link) && ($0.points.isEmpty || !link.points.isEmpty) && $0.isAsRecent(as: list.contents)
        }
    }

    /// Why no current CRL says that the certificate is not revoked. Nil if one does.
    func gap(at link: AuthoritySet.Link, at now: Int64) -> CertificateObstacle? {
        guard !crls.isEmpty else { return .listMissing(issuer: identity) }
        guard let lastDueAt: Int64 = crls.lazy.filter({ $0.isAbout(link) }).map(dueAt).max() else {
            return .notCovered(issuer: identity)
        }
        return now < lastDueAt ? nil : .listOverdue(issuer: identity)
    }
}

extension RevocationListContents {
    /// RFC 5280 §6.3.3 (b) (2). A certificate that names no distribution point falls under every CRL of its issuer.
    fileprivate func isAbout(_ link: AuthoritySet.Link) -> Bool {
        if isForUsersOnly, link.isSubordinate { return false }
        if isForAuthoritiesOnly, !link.isAuthority { return false }
        return overlaps(points: link.points)
    }
}
