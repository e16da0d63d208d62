import Bodies
import Cluster
import Crypto
import HTTPTypes
import HashTreeCollections
import JOSE
import SignIn
import TrustStore

/// Manages trusted external issuers and their rules.
enum IssuerEndpoints {
    private static let path = "/1.0/issuers"

    static let all: [Endpoint] = [
        .get(
            path,
            EndpointDocument(
                id: "listIssuers", tag: .issuers, access: .read, availability: .onVerifierSocket,
                result: .array(IssuerFields.schema), summary: "List trusted external issuers",
                query: EndpointDocument.Parameter.pageOfShortList)
        ) {
            (exchange) throws(Problem) in
            let issuers: [IssuerRecord] = exchange.state.issuers.values.sorted { $0.name < $1.name }
            return .sync(.array(try Page.ofShort(issuers, exchange.query, id: \.name).map(json)))
        },
        .get(
            path + "/{name}",
            EndpointDocument(
                id: "getIssuer", tag: .issuers, access: .read, result: IssuerFields.schema,
                summary: "Get an issuer")
        ) { (exchange) throws(Problem) in
            let issuer = try named(exchange)
            return Answer.sync(json(issuer)).with(.eTag, VersionCondition.tag(issuer.version))
        },
        .post(path, creation, reading: NewIssuerFields.self) { (exchange, body) async throws(Problem) in
            let name = body.name.lowercased()
            let settings = try IssuerSettingsBody(body.settings, audiences: body.audiences.map(exchange.state.stored))
            guard settings.allAudiences()?.isEmpty == false else {
                throw body.problem(
                    \.audiences,
                    "must list the audiences (aud) to accept, so that tokens issued for other services are rejected")
            }
            guard !body.issuer.contains("{tenantid}") else {
                throw body.problem(\.issuer, "must have your tenant's ID in place of {tenantid}")
            }
            if let conflict = ReservedIssuerNames.conflict(of: name) {
                throw .field("name", "is reserved because \(conflict); choose another name")
            }

            let new = try await IssuerUpdate(exchange: exchange).creation(of: name, issuer: body.issuer, with: settings)
            _ = try await exchange.propose(new)
            return .created(storedIssuer(name, exchange), location: "\(path)/\(name)")
        },
        .patch(path + "/{name}", change, reading: IssuerChangeFields.self) { (exchange, body) async throws in
            let settings = try IssuerSettingsBody(body.settings, audiences: body.audiences.map(exchange.state.stored))
            let rules = try IssuerRule.all(in: body)
            let issuer = try named(exchange)
            let condition = try VersionCondition(exchange, version: issuer.version)
            var change = try await IssuerUpdate(exchange: exchange).change(of: issuer, to: settings)
            change.rules = try rules?.map { try $0.checked(for: issuer, in: exchange.state) }
            _ = try await exchange.propose(condition.applied(to: change))
            return .sync(storedIssuer(issuer.name, exchange))
        },
        .delete(
            path + "/{name}",
            EndpointDocument(
                id: "deleteIssuer", tag: .issuers, access: .admin, canBeRehearsed: true, result: .empty,
                summary: "Remove an issuer. Its tokens, and tokens derived from them, are rejected from then on",
                statuses: [200, 412])
        ) {
            (exchange) async throws(Problem) in
            let issuer = try named(exchange)
            let condition = try VersionCondition(exchange, version: issuer.version)
            _ = try await exchange.propose(condition.applied(to: RemoveIssuer(name: issuer.name)))
            return .sync(.object([:]))
        },
        .post(path + "/{name}/rules", addition, reading: NewIssuerRuleFields.self) {
            (exchange, body) async throws(Problem) in
            let requested = try IssuerRule(body).asNew
            let issuer = try named(exchange)
            let new = try requested.checked(for: issuer, in: exchange.state)
            let condition = try VersionCondition(exchange, version: issuer.version)
            let rule = try await exchange.propose(condition.applied(to: AddIssuerRule(new, to: issuer.name))).result.id
            return Answer.created(
                Body<CreatedIssuerRuleFields> {
                    $0.name = rule
                    $0.version = new.version
                }.json,
                location: "\(path)/\(issuer.name)/rules/\(rule)")
        },
        .postPlain(path + "/{name}/test", IssuerRuleTest.document, reading: IssuerTestRequestFields.self) {
            (exchange, body) throws in
            .sync(try IssuerRuleTest(body).result(for: try named(exchange), in: exchange.view.tokens).json)
        },
        .delete(path + "/{name}/rules/{rule}", ruleRemoval) { (exchange) async throws(Problem) in
            let issuer = try named(exchange)
            let rule = exchange.parameter("rule").lowercased()
            let condition = try VersionCondition(exchange, version: issuer.version)
            if !exchange.query.isGiven("force", as: "true") { try checkNobodyGains(removing: rule, of: issuer) }
            _ = try await exchange.propose(condition.applied(to: RemoveIssuerRule(rule, of: issuer.name)))
            return .sync(.object([:]))
        },
        .get(
            "/1.0/providers",
            EndpointDocument(
                id: "listSignInProviders", tag: .issuers, access: .open, result: .array(SignInProviderFields.schema),
                summary: "List identity providers for sign-in (issuers that have a client ID)",
                query: EndpointDocument.Parameter.pageOfShortList)
        ) { (exchange) throws(Problem) in
            let providers: [JSON] = SignInProviderList(exchange: exchange).signInProviders.map(\.json)
            return .sync(.array(try Page.ofShort(providers, exchange.query) { $0["name"]?.stringValue ?? "" }))
        },
    ]

