import Cluster
import HashTreeCollections
import JOSE
import Tokens
import TrustStore

/// Removes a trusted CA. A CA can restrict clients, so its removal must not give any client more access.
struct AuthorityRemover {
    let exchange: Exchange

    /// The trust store entries that the CA's CRL lists are revoked individually. This limits their number.
    static let carriedRevocationsMax = 10_000

    /// Checks the removal against the newest committed state.
    ///
    /// - Parameter isForced: Removes the CA even if clients gain access. Revoked entries still stay revoked.
    func remove(_ authority: AuthorityRecord, isForced: Bool) async throws -> Answer {
        let condition = try VersionCondition(exchange, version: authority.version)
        let newest = exchange.newestView
        let now = exchange.member.time.roughSeconds
        let removal = try await exchange.offLoop { newest.tokens.removal(ofAuthority: authority.fingerprint, at: now) }
        if !isForced { try requireNobodyGains(by: removal, of: authority, in: newest.tokens) }
        guard removal.revokedEntries.count <= Self.carriedRevocationsMax else {
            throw Problem.conflict(
                "cannot remove this CA: its CRL lists \(removal.revokedEntries.count) certificates that have their own trust store entries, and one removal can revoke at most "
                    + "\(Self.carriedRevocationsMax); remove those entries first (`credence trust remove`)")
        }
        try await exchange.propose(inOrder: removal.commands(removing: authority).map(condition.applied))
        return .sync(.object([:]))
    }

    /// A revocation applies to all certificates of a CA, so it is never the advice for a CA that has several.
    private func requireNobodyGains(by removal: AuthorityRemoval, of authority: AuthorityRecord, in view: TokenView)
        throws(Problem)
    {
        let state: TrustState = view.state
        func describeFirst(_ fingerprints: [String]) -> String? {
            guard let first = fingerprints.first, let record = state.authorities[first] else { return nil }
            return "\(record.name) (\(first.prefix(12)))"
                + (fingerprints.count > 1 ? " (and \(fingerprints.count - 1) more)" : "")
        }
        let forceAdvice = "or force the removal with force=true (`credence authority remove --force`)"
        if let cause: String = removal.liftedRejection {
            throw .conflict(
                "this CA's clients are rejected, because \(cause). After the removal, the CA's other certificate would accept them. "
                    + "To keep them out, remove the other certificate first. To let them in, follow the advice of `credence doctor`, \(forceAdvice)"
            )
        }
        if let successor = describeFirst(removal.successors) {
            guard removal.heir == nil else {
                throw .conflict(
                    "if this certificate is removed, the CA's clients get more rights through its other certificate, \(successor). "
                        + "First give both the same restrictions (PATCH, `credence authority edit`), \(forceAdvice)")
            }
            throw .conflict(
                "if this CA is removed, its clients may be trusted through the CA \(successor) instead, with more rights or without this CRL. To reject all of its clients, first revoke this CA's "
                    + "certificate (POST /1.0/revocations, `credence revoke`). Otherwise, restrict the other CA (PATCH, `credence authority edit`), \(forceAdvice)"
            )
        }
        if let freed = describeFirst(removal.freed) {
            throw .conflict(
                "this CA's restrictions and revocations also apply to the CA \(freed), and removing it would lift them. First remove that CA certificate "
                    + "(`credence authority remove`), \(forceAdvice)")
        }
        if let first = removal.overdueEntries.first {
            throw .conflict(
                "this CA's CRL is past its nextUpdate, and removing the CA would make \(removal.overdueEntries.count) trusted certificates valid again (the first is \(first.prefix(12))). "
                    + "First import a newer CRL (`credence authority import-crl`), or remove those entries (`credence trust remove`), \(forceAdvice)"
            )
        }
    }
}
