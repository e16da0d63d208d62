package import Crypto
internal import HashTreeCollections
internal import TrustStore

/// Checks that the clients that obtained a token or its parents are still trusted. Removing a client invalidates its
/// tokens.
extension TokenView {
    /// The first rejected client among those that obtained the token or its parents, and the reason.
    func clientRefusal(of token: VerifiedToken, at now: Int64) -> (client: String, reason: RejectionReason)? {
        if let client = token.client, Fingerprint.isValid(client), !isClient(client) {
            // A trust store entry takes precedence over trusted CAs, even if the entry rejects the client.
            guard let admitted = token.authorityClient, state.certificateEntry(presented: client) == nil else {
                return (client, .unknownCertificate)
            }
            if let reason = admitted.refusal(of: token.scopes, in: self, at: now) { return (client, reason) }
        }
        for id in token.secretClients {
            if let reason = refusal(ofClient: id, of: token) { return (id, reason) }
        }
        return nil
    }

    /// A token must stay within its client's current scopes, claims and audiences.
    private func refusal(ofClient id: String, of token: VerifiedToken) -> RejectionReason? {
        guard let client = state.oauthClients[id] else { return .unknownClient }
        if let roleID: String = client.roleID {
            let lifetime: Int64 = (token.expiresAt ?? 0) - (token.issuedAt ?? 0)
            guard state.isWithinItsRole(client), state.roles[roleID]?.lifetime(default: lifetime) == lifetime else {
                return .roleChanged
            }
        }
        let permitted = ScopeSet(client.scopes)
        guard token.scopes.names.allSatisfy(permitted.permits) else { return .insufficientScope }
        let keepsClaims: Bool = token.clientClaims.allSatisfy { client.claims?.contains($0) == true }
        guard keepsClaims || !state.supports(.namedAccess) else { return .clientChanged }
        guard let limit = AudienceLimit(listed: client.audiences, in: state) else { return nil }
        return limit.allows(token.audiences(obtainedBy: id), in: self) ? nil : .audienceMismatch
    }

    /// Whether the certificate has its own entry in the trust store. The entry then decides, and not a CA.
    package func hasEntry(for certificate: Certificate) -> Bool {
        state.certificateEntry(presented: certificate.fingerprint) != nil
    }

    /// Whether a client through which a token was obtained is still a client of the cluster.
    func isClient(_ id: String) -> Bool {
        state.certificateEntry(presented: id)?.type == .client
            || (OAuthClientID.isValid(id) && state.oauthClients[id] != nil)
    }

    /// The certificate that the token's scopes come from, if that certificate is restricted. A token grants no more
    /// than the certificate that it was created with.
    ///
    /// That certificate either signed the first token of the lineage, or obtained it with `client_credentials` and is
    /// its subject. A client that only exchanged another principal's token contributed no scopes.
    func restrictedMaker(of token: VerifiedToken) -> String? {
        let subject = token.subject
        let lineage = token.lineage
        if let signer = lineage.keyIDs.first(where: isRestricted(signer:)) { return signer }
        let isOwnGrant = lineage.clients.contains(subject) || (lineage.tokenIDs.isEmpty && token.client == subject)
        return isOwnGrant && isRestricted(signer: subject) ? subject : nil
    }

    /// Whether the key belongs to a restricted certificate, which grants no scopes (`CertificateToken.scopes`).
    private func isRestricted(signer id: String) -> Bool {
        state.certificateEntry(presented: id)?.isRestricted ?? false
    }
}
