import Cluster
import HashTreeCollections
import JOSE
import Tokens
import TrustStore

/// Removes a trusted CA. A CA can restrict clients, so its removal must not give any client more access.
struct AuthorityRemover {
    let exchange: Exchange

    /// The trust store entries that the CA's CRL lists are revoked individually before the CRL is deleted. This limits their number.
    static let carriedRevocationsMax = 10_000

    /// Checks the removal against the newest committed state.
    ///
    /// - Parameter isForced: Removes the CA even if clients gain access. Revoked entries still stay revoked.
    func removeAuthority(isForced: Bool) async throws -> Answer {
        _ = try await exchange.member.readBarrier(timeout: exchange.conditions.timeout)
        let authority = try AuthorityLookup(exchange: exchange).authorityOfPath()
        let condition = try VersionCondition(exchange, version: authority.version)
        let newest = exchange.newestView
        let now = exchange.member.time.roughSeconds
        let removal = try await exchange.offLoop { newest.tokens.removal(ofAuthority: authority.fingerprint, at: now) }
        if !isForced { try requireNobodyGains(by: removal, of: authority, in: newest.state) }
        guard removal.revokedEntries.count <= Self.carriedRevocationsMax else {
            throw Problem.conflict(
                "cannot remove this CA: its CRL lists \(removal.revokedEntries.count) certificates that have their own trust store entries, and one removal can revoke at most "
                    + "\(Self.carriedRevocationsMax); remove those entries first (credence trust remove)")
        }
        try await exchange.propose(inOrder: removal.commands(removing: authority).map(condition.applied))
        return .sync(.object([:]))
    }

    private func requireNobodyGains(by removal: AuthorityRemoval, of authority: AuthorityRecord, in state: TrustState)
        throws(Problem)
    {
        func describeFirst(_ fingerprints: [String]) -> String? {
            guard let first = fingerprints.first, let record = state.authorities[first] else { return nil }
            return "\(record.name) (\(first.prefix(12)))"
                + (fingerprints.count > 1 ? " (and \(fingerprints.count - 1) more)" : "")
        }
        let forceAdvice = "or force the removal with force=true (credence authority remove --force)"
        if let successor = describeFirst(removal.successors) {
            throw .conflict(
                "if this CA is removed, its clients may be trusted through the CA \(successor) instead, with more rights or without this CRL. First revoke this CA's "
                    + "certificate (POST /1.0/revocations, credence revoke), or restrict the other CA (PATCH, credence authority edit), \(forceAdvice)"
            )
        }
        if let freed = describeFirst(removal.freed) {
            throw .conflict(
                "this CA's restrictions and revocations also apply to the CA \(freed), and removing it would lift them. First remove or revoke that CA "
                    + "(credence authority remove, credence revoke), \(forceAdvice)")
        }
        if let first = removal.overdueEntries.first {
            throw .conflict(
                "this CA's CRL is past its nextUpdate, and removing the CA would make \(removal.overdueEntries.count) trusted certificates valid again (the first is \(first.prefix(12))). "
                    + "First import a newer CRL (credence authority import-crl), or remove those entries (credence trust remove), \(forceAdvice)"
            )
        }
    }
}
