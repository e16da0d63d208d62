import Bodies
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
                id: "listClients", tag: .clients, access: .read, role: .clients,
                result: .array(OAuthClientFields.schema),
                summary: "List OAuth clients that authenticate with a secret",
                query: EndpointDocument.Parameter.page + [.order]
                    + CredentialFilter.Parameter.ofClients.map(\.document),
                statuses: [200, 400, 409])
        ) {
            (exchange) async throws(Problem) in
            let page = try Page(exchange.query)
            let state = exchange.state
            let visible: VisibleRoles = RoleAccess(exchange: exchange).visibleRoles(.clients, unless: .read)
            let previous = try page.previous { id in
                state.oauthClient(withSubject: id).flatMap { visible.includes($0.roleID) ? $0 : nil }
            }
            let newestFirst = try Page.isNewestFirst(exchange.query)
            let filter = try CredentialFilter(
                exchange.query, supporting: CredentialFilter.Parameter.ofClients, state: state,
                now: exchange.member.time.roughSeconds)
            return try await exchange.list {
                let clients = state.clientsByCreation(after: previous, newestFirst: newestFirst).lazy.filter {
                    visible.includes($0.roleID) && filter.admits($0)
                }
                return .array(
                    clients.prefix(page.limit).map { json($0, in: state, at: exchange.member.time.roughSeconds) })
            }
        },
        .get(
            path + "/{id}",
            EndpointDocument(
                id: "getClient", tag: .clients, access: .read, role: .clients, result: OAuthClientFields.schema,
                summary: "Get an OAuth client")
        ) { (exchange) throws(Problem) in
            let client = try named(exchange)
            return Answer.sync(json(client, in: exchange.state, at: exchange.member.time.roughSeconds)).with(
                .eTag, VersionCondition.tag(client.version))
        },
        .post(path, creation, reading: NewOAuthClientFields.self) { (exchange, body) async throws in
            let requestID = try exchange.requestID
            var client = NewOAuthClient(name: body.name, scopes: body.scopes)
            // The admin scope and roles exist only in the cluster, so they imply it as the audience.
            let implied: [String] = body.scopes.contains(where: RoleScope.isNeverDelegated) ? [Audiences.cluster] : []
            client.audiences = try stored(audiences: body.limits.audiences?.unlessEmpty ?? implied, in: exchange.state)
            client.exchangeFrom = body.limits.exchangeFrom?.unlessEmpty
            client.claims = body.format.clientClaims?.unlessEmpty
            client.tokenType = body.format.clientTokenType?.unlessDefault
            let access = RoleAccess(exchange: exchange)
            // A role's subjects limit the ID, so its clients need a chosen one.
            client.chosenID = body.clientID ?? (access.isAdministrator ? nil : body.name)
            let acting: Exchange = try await access.acting(.clients, making: [client])
            if let id: String = client.chosenID { try await checkIsNoOtherSubject(id, exchange) }
            let grant: ClientGrant = try await exchange.member.createClient(
                client, into: exchange.destination, by: acting.actor, requestID: requestID)
            return Answer.created(describe(grant).json, location: "\(path)/\(PercentEncoding.encode(grant.id))")
        },
        .patch(path + "/{id}", change, reading: OAuthClientChangeFields.self) {
            (exchange, body) async throws(Problem) in
            let client = try named(exchange)
            let condition = try VersionCondition(exchange, version: client.version)
            var change = ChangeOAuthClient(id: client.id, name: body.name, scopes: body.scopes)
            if let requested: [String] = body.limits.audiences {
                change.audiences = try stored(audiences: requested, in: exchange.state)
            }
            change.exchangeFrom = body.limits.exchangeFrom
            change.claims = body.format.clientClaims
            change.tokenType = body.format.clientTokenType
            if change != ChangeOAuthClient(id: client.id) {
                _ = try await RoleAccess(exchange: exchange).acting(.clients, making: [change]).propose(
                    condition.applied(to: change))
            }
            let state = exchange.member.view.state
            let changed: JSON? = state.oauthClients[client.id].map {
                json($0, in: state, at: exchange.member.time.roughSeconds)
            }
            return Answer.sync(changed ?? .object([:]))
        },
        .post(path + "/{id}/secret", rotation, reading: ClientSecretRotationFields.self) {
            (exchange, body) async throws in
            let client = try named(exchange)
            let condition = try VersionCondition(exchange, version: client.version)
            let requestID: RequestID? = try exchange.requestID
            let now: Int64 = exchange.member.time.roughSeconds
            let acting = try await RoleAccess(exchange: exchange).acting(
                .clients, making: [ChangeOAuthClient(id: client.id)])
            var result: Body<OAuthClientSecretFields> = describe(
                try await exchange.member.rotateSecret(
                    ofClient: client.id, overlapSeconds: body.overlapSeconds,
                    expectedVersion: condition.expected, by: acting.actor,
                    requestID: requestID))
            result.rotation.previousSecrets = exchange.member.view.state.oauthClients[client.id].map {
                previousSecrets(of: $0, at: now)
            }
            return Answer.sync(result.json)
        },
        .delete(
            path + "/{id}",
            EndpointDocument(
                id: "deleteClient", tag: .clients, access: .admin, role: .clients, canBeRehearsed: true, result: .empty,
                summary: "Delete an OAuth client. The tokens issued to it are rejected from then on",
                statuses: [200, 412])
        ) {
            (exchange) async throws(Problem) in
            let client = try named(exchange)
            let condition = try VersionCondition(exchange, version: client.version)
            let removal = RemoveOAuthClient(id: client.id)
            _ = try await RoleAccess(exchange: exchange).acting(.clients, making: [removal]).propose(
                condition.applied(to: removal))
            return .sync(.object([:]))
        },
    ]

    private static let creation = EndpointDocument(
        id: "createClient", tag: .clients, access: .admin, role: .clients, canBeRehearsed: true,
        result: OAuthClientSecretFields.schema,
        summary:
            "Create an OAuth client that authenticates with an ID and a secret. The secret is returned only in this response and is not stored",
        statuses: [201, 409],
        exceptions: [.effect: "It takes no access away."])

    private static let change = EndpointDocument(
        id: "updateClient", tag: .clients, access: .admin, role: .clients, canBeRehearsed: true,
        result: OAuthClientFields.schema,
        summary:
            "Update an OAuth client. Existing tokens with a scope, a claim or an audience that the client no longer has are rejected",
        statuses: [200, 412])

    private static let rotation = EndpointDocument(
        id: "rotateClientSecret", tag: .clients, access: .admin, role: .clients, result: OAuthClientSecretFields.schema,
        summary: "Rotate an OAuth client's secret", statuses: [200, 412], effect: .added(defaultWait: .everywhere))

    private static func stored(audiences: [String], in state: TrustState) throws(Problem) -> [String] {
        guard !audiences.isEmpty else {
            throw .field(
                "audiences",
                "is required; name the services that the client calls or protects, or \(Audiences.cluster) for Credence's own API"
            )
        }
        return state.stored(audiences: audiences)
    }

    /// A service could not tell the client's tokens from those of an existing subject with the same name.
    private static func checkIsNoOtherSubject(_ id: String, _ exchange: Exchange) async throws(Problem) {
        let view: TokenView = exchange.rehearsal == nil ? try await exchange.latestView() : exchange.newestView.tokens
        guard view.state.oauthClient(withSubject: id) == nil else { return }
        let now: Int64 = exchange.member.time.roughSeconds
        let isInUse: Bool = try await exchange.offLoop {
            view.state.tokens(ofSubject: id).contains { !view.standing(of: $0, at: now).hasEnded }
                || !view.state.fingerprints(named: id).isEmpty
        }
        guard !isInUse else {
            throw .conflict(
                "this client ID is the subject of a stored token, or the name of a certificate; choose another ID")
        }
    }

    private static func named(_ exchange: Exchange) throws(Problem) -> OAuthClientRecord {
        let id: String = exchange.parameter("id")
        guard let client = exchange.state.oauthClients[id] ?? exchange.state.oauthClient(withSubject: id),
            RoleAccess(exchange: exchange).visibleRoles(.clients, unless: .read).includes(client.roleID)
        else {
            throw .notFound("there is no client with this name or ID; see `credence client list`")
        }
        return client
    }

    private static func describe(_ grant: ClientGrant) -> Body<OAuthClientSecretFields> {
        Body {
            $0.clientID = grant.id
            $0.clientSecret = grant.secret
        }
    }

    /// The replaced secrets that are still valid.
    private static func previousSecrets(of client: OAuthClientRecord, at now: Int64) -> [Body<PreviousSecretFields>] {
        client.formerSecrets.filter { now < $0.goodUntil }.map { secret in
            Body {
                $0.expiresAt = secret.goodUntil
                $0.lastUsedOn = secret.lastUsedOn?.description
            }
        }
    }

    private static func json(_ client: OAuthClientRecord, in state: TrustState, at now: Int64) -> JSON {
        Body<OAuthClientFields> {
            $0.clientID = client.subject
            $0.name = client.name
            $0.scopes = client.scopes
            $0.secretSince = client.secretSince
            $0.createdAt = client.createdAt
            $0.createdBy = client.createdBy
            $0.formerSecretUntil = client.formerSecrets.map(\.goodUntil).max()
            $0.previousSecrets = previousSecrets(of: client, at: now).unlessEmpty
            $0.use = Body(ofClient: UseTracking(state)?.lastUse(of: client))
            $0.audiences = client.audiences ?? []
            $0.exchangeFrom = client.exchangeFrom ?? []
            $0.format.claims = client.claims?.object
            $0.format.tokenType = client.tokenType?.rawValue
            $0.role = client.roleID.flatMap { state.roles[$0]?.name }
            $0.createdByName = state.name(ofActor: client.createdBy)
            if !state.isWithinItsRole(client) { $0.blockedBy = RejectionReason.roleChanged.rawValue }
        }.json
    }
}

extension Body<ClientTokenFormatFields> {
    fileprivate var clientClaims: ClientClaims? { self.claims.map(ClientClaims.init) }
    fileprivate var clientTokenType: ClientTokenType? { self.tokenType.flatMap(ClientTokenType.init) }
}
