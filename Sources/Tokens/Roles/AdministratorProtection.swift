internal import HashTreeCollections
internal import JOSE
package import TrustStore

/// Keeps the holders of a role from locking administrators out.
extension TokenView {
    /// Whether the change revokes or suspends a credential that administers the cluster. A token that the caller has
    /// presented does not count, because it has leaked.
    package func endsAdministrator(_ change: any Change, at now: Int64) -> Bool {
        switch change {
        case let revocation as RevokeToken:
            return revocation.verifiedSubject == nil && hasAdminToken(at: now) { $0.id == revocation.tokenID }
        case let revocation as RevokeTokens:
            let ids: Set<String> = Set(revocation.tokens.map(\.id))
            return hasAdminToken(at: now) { ids.contains($0.id) }
        case let removal as RemoveNamedToken:
            return hasAdminToken(at: now) { $0.id == removal.id }
        case let suspension as SuspendSubject:
            return administers(subject: suspension.subject, at: now)
                || hasAdminToken(at: now) { record in
                    StoredTokenRules.token(of: record, in: self, at: now).map { token($0, actsAs: suspension.subject) }
                        ?? false
                }
        case let revocation as Revoke:
            if case .subject(let subject, _) = revocation.target { return administers(subject: subject, at: now) }
            guard case .certificate(let fingerprint) = revocation.target else { return false }
            let isBound: Bool = hasAdminToken(at: now) { $0.certificateFingerprint == fingerprint }
            return isBound || administers(subject: fingerprint, at: now)
        default:
            return false
        }
    }

    private func hasAdminToken(at now: Int64, where isMeant: (NamedTokenRecord) -> Bool) -> Bool {
        state.administratorTokens.contains { isMeant($0) && !standing(of: $0, at: now).hasEnded }
    }

    private func administers(subject: String, at now: Int64) -> Bool {
        if state.certificateEntry(everNamed: subject)?.access == .administrator { return true }
        if state.oauthClient(withSubject: subject)?.scopes.contains(BuiltInScopes.admin) == true { return true }
        let isOfSecret: Bool = state.importedKeys.values.contains {
            $0.administers && VerifiedToken.importedSubject(keyID: $0.id) == subject
        }
        if isOfSecret || maySignInAsAdministrator(subject) || mayBeClientOfAdministratorCA(subject) { return true }
        return hasAdminToken(at: now) { $0.subject.hasSameBytes(as: subject) }
    }

    /// The cluster does not store the clients of a CA, so any unknown fingerprint may belong to one.
    private func mayBeClientOfAdministratorCA(_ subject: String) -> Bool {
        guard Fingerprint.isValid(subject), state.certificateEntry(everNamed: subject) == nil else { return false }
        return state.authorities.values.contains { $0.access == .administrator }
    }

    /// Of a user's claims only `sub` is known, so any other condition may be met.
    private func maySignInAsAdministrator(_ subject: String) -> Bool {
        state.issuers.values.contains { issuer in
            guard subject.hasPrefix(issuer.name + ":") else { return false }
            let claims: JSONObject = ["sub": .string(String(subject.dropFirst(issuer.name.count + 1)))]
            return issuer.rules.contains { rule in
                administers(rule, of: issuer) && rule.match.allSatisfy { $0.claim != "sub" || $0.matches(claims) }
            }
        }
    }
}
