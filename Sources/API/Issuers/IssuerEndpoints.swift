import Cluster
import Crypto
import HTTPTypes
import HashTreeCollections
import Intake
import JOSE
import Notation
import TrustStore

/// Manages trusted external issuers and their rules.
enum IssuerEndpoints {
    private static let path = "/1.0/issuers"

    static let all: [Endpoint] = [
        .get(
            path,
            EndpointDocument(
                id: "listIssuers", tag: .issuers, result: .array(schema), summary: "List trusted external issuers")
        ) {
            (exchange) throws(Problem) in
            .sync(.array(exchange.state.issuers.values.sorted { $0.name < $1.name }.map(json)))
        },
        .get(
            path + "/{name}",
            EndpointDocument(
                id: "getIssuer", tag: .issuers, result: schema,
                summary: "Get an issuer")
        ) { (exchange) throws(Problem) in
            let issuer = try named(exchange)
            return Answer.sync(json(issuer)).with(.eTag, VersionCondition.tag(issuer.version))
        },
        .post(path, creation, reading: NewIssuerBody.init) { (exchange, body) async throws(Problem) in
            if let conflict = ReservedIssuerNames.conflict(of: body.name) {
                throw .field("name", "is reserved because \(conflict); choose another name")
            }
            let settings = body.settings
            let keysURL = settings.keysURL.flatMap { $0.isEmpty ? nil : $0 }
            let authorities = settings.authorities.flatMap { $0.isEmpty ? nil : $0 }
            let discoveryURL = settings.discoveryURL.flatMap { $0.isEmpty ? nil : $0 }
            let fetch = IssuerKeysFetch(
                issuer: body.issuer, keysURL: keysURL, authorities: authorities, discoveryURL: discoveryURL)
            let published =
                if let keys = settings.keys { keys } else { try await IssuerUpdate(exchange: exchange).keys(by: fetch) }
            let list = published.storable(atFeatureLevel: exchange.state.featureLevel)
            var new = NewIssuer(
                name: body.name, issuer: body.issuer, audiences: settings.allAudiences() ?? [],
                clientID: settings.clientID.flatMap { $0.isEmpty ? nil : $0 }, authorities: authorities,
                source: settings.keys != nil ? .file : keysURL != nil ? .url : .discovery, keysURL: keysURL,
                refreshSeconds: settings.refreshSeconds.flatMap { $0 == 0 ? nil : $0 }, keys: list.keys)
            new.skippedKeys = list.skipped
            new.audienceClaim = settings.audienceClaim.flatMap { $0.isEmpty ? nil : $0 }
            new.subjectClaim = settings.subjectClaim.flatMap { $0.isEmpty ? nil : $0 }
            new.discoveryURL = discoveryURL
            new.loginScopes = settings.loginScopes.flatMap { $0.isEmpty ? nil : $0 }
            _ = try await exchange.propose(new)
            return .created(now(exchange, body.name), location: "\(path)/\(body.name)")
        },
        .patch(path + "/{name}", change, reading: IssuerChangeBody.init) { (exchange, body) async throws(Problem) in
            let issuer = try named(exchange)
            let condition = try VersionCondition(exchange, version: issuer.version)
            var change = try await IssuerUpdate(exchange: exchange).change(of: issuer, to: body.settings)
            change.rules = body.rules
            _ = try await exchange.propose(condition.applied(to: change))
            return .sync(now(exchange, issuer.name))
        },
        .delete(
            path + "/{name}",
            EndpointDocument(
                id: "deleteIssuer", tag: .issuers, result: .empty,
                summary: "Remove an issuer. Its tokens, and tokens derived from them, are rejected from then on",
                statuses: [200, 412])
        ) {
            (exchange) async throws(Problem) in
            let issuer = try named(exchange)
            let condition = try VersionCondition(exchange, version: issuer.version)
            _ = try await exchange.propose(condition.applied(to: RemoveIssuer(name: issuer.name)))
            return .sync(.object([:]))
        },
        .post(path + "/{name}/rules", addition, reading: IssuerRuleBody.init) {
            (exchange, body) async throws(Problem) in
            let issuer = try named(exchange)
            let new = body.rule.asNew(in: exchange.state)
            let rule = try await exchange.propose(AddIssuerRule(new, to: issuer.name)).result.id
            return .created(
                ["name": .string(rule), "version": .integer(new.version)],
                location: "\(path)/\(issuer.name)/rules/\(rule)")
        },
        .postPlain(path + "/{name}/test", IssuerRuleTest.document, reading: IssuerRuleTest.init) {
            (exchange, test) throws(Problem) in
            .sync(try test.result(for: try named(exchange), in: exchange.state))
        },
        .delete(path + "/{name}/rules/{rule}", ruleRemoval) { (exchange) async throws(Problem) in
            let (issuer, rule) = (try named(exchange), exchange.parameter("rule").lowercased())
            if !exchange.query.isGiven("force", as: "true") { try checkNobodyGains(removing: rule, of: issuer) }
            _ = try await exchange.propose(RemoveIssuerRule(rule, of: issuer.name))
            return .sync(.object([:]))
        },
        .get(
            "/1.0/providers",
            EndpointDocument(
                id: "listSignInProviders", tag: .issuers, result: .array(SignInProvider.schema),
                summary: "List identity providers for sign-in (issuers that have a client ID)")
        ) { (exchange) throws(Problem) in
            .sync(.array(SignInProviderList(exchange: exchange).signInProviders.map(\.json)))
        },
    ]

