import Cluster
import Crypto
import EventLoop
import FoundationEssentials
import HTTP
import HTTPTypes
import JOSE
import Notation
import Raft
import Testing
import Tokens
import TrustStore

@testable import API

/// Calls every operation on every member as every kind of caller, and checks whether the request is authorized.
@Suite("Authorization", .timeLimit(.minutes(30)))
struct PermissionTests {
    private struct Operation: Sendable {
        let method: String
        let path: String
        /// The alternatives in `x-credence-needs`, or else in `x-credence-scope`.
        let needs: [String]
        /// The alternatives in `x-credence-role`.
        var roles: [String] = []

        /// The path with a nonexistent name for each parameter, so that an authorized request finds nothing.
        let target: String

        init(method: String, path: String, needs: [String]) {
            self.method = method
            self.path = path
            self.needs = needs
            target = path.replacing(/\{[a-z_]+\}/, with: "nobody")
        }

        /// A request that fails only after authorization, because it is incomplete or names something nonexistent.
        var body: (text: String?, fields: [String]) {
            let form = ["Content-Type: application/x-www-form-urlencoded"]
            return switch path {
            // These routes accept only same-origin requests.
            case "/ui/sign-in", "/ui/sign-in-provider", "/ui/sign-in-answer":
                (method == "POST" ? #"{"no such member":1}"# : nil, ["Sec-Fetch-Site: same-origin"])
            case _ where method == "GET" || method == "DELETE": (nil, [])
            case "/oauth2/token": ("grant_type=client_credentials", form)
            case "/oauth2/revoke", "/oauth2/introspect": ("token=somebody.elses.token", form)
            case "/1.0/certificates": (#"{"type":"client","token":true,"name":"nobody","restricted":true}"#, [])
            case "/1.0/cluster/bootstrap": (#"{"proof":"AA","server_name":"n9"}"#, [])
            case "/1.0/cluster/successor":
                (
                    #"{"member_id":"\#(String(repeating: "0", count: 32))","server_name":"n9","certificate":"AA","proof":"AA","address":"127.0.0.1:1","rebuilt_at":0,"rebuilt_index":0,"superseded":false}"#,
                    []
                )
            case "/1.0/cluster/join":
                (
                    #"{"feature_level":1,"server_name":"n9","secret":"00","member_id":"\#(String(repeating: "0", count: 32))","certificate_request":"AA","addresses":["127.0.0.1:1"]}"#,
                    []
                )
            default: (#"{"no such member":1}"#, [])
            }
        }
    }

    /// Taken from the OpenAPI document, not from the table that the authorization checks use. Two groups are tested
    /// separately. `/auth/verify` reports on the token instead of authorizing the caller, and JSON-RPC has its own
    /// table.
    private static let operations: [Operation] = (OpenAPIDocument.document["paths"]?.objectValue?.members ?? []).flatMap
    { path in
        (path.value.objectValue?.members ?? []).map { operation in
            let needs =
                (operation.value["x-credence-needs"] ?? operation.value["x-credence-scope"])?.stringValue?.split(
                    separator: " "
                ).map(String.init) ?? []
            var found = Operation(
                method: operation.name.uppercased(), path: path.name, needs: needs.filter { $0 != "or" })
            found.roles =
                operation.value["x-credence-role"]?.stringValue?.split(separator: " or ").map(String.init) ?? []
            return found
        }
    }.filter { !$0.path.hasPrefix("/auth/") && !$0.path.hasPrefix("/rpc/") }

    /// Verification, JWKS and health checks, as documented for `--listen-loopback`.
    private static let servedInClear: Set = [
        "/healthz", "/readyz", "/1.0/tokens/verify", "/.well-known/jwks.json", ForwardAuth.path, "/auth/envoy/{path}",
    ]

    /// Runs `body` on all members concurrently and sums the results.
    private func onEach(_ members: ThreeMembers, _ body: @escaping @Sendable (ServedMember) async throws -> Int)
        async throws -> Int
    {
        try await withThrowingTaskGroup(of: Int.self) { group in
            for served in members.served { group.addTask { try await body(served) } }
            return try await group.reduce(0, +)
        }
    }

    @Test("every operation on every member allows or rejects each kind of caller according to its permissions")
    func everything() async throws {
        try await ThreeMembers.with { members async throws in
            let kinds = try await KindOfCaller.all(of: members.served[0])
            #expect(kinds.count > 35)
            try await members.settle()
            let before = members.served[0].member.view.index
            let refused = try await onEach(members) { served in
                var refused = 0
                for operation in Self.operations {
                    for kind in kinds where try await !Self.isAsExpected(kind, operation, served) { refused += 1 }
                }
                return refused
            }
            let record = try await members.served[0].operate("GET", "/1.0/audit?after=\(before.rawValue)&limit=1000")
            // Only two kinds of audit entry are expected: the members' own maintenance, and admin tokens issued to a
            // client that is allowed to request them.
            let changes = (record["entries"]?.arrayValue ?? []).filter { entry in
                guard let method = entry["actor"]?["method"]?.stringValue, method != "member" else { return false }
                return !(method == "client" && entry["kind"] == "record_token")
            }
            #expect(changes.isEmpty, "\(changes.prefix(3).map(\.encodedString))")
            let calls = try await onEach(members) { served in
                for kind in kinds {
                    try await Self.checkVouching(kind, served)
                    if !kind.isInClear { try await Self.checkCalls(kind, served) }
                }
                return kinds.count
            }
            #expect(refused > 3_000 && calls > 100, "\(refused) \(calls)")
        }
    }

    /// An overlong idempotency key is rejected after authorization, but before anything is changed.
    private static let harmless = "Idempotency-Key: " + String(repeating: "x", count: 256)

    /// - Returns: Whether the caller is expected to be authorized.
    private static func isAsExpected(_ kind: KindOfCaller, _ operation: Operation, _ served: ServedMember) async throws
        -> Bool
    {
        var body = operation.body.text
        let fields = operation.body.fields
        // Any client may revoke a token that is invalid.
        if operation.path == "/oauth2/revoke" { body = "token=" + (try await served.mint("somebody-else", ["app"])) }
        let answer = try await served.send(
            operation.method, operation.target, body: body, token: kind.token,
            fields: fields + [harmless] + [kind.secret].compactMap(\.self), over: kind.channel)
        let what =
            "\(kind.name) at \(served.member.name): \(operation.method) \(operation.target) needs \(operation.needs): \(answer.status) \(answer.text.prefix(200))"
        if kind.isInClear, !servedInClear.contains(operation.path) {
            #expect(answer.status == 404, "\(what)")
            return false
        }
        let holds = kind.secret == nil || operation.path.hasPrefix("/oauth2/") ? kind.holds : []
        if operation.needs == ["none"] || !holds.isDisjoint(with: operation.needs)
            || operation.roles.contains(where: { holds.contains("role:\($0)") })
        {
            #expect(![401, 403].contains(answer.status), "\(what)")
            return true
        }
        #expect([401, 403].contains(answer.status), "\(what)")
        guard operation.needs.count == 1 || operation.needs[1] != "that-token", operation.needs != ["member-key"],
            !["join-token", "cluster-secret", "client-certificate", "console-cookie", "renewable-certificate"].contains(
                operation.needs[0])
        else { return false }
        let error =
            (operation.path.hasPrefix("/oauth2/") ? answer.json["error_description"]?.stringValue : answer.error) ?? ""
        #expect(answer.challenge?.hasPrefix(kind.challenge) == true, "\(what)")
        #expect(
            kind.challenge == KindOfCaller.restricted
                ? error == "Certificate is restricted" : error.hasPrefix("not authorized"), "\(what)")
        return false
    }

    private static func checkVouching(_ kind: KindOfCaller, _ served: ServedMember) async throws {
        let isGood = kind.token != nil && (!kind.isRefusedToken || kind.isMeantForOthers)
        // These checks name neither an audience nor a project.
        let statusIfGood: Int = kind.isMeantForOthers || kind.holds.contains("restricted") ? 403 : 200
        for (method, path) in [("GET", ForwardAuth.path), ("PUT", ForwardAuth.path), ("POST", "/auth/envoy/page")] {
            let answer = try await served.send(method, path, token: kind.token, over: kind.channel)
            #expect(
                answer.status == (isGood ? statusIfGood : 401),
                "\(kind.name) at \(served.member.name): \(method) \(path): \(answer)")
        }
    }

    /// Each call has too many parameters, which is detected only after authorization.
    private static func checkCalls(_ kind: KindOfCaller, _ served: ServedMember) async throws {
        for method in OpenRPCDocument.document["methods"]?.arrayValue ?? [] {
            let name = method["name"]?.stringValue ?? ""
            let needed = method["x-permission"]?.stringValue ?? ""
            let call: JSON = ["jsonrpc": "2.0", "id": 1, "method": .string(name), "params": [1, 2, 3, 4, 5]]
            for path in ["/rpc/v0", "/rpc/v1"] {
                let answer = try await served.send(
                    "POST", path, body: call.encodedString, token: kind.token, over: kind.channel)
                let what =
                    "\(kind.name) at \(served.member.name): \(path) \(name) needs \(needed): \(answer.status) \(answer.text.prefix(200))"
                if kind.isRefusedToken {
                    #expect(answer.status == 401 && answer.body.isEmpty, "\(what)")
                } else if (kind.secret == nil && kind.holds.contains(needed)) || kind.token == nil && needed == "read" {
                    #expect(answer.json["error"]?["code"] == -32602, "\(what)")
                } else {
                    #expect(
                        answer.json["error"]?["message"]?.stringValue?.hasPrefix("missing permission") == true,
                        "\(what)")
                }
            }
        }
    }

