internal import TrustStore

/// The verification rules for the `iat` of external issuers, whose clocks may run ahead of the cluster's.
///
/// A token whose `iat` is further ahead than an allowance is not accepted yet, and a revocation "until now" extends
/// that far into the future. No token that was accepted before a revocation is therefore accepted after it.
enum IssuerTimes {
    /// Whether an external token is dated further ahead than a revocation would reach.
    ///
    /// An `iat` far beyond `exp`, such as one in milliseconds, is not a real time, and does not count as dated ahead. Every
    /// revocation matches such a token until it expires.
    static func isDatedAhead(_ token: VerifiedToken, in view: TokenView, at now: Int64) -> Bool {
        guard token.method == .issuer, let issuedAt = token.issuedAt, issuedAt > now else { return false }
        let exceedsAllowance = issuedAt - IssuerClock.allowanceSeconds(in: view.state) > now
        guard exceedsAllowance else { return false }
        let isRealTime = issuedAt - TokenRules.issuedAheadSecondsMax <= (token.expiresAt ?? .max)
        return isRealTime
    }

    /// Whether a revocation of all tokens "until now" matches a token because its issuer's clock may be ahead.
    ///
    /// This revocation cannot simply have a later cutoff, because that would also stop the cluster from issuing tokens.
    static func isWithinAllowance(_ token: VerifiedToken, of record: BroadRevocationRecord, in view: TokenView) -> Bool
    {
        // The name is set if an external issuer signed the token or its oldest parent.
        guard token.issuerRevocationName != nil, let before = record.target.before else { return false }
        let isUntilNow = before >= record.createdAt - TokenClock.stampToleranceSeconds
        guard isUntilNow, let issuedAt = [token.issuedAt, token.lineage.issuedAt].compactMap(\.self).min() else {
            return false
        }
        return issuedAt <= record.createdAt + IssuerClock.allowanceSeconds(in: view.state)
    }
}
