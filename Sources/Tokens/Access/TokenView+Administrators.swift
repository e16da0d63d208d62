internal import HashTreeCollections
internal import TrustStore

extension TokenView {
    /// The stored credentials and sources of trust that give, or can give, cluster administration. This reads every trust
    /// store entry, so it must not run on an event loop that serves requests.
    package func administrators(at now: Int64) -> [AccessItem] {
        let entries: [String] = state.certificates.values.filter { $0.access == .administrator }.map(\.fingerprint)
        let stored: [StoredItem] =
            CertificateItems(in: self, at: now).items(Set(entries)) + state.administratorTokens.map(item(of:))
            + accessItems.filter(grantsAdministration)
        return stored.map { judged($0, at: now) }.filter(\.standing.isCurrent).sortedByKindAndName
    }

    package func isAdministrator(_ item: AccessItem) -> Bool {
        switch item.kind {
        case .token: ScopeSet(item.scopes ?? []).permits(ScopeSet.administration)
        case .certificate: state.certificates[item.id]?.access == .administrator
        default: grantsAdministration(item.stored)
        }
    }

    private func grantsAdministration(_ item: StoredItem) -> Bool {
        switch item.kind {
        case .authority: state.authorities[item.id]?.access == .administrator
        case .addToken: state.addTokens[item.id]?.isRestricted == false
        case .oauthClient: item.scopes?.contains(ScopeSet.administration) == true
        case .issuer:
            state.issuers[item.id].map { issuer in issuer.rules.contains { administers($0, of: issuer) } } == true
        // Its holder can sign a token with any scope.
        case .importedKey: state.importedKeys[item.id]?.administers == true
        // The new member receives the cluster's keys.
        case .joinToken: state.joinTokens[item.id]?.admission.isForVerifiers == false
        case .certificate, .token, .member, .role: false
        }
    }
}