    @Test("the --listen-loopback listener serves only verification and health checks")
    func clearListener() async throws {
        try await ThreeMembers.with { members async throws in
            let loop = try EventLoop(name: "client")
            defer { loop.shutdown() }
            let member = members.served[0]
            let certificateChecks: Set = [
                "/auth/certificate/{header}", "/auth/bound/{header}", "/auth/envoy-certificate/{path}",
            ]
            var found: Set<String> = []
            for endpoint in EndpointTable.all.endpoints {
                let target = endpoint.path.template.replacing(/\{[a-z_]+\}/, with: "nobody")
                let isPost = endpoint.method != .get && endpoint.method != .delete
                let request = ClientRequest(
                    method: endpoint.method, target: target,
                    fields: [.authorization: "Bearer \(member.adminToken)", .contentType: "application/json"],
                    body: isPost ? .bytes(Array(#"{"token":"x"}"#.utf8)) : .none)
                let answer = try await HTTPClient(loop: loop).send(
                    request, to: .clear(host: "127.0.0.1", port: members.loopbackPort), timeout: .seconds(10))
                if answer.status.code != 404 { found.insert(endpoint.path.template) }
                if Self.servedInClear.contains(endpoint.path.template) {
                    #expect(answer.status.code == 200, "\(target): \(answer.status)")
                } else if certificateChecks.contains(endpoint.path.template) {
                    #expect(answer.status.code == 401, "\(target): \(answer.status)")
                } else if endpoint.path.template == ForwardAuth.envoyProjectPath {
                    #expect(answer.status.code == 400, "the request names no project: \(answer.status)")
                }
            }
            #expect(found == Self.servedInClear.union(certificateChecks).union([ForwardAuth.envoyProjectPath]))
        }
    }

    /// The exceptions are repeated here on purpose, so that a mistake in the table cannot expose an operation.
    @Test("every operation other than GET requires admin, except those listed here")
    func changes() {
        let others = Self.operations.filter { $0.method != "GET" && $0.needs != ["admin"] }.map {
            "\($0.method) \($0.path): \($0.needs.joined(separator: ", "))"
        }
        #expect(
            Set(others) == [
                "POST /1.0/tokens/verify: none", "POST /kubernetes/tokenreview: none", "POST /oauth2/introspect: read",
                "POST /1.0/tokens/explain: read, unix-socket", "POST /1.0/certificates/explain: admin, unix-socket",
                "POST /1.0/cluster/join: join-token", "POST /1.0/certificates: admin, add-token",
                "POST /1.0/cluster/bootstrap: cluster-secret", "POST /1.0/cluster/successor: member-key",
                "PUT /1.0/certificates/{fingerprint}: admin, restricted",
                "PATCH /1.0/certificates/{fingerprint}: admin, restricted",
                "POST /oauth2/revoke: admin, that-token", "POST /oauth2/token: client-certificate, client-secret",
                "POST /ui/sign-in: read", "DELETE /ui/sign-in: console-cookie", "POST /ui/sign-in-provider: none",
                "POST /oidc/backchannel-logout: none", "POST /1.0/certificates/renew: renewable-certificate",
                "POST /ui/sign-in-answer: none",
            ])
    }

    @Test("roles grant only the operations listed here")
    func roles() {
        var opened: [String: Set<String>] = [:]
        for operation in Self.operations {
            for role in operation.roles { opened[role, default: []].insert("\(operation.method) \(operation.path)") }
        }
        let common: Set<String> = [
            "GET /1.0/roles", "GET /1.0/roles/{name}", "GET /1.0/cluster/time", "POST /ui/sign-in",
        ]
        let revocations: Set<String> = [
            "GET /1.0/revocations", "GET /1.0/revocations/{id}", "GET /1.0/subjects/suspended",
        ]
        let expected: [String: Set<String>] = [
            "tokens": revocations.union([
                "POST /1.0/tokens", "GET /1.0/tokens", "GET /1.0/tokens/{id}", "POST /1.0/tokens/explain",
                "POST /1.0/tokens/{id}/rotate", "PATCH /1.0/tokens/{id}", "GET /1.0/audit",
            ]),
            "certificates": revocations.union([
                "POST /1.0/certificates/issue", "POST /1.0/certificates", "GET /1.0/certificates",
                "GET /1.0/certificates/{fingerprint}", "DELETE /1.0/certificates/{fingerprint}",
                "GET /1.0/operations", "GET /1.0/operations/{id}", "DELETE /1.0/operations/{id}", "GET /1.0/expiries",
            ]),
            "revoke": revocations.union([
                "POST /1.0/subjects/suspend", "POST /1.0/subjects/resume", "POST /1.0/revoke", "POST /1.0/revocations",
                "DELETE /1.0/tokens/{id}", "POST /oauth2/revoke",
                "POST /1.0/tokens/explain", "GET /1.0/audit",
            ]),
            "audit": ["GET /1.0/audit", "GET /1.0/audit/head", "GET /1.0/events"],
            "backup": ["GET /1.0/snapshot"],
            "introspect": ["POST /oauth2/introspect"],
            "clients": [
                "POST /1.0/clients", "GET /1.0/clients", "GET /1.0/clients/{id}", "PATCH /1.0/clients/{id}",
                "DELETE /1.0/clients/{id}", "POST /1.0/clients/{id}/secret", "GET /1.0/audit",
            ],
        ]
        #expect(opened == expected.mapValues(common.union))
    }

    @Test("a join token's secret cannot add a certificate, and an add token's secret cannot add a member")
    func secrets() async throws {
        try await ServedMember.with { served async throws in
            let joining =
                try await served.operate("POST", "/1.0/cluster/members", ["server_name": "n4"])["metadata"]?["secret"]?
                .stringValue ?? ""
            let adding =
                try await served.operate("POST", "/1.0/certificates", ["type": "client", "name": "c", "token": true])[
                    "metadata"]?["secret"]?
                .stringValue ?? ""
            func join(_ secret: String) async throws -> Reception {
                try await served.send(
                    "POST", "/1.0/cluster/join",
                    [
                        "feature_level": 1, "server_name": "n4", "secret": .string(secret),
                        "member_id": .string(String(repeating: "0", count: 32)),
                        "certificate_request": "AA", "addresses": ["127.0.0.1:1"],
                    ])
            }
            // The correct secret passes authorization. The join then fails on the invalid certificate request.
            #expect(try await join(joining).status == 400)
            #expect(try await join(adding).status == 403)
            let client = try TestClient()
            func add(_ secret: String) async throws -> Reception {
                let text = Base64.encode(
                    JSON.object([
                        "client_name": "c", "fingerprint": "ab", "addresses": ["127.0.0.1:1"],
                        "secret": .string(secret),
                        "expires_at": "0001-01-01T00:00:00Z",
                    ]).encoded())
                return try await served.send(
                    "POST", "/1.0/certificates", ["type": "client", "trust_token": .string(text)],
                    over: .tlsWith(client.certificate))
            }
            #expect(try await add(joining).status == 403)
            #expect(try await add(adding).status == 201)
        }
    }

    /// Set `CREDENCE_WRITE_REFERENCE=1` to regenerate the file after changing the table.
    @Test("docs/reference/permissions.md matches the permission table exactly")
    func fileAgrees() throws {
        let file = URL(filePath: #filePath).deletingLastPathComponent().appending(
            path: "../../docs/reference/permissions.md"
        ).standardized
        if ProcessInfo.processInfo.environment["CREDENCE_WRITE_REFERENCE"] != nil {
            try Data(PermissionPage.text.utf8).write(to: file)
        }
        let found = (try? Data(contentsOf: file)).map { String(decoding: $0, as: UTF8.self) }
        #expect(found == PermissionPage.text, "run this test with CREDENCE_WRITE_REFERENCE=1 and read the difference")
    }
}

extension KindOfCaller {
    fileprivate var isInClear: Bool {
        if case .clear = channel { true } else { false }
    }
}