    private static let creation = EndpointDocument(
        id: "createIssuer", tag: .issuers, result: schema,
        summary:
            "Trust an external issuer. Its tokens have no scopes until a rule grants some. The member that handles the request fetches the issuer's keys first",
        body: [
            .required(
                "name", .string, "Name of the issuer. The subjects of its tokens are prefixed with it: NAME:SUB."),
            .required("issuer", .string, "Issuer URL, exactly as it appears in the iss claim."),
            .optional(
                "audiences", .strings,
                "Accepted audiences (aud). A token must have at least one. Required unless client_id is set."),
        ] + IssuerSettingsBody.fields, statuses: [201, 400, 409])

    private static let change = EndpointDocument(
        id: "updateIssuer", tag: .issuers, result: schema,
        summary: "Update an issuer. Its name and its iss cannot be changed",
        body: [
            .optional("audiences", .strings, "Accepted audiences (aud). A token must have at least one."),
            .optional(
                "rules", .objects,
                "Replaces all rules in one step. Each rule has a unique name, match and scopes, and optionally projects and version."
            ),
        ] + IssuerSettingsBody.fields, statuses: [200, 412])

    private static let createdRuleSchema: Schema = .component(
        "CreatedIssuerRule", "A rule that was added to an issuer.",
        [
            .required("name", .string), .required("version", .integer),
        ])

    private static let addition = EndpointDocument(
        id: "createIssuerRule", tag: .issuers, result: createdRuleSchema,
        summary:
            "Add a rule that grants scopes to an issuer's tokens. A token gets the scopes of every rule that it matches",
        body: [
            .optional("name", .string, "Name of the rule, used to remove it. Default: a number."),
            .required(
                "match", .object,
                "Required value of each claim: a string, or an array of alternatives. * matches any characters except /, and ** matches any characters. Write a nested claim as outer/inner. The claims scope and scp are compared word by word."
            ),
            .required("scopes", .strings, "Scopes granted to matching tokens."),
            .optional("projects", .strings, "Projects to which matching tokens are restricted."),
        ],
        statuses: [201, 404, 409])

    private static let ruleRemoval = EndpointDocument(
        id: "deleteIssuerRule", tag: .issuers, result: .empty,
        summary: "Remove a rule of an issuer. Fails with 409 if the removal could give a token more access",
        query: [
            EndpointDocument.Parameter(
                name: "force", schema: .values(["true", "false"]),
                summary: "true removes the rule even if a token could gain access.")
        ],
        statuses: [200, 409])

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
    private static func now(_ exchange: Exchange, _ name: String) -> JSON {
        exchange.member.view.state.issuers[name].map(json) ?? .object([:])
    }

    private static let keySchema: Schema = .component(
        "IssuerKey", "A public key of an external issuer.",
        [
            .required("id", .nullable(.string)), .required("algorithm", .nullable(.string)),
        ])

    private static let skippedKeySchema: Schema = .component(
        "SkippedIssuerKey", "A published key that Credence does not use.",
        [
            .required("reason", .string), .required("other_use", .boolean),
        ])

    private static let schema: Schema = .component(
        "Issuer", "A trusted external issuer.",
        [
            .required("name", .string), .required("issuer", .string), .required("audiences", .strings),
            .required("client_id", .nullable(.string)), .required("ca", .nullable(.string)),
            .required("source", .values(["discovery", "url", "file"]), "Where the keys come from."),
            .required("keys_url", .nullable(.string)), .required("discovery_url", .nullable(.string)),
            .required("login_scopes", .nullable(.strings)), .required("refresh_seconds", .nullable(.integer)),
            .required("keys", .array(keySchema)),
            .required("static_keys", .nullable(.anyObject), "The keys as a JWKS, if an administrator supplied them."),
            .required("skipped_keys", .array(skippedKeySchema)),
            .required("audience_claim", .nullable(.string)), .required("subject_claim", .nullable(.string)),
            .required("rules", .array(ruleSchema)),
            .required("fetched_at", .nullable(.time)),
            .required("fault", .nullable(.string), "Why the last fetch of the keys failed."),
            .required("fault_since", .nullable(.time)), .required("created_at", .time),
            .required("created_by", .string),
        ])

