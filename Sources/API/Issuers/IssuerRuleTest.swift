import JOSE
import TrustStore

/// Compares a sample token with an issuer's rules. The signature and the times are not checked, and nothing is stored.
struct IssuerRuleTest {
    /// Not a valid rule name, so it differs from every stored rule.
    private static let draftName: String = "(new)"

    static let document: EndpointDocument = EndpointDocument(
        id: "testIssuerRules", tag: .issuers, result: schema,
        summary: "Test an issuer's rules against a sample token. The token's signature and expiry are not checked",
        body: [
            .required("token", .string, "Sample token. It may be expired."),
            .optional("rule", .object, "A rule to test as if it were added, in the form for adding a rule."),
        ], statuses: [200, 400, 404])

    private let claims: JWTClaims
    private let draft: IssuerRule?

    init(_ reader: inout JSONObjectReader) throws(JSONFieldError) {
        let token: [UInt8] = Array(try reader.string("token", max: JWSCompact.bytesMax).utf8)
        do {
            claims = try JWTClaims(parsing: try JWSCompact(parsing: token.span).payload) { _ in false }
        } catch {
            throw reader.error("token", "must be a JWT: \(error)")
        }
        guard var body: JSONObjectReader = try reader.optionalObject("rule") else {
            draft = nil
            return
        }
        draft = try IssuerRuleBody(&body).rule
        try body.finish()
    }

    private static let schema: Schema = .component(
        "IssuerTestResult", "How an issuer's rules treat a sample token.",
        [
            .required("issuer_matches", .boolean), .required("audience_matches", .boolean),
            .required("subject", .nullable(.string)),
            .required("rules", .array(ruleSchema)),
            .required("scopes", .strings), .required("projects", .strings),
        ])

    func result(for stored: IssuerRecord, in state: TrustState) throws(Problem) -> JSON {
        var issuer: IssuerRecord = stored
        if var rule: IssuerRule = draft?.asNew(in: state) {
            do throws(CommandRefusal) { try AddIssuerRule(rule, to: issuer.name).check() } catch {
                throw Problem(error)
            }
            rule.name = Self.draftName
            issuer.rules.append(rule)
        }
        let grant: IssuerGrant? = issuer.grant(for: claims.object)
        return [
            "issuer_matches": .bool(claims.issuer?.hasSameBytes(as: issuer.issuer) ?? false),
            "audience_matches": .bool(issuer.accepts(audiences: issuer.audiences(of: claims))),
            "subject": issuer.subject(of: claims).map { .string("\(issuer.name):\($0)") } ?? .null,
            "rules": .array(issuer.rules.map(result)),
            "scopes": .strings(grant?.scopes ?? []), "projects": .strings(grant?.projects ?? []),
        ]
    }

    private static let conditionSchema: Schema = .component(
        "IssuerConditionResult", "Whether a sample token meets one condition of a rule.",
        [
            .required("claim", .string), .required("patterns", .strings), .required("values", .strings),
            .required("matches", .boolean),
        ])

    private static let ruleSchema: Schema = .component(
        "IssuerRuleResult", "Whether a sample token matches a rule.",
        [
            .required("name", .string), .required("version", .integer), .required("matches", .boolean),
            .required("conditions", .array(conditionSchema)),
        ])

    private func result(of rule: IssuerRule) -> JSON {
        let conditions: [JSON] = rule.match.map { match in
            [
                "claim": .string(match.claim), "patterns": .strings(match.patterns),
                "values": .strings(match.values(in: claims.object, version: rule.version)),
                "matches": .bool(match.matches(claims.object, version: rule.version)),
            ]
        }
        return [
            "name": .string(rule.name), "version": .integer(rule.version),
            "matches": .bool(rule.matches(claims.object)), "conditions": .array(conditions),
        ]
    }
}
