internal import Crypto
internal import HashTreeCollections
internal import TrustStore

/// Counts the stored credentials that a change ends or blocks. That includes those that do not work at the moment, but
/// could have worked again.
package struct CredentialLoss: Sendable, Equatable {
    package private(set) var apiKeyCount: Int = 0
    /// Stored JWTs. The cluster does not know how many others exist.
    package private(set) var tokenCount: Int = 0
    package let certificateCount: Int
    /// False if reversing the change makes the credentials work again.
    package let isPermanent: Bool

    package init(from before: TokenView, to after: TokenView, at now: Int64) {
        let old: TrustState = before.state
        let new: TrustState = after.state
        certificateCount = old.certificates.values.count { record in
            new.certificateEntry(everNamed: record.fingerprint).map(after.isRevoked) ?? true
                && !before.standing(of: record, at: now).hasEnded
        }
        // A role, client or issuer that is created again has another identity.
        isPermanent =
            old.revocationOfEverything(forAPIKey: false) != new.revocationOfEverything(forAPIKey: false)
            || old.revokedTokens.count < new.revokedTokens.count
            || old.roles.keys.contains { new.roles[$0] == nil } || old.issuers.keys.contains { new.issuers[$0] == nil }
            || old.oauthClients.keys.contains { new.oauthClients[$0] == nil }
            || old.signingKeys.values.contains { $0.state != .retired && new.signingKeys[$0.kid]?.state == .retired }
        for record in old.namedTokens.values where Self.isLost(record, from: before, to: after, at: now) {
            if record.apiKey == nil { tokenCount += 1 } else { apiKeyCount += 1 }
        }
    }

    private static func isLost(_ record: NamedTokenRecord, from before: TokenView, to after: TokenView, at now: Int64)
        -> Bool
    {
        let standing: CredentialStanding = after.standing(of: record, at: now)
        guard standing != .works, !before.standing(of: record, at: now).hasEnded else { return false }
        guard !standing.hasEnded, let token = StoredTokenRules.token(of: record, in: after, at: now) else {
            return true
        }
        let earlierFaults: [TokenFault] = before.faults(of: token, at: now)
        return after.faults(of: token, at: now).contains { !earlierFaults.contains($0) }
    }
}
