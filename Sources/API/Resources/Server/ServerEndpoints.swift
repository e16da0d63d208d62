import Bodies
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
        .get("/", EndpointDocument(id: "listAPIVersions", tag: .server, access: .open, availability: .whileJoining, result: .strings, summary: "List API versions")) { (_) throws(Problem) in
            .sync(["/1.0"])
        },
        .getWaiting(
            "/1.0",
            EndpointDocument(
                id: "getServer", tag: .server, access: .open, availability: [.whileJoining, .onVerifierSocket], result: ServerFields.schema,
                summary: "Get server information and the caller's authentication status",
                query: [EndpointDocument.Parameter(name: "target", summary: "Name of the member to describe. Default: the member that handles the request.")], statuses: [200, 404])
        ) {
            (exchange) async throws(Problem) in
            // Those who may not change it are shown none.
            let config = exchange.caller.holds(.read) ? ServerConfig.json(exchange.state.settings) : .object([:])
            return Answer.sync(try await describe(exchange, config).json)
                .with(.eTag, EntityTag.of(config))
        },
        .put("/1.0", configuration(id: "replaceServerConfig"), reading: ServerConfigRequestFields.self) { (exchange, body) async throws in
            try await ServerConfigUpdate(exchange: exchange).changeServerConfig(body.config, isWhole: true)
        },
        .patch("/1.0", configuration(id: "updateServerConfig"), reading: ServerConfigRequestFields.self) { (exchange, body) async throws in
            try await ServerConfigUpdate(exchange: exchange).changeServerConfig(body.config, isWhole: false)
        },
    ]

    private static func configuration(id: String) -> EndpointDocument {
        EndpointDocument(
            id: id, tag: .server, access: .admin, result: .empty,
            summary: "Update the Incus-compatible settings. PUT resets omitted settings to their defaults",
            unknownMembers: .ignored, statuses: [200, 412])
    }

    /// What we serve of the extensions that clients of Incus look for, and no more: an extension
    /// promised and not served fails in the middle of a command.
    static let extensions = [
        "etag", "patch", "clustering", "clustering_roles", "clustering_edit_roles", "clustering_failure_domains", "clustering_description", "clustering_architecture", "clustering_join_token",
        "clustering_update_cert",
        "cluster_join_token_expiry", "auth_user", "auth_tls_jwt", "api_filtering", "certificate_token", "certificate_update",
        "certificate_project", "certificate_self_renewal", "certificate_description", "explicit_trust_token", "remote_token_expiry", "metrics",
        "projects",
    ]

    private static func describe(_ exchange: Exchange, _ config: JSON) async throws(Problem) -> Body<ServerFields> {
        let isTrusted = exchange.caller.isTrusted
        var server = Body<ServerFields>()
        server.apiExtensions = isTrusted ? extensions : ["auth_tls_jwt", "explicit_trust_token"]
        (server.apiStatus, server.apiVersion) = ("stable", "1.0")
        server.auth = isTrusted ? "trusted" : "untrusted"
        (server.isPublic, server.authMethods, server.config) = (false, ["tls"], config.objectValue ?? [:])
        guard isTrusted else { return server }
        server.authUserName = exchange.caller.id
        server.authUserMethod = exchange.caller.authenticationMethod
        server.authSources = CallerSources.describe(exchange.caller, in: exchange.state)
        server.environment = environment(exchange, try await asked(exchange))
        server.authEntryName = exchange.caller.entryName(in: exchange.state)
        server.cluster = ClusterSummary.describe(to: exchange)
        server.authEmail = exchange.state.person(exchange.caller.id)?.email
        server.authRoles = exchange.caller.roles(in: exchange.view.tokens).map(\.name).unlessEmpty
        return server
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
    static func environment(_ exchange: Exchange) -> JSON { environment(exchange, own(exchange)).json }

    private static func environment(_ exchange: Exchange, _ server: Server) -> Body<ServerEnvironmentFields> {
        let cluster = exchange.state.cluster
        let certificate = cluster?.serverCertificate.first.flatMap { try? Certificate(der: $0) }
        let authority = cluster.flatMap { try? Certificate(der: $0.shownAuthority) }
        let next = cluster.flatMap { $0.shownAuthority == $0.caCertificate ? nil : try? Certificate(der: $0.caCertificate) }
        return Body {
            $0.addresses = server.addresses
            $0.architectures = [Build.architecture]
            $0.certificate = certificate?.pem ?? ""
            $0.certificateFingerprint = certificate?.fingerprint ?? ""
            $0.certificateAuthority = authority?.pem ?? ""
            $0.certificateAuthorityNext = next?.pem ?? ""
            ($0.driver, $0.driverVersion, $0.firewall) = ("", "", "")
            ($0.kernel, $0.kernelArchitecture, $0.kernelVersion) = ("Linux", Build.architecture, "")
            ($0.kernelFeatures, $0.lxcFeatures) = ([:], [:])
            ($0.osName, $0.osVersion, $0.project) = ("", "", "")
            ($0.server, $0.serverClustered, $0.serverEventMode) = ("credence", true, "")
            ($0.serverName, $0.serverPID, $0.serverVersion) = (server.name, 0, server.version)
            ($0.storage, $0.storageVersion, $0.storageSupportedDrivers) = ("", "", [])
        }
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
    func changeServerConfig(_ config: JSONObject, isWhole: Bool) async throws -> Answer {
        let change: SettingsChange = try ServerConfig.change(config, isWhole: isWhole)
        var expected: ExpectedSettings?
        if let given = exchange.ifMatch {
            _ = try await exchange.member.readBarrier(timeout: exchange.conditions.timeout)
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
