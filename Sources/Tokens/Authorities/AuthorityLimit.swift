internal import Crypto
internal import Notation
internal import TrustStore

/// Says which clients of a CA are rejected or unchecked, although its other clients are accepted. The cluster cannot
/// know whether such clients exist, so a limit is not a problem.
package struct AuthorityLimit: Sendable, Equatable {
    /// A clause that follows the name of the CA.
    package let detail: String
    /// Whole sentences.
    let advice: String
    /// True if it is news only for a CA whose clients were accepted before.
    var concernsOnlyChanges: Bool = false
}

extension TokenView {
    /// Empty if the CA's clients are all rejected.
    func limits(ofIssuer issuer: AuthorityIdentity, at now: Int64) -> [AuthorityLimit] {
        let chains: [AuthorityChain] = workingChains(ofIssuer: issuer, at: now)
        guard !chains.isEmpty else { return [] }
        let intermediates: AuthorityLimit? = limit(forIntermediatesOf: issuer, at: now)
        let scope: AuthorityLimit? = limit(forScopeOf: issuer, on: chains, at: now)
        return [intermediates, scope, limit(forPoliciesOn: chains)].compactMap(\.self)
            + limits(forRenewalsOf: issuer, at: now)
    }

    /// Shortly before these clients are rejected, a problem replaces the limit.
    private func limits(forRenewalsOf issuer: AuthorityIdentity, at now: Int64) -> [AuthorityLimit] {
        let words = AuthorityWords(in: self, at: now)
        return dependentClients(ofIssuer: issuer, at: now).compactMap { clients in
            if AuthorityReview.isSoon(clients.acceptedUntil, for: clients.certificate, at: now) { return nil }
            return AuthorityLimit(
                detail:
                    "clients that were issued under \(words.certificate(clients.certificate.fingerprint)) name its \(clients.reference.rawValue), and are accepted only until \(RFC3339.text(clients.acceptedUntil))",
                advice: "Keep that certificate until you have replaced theirs.")
        }
    }

    /// The policy constraints of a trust anchor do not apply.
    private func limit(forPoliciesOn chains: [AuthorityChain]) -> AuthorityLimit? {
        let isConstrained: Bool = chains.allSatisfy {
            $0.certificates.dropLast().contains(where: \.hasPolicyConstraints)
        }
        guard isConstrained else { return nil }
        return AuthorityLimit(
            detail: "its chain has policy constraints, so clients that violate them are rejected",
            advice: "Check a client with `credence trust explain FILE`.")
    }

    private func limit(forIntermediatesOf issuer: AuthorityIdentity, at now: Int64) -> AuthorityLimit? {
        guard rejectsIntermediates(on: chains(forIntermediatesOf: issuer, at: now), at: now) else { return nil }
        return AuthorityLimit(
            detail:
                "clients of intermediate CAs are rejected unless you add their CA with its own CRL",
            advice: "", concernsOnlyChanges: true)
    }

    private func limit(forScopeOf issuer: AuthorityIdentity, on chains: [AuthorityChain], at now: Int64)
        -> AuthorityLimit?
    {
        let lists: [RevocationListContents] = authority(issuer).crls.filter { now < $0.nextUpdateAt }
        let isForAuthoritiesOnly: Bool = lists.allSatisfy(\.isForAuthoritiesOnly)
        guard !lists.isEmpty, lists.allSatisfy({ $0.isForAuthoritiesOnly || !$0.points.isEmpty }) else { return nil }
        let scope: String = AuthorityWords.scope(of: lists)
        let clients: String =
            isForAuthoritiesOnly ? "clients that it issued itself" : "clients with another distribution point"
        let link = AuthoritySet.Link(unlistedBy: issuer, points: [""])
        let isRejected: Bool = chains.allSatisfy {
            listObstacle(on: [link] + $0.path.links, admittedBy: $0.path.authority, at: now) != nil
        }
        let outcome: String = isRejected ? "rejected, unless they have a trust store entry" : "not checked"
        return AuthorityLimit(
            detail: "its CRL covers only \(scope), so \(clients) are \(outcome)",
            advice: "If it has such clients, import their CRL too.")
    }

}
