extension FreshnessRule {
    /// Returns the milliseconds for which a caller may rely on an acceptance, counted from when it sent its request.
    ///
    /// The period ends when the view would become stale without another confirmation. The caller therefore has the
    /// same bound as the member, and no two clocks are compared.
    package func validMilliseconds(_ freshness: Freshness) -> Int64 {
        guard freshness.isFresh, let age: Int64 = freshness.ageMilliseconds else { return 0 }
        return ageMaxMilliseconds - age
    }

    /// Returns the same period, but ends it no later than the credential's expiry.
    ///
    /// - Parameters:
    ///   - expiresAt: The Unix second in which the credential is no longer valid, or nil if it does not expire.
    ///   - nowMilliseconds: The cluster's time, or nil if it is unknown.
    package func validMilliseconds(_ freshness: Freshness, expiresAt: Int64?, nowMilliseconds: Int64?) -> Int64 {
        guard let nowMilliseconds else { return 0 }
        let period: Int64 = validMilliseconds(freshness)
        // The signer chooses the expiry, so it is multiplied only after it is known to be near.
        guard let expiresAt, expiresAt <= (nowMilliseconds + period) / 1_000 else { return period }
        let hasExpired = expiresAt <= nowMilliseconds / 1_000
        return hasExpired ? 0 : expiresAt * 1_000 - nowMilliseconds
    }
}
