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
    /// Every list that revokes, oldest first.
    package let lists: [RevocationListRecord]
    /// There are several only if they were imported under different certificates.
    let activeLists: [RevocationListRecord]
    /// That of the strictest certificate.
    package let policy: OverduePolicy?

    init(_ identity: AuthorityIdentity, certificates: [AuthorityRecord] = [], lists: [RevocationListRecord] = []) {
        self.identity = identity
        self.certificates = certificates
        self.lists = lists
        activeLists = lists.filter { $0.state == .active }
        policy = certificates.contains { $0.overdue == .refuse } ? .refuse : certificates.first?.overdue
    }

    var retainedLists: [RevocationListRecord] { lists.filter { $0.state != .active } }

    /// Of several active lists, this is the one that is due last.
    package var currentList: RevocationListRecord? {
        activeLists.max { $0.contents.nextUpdateAt < $1.contents.nextUpdateAt }
    }

    /// The certificate that has the CRL URL.
    package var source: AuthorityRecord? { certificates.first { $0.listURL != nil } }

    /// The list that revokes a certificate of this CA.
    func list(revoking link: AuthoritySet.Link, in state: TrustState) -> RevocationListRecord? {
        lists.first { state.serials(of: $0).contains(link.serial) && !isOverruled($0, about: link) }
    }

    /// A retained CRL yields to a later CRL that covers the certificate, so that the CA can still end a hold.
    private func isOverruled(_ list: RevocationListRecord, about link: AuthoritySet.Link) -> Bool {
        guard list.state == .retained || list.state == .staged else { return false }
        return activeLists.contains { $0.contents.canRelease(link) && $0.contents.isAsRecent(as: list.contents) }
    }

    /// Why no current CRL says that the certificate is not revoked. Nil if one does.
    func gap(at link: AuthoritySet.Link, at now: Int64) -> CertificateObstacle? {
        guard !activeLists.isEmpty else { return .listMissing(issuer: identity) }
        let covering = activeLists.lazy.filter { $0.contents.isAbout(link) }
        guard let dueAt: Int64 = covering.map(\.contents.nextUpdateAt).max() else {
            return .notCovered(issuer: identity)
        }
        // RFC 5280 §5.1.2.5: a newer CRL exists by then.
        return now < dueAt ? nil : .listOverdue(issuer: identity)
    }
}

extension RevocationListContents {
    /// RFC 5280 §6.3.3 (b) (2). A certificate that names no distribution point falls under every CRL of its issuer.
    fileprivate func isAbout(_ link: AuthoritySet.Link) -> Bool {
        if isForUsersOnly, link.isSubordinate { return false }
        if isForAuthoritiesOnly, !link.isAuthority { return false }
        return overlaps(points: link.points)
    }

    /// A certificate without a distribution point may belong to any partition, so no partition can release it.
    fileprivate func canRelease(_ link: AuthoritySet.Link) -> Bool {
        isAbout(link) && (points.isEmpty || !link.points.isEmpty)
    }
}
