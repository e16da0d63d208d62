package import Crypto
internal import TrustStore

/// A file may have CRLs that the cluster cannot enforce together, or not yet.
extension RevocationListFile {
    /// The CRLs from which an import chooses. A CRL for CA certificates wins only if the CA has that kind already.
    ///
    /// - Parameter authority: The fingerprint of any certificate of the CA.
    package func usableLists(for authority: String, in view: TokenView) -> RevocationListFile {
        let supported: RevocationListFile = keeping { $0.novelty(in: view.state) == nil }
        // The import then says why.
        if supported.all.isEmpty { return self }
        let isInUse: Bool = view.currentList(ofAuthority: authority)?.contents.isForAuthoritiesOnly == true
        return supported.ofOneKind(preferringAuthorities: isInUse)
    }

    /// Keeps either the CRLs that cover only CA certificates, or the others. A CRL that covers both kinds always wins.
    package func ofOneKind(preferringAuthorities: Bool) -> RevocationListFile {
        let others: RevocationListFile = keeping { !$0.isForAuthoritiesOnly }
        let forAuthorities: RevocationListFile = keeping(where: \.isForAuthoritiesOnly)
        if others.all.isEmpty || forAuthorities.all.isEmpty { return self }
        return preferringAuthorities && others.all.allSatisfy(\.isForUsersOnly) ? forAuthorities : others
    }
}

extension RevocationList {
    /// Why the cluster cannot store this CRL at its feature level.
    func novelty(in state: TrustState) -> RevocationListImport.Novelty? {
        if isForAuthoritiesOnly, !state.supports(.authorityRevocationLists) { return .authoritiesOnly }
        let hasLongSerials: Bool = serials.hasLongSerials || removedSerials.hasLongSerials
        return hasLongSerials && !state.supports(.longSerials) ? .longSerials : nil
    }
}
