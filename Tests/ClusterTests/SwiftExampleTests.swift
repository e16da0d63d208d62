import FoundationEssentials
import JOSE
import Subprocess
import Testing

extension SwiftExample {
    /// Writes the cluster CA to a file, and returns the variables that point a program at the cluster.
    fileprivate static func environment(for cluster: TestCluster) async throws -> [String: String?] {
        let file: String = "\(cluster.directory)/ca.crt"
        try Files.write(try await cluster[0].operate("cluster", "certificate", "--authority").output, to: file)
        let members: [String] = await cluster.members.map { "https://\($0.address)" }
        return ["CREDENCE_URLS": members.joined(separator: ","), "CREDENCE_CA": file]
    }
}

/// docs/examples/ProtectedService, running in front of three members.
private struct ProtectedService: Sendable {
    let cluster: TestCluster
    let port: Int
    let log: String

    static func run(_ body: (ProtectedService) async throws -> Void) async throws {
        try await withCluster(below: TestCluster.undisturbedFolder) { cluster in
            let service = ProtectedService(
                cluster: cluster, port: try await FreePorts.take(), log: "\(cluster.directory)/service.log")
            // A slow election on a busy machine must not make the members stale.
            try await service.setStalenessBound(milliseconds: 60_000)
            var environment: [String: String?] = try await SwiftExample.environment(for: cluster)
            environment["PORT"] = "\(service.port)"
            environment["LOG_LEVEL"] = "trace"
            let server = try await Server.start(
                [], log: service.log, binary: SwiftExample.program("ProtectedService"), environment: environment)
            do {
                let token: String = try await service.token()
                _ = try await eventually("the service accepts a token") {
                    guard server.isRunning else { throw TestFailure("the service exited") }
                    return try await service.get(token).status == 200 ? true : nil
                }
                try await body(service)
                #expect(!Files.text(service.log).contains("eyJ"), "the service's log contains a token")
            } catch {
                Issue.record("\(error)\n\(Files.tail(service.log))")
            }
            try await server.end(by: .kill)
        }
    }

    func setStalenessBound(milliseconds: Int) async throws {
        _ = try await eventually("the staleness bound is set") {
            try await cluster[0].operate("config", "set", "max_staleness_milliseconds=\(milliseconds)").exitCode == 0
                ? true : nil
        }
    }

    func token(scope: String = "orders:read", audience: String = "api.example") async throws -> String {
        try await eventually("a token is issued") {
            try? await cluster[0].mint(
                "zoë 100%", scopes: [scope], by: cluster.adminToken, ["audience": .string(audience)])
        }
    }

    func revokedToken() async throws -> String {
        let token: String = try await token()
        #expect(try await get(token).status == 200)
        // The service prefers the first member, so revoke through another one.
        let revoked = try await cluster[2].operate("revoke", token, "--wait", "everywhere")
        guard revoked.exitCode == 0 else { throw TestFailure(revoked.transcript) }
        return token
    }

    func get(_ token: String?) async throws -> Answer {
        try await Member.curl((token.map { ["--oauth2-bearer", $0] } ?? []) + ["http://127.0.0.1:\(port)/"])
    }

    /// Sends 40 requests from four concurrent clients, without retries.
    func statuses(for token: String) async throws -> Set<Int> {
        try await withThrowingTaskGroup(of: [Int].self) { group in
            for _ in 1...4 {
                group.addTask {
                    var statuses: [Int] = []
                    for _ in 1...10 { statuses.append(try await get(token).status) }
                    return statuses
                }
            }
            return try await group.reduce(into: Set<Int>()) { $0.formUnion($1) }
        }
    }
}

extension ClusterTests {
    @Suite("The Swift example's source")
    struct SwiftSnippetTests {
        @Test("The guide shows the example that is tested")
        func snippets() throws {
            let source: String = Files.text(
                "\(DocumentationPage.root)/docs/examples/ProtectedService/Sources/ProtectedService/main.swift")
            let guide = try DocumentationPage("docs/guides/swift.md")
            #expect(guide.boxes.contains { $0.text + "\n" == source })
        }
    }