    private static let creation = EndpointDocument(
        id: "createIssuer", tag: .issuers, access: .admin, canBeRehearsed: true, result: IssuerFields.schema,
        summary:
            "Trust an external issuer. Its tokens have no scopes until a rule grants some. The member that handles the request fetches the issuer's keys first",
        statuses: [201, 400, 409],
        exceptions: [.effect: "It takes no access away."])

    private static let change = EndpointDocument(
        id: "updateIssuer", tag: .issuers, access: .admin, canBeRehearsed: true, result: IssuerFields.schema,
        summary: "Update an issuer. Its name and its iss cannot be changed", statuses: [200, 412])

    private static let addition = EndpointDocument(
        id: "createIssuerRule", tag: .issuers, access: .admin, result: CreatedIssuerRuleFields.schema,
        summary:
            "Add a rule that grants scopes to an issuer's tokens. A token gets the scopes of every rule that it matches",
        statuses: [201, 404, 409, 412], exceptions: [.effect: "It takes no access away."])

    private static let ruleRemoval = EndpointDocument(
        id: "deleteIssuerRule", tag: .issuers, access: .admin, result: .empty,
        summary: "Remove a rule of an issuer. Fails with 409 if the removal could give a token more access",
        query: [
            EndpointDocument.Parameter(
                name: "force", schema: .values(["true", "false"]),
                summary: "true removes the rule even if a token could gain access.")
        ],
        statuses: [200, 409, 412])

    private static func checkNobodyGains(removing rule: String, of issuer: IssuerRecord) throws(Problem) {
        let widening = IssuerRuleRemoval.wideningRules(removing: rule, from: issuer.rules)
        guard !widening.isEmpty else { return }
        throw .conflict(
            "the rule \(rule) was not removed, because it sets the projects of tokens that also match a later rule: \(widening.joined(separator: ", ")). "
                + "Those tokens would gain access. Remove the later rules first, or accept this with --force (force=true in the API)"
        )
    }

    private static func named(_ exchange: Exchange) throws(Problem) -> IssuerRecord {
        let name = exchange.parameter("name").lowercased()
        guard let issuer = exchange.state.issuers[name] else { throw .notFound("there is no issuer \"\(name)\"") }
        return issuer
    }

    /// The issuer as this member stores it after applying the change.
    private static func storedIssuer(_ name: String, _ exchange: Exchange) -> JSON {
        exchange.member.view.state.issuers[name].map(json) ?? .object([:])
    }

    static func json(_ issuer: IssuerRecord) -> JSON {
        Body<IssuerFields> {
            $0.name = issuer.name
            $0.issuer = issuer.issuer
            $0.audiences = issuer.audiences
            $0.clientID = issuer.clientID
            $0.ca = issuer.authoritiesText
            $0.source = issuer.source.rawValue
            $0.keysURL = issuer.keysURL
            $0.discoveryURL = issuer.discoveryURL
            $0.loginScopes = issuer.loginScopes
            $0.refreshSeconds = issuer.source == .file ? nil : issuer.refreshSeconds
            $0.keys = issuer.keys.map { key in
                Body {
                    $0.id = key.keyID
                    $0.algorithm = key.algorithm?.rawValue
                }
            }
            $0.staticKeys = StaticIssuerKeys.json(of: issuer).objectValue
            $0.skippedKeys = issuer.skippedKeys.map { key in
                Body {
                    $0.reason = key.reason
                    $0.otherUse = key.isForOtherUse
                }
            }
            $0.audienceClaim = issuer.audienceClaim
            $0.subjectClaim = issuer.subjectClaim
            $0.rules = issuer.rules.map(describe)
            $0.fetchedAt = issuer.fetchedAt
            $0.fault = issuer.fetch.fault
            $0.faultSince = issuer.fetch.faultSince
            $0.createdAt = issuer.createdAt
            $0.createdBy = issuer.createdBy
        }.json
    }

    private static func describe(_ rule: IssuerRule) -> Body<IssuerRuleFields> {
        Body {
            $0.name = rule.name
            $0.match = rule.match.reduce(into: JSONObject()) { $0[$1.claim] = .strings($1.patterns) }
            $0.scopes = rule.scopes
            $0.projects = rule.projects
            $0.version = rule.version
            $0.audiences = rule.audiences ?? []
        }
    }
}

extension IssuerRecord {
    /// The CA certificates in PEM format.
    var authoritiesText: String? { authorities.map { $0.map { PEM.encode(label: "CERTIFICATE", $0) }.joined() } }
}
