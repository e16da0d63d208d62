package import Crypto
internal import HashTreeCollections
internal import TrustStore

/// A file may have CRLs that the cluster cannot enforce together.
extension RevocationListFile {
    /// The CRLs from which an import chooses. A CRL for CA certificates wins only on request, or if the CA has that kind.
    ///
    /// - Parameter authority: The fingerprint of any certificate of the CA.
    package func usableLists(for authority: String, in view: TokenView) -> RevocationListFile {
        let isInUse: Bool = view.authority(ofCertificate: authority).currentList?.contents.isForAuthoritiesOnly == true
        return ofOneKind(preferringAuthorities: prefersAuthorities || isInUse)
    }

    /// Whether a CRL of this file revokes a certificate that no CRL of `kept` does.
    func hasRevocations(missingFrom kept: RevocationListFile, at now: Int64) -> Bool {
        let dropped: [RevocationList] = all.filter { list in
            !list.isObsolete(beside: kept.all.map(\.contents), at: now) && !kept.all.contains { $0.hash == list.hash }
        }
        return dropped.contains { list in
            !kept.all.reduce(list.serials.packed) { $0.subtracting($1.serials.packed) }.isEmpty
        }
    }

    /// Keeps either the CRLs that cover only CA certificates, or the others. A CRL that covers both kinds always wins.
    package func ofOneKind(preferringAuthorities: Bool) -> RevocationListFile {
        let others: RevocationListFile = keeping { !$0.isForAuthoritiesOnly }
        let forAuthorities: RevocationListFile = keeping(where: \.isForAuthoritiesOnly)
        if others.all.isEmpty || forAuthorities.all.isEmpty { return self }
        return preferringAuthorities && others.all.allSatisfy(\.isForUsersOnly) ? forAuthorities : others
    }
}

extension TokenView {
    /// Whether the trusted CAs below this one need a CRL from it, which it lacks.
    package func awaitsListForAuthorities(_ fingerprint: String) -> Bool {
        guard let issuer: AuthorityIdentity = keys.authorities.identity(of: fingerprint) else { return false }
        if keys.authorities.subordinates(ofIssuer: issuer).isEmpty { return false }
        guard let active: RevocationListRecord = authority(issuer).currentList else { return true }
        return active.contents.isForUsersOnly && authority(issuer).policy == .refuse
    }

    /// Whether the file has a complete CRL of the kind that the CA uses. Otherwise, its URL could never refresh the CRL.
    package func canRefresh(_ fingerprint: String, from file: RevocationListFile) -> Bool {
        guard let active: RevocationListRecord = authority(ofCertificate: fingerprint).currentList else { return true }
        return file.completeLists.contains { $0.contents.isOfKind(of: active.contents) }
    }

    /// Whether the file has a revocation that the CA's CRL lacks, in a delta CRL or in a CRL of the other kind. The time that
    /// this takes grows with the CRLs, so it must not run on a loop.
    package func omitsRevocations(of file: RevocationListFile, by fingerprint: String, at now: Int64) -> Bool {
        guard let active: RevocationListRecord = authority(ofCertificate: fingerprint).currentList else { return false }
        let otherKind: RevocationList? = file.completeLists.first {
            !$0.isObsolete(beside: [active.contents], at: now) && !$0.contents.isOfKind(of: active.contents)
        }
        let delta: RevocationList? = file.deltas.first { $0.thisUpdateAt >= active.contents.latestUpdateAt }
        return [otherKind, delta].compactMap(\.self).contains {
            !$0.serials.packed.subtracting(state.serials(of: active).groups).isEmpty
        }
    }
}

extension RevocationList {
    /// An overdue CRL is still the last word on its certificates, unless a later CRL covers them.
    fileprivate func isObsolete(beside others: [RevocationListContents], at now: Int64) -> Bool {
        nextUpdateAt <= now && others.contains { $0.covers(contents) && $0.thisUpdateAt >= thisUpdateAt }
    }
}
