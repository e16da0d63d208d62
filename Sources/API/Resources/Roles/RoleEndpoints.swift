import Bodies
import Cluster
import Crypto
import HTTPTypes
import HashTreeCollections
import JOSE
import Notation
import Raft
import Tokens
import TrustStore

/// Manages roles (docs/guides/roles.md).
enum RoleEndpoints {
    private static let path: String = "/1.0/roles"

    static let all: [Endpoint] = [
        .get(path, listing) { (exchange) throws(Problem) in
            let page = try Page(exchange.query)
            let roles: [RoleRecord] = visibleRoles(exchange).filter { $0.name > (page.after ?? "") }
                .sorted { $0.name < $1.name }
            return .sync(roles.prefix(page.limit).map(describe).json())
        },
        .get(path + "/{name}", reading) { (exchange) throws(Problem) in
            let role: RoleRecord = try named(exchange)
            return Answer.sync(describe(role).json).with(.eTag, VersionCondition.tag(role.version))
        },
        .post(path, creation, reading: NewRoleFields.self) { (exchange, body) async throws in
            var change: PutRole = Self.change(body.name, allow: body.allow, body.limits)
            change.newID = Hex.encode(SecureRandom.bytes(RoleRecord.idByteCount))
            let stored = try await put(change, exchange)
            return Answer.created(stored.json, location: "\(path)/\(change.name)").with(.eTag, stored.entityTag)
        },
        .patch(path + "/{name}", update, reading: RoleChangeFields.self) { (exchange, body) async throws in
            let role: RoleRecord = try named(exchange)
            var change: PutRole = Self.change(role.name, allow: body.allow, body.limits)
            change.expectedVersion = try exchange.expectedVersion(of: role.version)
            let stored = try await put(change, exchange)
            return Answer.sync(stored.json).with(.eTag, stored.entityTag)
        },
        .delete(path + "/{name}", deletion) { (exchange) async throws in try await remove(exchange) },
        .post(path + "/{name}/preview", previewing, reading: RolePreviewRequestFields.self) {
            (exchange, body) async throws in try await preview(body, exchange)
        },
    ]

    private static let unknownRole: Problem = .notFound("there is no role with this name")

    /// A caller with the read scope sees all roles. Any other caller sees only its own.
    private static func visibleRoles(_ exchange: Exchange) -> [RoleRecord] {
        RoleAccess(exchange: exchange).limitingRoles(.anyPermission) ?? Array(exchange.state.roles.values)
    }

    private static func named(_ exchange: Exchange) throws(Problem) -> RoleRecord {
        guard let role: RoleRecord = visibleRoles(exchange).first(where: { $0.name == exchange.parameter("name") })
        else {
            throw unknownRole
        }
        return role
    }

    /// A role after a change, as the response describes it.
    private struct StoredRole {
        let json: JSON
        let entityTag: String
    }

    /// Creates a role if the change has a `newID`, and otherwise updates one.
    private static func put(_ change: PutRole, _ exchange: Exchange) async throws -> StoredRole {
        try change.check()
        // An update reports its effect on existing credentials, which needs the view from before it.
        var before: TokenView?
        guard change.audiences?.contains(Audiences.cluster) != true else {
            throw Problem.field("audiences", "cannot have \(Audiences.cluster) in a role; use the cluster's issuer URL")
        }
        if change.newID == nil { before = try await currentView(exchange) }
        try requireIntrospectionAudiences(of: change, replacing: before?.state.role(named: change.name)?.limits)
        _ = try await exchange.propose(change)
        let view: TokenView = exchange.newestView.tokens
        let now: Int64 = exchange.member.time.roughSeconds
        guard let role: RoleRecord = view.state.role(named: change.name) else {
            throw Problem.conflict("the role was stored, but it has since been removed")
        }
        var stored = Body<StoredRoleFields>()
        stored.role = describe(role)
        stored.warnings = []
        if let before {
            stored.effect = await afterCommit(exchange) {
                effect(onRole: role.id, becoming: role, from: before, to: view.state, at: now)
            }
        }
        return StoredRole(json: stored.json, entityTag: VersionCondition.tag(role.version))
    }

    /// A stored role without audiences can introspect every token. No change may create such a role.
    private static func requireIntrospectionAudiences(of change: PutRole, replacing old: RoleLimits?) throws(Problem) {
        func isUnlimited(_ allow: [RolePermission]?, _ audiences: [String]?) -> Bool {
            allow?.contains(.introspect) == true && audiences?.isEmpty != false
        }
        guard isUnlimited(change.allow ?? old?.allow, change.audiences ?? old?.audiences),
            !isUnlimited(old?.allow, old?.audiences)
        else { return }
        throw .field("audiences", "must not be empty for a role that allows introspect; ** stands for any audience")
    }

    private static func change(_ name: String, allow: [String]?, _ limits: Body<RoleLimitFields>) -> PutRole {
        var change = PutRole(name: name)
        change.allow = allow?.compactMap(RolePermission.init)
        change.subjects = limits.subjects
        change.scopes = limits.scopes
        change.audiences = limits.audiences
        change.projects = limits.projects
        change.secondsMax = limits.expiresInMax
        return change
    }

    static func describe(_ role: RoleRecord) -> Body<RoleFields> {
        Body {
            $0.name = role.name
            $0.id = role.id
            $0.allow = role.limits.allow.map(\.rawValue)
            $0.subjects = role.limits.subjects
            $0.scopes = role.limits.scopes
            $0.audiences = role.limits.audiences
            $0.projects = role.limits.projects
            $0.expiresInMax = role.limits.secondsMax
            $0.createdAt = role.createdAt
            $0.createdBy = role.createdBy
        }
    }

