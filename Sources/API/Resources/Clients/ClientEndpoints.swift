import Cluster
import HTTP
import HTTPTypes
import HashTreeCollections
import JOSE
import Notation
import Tokens
import TrustStore

/// Manages OAuth clients. They authenticate with an ID and a secret, and only under `/oauth2`.
enum ClientEndpoints {
    private static let path = "/1.0/clients"

    static let all: [Endpoint] = [
        .getWaiting(
            path,
            EndpointDocument(
                id: "listClients", tag: .clients, result: .array(schema),
                summary: "List OAuth clients that authenticate with a secret",
                query: EndpointDocument.Parameter.page + [.order]
                    + CredentialFilter.Parameter.ofClients.map(\.document),
                statuses: [200, 400, 409])
        ) {
            (exchange) async throws(Problem) in
            let page = try Page(exchange.query)
            let state = exchange.state
            let previous = try page.previous { state.oauthClients[$0] }
            let newestFirst = try Page.isNewestFirst(exchange.query)
            let filter = try CredentialFilter(
                exchange.query, supporting: CredentialFilter.Parameter.ofClients, state: state,
                now: exchange.member.time.roughSeconds)
            return try await exchange.list {
                let clients = state.clientsByCreation(after: previous, newestFirst: newestFirst).lazy.filter {
                    filter.admits($0)
                }
                return .array(clients.prefix(page.limit).map { json($0, in: state) })
            }
        },
        .get(
            path + "/{id}",
            EndpointDocument(
                id: "getClient", tag: .clients, result: schema,
                summary: "Get an OAuth client")
        ) { (exchange) throws(Problem) in
            let client = try named(exchange)
            return Answer.sync(json(client, in: exchange.state)).with(.eTag, VersionCondition.tag(client.version))
        },
        .post(path, creation, reading: NewClientBody.init) { (exchange, body) async throws(Problem) in
            let requestID = try exchange.requestID
            let grant: ClientGrant
            do throws(ProposeError) {
                grant = try await exchange.member.createClient(
                    name: body.name, scopes: body.scopes, by: exchange.actor, requestID: requestID)
            } catch {
                throw Problem(error)
            }
            return .created(json(grant), location: "\(path)/\(grant.id)")
        },
        .patch(path + "/{id}", change, reading: ClientChangeBody.init) { (exchange, body) async throws(Problem) in
            let client = try named(exchange)
            let condition = try VersionCondition(exchange, version: client.version)
            if body.name != nil || body.scopes != nil {
                _ = try await exchange.propose(
                    condition.applied(to: ChangeOAuthClient(id: client.id, name: body.name, scopes: body.scopes)))
            }
            let state = exchange.member.view.state
            return .sync(state.oauthClients[client.id].map { json($0, in: state) } ?? .object([:]))
        },
        .post(path + "/{id}/secret", rotation, reading: SecretRotationBody.init) {
            (exchange, body) async throws(Problem) in
            let client = try named(exchange)
            let requestID = try exchange.requestID
            do throws(ProposeError) {
                return .sync(
                    json(
                        try await exchange.member.rotateSecret(
                            ofClient: client.id, overlapSeconds: body.overlapSeconds, by: exchange.actor,
                            requestID: requestID)))
            } catch {
                throw Problem(error)
            }
        },
        .delete(
            path + "/{id}",
            EndpointDocument(
                id: "deleteClient", tag: .clients, result: .empty,
                summary: "Delete an OAuth client. The tokens issued to it are rejected from then on",
                statuses: [200, 412])
        ) {
            (exchange) async throws(Problem) in
            let client = try named(exchange)
            let condition = try VersionCondition(exchange, version: client.version)
            _ = try await exchange.propose(condition.applied(to: RemoveOAuthClient(id: client.id)))
            return .sync(.object([:]))
        },
    ]

    private static let scopes = EndpointDocument.Field.required(
        "scopes", .strings,
        "Scopes that the client's tokens may have. read allows introspection, and admin allows administration.")

    private static let creation = EndpointDocument(
        id: "createClient", tag: .clients, result: secretSchema,
        summary:
            "Create an OAuth client that authenticates with an ID and a secret. The secret is returned only in this response and is not stored",
        body: [.required("name", .string, "Display name."), scopes], statuses: [201, 409])

