import Bodies
import Cluster
import HTTPTypes
import HashTreeCollections
import JOSE
import Tokens
import TrustStore

/// Edits and rotates API keys. The routes of stored tokens do everything else.
enum APIKeyEndpoints {
    static let all: [Endpoint] = [
        .post("/1.0/tokens/{id}/rotate", rotation, reading: APIKeyRotationFields.self, rotate),
        .patch("/1.0/tokens/{id}", editing, reading: APIKeyChangeFields.self, edit),
    ]

    private static let rotation = EndpointDocument(
        id: "rotateAPIKey", tag: .tokens, access: .admin, role: .tokens, result: IssuedTokenFields.schema,
        summary: "Give an API key a new secret. Its ID and everything else stay the same",
        statuses: [200, 400, 404, 409, 412], effect: .inHandler)

    private static let editing = EndpointDocument(
        id: "updateAPIKey", tag: .tokens, access: .admin, role: .tokens, result: EditedAPIKeyFields.schema,
        summary: "Change an API key without changing its secret. Omitted fields keep their values",
        statuses: [200, 400, 404, 409, 412], effect: .inHandler,
        acceptsNull: ["expires_at", "end_overlap", "reason", "wait"], clearedByDeliberateNull: ["metadata"])

    /// The part of `POST /1.0/tokens` that creates a key.
    ///
    /// - Parameter exchange: acts through the role that allows the request, if the caller is not an administrator.
    static func create(
        _ body: Body<NewTokenFields>, _ exchange: Exchange
    ) async throws -> Body<IssuedTokenFields> {
        guard body.expiresIn == nil || body.expiresAt == nil else {
            throw body.problem(\.expiresIn, "cannot be combined with expires_at")
        }
        let secret = try APIKeySecret(prefix: body.prefix)
        let requestID: RequestID? = try exchange.requestID
        let creation: APIKeyCreation = try await exchange.member.createAPIKey(
            MintRequest(body), secret: secret, metadata: body.metadata, expiresAt: body.expiresAt, by: exchange.actor,
            requestID: requestID)
        switch creation {
        case .repeated(let id):
            throw alreadyCreated(id)
        case .created(let record):
            var result: Body<IssuedTokenFields> = issued(secret, id: record.id, expiresAt: record.expiresAt)
            // Unlike a JWT, a key is unknown to a member that lacks the entry.
            result.rotation.effect = await exchange.effect(wait: body.wait, default: .everywhere)
            return result
        }
    }

    /// Names the key of the first request, so that the caller can get a secret for it by rotating it.
    private static func alreadyCreated(_ id: String) -> Problem {
        var problem = Problem(
            CommandRefusal(
                .requestReused,
                "an earlier attempt of this request generated a secret, which cannot be shown again; rotate the key \(id) to get a new one"
            ))
        problem.metadata = ["id": .string(id)]
        problem.fields[.location] = "/1.0/tokens/\(id)"
        return problem
    }

    static func describe(_ key: StoredAPIKey, of record: NamedTokenRecord, at now: Int64) -> Body<StoredAPIKeyFields> {
        Body<StoredAPIKeyFields> {
            $0.apiKey = true
            $0.prefix = key.prefix
            $0.lastFour = key.lastFour
            $0.metadata = key.metadata.flatMap { try? JSON(trusting: $0) }?.objectValue
            $0.previousExpiresAt = record.previousSecrets(at: now).map(\.expiresAt).max()
            $0.previousSecrets = previousSecrets(of: record, at: now).unlessEmpty
            $0.disabled = key.disabled != nil
        }
    }

    static func role(named name: String, in state: TrustState) throws(Problem) -> RoleRecord {
        guard let role: RoleRecord = state.role(named: name) else {
            throw .field("role", "names no role; see `credence role list`")
        }
        return role
    }

    private static func previousSecrets(of record: NamedTokenRecord, at now: Int64) -> [Body<PreviousSecretFields>] {
        record.previousSecrets(at: now).map { secret in
            Body {
                $0.lastFour = secret.lastFour
                $0.expiresAt = secret.expiresAt
                $0.lastUsedOn = secret.lastUsedOn?.description
            }
        }
    }

    private static func key(_ exchange: Exchange, in view: TokenView) throws(Problem) -> NamedTokenRecord {
        guard let record: NamedTokenRecord = view.state.namedTokens[exchange.parameter("id")], record.apiKey != nil,
            RoleAccess(exchange: exchange).visibleRoles(.tokens, unless: .read).includes(record.roleID)
        else { throw Problem(CommandRefusal(.apiKeyUnknown)) }
        return record
    }

