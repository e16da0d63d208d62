internal import HashTreeCollections
internal import TrustStore

extension TokenView {
    /// The last second in which a token without a trace can have been issued. Nil if no such token can still be valid.
    package func untracedTokensIssuedUntil(at now: Int64) -> Int64? {
        state.untracedUntil.flatMap { mayHaveValidTokens(issuedUntil: $0, at: now) ? $0 : nil }
    }

    func mayHaveValidTokens(issuedUntil until: Int64, at now: Int64) -> Bool {
        // The value -1 is earlier than any time, and stands for no revocation of all tokens.
        let allRevokedUntil: Int64 = state.broadRevocations[RevocationTarget.nameOfEverything]?.target.before ?? -1
        guard allRevokedUntil < until else { return false }
        let longestLifetime: Int64 = state.signingKeys.values.map(\.tokenSecondsMax)
            .reduce(state.settings.tokenSecondsMax, max)
        return now < until + longestLifetime
    }
}
