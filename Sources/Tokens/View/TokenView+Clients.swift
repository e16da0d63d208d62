internal import HashTreeCollections
internal import TrustStore

/// Whether those who got a token, or one that it was made from, are clients yet: what a client got goes with it.
extension TokenView {
    /// Who of those that got a token, or one that it was made from, is refused, and why.
    func clientRefusal(of token: VerifiedToken, at now: Int64) -> (client: String, reason: RejectionReason)? {
        if let client = token.client, Fingerprint.isValid(client), !isClient(client) {
            // An entry wins over authorities, also one that says no.
            guard let admitted = token.authorityClient, state.certificateEntry(presented: client) == nil else {
                return (client, .unknownCertificate)
            }
            if let reason = admitted.refusal(of: token.scopes, in: self, at: now) { return (client, reason) }
        }
        for id in token.secretClients {
            if let reason = refusal(ofClient: id, scopes: token.scopes) { return (id, reason) }
        }
        return nil
    }

    /// A client gets nothing beyond its scopes, and keeps nothing when it loses some.
    private func refusal(ofClient id: String, scopes: ScopeSet) -> RejectionReason? {
        guard let client = state.oauthClients[id] else { return .unknownClient }
        let permitted = ScopeSet(client.scopes)
        return scopes.names.allSatisfy(permitted.permits) ? nil : .insufficientScope
    }

    /// Whether a client that a token was made through is one yet.
    func isClient(_ id: String) -> Bool {
        state.certificateEntry(presented: id)?.type == .client
            || (OAuthClientID.isValid(id) && state.oauthClients[id] != nil)
    }

    /// The certificate that a token's scopes come from, when it permits nothing now: what was made with it permits no more than
    /// it does itself. It signed the first token of the line, or got that with `client_credentials`, and is its subject then. A
    /// client that exchanged somebody else's token gave it none of its scopes.
    func restrictedMaker(of token: VerifiedToken) -> String? {
        let (subject, lineage) = (token.subject, token.lineage)
        if let signer = lineage.keyIDs.first(where: isRestricted(signer:)) { return signer }
        let isOwnGrant = lineage.clients.contains(subject) || (lineage.tokenIDs.isEmpty && token.client == subject)
        return isOwnGrant && isRestricted(signer: subject) ? subject : nil
    }

    /// Whether a key is that of a certificate which permits nothing now (`CertificateToken.scopes`).
    private func isRestricted(signer id: String) -> Bool {
        state.certificateEntry(presented: id)?.isRestricted ?? false
    }
}
