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
            let page: Page = try Page(exchange.query)
            let roles: [RoleRecord] = exchange.state.roles.values.filter { $0.name > page.after ?? "" }
                .sorted { $0.name < $1.name }
            return .sync(.array(roles.prefix(page.limit).map { .object(RoleDescription(role: $0).json) }))
        },
        .get(path + "/{name}", reading) { (exchange) throws(Problem) in
            let description: RoleDescription = RoleDescription(role: try named(exchange))
            return Answer.sync(.object(description.json)).with(.eTag, description.entityTag)
        },
        .post(path, creation, reading: RoleBody.creation) { (exchange, body) async throws(Problem) in
            var change: PutRole = body.change
            change.newID = Hex.encode(SecureRandom.bytes(RoleRecord.idByteCount))
            let stored: (json: JSON, tag: String) = try await put(change, exchange)
            return Answer.created(stored.json, location: "\(path)/\(change.name)").with(.eTag, stored.tag)
        },
        .patch(path + "/{name}", update, reading: RoleBody.init) { (exchange, body) async throws(Problem) in
            let role: RoleRecord = try named(exchange)
            var change: PutRole = body.change
            change.name = role.name
            change.expectedVersion = try exchange.expectedVersion(of: role.version)
            let stored: (json: JSON, tag: String) = try await put(change, exchange)
            return Answer.sync(stored.json).with(.eTag, stored.tag)
        },
        .delete(path + "/{name}", deletion) { (exchange) async throws(Problem) in try await remove(exchange) },
    ]

    private static func named(_ exchange: Exchange) throws(Problem) -> RoleRecord {
        guard let role: RoleRecord = exchange.state.role(named: exchange.parameter("name")) else {
            throw .notFound("there is no role with this name")
        }
        return role
    }

    private static func put(_ change: PutRole, _ exchange: Exchange) async throws(Problem) -> (json: JSON, tag: String)
    {
        do throws(CommandRefusal) { try change.check() } catch { throw Problem(error) }
        _ = try await exchange.propose(change)
        let (view, now): (TokenView, Int64) = (exchange.member.view.tokens, exchange.member.time.roughSeconds)
        guard let role: RoleRecord = view.state.role(named: change.name) else {
            throw .conflict("the role was stored, but it has since been removed")
        }
        let description: RoleDescription = RoleDescription(role: role)
        var json: JSONObject = description.json
        json["warnings"] = await afterCommit(exchange) {
            .strings(RoleWarnings.all(for: role.limits, in: view, at: now))
        }
        return (.object(json), description.entityTag)
    }

    private static func remove(_ exchange: Exchange) async throws(Problem) -> Answer {
        let role: RoleRecord = try named(exchange)
        let removal: RemoveRole = RemoveRole(
            name: role.name, expectedVersion: try exchange.expectedVersion(of: role.version))
        let id: String = try await exchange.propose(removal).result.id
        let state: TrustState = exchange.member.view.state
        return .sync(
            await afterCommit(exchange) {
                let issued: [TrustedCertificateRecord] = state.certificates.values.filter { $0.roleID == id }
                    .sorted { ($0.name, $0.fingerprint) < ($1.name, $1.fingerprint) }
                return [
                    "certificates": .array(
                        issued.map { ["fingerprint": .string($0.fingerprint), "name": .string($0.name)] })
                ]
            })
    }

    /// The change is committed, so a busy worker pool must not turn the response into an error.
    private static func afterCommit(_ exchange: Exchange, _ scan: @escaping @Sendable () -> JSON) async -> JSON {
        (try? await exchange.offLoop { scan() }) ?? scan()
    }

    private static let storedSchema: Schema = .component(
        "StoredRole", "A role that was just created or updated.",
        RoleDescription.schema.properties + [
            .required("warnings", .strings, "Known administrators whom the role's holders can revoke.")
        ])

    private static let certificateSchema: Schema = .component(
        "RoleCertificate", "A certificate that was issued through a role.",
        [.required("fingerprint", .string), .required("name", .string)])

    private static let removedSchema: Schema = .component(
        "RemovedRole", "What remains of a deleted role.",
        [.required("certificates", .array(certificateSchema), "The role's certificates, which stay trusted.")])

    private static let listing: EndpointDocument = EndpointDocument(
        id: "listRoles", tag: .roles, result: .array(RoleDescription.schema), summary: "List roles, sorted by name",
        query: EndpointDocument.Parameter.page)

    private static let reading: EndpointDocument = EndpointDocument(
        id: "getRole", tag: .roles, result: RoleDescription.schema, summary: "Get a role")

    private static let creation: EndpointDocument = EndpointDocument(
        id: "createRole", tag: .roles, result: storedSchema,
        summary: "Create a role. The request is rejected while a client or an issuer rule has the scope role:NAME",
        body: [
            .required("name", .string, "Name of the role: lowercase letters, digits, dots, underscores and hyphens.")
        ]
            + RoleBody.fields(requiringAllow: true), statuses: [201, 409])

    private static let update: EndpointDocument = EndpointDocument(
        id: "updateRole", tag: .roles, result: storedSchema,
        summary: "Replace the given limits of a role. Tokens that it issued are rejected if they exceed the new limits",
        body: RoleBody.fields(requiringAllow: false), statuses: [200, 409, 412])

    private static let deletion: EndpointDocument = EndpointDocument(
        id: "deleteRole", tag: .roles, result: removedSchema,
        summary:
            "Delete a role. The tokens that it issued are rejected from then on, and its certificates stay trusted",
        statuses: [200, 412])
}
