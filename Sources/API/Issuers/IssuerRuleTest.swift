import Bodies
import JOSE
import Tokens
import TrustStore

/// Compares a sample token with an issuer's rules. The signature and the times are not checked, and nothing is stored.
struct IssuerRuleTest {
    /// Not a valid rule name, so it differs from every stored rule.
    private static let draftName: String = "(new)"

    static let document = EndpointDocument(
        id: "testIssuerRules", tag: .issuers, access: .admin, result: IssuerTestResultFields.schema,
        summary: "Test an issuer's rules against a sample token. The token's signature and expiry are not checked",
        statuses: [200, 400, 404])

    private let claims: JWTClaims
    /// A rule from the request that is tested as if it had been added. Nil tests only the stored rules.
    private let draft: IssuerRule?

    init(_ body: Body<IssuerTestRequestFields>) throws(Problem) {
        let token: [UInt8] = Array(body.token.utf8)
        do {
            // The closure turns off the parsing of scopes, because an issuer's token gets its scopes from rules.
            claims = try JWTClaims(parsing: try JWSCompact(parsing: token.span).payload) { _ in false }
        } catch {
            throw body.problem(\.token, "must be a JWT: \(error)")
        }
        draft = try body.rule.map { (rule) throws(Problem) in try IssuerRule(rule) }
    }

    func result(for stored: IssuerRecord, in view: TokenView) throws -> Body<IssuerTestResultFields> {
        var issuer: IssuerRecord = stored
        if let draft {
            try AddIssuerRule(draft.asNew, to: issuer.name).check()
            var rule: IssuerRule = try draft.asNew.checked(for: issuer, in: view.state)
            rule.name = Self.draftName
            issuer.rules.append(rule)
        }
        let grant: IssuerGrant? = issuer.grant(for: claims.object, requiringOwners: view.state.supports(.namedAccess))
        return Body {
            $0.issuerMatches = claims.issuer?.hasSameBytes(as: issuer.issuer) ?? false
            $0.audienceMatches = view.accepts(audiences: issuer.audiences(of: claims), from: issuer)
            $0.subject = issuer.subject(of: claims).map { "\(issuer.name):\($0)" }
            $0.rules = issuer.rules.map(result)
            $0.scopes = grant?.scopes ?? []
            $0.projects = grant?.projects ?? []
        }
    }

    private func result(of rule: IssuerRule) -> Body<IssuerRuleResultFields> {
        Body {
            $0.name = rule.name
            $0.version = rule.version
            $0.matches = rule.matches(claims.object)
            $0.conditions = rule.match.map { match in
                Body {
                    $0.claim = match.claim
                    $0.patterns = match.patterns
                    $0.values = match.values(in: claims.object, version: rule.version)
                    $0.matches = match.matches(claims.object, version: rule.version)
                }
            }
        }
    }
}
