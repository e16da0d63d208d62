import Cluster
import Crypto
import EventLoop
import HTTP
import HTTPTypes
import Raft
import HashTreeCollections
import JOSE
import TrustStore

/// `GET /` and `GET /1.0`: what a client of Incus asks before anything else (docs/guides/compatible-apis.md).
enum ServerEndpoints {
    static let all: [Endpoint] = [
        .get("/", EndpointDocument(id: "listAPIVersions", tag: .server, result: .strings, summary: "List API versions")) { (_) throws(Problem) in
            .sync(["/1.0"])
        },
        .getWaiting(
            "/1.0",
            EndpointDocument(
                id: "getServer", tag: .server, result: schema,
                summary: "Get server information and the caller's authentication status",
                query: [EndpointDocument.Parameter(name: "target", summary: "Name of the member to describe. Default: the member that handles the request.")], statuses: [200, 404])
        ) {
            (exchange) async throws(Problem) in
            // Those who may not change it are shown none.
            let config = exchange.caller.holds(.read) ? ServerConfig.json(exchange.state.settings) : .object([:])
            return Answer.sync(exchange.caller.isTrusted ? try await trusted(exchange, config) : untrusted(config))
                .with(.eTag, EntityTag.of(config))
        },
        .put("/1.0", configuration(id: "replaceServerConfig"), reading: ServerConfigBody.init) { (exchange, body) async throws(Problem) in
            try await ServerConfigUpdate(exchange: exchange).changeServerConfig(body.config, isWhole: true)
        },
        .patch("/1.0", configuration(id: "updateServerConfig"), reading: ServerConfigBody.init) { (exchange, body) async throws(Problem) in
            try await ServerConfigUpdate(exchange: exchange).changeServerConfig(body.config, isWhole: false)
        },
    ]

    private static func configuration(id: String) -> EndpointDocument {
        EndpointDocument(
            id: id, tag: .server, result: .empty,
            summary: "Update the Incus-compatible settings. PUT resets omitted settings to their defaults",
            body: [.optional("config", .object, "\(ServerConfig.addTokenExpiry) and \(ServerConfig.joinTokenExpiry), such as 3H or 1d 12H.")],
            unknownMembers: .ignored, statuses: [200, 412])
    }

    /// What we serve of the extensions that clients of Incus look for, and no more: an extension
    /// promised and not served fails in the middle of a command.
    static let extensions = [
        "etag", "patch", "clustering", "clustering_roles", "clustering_edit_roles", "clustering_failure_domains", "clustering_description", "clustering_architecture", "clustering_join_token",
        "clustering_update_cert",
        "cluster_join_token_expiry", "auth_user", "auth_tls_jwt", "api_filtering", "certificate_token", "certificate_update",
        "certificate_project", "certificate_self_renewal", "certificate_description", "explicit_trust_token", "remote_token_expiry", "metrics",
    ]

    private static let schema: Schema = .component(
        "Server", "Server information. The optional fields are present only for an authenticated caller.",
        [
            .required("api_extensions", .nullable(.strings)), .required("api_status", .string), .required("api_version", .string),
            .required("auth", .values(["trusted", "untrusted"])),
            .required("public", .boolean), .required("auth_methods", .strings),
            .required("config", .map(.string)),
            .optional("auth_user_name", .string), .optional("auth_user_method", .string),
            .optional("auth_sources", CallerSources.schema), .optional("environment", environmentSchema),
        ])

    private static func common(auth: String, extensions: JSON, config: JSON) -> JSONObject {
        [
            "api_extensions": extensions, "api_status": "stable", "api_version": "1.0", "auth": .string(auth),
            "public": false, "auth_methods": ["tls"], "config": config,
        ]
    }

    private static func untrusted(_ config: JSON) -> JSON {
        .object(common(auth: "untrusted", extensions: .null, config: config))
    }

    private static func trusted(_ exchange: Exchange, _ config: JSON) async throws(Problem) -> JSON {
        var server = common(auth: "trusted", extensions: .strings(extensions), config: config)
        server["auth_user_name"] = .string(exchange.caller.id)
        server["auth_user_method"] = .string(exchange.caller.authenticationMethod)
        server["auth_sources"] = CallerSources.json(of: exchange.caller, in: exchange.state)
        server["environment"] = environment(exchange, try await asked(exchange))
        return .object(server)
    }

    /// What differs from member to member. `?target=` of the clients of Incus names another one, of which this one knows as much.
    private struct Server {
        var name: String
        var addresses: [String]
        var version: String
    }

    private static func own(_ exchange: Exchange) -> Server {
        Server(name: exchange.member.name, addresses: exchange.state.members[exchange.member.id]?.addresses ?? [], version: Build.version)
    }

