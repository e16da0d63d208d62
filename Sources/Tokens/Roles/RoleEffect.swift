internal import HashTreeCollections
package import TrustStore

/// Counts the stored credentials that a change of a role blocks, or that its removal ends.
///
/// A removal also counts those that exceed the role already, because widening the role would have brought them back.
package struct RoleEffect: Sendable, Equatable {
    package let tokenCount: Int
    package let enrollmentTokenCount: Int
    /// The certificates that stay trusted, but can no longer be renewed.
    package let renewalCount: Int
    package let clientCount: Int

    /// - Parameters:
    ///   - changed: the role after the change, or nil if it is removed.
    ///   - before: the view in which a credential must not have ended to be counted.
    ///   - tokens: the stored tokens of the role.
    package init(
        ofRole id: String, becoming changed: RoleRecord?, from before: TokenView,
        tokens: some Sequence<NamedTokenRecord>,
        at now: Int64
    ) {
        // A removal affects every credential. A change affects those that fit the current role but not the new one.
        func isAffected(_ fits: (RoleRecord) -> Bool) -> Bool {
            guard let changed else { return true }
            guard let current: RoleRecord = before.state.roles[id] else { return false }
            return fits(current) && !fits(changed)
        }
        tokenCount = tokens.count { record in
            guard let token: VerifiedToken = StoredTokenRules.token(of: record, in: before, at: now) else {
                return false
            }
            return isAffected { $0.allows(token) } && !before.standing(of: token, at: now).hasEnded
        }
        enrollmentTokenCount = before.state.addTokens.values.count { token in
            guard token.roleID == id, !before.standing(of: token, at: now).hasEnded else { return false }
            return isAffected { $0.allows(token) }
        }
        clientCount = before.state.oauthClients.values.count { client in
            client.roleID == id && isAffected { $0.covers(client) }
        }
        renewalCount = before.state.certificates.values.count { record in
            guard record.roleID == id, record.isRenewedThroughRole, !before.isRevoked(record, at: now) else {
                return false
            }
            return isAffected { CertificateRenewalRules.lifetime(of: record, through: $0) != nil }
        }
    }
}
