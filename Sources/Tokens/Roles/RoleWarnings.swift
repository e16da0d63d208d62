internal import HashTreeCollections
internal import JOSE
package import TrustStore

/// Finds administrators whom the holders of a role could lock out by revoking them.
package enum RoleWarnings {
    package static let countMax: Int = 8

    /// Returns one sentence for each such administrator, and at most `countMax` sentences.
    package static func all(for limits: RoleLimits, in view: TokenView, at now: Int64) -> [String] {
        guard limits.allow.contains(.revoke) else { return [] }
        let state: TrustState = view.state
        func matches(_ subject: String) -> Bool { RolePattern.matches(subject, anyOf: limits.subjects) }
        func isAdmin(_ scopes: [String]) -> Bool { scopes.contains(ScopeSet.administration) }

        var found: Set<String> = []
        for entry in state.certificates.values
        where entry.access == .administrator && (matches(entry.name) || matches(entry.fingerprint)) {
            found.insert("the administrator's certificate \(QuotedText.quoted(entry.name))")
        }
        for token in state.administratorTokens
        where matches(token.subject) && !view.standing(of: token, at: now).hasEnded {
            found.insert("the admin tokens of \(QuotedText.quoted(token.subject))")
        }
        for client in state.oauthClients.values where isAdmin(client.scopes) && matches(client.id) {
            found.insert("the admin tokens of the client \(QuotedText.quoted(client.name))")
        }
        for issuer in state.issuers.values where issuer.rules.contains(where: { isAdmin($0.scopes) }) {
            // The subjects of an issuer's users are not known, only their prefix.
            let prefix: String = "\(issuer.name):"
            let mayMatchUsers = matches(prefix) || limits.subjects.contains { $0.utf8.starts(with: prefix.utf8) }
            guard mayMatchUsers else { continue }
            found.insert("administrators who sign in at the issuer \(issuer.name)")
        }
        return found.sorted().prefix(countMax).map { "Holders of this role can revoke \($0)." }
    }
}