    private static func asked(_ exchange: Exchange) async throws(Problem) -> Server {
        let own = exchange.member
        guard let name = try exchange.query.value("target"), !name.isEmpty, name != own.name else {
            return self.own(exchange)
        }
        guard let member = exchange.state.member(named: name) else { throw .notFound("Cluster member") }
        let version = await own.status().members.first { $0.name == name }?.version
        return Server(name: name, addresses: member.addresses, version: version ?? "")
    }

    /// Of the member that answers.
    static func environment(_ exchange: Exchange) -> JSON { environment(exchange, own(exchange)) }

    private static let environmentSchema: Schema = .component(
        "ServerEnvironment", "Details of a member. Fields that only apply to Incus are empty.",
        [
            .required("addresses", .strings), .required("architectures", .strings), .required("certificate", .string),
            .required("certificate_fingerprint", .string), .required("certificate_authority", .string),
            .required("certificate_authority_next", .string), .required("driver", .string), .required("driver_version", .string),
            .required("firewall", .string), .required("kernel", .string), .required("kernel_architecture", .string),
            .required("kernel_version", .string), .required("kernel_features", .anyObject), .required("lxc_features", .anyObject),
            .required("os_name", .string), .required("os_version", .string), .required("project", .string), .required("server", .string),
            .required("server_clustered", .boolean), .required("server_event_mode", .string), .required("server_name", .string),
            .required("server_pid", .integer), .required("server_version", .string), .required("storage", .string),
            .required("storage_version", .string),
            .required("storage_supported_drivers", .array(.anyObject)),
        ])

    private static func environment(_ exchange: Exchange, _ server: Server) -> JSON {
        let cluster = exchange.state.cluster
        let certificate = cluster?.serverCertificate.first.flatMap { try? Certificate(der: $0) }
        let authority = cluster.flatMap { try? Certificate(der: $0.shownAuthority) }
        let next = cluster.flatMap { $0.shownAuthority == $0.caCertificate ? nil : try? Certificate(der: $0.caCertificate) }
        return .object([
            "addresses": .strings(server.addresses),
            "architectures": .strings([Build.architecture]),
            "certificate": .string(certificate?.pem ?? ""),
            "certificate_fingerprint": .string(certificate?.fingerprint ?? ""),
            "certificate_authority": .string(authority?.pem ?? ""),
            "certificate_authority_next": .string(next?.pem ?? ""),
            "driver": "", "driver_version": "", "firewall": "",
            "kernel": "Linux", "kernel_architecture": .string(Build.architecture), "kernel_version": "",
            "kernel_features": .object([:]), "lxc_features": .object([:]),
            "os_name": "", "os_version": "", "project": "",
            "server": "credence", "server_clustered": true, "server_event_mode": "",
            "server_name": .string(server.name), "server_pid": 0,
            "server_version": .string(server.version),
            "storage": "", "storage_version": "", "storage_supported_drivers": .array([]),
        ])
    }
}

extension Caller {
    /// As Incus names it in `auth_user_method`.
    var authenticationMethod: String {
        switch self {
        case .untrusted: ""
        case .operatingSystemUser: "unix"
        case .token: "token"
        case .roleHolder(let holder, _): holder.authenticationMethod
        case .client: "client"
        case .certificate, .metrics: "tls"
        }
    }
}

/// Changes the cluster settings through the server configuration of the Incus API.
private struct ServerConfigUpdate {
    let exchange: Exchange

    /// Compared with what this member knows after it has asked the leader. The log looks once more.
    func changeServerConfig(_ config: JSONObject, isWhole: Bool) async throws(Problem) -> Answer {
        let change: SettingsChange
        do throws(JSONFieldError) {
            change = try ServerConfig.change(config, isWhole: isWhole)
        } catch {
            throw Problem(error)
        }
        var expected: ExpectedSettings?
        if let given = exchange.request.head.value(of: .ifMatch) {
            do throws(ProposeError) { _ = try await exchange.member.readBarrier(timeout: exchange.conditions.timeout) } catch { throw Problem(error) }
            let state = exchange.member.view.state
            let now = EntityTag.of(ServerConfig.json(state.settings))
            func bare(_ tag: String) -> String { tag.filter { $0 != "\"" } }
            guard given == "*" || bare(given) == bare(now) else {
                throw Problem(.preconditionFailed, "ETag doesn't match: \(bare(now)) vs \(HeaderText.escaped(bare(given)))")
            }
            if given != "*" { expected = state.expectedSettings }
        }
        if !change.isEmpty { _ = try await exchange.propose(ChangeSettings(change, expecting: expected)) }
        return .sync(.object([:]))
    }
}