    @Suite(
        "The Swift library with real members", .serialized,
        .enabled(if: SwiftExample.directory != nil, "run Tests/Scripts/build-example and set CREDENCE_EXAMPLE_BUILD"))
    struct SwiftExampleTests {
        @Test("The example responds with 200, 401 and 403, and rejects a token right after its revocation")
        func decisions() async throws {
            try await ProtectedService.run { service in
                let accepted: Answer = try await service.get(service.token())
                #expect(accepted.status == 200 && accepted.body == "Hello, zoë 100%\n", "\(accepted.summary)")
                let cases: [(token: String?, status: Int, challenge: String)] = [
                    (nil, 401, "Bearer"),
                    ("not-a-token", 401, #"Bearer error="invalid_token", error_description="malformed""#),
                    (
                        try await service.token(scope: "admin"), 403,
                        #"Bearer error="insufficient_scope", scope="orders:read""#
                    ),
                    (
                        try await service.token(audience: "billing.example"), 403,
                        #"Bearer error="insufficient_scope", error_description="audience_mismatch""#
                    ),
                ]
                for (token, status, challenge) in cases {
                    let response: Answer = try await service.get(token)
                    #expect(response.status == status && response.fields["www-authenticate"] == challenge)
                }
                let revoked: Answer = try await service.get(service.revokedToken())
                #expect(revoked.status == 401 && revoked.fields["www-authenticate"] == #"Bearer error="invalid_token""#)
            }
        }

        @Test("The example passes the table of failure scenarios")
        func failureScenarios() async throws {
            try await ExampleService.runFailureScenarios(ExampleService.swift)
        }

        @Test("The example's streams end at a revocation or a partition, and survive an election")
        func streams() async throws {
            try await ExampleStreams.check([ExampleService.swift])
        }

        @Test("The middleware reports a malformed scope at startup")
        func malformedScope() async throws {
            let program: String = SwiftExample.program("API")
            #expect(try await Command.run(program, ["orders:read"]).line == "The middleware started.")
            let run = try await Command.run(program, ["two words"], environment: ["SWIFT_BACKTRACE": "enable=no"])
            #expect(run.exitCode != 0 && run.errorOutput.contains("one name without spaces"), "\(run.transcript)")
        }

        @Test("The middleware requires a project, and ends a stream when the certificate loses it")
        func project() async throws {
            try await withCluster(["m1"]) { cluster in
                let port = try await FreePorts.take()
                let shell = try await ClusterShell(cluster, directory: "\(cluster.directory)/shell")
                var environment = try await SwiftExample.environment(for: cluster)
                environment["PROJECT_SERVICE_PORT"] = "\(port)"
                let server = try await Server.start(
                    [], log: "\(cluster.directory)/service.log", binary: SwiftExample.program("API"),
                    environment: environment)
                // curl exits with code 18 if the server aborts a response.
                let run = try? await shell.attempt(
                    """
                    openssl req -x509 -newkey ed25519 -nodes -subj /CN=laptop -keyout c.key -out c.crt
                    credence trust add-certificate c.crt --restricted --project orders >&2
                    token=$(credence token sign --cert c.crt --key c.key --audience api.example)
                    get() { curl -sN --noproxy '*' --max-time 40 --oauth2-bearer "$token" "http://127.0.0.1:\(port)$@"; }
                    get / --retry 30 --retry-delay 1 --retry-connrefused --write-out ' %{http_code}, '
                    get /events | { read -r && credence trust edit laptop --project lab >&2 && cat > /dev/null; } ||
                        printf 'stream %s, ' "${PIPESTATUS[0]}"
                    get / --output /dev/null --write-out '%{http_code}'
                    """)
                try await server.end(by: .kill)
                #expect(run?.output == "orders 200, stream 18, 403", "\(run?.transcript ?? "the script did not run")")
            }
        }

        /// Each member fails in turn, so the faults hit the leader and the member that the service prefers.
        @Test("Freezing or killing any one member causes no failed request")
        func failover() async throws {
            try await ProtectedService.run { service in
                let cluster = service.cluster
                let token = try await service.token()
                for member in await cluster.members {
                    async let during: Set<Int> = service.statuses(for: token)
                    try await cluster.suspend(member)
                    let statuses: Set<Int> = try await during.union(service.statuses(for: token))
                    #expect(statuses == [200], "\(member.name) is frozen\n\(Files.tail(service.log))")
                    try await cluster.resume(member)
                    try await cluster.awaitReady(member)
                }
                for member in await cluster.members {
                    async let during: Set<Int> = service.statuses(for: token)
                    try await cluster.kill(member)
                    let statuses: Set<Int> = try await during.union(service.statuses(for: token))
                    #expect(statuses == [200], "\(member.name) is killed\n\(Files.tail(service.log))")
                    try await cluster.start(member)
                }
            }
        }

        @Test("Without a quorum, the example responds with 503, and it recovers with the cluster")
        func quorumLoss() async throws {
            try await ProtectedService.run { service in
                let members = await service.cluster.members
                let valid = try await service.token()
                let revoked: String = try await service.revokedToken()
                try await service.setStalenessBound(milliseconds: 5_000)
                // The survivor must know the shorter bound before it loses its peers.
                _ = try await eventually("the last member is up to date") {
                    try await members[2].callLocally("GET", "/1.0?consistency=linearizable").status == 200 ? true : nil
                }
                try await service.cluster.kill(members[0])
                try await service.cluster.kill(members[1])
                _ = try await eventually("the last member is stale") {
                    let status: Int = try await service.get(valid).status
                    #expect(status == 200 || status == 503)
                    return try await members[2].call("GET", "/auth/verify?audience=api.example", token: valid).status
                        == 503 ? true : nil
                }
                #expect(try await service.statuses(for: valid) == [503])
                #expect(try await service.statuses(for: revoked) == [503])
                let response: Answer = try await service.get(valid)
                #expect(response.fields["retry-after"] == "1" && response.fields["www-authenticate"] == nil)

                try await service.cluster.start(members[0])
                _ = try await eventually("the service recovers") {
                    try await service.get(valid).status == 200 ? true : nil
                }
            }
        }

        @Test("A program that also uses jwt-kit manages tokens, API keys, certificates and roles through the library")
        func scenario() async throws {
            let loopback: Int = try await FreePorts.take()
            try await withCluster(
                firstArguments: ["--listen-loopback", "\(loopback)"], below: TestCluster.undisturbedFolder
            ) { cluster in
                let first: Member = await cluster[0]
                let client = try await first.operate(
                    "client", "create", "app", "--scope", "read", "--scope", "a", "--audience", "@cluster",
                    "--audience", "app")
                var environment: [String: String?] = try await SwiftExample.environment(for: cluster)
                for line in client.output.split(separator: "\n") {
                    let pair: [Substring] = line.split(separator: "=", maxSplits: 1)
                    if pair.count == 2 { environment[pair[0].uppercased()] = String(pair[1]) }
                }
                environment["CERTIFICATE"] = Files.text(try await OpenSSLClient(in: cluster.directory).certificateFile)
                environment["ADMIN_TOKEN"] = await cluster.adminToken
                environment["SOCKET"] = first.socket
                environment["LOOPBACK_URL"] = "http://127.0.0.1:\(loopback)"
                let run = try await Command.run(
                    SwiftExample.program("API"), [], environment: environment, secondsMax: 480)
                #expect(run.exitCode == 0 && run.line == "All checks passed.", "\(run.transcript)")
            }
        }
    }
}