    static func json(_ issuer: IssuerRecord) -> JSON {
        func text(_ text: String?) -> JSON { text.map(JSON.string) ?? .null }
        func time(_ seconds: Int64?) -> JSON { text(seconds.map(RFC3339.text)) }
        var object: JSONObject = [
            "name": .string(issuer.name), "issuer": .string(issuer.issuer), "audiences": .strings(issuer.audiences),
            "client_id": text(issuer.clientID),
            "ca": text(issuer.authoritiesText), "source": .string(issuer.source.rawValue),
            "keys_url": text(issuer.keysURL),
        ]
        object["discovery_url"] = text(issuer.discoveryURL)
        object["login_scopes"] = issuer.loginScopes.map { .strings($0) } ?? .null
        object["refresh_seconds"] = issuer.source == .file ? .null : .integer(issuer.refreshSeconds)
        object["keys"] = .array(
            issuer.keys.map { key in .object(["id": text(key.keyID), "algorithm": text(key.algorithm?.rawValue)]) })
        object["static_keys"] = StaticIssuerKeys.json(of: issuer)
        object["skipped_keys"] = .array(
            issuer.skippedKeys.map { ["reason": .string($0.reason), "other_use": .bool($0.isForOtherUse)] })
        object["audience_claim"] = text(issuer.audienceClaim)
        object["subject_claim"] = text(issuer.subjectClaim)
        object["rules"] = .array(issuer.rules.map(json))
        object["fetched_at"] = time(issuer.fetchedAt)
        object["fault"] = text(issuer.fetch.fault)
        object["fault_since"] = time(issuer.fetch.faultSince)
        object["created_at"] = time(issuer.createdAt)
        object["created_by"] = .string(issuer.createdBy)
        return .object(object)
    }

    private static let ruleSchema: Schema = .component(
        "IssuerRule", "A rule that grants scopes to an issuer's tokens.",
        [
            .required("name", .string),
            .required("match", .map(.strings), "The patterns for each claim."),
            .required("scopes", .strings), .required("projects", .strings), .required("version", .integer),
        ])

    private static func json(_ rule: IssuerRule) -> JSON {
        let match = rule.match.reduce(into: JSONObject()) { $0[$1.claim] = .strings($1.patterns) }
        return [
            "name": .string(rule.name), "match": .object(match), "scopes": .strings(rule.scopes),
            "projects": .strings(rule.projects), "version": .integer(rule.version),
        ]
    }
}

extension IssuerRecord {
    /// The CA certificates in PEM format.
    var authoritiesText: String? { authorities.map { $0.map { PEM.encode(label: "CERTIFICATE", $0) }.joined() } }
}

/// Prepares the changes to an external issuer, including the fetch of its keys.
private struct IssuerUpdate {
    let exchange: Exchange

    /// Fetches the keys on this member while the caller waits, so that a wrong URL is reported immediately.
    func keys(by fetch: IssuerKeysFetch) async throws(Problem) -> IssuerKeyList {
        let time = exchange.member.time
        do throws(IssuerFetchError) {
            return try await fetch.run(at: { time.roughSeconds })
        } catch {
            throw .badRequest("nothing was changed: \(error)")
        }
    }

    func change(of issuer: IssuerRecord, to body: IssuerSettingsBody) async throws(Problem) -> ChangeIssuer {
        var change = ChangeIssuer(
            name: issuer.name, audiences: body.allAudiences(beside: issuer), clientID: body.clientID,
            authorities: body.authorities, refreshSeconds: body.refreshSeconds)
        change.discoveryURL = body.discoveryURL
        change.loginScopes = body.loginScopes
        change.audienceClaim = body.audienceClaim
        change.subjectClaim = body.subjectClaim
        guard change.audiences != [] else {
            throw .field("audiences", "must not become empty; list the audiences to accept, or remove the issuer")
        }
        var published = body.keys
        if published != nil {
            change.source = .file
        } else if body.keysURL != nil || (body.authorities != nil || body.discoveryURL != nil) && issuer.source != .file
        {
            let keysURL = (body.keysURL ?? issuer.keysURL).flatMap { $0.isEmpty ? nil : $0 }
            let authorities = (body.authorities ?? issuer.authorities).flatMap { $0.isEmpty ? nil : $0 }
            change.source = keysURL == nil ? .discovery : .url
            change.keysURL = keysURL
            let discoveryURL = (body.discoveryURL ?? issuer.discoveryURL).flatMap { $0.isEmpty ? nil : $0 }
            published = try await keys(
                by: IssuerKeysFetch(
                    issuer: issuer.issuer, keysURL: keysURL, authorities: authorities, discoveryURL: discoveryURL))
        }
        let list = published?.storable(atFeatureLevel: exchange.state.featureLevel)
        change.keys = list?.keys
        change.skippedKeys = list?.skipped ?? []
        return change
    }
}
