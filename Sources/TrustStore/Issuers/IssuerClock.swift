import HashTreeCollections

/// External issuers set `iat` by their own clocks, which may run ahead of the cluster's.
///
/// One allowance has two uses. A token whose `iat` is further ahead is not accepted yet, and a revocation "until now"
/// extends that far into the future. Together they ensure that no token that was accepted before a revocation is
/// accepted after it.
package enum IssuerClock {
    package static let allowanceSecondsMin: Int64 = 60
    /// This stays below the limit of a revocation's `before`, because the leader's time may be slightly ahead of the
    /// log's.
    package static let allowanceSecondsMax: Int64 = Revoke.aheadSecondsMax - 30

    package static func allowanceSeconds(in state: TrustState) -> Int64 {
        min(max(state.settings.nbfLeewaySeconds, allowanceSecondsMin), allowanceSecondsMax)
    }

    /// The number of seconds to add to the current time for a revocation that has no explicit cutoff.
    package static func extraSeconds(for target: Revoke.Target, in state: TrustState) -> Int64 {
        switch target {
        case .issuer: allowanceSeconds(in: state)
        case .subject(let subject, _): isExternal(subject, in: state) ? allowanceSeconds(in: state) : 0
        case .certificate, .key, .everything, .session: 0
        }
    }

    /// Whether the subject begins with the name of an external issuer.
    private static func isExternal(_ subject: String, in state: TrustState) -> Bool {
        guard let name = IssuerName.prefix(ofSubject: subject) else { return false }
        return state.issuers[name] != nil
    }
}