    private static func edit(_ exchange: Exchange, _ body: Body<APIKeyChangeFields>) async throws -> Answer {
        let view: TokenView = try await exchange.latestView()
        let record: NamedTokenRecord = try key(exchange, in: view)
        let now: Int64 = exchange.member.time.roughSeconds
        let edit = try requestedEdit(body, of: record, in: view.state, at: now, by: exchange.caller)
        let change: any Change = try exchange.conditional(EditAPIKeys([edit], reason: body.reason), on: record)
        _ = try await RoleAccess(exchange: exchange).acting(.tokens, making: [change]).propose(change)
        let after: TokenView = exchange.member.view.tokens
        var result = Body<EditedAPIKeyFields>()
        let edited: NamedTokenRecord = after.state.namedTokens[record.id] ?? record
        var token: Body<TokenFields> = TokenEndpoints.describe(edited, in: after, at: now)
        // The fields are also CSV columns, so a new one must follow the released fields of the effect.
        let blockedBy: String? = token.blockedBy.take()
        result.token = token
        result.effect = await exchange.effect(wait: body.wait, default: .everywhere)
        result.token.blockedBy = blockedBy
        let needsNotice: Bool = exchange.caller.holds(.admin) && edit.isReversibleByRole(in: view.state)
        return Answer.sync(result.json).with(.eTag, edited.entityTag).noting(Notice.roleCanReverseEdit, if: needsNotice)
    }

    /// Checks the fields of the request, and converts them to an edit that changes at least one.
    private static func requestedEdit(
        _ body: Body<APIKeyChangeFields>, of record: NamedTokenRecord, in state: TrustState, at now: Int64,
        by caller: Caller
    ) throws -> APIKeyEdit {
        var edit = APIKeyEdit(of: record)
        edit.name = body.name
        edit.scopes = body.scopes
        edit.audiences = body.audience
        edit.isDisabled = body.disabled
        if body.endOverlap { edit.endsOverlap = true }
        edit.expiresAt = try requestedExpiry(body, at: now)
        if let name: String = body.role {
            try caller.require(.admin)
            // An empty name removes the key from its role.
            edit.roleID = if name.isEmpty { "" } else { try role(named: name, in: state).id }
        }
        // The edited key must pass the checks of a new key.
        var grant = MintRequest(subject: record.subject, scopes: edit.scopes ?? record.scopes)
        grant.name = edit.name
        grant.audiences = edit.audiences ?? record.audiences ?? []
        // Zero means that the setting for the longest lifetime does not apply. `grant` has no lifetime to check.
        try grant.checkForAPIKey(secondsMax: 0)
        let keepsMetadata: Bool =
            body[\.metadata] == nil || NullFields.ignored(in: body.json, of: editing).contains("metadata")
        if !keepsMetadata { edit.metadata = try APIKeyMetadata.encoded(body.metadata) ?? [] }
        guard edit != APIKeyEdit(of: record) else { throw Problem.badRequest("the request has no field to change") }
        return edit
    }

    /// Nil if the expiry stays as it is. An explicit null in `expires_at` means that the key never expires.
    private static func requestedExpiry(_ body: Body<APIKeyChangeFields>, at now: Int64) throws(Problem) -> Int64? {
        guard body.expiresIn == nil || body.expiresAt == nil else {
            throw body.problem(\.expiresIn, "cannot be combined with expires_at")
        }
        if let seconds = body.expiresIn { return now + seconds }
        if body[\.expiresAt] == .null { return StoredAPIKey.neverExpiresAt }
        return body.expiresAt
    }

    /// A leaked key is often disabled or suspended first, so such a key can be rotated.
    private static func requireRotatable(_ standing: CredentialStanding) throws(Problem) {
        var message: String?
        switch standing {
        case .works, .blocked(.keyDisabled), .blocked(.subjectSuspended):
            return
        case .expired, .revoked:
            break
        case .blocked(.expired):
            message =
                "this API key has expired, so a new secret would not work; extend it with `credence token edit`, or create a new key"
        case .blocked(let reason):
            message =
                "this API key is rejected with \(reason.rawValue), so a new secret would not work; `credence token explain` gives the cause"
        }
        var problem = Problem(CommandRefusal(.apiKeyEnded))
        if let message { problem.message = message }
        throw problem
    }

    private static func rotate(_ received: Exchange, _ body: Body<APIKeyRotationFields>) async throws -> Answer {
        // A key that another member has just revoked must not get a secret that never works.
        let view: TokenView = try await received.latestView()
        let record: NamedTokenRecord = try key(received, in: view)
        let now: Int64 = received.member.time.roughSeconds
        try requireRotatable(view.standing(of: record, at: now))
        let secret = try APIKeySecret(prefix: body.prefix ?? record.apiKey?.prefix)
        let change: any Change = try received.conditional(
            secret.rotation(of: record.id, overlapSeconds: body.overlapSeconds), on: record)
        let exchange: Exchange = try await RoleAccess(exchange: received).acting(.tokens, making: [change])
        let requestID: RequestID? = try exchange.requestID
        try await exchange.member.store(
            secret, of: record.id, with: change, by: exchange.actor, requestID: requestID)
        let rotated: NamedTokenRecord = exchange.member.view.state.namedTokens[record.id] ?? record
        var result: Body<IssuedTokenFields> = issued(secret, id: record.id, expiresAt: rotated.expiresAt)
        result.rotation.previousSecrets = previousSecrets(of: rotated, at: now)
        result.rotation.effect = await exchange.effect(wait: body.wait, default: .everywhere)
        return .sync(result.json)
    }

    private static func issued(_ secret: APIKeySecret, id: String, expiresAt: Int64) -> Body<IssuedTokenFields> {
        Body {
            $0.token = secret.text
            $0.id = id
            // An API key is not signed, so it has no signing key.
            $0.keyID = ""
            $0.expiresAt = expiresAt
        }
    }
}
