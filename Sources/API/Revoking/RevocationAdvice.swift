import Bodies
import Cluster
import HashTreeCollections
import JOSE
import Tokens
import TrustStore

/// Adds `still_works` and `warnings` to the response of `POST /1.0/revocations`, which takes its target literally.
enum RevocationAdvice {
    /// The report scans all stored credentials. Programs call this route often, so larger clusters get a warning instead.
    static let credentialsMax: Int = 10_000

    /// - Parameter token: the revoked token, if the request contained it.
    static func adding(
        to response: Body<RevocationResultFields>, after change: any Change, token: VerifiedToken?, _ exchange: Exchange
    ) async
        -> Body<RevocationResultFields>
    {
        var response = response
        let (view, now): (TokenView, Int64) = (exchange.member.view.tokens, exchange.member.time.roughSeconds)
        let roles: [RoleRecord]? = RevokeEndpoint.roles(of: exchange)
        var (entries, warnings): ([PlanEntry], [String]) = (
            [], roles == nil ? Self.warnings(after: change, in: view, at: now) : []
        )
        if let match = match(of: change, token: token), view.mayHaveDescendants(match) {
            guard view.state.namedTokens.count + view.state.certificates.count <= credentialsMax else {
                response.warnings =
                    warnings + [
                        "This cluster stores too many credentials to check here what still works. Use `credence revoke --dry-run`."
                    ]
                return response
            }
            let found: ([PlanEntry], [String])? = try? await exchange.offLoop {
                let plan = RevocationPlan(
                    of: AccessRevocation(of: match, extent: .own, roles: roles), in: view, at: now, isApplied: true)
                let spelling: [String] =
                    match.kind == .owner ? Resolver(in: view, at: now, roles: roles).warnings(forSubject: match.id) : []
                return (plan.stillWorks, plan.warnings + spelling)
            }
            // The revocation is committed, so a busy member must not turn the response into an error.
            entries = found?.0 ?? []
            warnings += found?.1 ?? ["The member was too busy to check what still works."]
        }
        response.remainder = PlanReport.remainder(entries)
        response.warnings = warnings
        return response
    }

    private static func match(of change: any Change, token: VerifiedToken?) -> Match? {
        if let revocation = change as? RevokeToken { return .known(.token, id: revocation.tokenID, token: token) }
        return switch (change as? Revoke)?.target {
        case .subject(let subject, _): .holder(subject)
        case .certificate(let fingerprint): .known(.certificate, id: fingerprint)
        case .key(let id): .known(.key, id: id)
        case .issuer(let name, _): .known(.issuer, id: name)
        case .everything, .session, nil: nil
        }
    }

    private static func warnings(after change: any Change, in view: TokenView, at now: Int64) -> [String] {
        if let id = (change as? RevokeToken)?.tokenID {
            return view.state.tokens(withNameOrID: id).filter {
                $0.id != id && StatusList.isGood($0, in: view, at: now)
            }.prefix(1).map {
                "A token that has this ID as its name was not revoked. To revoke it, run `\(PlanEntry.revokeCommand(.token, $0.id))`."
            }
        }
        switch (change as? Revoke)?.target {
        case .certificate(let fingerprint)
        where view.state.certificateEntry(everNamed: fingerprint) == nil
            && view.state.issuedCertificates[fingerprint] == nil:
            return [
                "No trust store entry has this fingerprint. That is normal if a trusted CA issued the certificate. Otherwise, revoke it by its name."
            ]
        case .everything where !view.state.importedKeys.isEmpty:
            return [
                "Forest and Lotus tokens have no issue time, so all tokens of the imported secrets stay rejected. Give each node a new secret, and import it."
            ]
        default: return []
        }
    }
}
