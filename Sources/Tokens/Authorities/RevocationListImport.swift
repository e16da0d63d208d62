package import Crypto
internal import HashTreeCollections
package import TrustStore

/// Decides where a verified CRL is stored, and which CRLs it replaces.
package struct RevocationListImport: Sendable {
    /// The fingerprint of the CA certificate under which the CRL is stored.
    package private(set) var holder: String
    /// Set if the CRL is active already, so that there is nothing to import.
    package private(set) var existing: RevocationListRecord?
    /// The IDs of the CRLs that it replaces, in addition to the holder's.
    package private(set) var superseded: [String] = []
    private let list: RevocationList

    /// - Parameter authority: The fingerprint of any trusted certificate of the CA.
    package init(_ list: RevocationList, of authority: String, in view: TokenView) {
        self.list = list
        holder = authority
        let contents: RevocationListContents = list.contents
        if view.state.supports(.sharedRevocationLists), let issuer = view.keys.authorities.identity(of: authority) {
            let covered = view.activeLists(ofIssuer: issuer).filter { contents.covers($0.contents) }
            // The state machine rejects the import if the holder's CRL is newer.
            let newer: RevocationListRecord? = covered.first { !contents.supersedes($0.contents) }
            let previous: RevocationListRecord? = covered.first { contents.mayFollow($0.contents) }
            let holder: String = (newer ?? previous)?.authority ?? authority
            self.holder = holder
            let others = (covered + view.retainedLists(ofIssuer: issuer)).filter { $0.authority != holder }
            superseded = others.filter { contents.supersedes($0.contents) }.map(\.id).sorted()
        }
        let active: RevocationListRecord? = view.state.revocationList(ofAuthority: holder)
        if active?.contents.hash == list.hash, superseded.isEmpty { existing = active }
    }

    /// The reason to reject the import: it would drop revocations that the new CRL does not cover. The check can take as
    /// long as the CRL is large.
    package func conflict(in state: TrustState) -> String? {
        guard let active = state.revocationList(ofAuthority: holder), !list.contents.covers(active.contents) else {
            return nil
        }
        let lostCount: Int = state.revokedSerials[active.id]?.count(missingFrom: list.packedSerials) ?? 0
        guard lostCount > 0 else { return nil }
        return "this CRL covers only \(AuthorityWords.scope(of: list.contents)), and would undo "
            + "\(AuthorityWords.count(lostCount, "revocation")) of the current CRL. Partitioned CRLs are not supported, "
            + "so configure the CA to publish one complete CRL. If the CA has only moved its CRL, remove the CA and add it again"
    }
}

extension RevocationList {
    package var contents: RevocationListContents {
        RevocationListContents(
            number: number, thisUpdateAt: thisUpdateAt, nextUpdateAt: nextUpdateAt, hash: hash,
            count: Int64(serials.count), isForUsersOnly: isForUsersOnly, points: points)
    }

    package var packedSerials: [PackedSerials] {
        serials.groups.map { PackedSerials(length: $0.length, bytes: $0.bytes) }
    }
}
