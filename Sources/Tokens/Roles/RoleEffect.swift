internal import HashTreeCollections
package import TrustStore

/// Counts the stored credentials that stop working when a role is changed or removed.
package struct RoleEffect: Sendable, Equatable {
    package let tokenCount: Int
    package let enrollmentTokenCount: Int
    /// The certificates that stay trusted, but can no longer be renewed.
    package let renewalCount: Int

    /// - Parameters:
    ///   - changed: the role after the change, or nil if it is removed.
    ///   - before: the view in which a credential must still work to be counted.
    ///   - tokens: the stored tokens of the role.
    package init(
        ofRole id: String, becoming changed: RoleRecord?, from before: TokenView,
        tokens: some Sequence<NamedTokenRecord>,
        at now: Int64
    ) {
        tokenCount = tokens.count { !Self.allows(changed, $0) && StatusList.isGood($0, in: before, at: now) }
        enrollmentTokenCount = before.state.addTokens.values.count { token in
            token.roleID == id && !token.isExpired(at: now) && Self.allows(before.state.roles[id], token)
                && !Self.allows(changed, token)
        }
        renewalCount = before.state.certificates.values.count { record in
            record.roleID == id && record.isRenewedThroughRole && !before.isRevoked(record)
                && CertificateRenewalRules.lifetime(of: record, in: before.state) != nil
                && CertificateRenewalRules.lifetime(of: record, through: changed) == nil
        }
    }

    private static func allows(_ role: RoleRecord?, _ token: NamedTokenRecord) -> Bool {
        (try? role?.checkToken(
            subject: token.subject, scopes: token.scopes, audiences: token.audiences ?? [],
            seconds: token.expiresAt - token.issuedAt)) != nil
    }

    private static func allows(_ role: RoleRecord?, _ token: AddTokenRecord) -> Bool {
        (try? role?.checkCertificate(name: token.name, isRestricted: token.isRestricted, projects: token.projects))
            != nil
    }
}