    private static func remove(_ exchange: Exchange) async throws -> Answer {
        let role: RoleRecord = try named(exchange)
        let removal = RemoveRole(
            name: role.name, expectedVersion: try exchange.expectedVersion(of: role.version))
        let before: TokenView = try await currentView(exchange)
        let id: String = try await exchange.propose(removal).result.id
        let state: TrustState = exchange.member.view.state
        let now: Int64 = exchange.member.time.roughSeconds
        return .sync(
            await afterCommit(exchange) {
                Body<RemovedRoleFields> {
                    $0.certificates = certificates(ofRole: id, in: state)
                    $0.effect = effect(onRole: id, becoming: nil, from: before, to: state, at: now)
                }.json
            })
    }

    private static func preview(_ request: Body<RolePreviewRequestFields>, _ exchange: Exchange) async throws
        -> Answer
    {
        let givenCount: Int = request.object.members.count { $0.value != .null }
        if request.remove, givenCount != 1 {
            throw request.problem(\.remove, "cannot be combined with other fields")
        }
        let view: TokenView = try await currentView(exchange)
        guard var role: RoleRecord = view.state.role(named: exchange.parameter("name")) else { throw unknownRole }
        _ = try VersionCondition(exchange, version: role.version)
        let change: PutRole = Self.change(role.name, allow: request.change.allow, request.change.limits)
        try change.check()
        try requireIntrospectionAudiences(of: change, replacing: role.limits)
        role.limits = try change.limits(replacing: role.limits)
        let id: String = role.id
        let changed: RoleRecord? = request.remove ? nil : role
        let now: Int64 = exchange.member.time.roughSeconds
        let result: JSON = try await exchange.offLoop {
            var body = Body<RolePreviewFields>()
            body.effect = effect(onRole: id, becoming: changed, from: view, to: view.state, at: now)
            body.warnings = []
            body.certificates = changed == nil ? certificates(ofRole: id, in: view.state) : []
            return body.json
        }
        return .sync(result)
    }

    /// The counts must include credentials that another member has just stored.
    private static func currentView(_ exchange: Exchange) async throws -> TokenView {
        _ = try await exchange.member.readBarrier(timeout: exchange.conditions.timeout)
        return exchange.member.view.tokens
    }

    /// - Parameter changed: The role after the change, or nil if it is removed.
    private static func effect(
        onRole id: String, becoming changed: RoleRecord?, from before: TokenView, to after: TrustState, at now: Int64
    ) -> Body<RoleEffectFields> {
        let effect = RoleEffect(
            ofRole: id, becoming: changed, from: before, tokens: after.tokens(issuedThrough: [id]), at: now)
        var body = Body<RoleEffectFields>()
        body.invalidatedTokens = Int64(effect.tokenCount)
        body.invalidatedEnrollmentTokens = Int64(effect.enrollmentTokenCount)
        if effect.renewalCount > 0 { body.stoppedRenewals = Int64(effect.renewalCount) }
        if effect.clientCount > 0 { body.stoppedClients = Int64(effect.clientCount) }
        return body
    }

    private static func certificates(ofRole id: String, in state: TrustState) -> [Body<RoleCertificateFields>] {
        let issued: [TrustedCertificateRecord] = state.certificates.values.filter { $0.roleID == id }
            .sorted { ($0.name, $0.fingerprint) < ($1.name, $1.fingerprint) }
        return issued.map { entry in
            Body {
                $0.fingerprint = entry.fingerprint
                $0.name = entry.name
            }
        }
    }

    /// The change is committed, so a busy worker pool must not turn the response into an error.
    private static func afterCommit<Result: Sendable>(_ exchange: Exchange, _ scan: @escaping @Sendable () -> Result)
        async -> Result
    {
        (try? await exchange.offLoop { scan() }) ?? scan()
    }

    private static let listing = EndpointDocument(
        id: "listRoles", tag: .roles, access: .read, role: .anyPermission, result: .array(RoleFields.schema),
        summary: "List roles, sorted by name. A caller without the read scope sees only its own roles",
        query: EndpointDocument.Parameter.page)

    private static let reading = EndpointDocument(
        id: "getRole", tag: .roles, access: .read, role: .anyPermission, result: RoleFields.schema,
        summary: "Get a role")

    private static let creation = EndpointDocument(
        id: "createRole", tag: .roles, access: .admin, canBeRehearsed: true, result: StoredRoleFields.schema,
        summary: "Create a role. The request is rejected while a client or an issuer rule has the scope role:NAME",
        statuses: [201, 409],
        exceptions: [.effect: "It takes no access away."])

    private static let update = EndpointDocument(
        id: "updateRole", tag: .roles, access: .admin, canBeRehearsed: true, result: StoredRoleFields.schema,
        summary: "Replace the given limits of a role. Tokens that it issued are rejected if they exceed the new limits",
        statuses: [200, 409, 412])

    private static let previewing = EndpointDocument(
        id: "previewRoleChange", tag: .roles, access: .admin, result: RolePreviewFields.schema,
        summary: "Count the stored credentials that updating or deleting a role would invalidate. Nothing is changed",
        statuses: [200, 412], exceptions: [.effect: "It changes nothing."])

    private static let deletion = EndpointDocument(
        id: "deleteRole", tag: .roles, access: .admin, canBeRehearsed: true, result: RemovedRoleFields.schema,
        summary:
            "Delete a role. The tokens that it issued are rejected from then on, and its certificates stay trusted",
        statuses: [200, 412], exceptions: [.retry: "A retry gets 404, because the result describes the deleted role."])
}
