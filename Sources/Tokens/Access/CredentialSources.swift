import HashTreeCollections
package import JOSE
package import TrustStore

/// The stored resources without which a credential would be rejected.
package struct CredentialSources: Sendable, Equatable {
    /// Names of trusted issuers.
    package private(set) var issuers: [String] = []
    /// The names of the issuer's rules, if the token came from an exchange and depends only on those.
    package private(set) var issuerRules: [String] = []
    /// IDs of OAuth clients.
    package private(set) var clients: [String] = []
    /// Fingerprints of trust store entries.
    package private(set) var certificates: [String] = []
    /// Fingerprints of trusted CAs. If a token depends on an unknown one of them, all are listed.
    package private(set) var authorities: [String] = []
    /// The claims that the issuer's rules are matched against, if the issuer signed the token itself.
    package private(set) var issuerClaims: JSONObject?

    package init(token: VerifiedToken?, certificate: TrustedCertificateRecord?, in state: TrustState) {
        var fingerprints: Set<String> = Set(token?.allCertificates ?? [])
        if let certificate { fingerprints.insert(certificate.fingerprint) }
        certificates = fingerprints.filter { state.certificates[$0] != nil }.sorted()
        // The token's client has no trust store entry. A trusted CA admitted it, but the token does not say which.
        if token?.authorityClient != nil {
            authorities = state.authorities.keys.sorted()
        } else if let certificate, state.certificates[certificate.fingerprint] == nil {
            // The record of a client without an entry names its CA as its creator.
            authorities = [certificate.createdBy]
        }
        guard let token else { return }
        clients = Set(token.secretClients.map { state.oauthClients[$0]?.subject ?? $0 }).sorted()
        issuers = [token.foreign?.issuer ?? token.lineage.issuer].compactMap(\.self)
        issuerRules = token.lineage.keyIDs.first.flatMap(IssuerKeyName.init)?.ruleNames ?? []
        issuerClaims = token.foreign == nil ? nil : token.claims
    }
}