    private static let change = EndpointDocument(
        id: "updateClient", tag: .clients, result: schema,
        summary: "Update an OAuth client. Existing tokens with scopes that the client no longer has are rejected",
        body: [
            .optional("name", .string, "Display name."),
            .optional("scopes", .strings, "Scopes that the client's tokens may have."),
        ], statuses: [200, 412])

    private static let rotation = EndpointDocument(
        id: "rotateClientSecret", tag: .clients, result: secretSchema,
        summary: "Rotate an OAuth client's secret",
        body: [
            .optional("overlap_seconds", .integer, "Seconds for which the previous secret remains valid. Default: 0.")
        ])

    private static func named(_ exchange: Exchange) throws(Problem) -> OAuthClientRecord {
        guard let client = exchange.state.oauthClients[exchange.parameter("id")] else {
            throw .notFound("there is no client with this id")
        }
        return client
    }

    private static let secretSchema: Schema = .component(
        "OAuthClientSecret", "The credentials of an OAuth client. The secret is returned only once.",
        [
            .required("client_id", .string), .required("client_secret", .string),
        ])

    private static func json(_ grant: ClientGrant) -> JSON {
        ["client_id": .string(grant.id), "client_secret": .string(grant.secret)]
    }

    private static let schema: Schema = .component(
        "OAuthClient", "An OAuth client that authenticates with a secret.",
        [
            .required("client_id", .string), .required("name", .string), .required("scopes", .strings),
            .required("secret_since", .time),
            .required("created_at", .time), .required("created_by", .string),
            .optional("former_secret_until", .time, "The time until which the previous secret is valid."),
        ] + LastUseFields.clientProperties)

    private static func json(_ client: OAuthClientRecord, in state: TrustState) -> JSON {
        var json: JSONObject = [
            "client_id": .string(client.id), "name": .string(client.name), "scopes": .strings(client.scopes),
            "secret_since": .string(RFC3339.text(client.secretSince)),
            "created_at": .string(RFC3339.text(client.createdAt)),
            "created_by": .string(client.createdBy),
        ]
        json["former_secret_until"] = client.formerSecret.map { .string(RFC3339.text($0.goodUntil)) }
        LastUseFields.add(ofClient: UseTracking(state)?.lastUse(of: client), to: &json)
        return .object(json)
    }
}

private struct NewClientBody {
    let name: String
    let scopes: [String]

    init(_ reader: inout JSONObjectReader) throws(JSONFieldError) {
        name = try reader.string("name", min: 1, max: StateLimits.textBytesMax)
        scopes = try reader.strings("scopes", max: StateLimits.scopesMax, each: StateLimits.scopeBytesMax)
        try ClientScopes.check(scopes, reader)
    }
}

/// Absent fields are left unchanged.
private struct ClientChangeBody {
    let name: String?
    let scopes: [String]?

    init(_ reader: inout JSONObjectReader) throws(JSONFieldError) {
        name = try reader.optionalString("name", min: 1, max: StateLimits.textBytesMax)
        scopes = try reader.optionalStrings("scopes", max: StateLimits.scopesMax)
        try ClientScopes.check(scopes ?? [], reader)
    }
}

private enum ClientScopes {
    /// Applies the same rules as token issuance. Otherwise the client could never get a token.
    static func check(_ scopes: [String], _ reader: JSONObjectReader) throws(JSONFieldError) {
        guard scopes.allSatisfy({ ScopeToken.isValid($0) && $0.utf8.count <= StateLimits.scopeBytesMax }),
            Set(scopes).count == scopes.count
        else {
            throw reader.error(
                "scopes",
                "must contain unique scope names of 1 to \(StateLimits.scopeBytesMax) printable ASCII characters, without spaces, quotes or backslashes"
            )
        }
    }
}

private struct SecretRotationBody {
    let overlapSeconds: Int64

    init(_ reader: inout JSONObjectReader) throws(JSONFieldError) {
        overlapSeconds = try reader.optionalInteger("overlap_seconds", in: 0...StateLimits.secondsMax) ?? 0
    }
}
