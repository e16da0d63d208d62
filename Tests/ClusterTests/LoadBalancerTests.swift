import JOSE
import Subprocess
import TestTraits
import Testing

extension ClusterTests {
    @Suite("Members behind a load balancer")
    struct LoadBalancerTests {
        /// Creates a named token after sending `preamble`, and returns the address in its audit entry. Nil if the connection is closed.
        private func auditedAddress(
            _ cluster: TestCluster, preamble: String = "", forwardedFor: String = "198.51.100.1"
        ) async throws -> String? {
            let script = """
                import http.client, json, socket, ssl, sys, uuid
                port, preamble, forwarded = int(sys.argv[1]), sys.argv[2], sys.argv[3]
                connection = http.client.HTTPConnection("m1")
                try:
                    plain = socket.create_connection(("127.0.0.1", port), timeout=60)
                    plain.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
                    for byte in preamble.encode(): plain.sendall(bytes([byte]))
                    connection.sock = ssl._create_unverified_context().wrap_socket(plain)
                except OSError: sys.exit(7)
                body = json.dumps({"subject": "app", "scopes": ["read"], "audience": "@cluster", "name": uuid.uuid4().hex})
                connection.request("POST", "/1.0/tokens", body, {
                    "Authorization": "Bearer " + input(), "Content-Type": "application/json", "X-Forwarded-For": forwarded})
                assert connection.getresponse().status < 300
                """
            let member = await cluster[0]
            let sent = try await Command.run(
                "python3", ["-c", script, "\(member.port)", preamble, forwardedFor], input: await cluster.adminToken)
            if sent.exitCode == 7 { return nil }
            try #require(sent.exitCode == 0, "\(sent.transcript)")
            let listed = try await member.operate("audit", "list", "--limit", "1", "--format", "json")
            return try JSON(parsing: listed.output).arrayValue?.first?["actor"]?["address"]?.stringValue
        }

        private func awaitFailure(_ cause: String, on member: Member) async throws {
            _ = try await eventually("a handshake failure is counted as \(cause)") {
                let metrics = try await member.callLocally("GET", "/metrics").body
                return metrics.contains("credence_tls_handshake_failures_total{cause=\"\(cause)\"} 1\n") ? true : nil
            }
        }

        private func curl(_ member: Member, _ options: String...) async throws -> Command {
            try await Command.run(
                "curl",
                ["--silent", "--fail", "--insecure", "--noproxy", "*", "https://\(member.address)/healthz"] + options)
        }

        private static let header = "PROXY TCP4 192.0.2.7 192.0.2.1 40000 443\r\n"

        @Test("a trusted proxy names the client with the PROXY protocol, and X-Forwarded-For is ignored")
        func proxyProtocol() async throws {
            try await withCluster(["m1"], arguments: ["--trusted-proxy", "127.0.0.0/8"]) { cluster async throws in
                #expect(try await auditedAddress(cluster, preamble: Self.header) == "192.0.2.7:40000")
                #expect(try await auditedAddress(cluster)?.hasPrefix("127.0.0.1:") == true)
                #expect(try await auditedAddress(cluster, preamble: Self.header + Self.header) == nil)
                #expect(try await auditedAddress(cluster, preamble: "PROXY TCP4 nonsense\r\n") == nil)
                try await awaitFailure("invalid_proxy_header", on: cluster[0])
            }
        }

        @Test("a trusted proxy names the client with X-Forwarded-For, and a PROXY header is rejected")
        func forwardedFor() async throws {
            let arguments = ["--trusted-proxy", "127.0.0.1", "--client-address-from", "x-forwarded-for"]
            try await withCluster(["m1"], arguments: arguments) { cluster async throws in
                #expect(try await auditedAddress(cluster, forwardedFor: "198.51.100.1, 192.0.2.7") == "192.0.2.7")
                #expect(try await auditedAddress(cluster, preamble: Self.header) == nil)
            }
        }

        @Test("another address cannot name a client, and failed handshakes are counted by cause")
        func untrusted() async throws {
            let arguments = ["--trusted-proxy", "192.0.2.0/24", "--client-address-from", "x-forwarded-for"]
            try await withCluster(["m1"], arguments: arguments) { cluster async throws in
                let member = await cluster[0]
                #expect(try await auditedAddress(cluster)?.hasPrefix("127.0.0.1:") == true)
                #expect(try await auditedAddress(cluster, preamble: Self.header) == nil)
                #expect(try await curl(member, "--tls-max", "1.2").exitCode != 0)
                #expect(try await curl(member, "--no-insecure").exitCode != 0)
                #expect(try await auditedAddress(cluster, preamble: "GET / HTTP/1.1\r\n\r\n") == nil)
                for cause in ["untrusted_proxy", "protocol_version", "server_certificate", "not_tls"] {
                    try await awaitFailure(cause, on: member)
                }
                _ = try await eventually("the log has advice") {
                    Files.text(member.log).contains("--tls-min-version 1.2") ? true : nil
                }
            }
        }

        @Test("TLS 1.2 can be allowed for clients, but not with weak ciphers and not between members")
        func tls12() async throws {
            try await withCluster(["m1"], arguments: ["--tls-min-version", "1.2"]) { cluster async throws in
                let member = await cluster[0]
                #expect(try await curl(member, "--tls-max", "1.2").exitCode == 0)
                #expect(try await curl(member, "--tls-max", "1.2", "--ciphers", "ECDHE-ECDSA-AES128-SHA").exitCode != 0)
                func connects(_ version: String) async throws -> Bool {
                    let arguments = ["s_client", "-connect", member.address, version, "-alpn", "credence-peer/4"]
                    return try await Command.run("openssl", arguments, input: "").output.contains("ALPN protocol: ")
                }
                #expect(try await connects("-tls1_3"))
                #expect(try await !connects("-tls1_2"))
            }
        }

        @Test("during the shutdown delay, a member is not ready and still serves requests")
        func shutdownDelay() async throws {
            try await withCluster(["m1"], arguments: ["--shutdown-delay", "10m"]) { cluster async throws in
                let member = await cluster[0]
                let admin = await cluster.adminToken
                _ = try await Command.run("sh", ["-c", "kill \(try await cluster.processID(of: member))"])
                _ = try await eventually("/readyz reports the shutdown") {
                    let answer = try await member.callLocally("GET", "/readyz")
                    return answer.status == 503 && answer.body.contains("shutting_down") ? true : nil
                }
                let token = try await member.mint("alice", by: admin)
                #expect(try await member.call("GET", "/auth/verify", token: token).status == 200)
                #expect(try await member.call("GET", "/healthz").status == 200)
                try await cluster.kill(member)
                try await cluster.start(member, arguments: ["--shutdown-delay", "1"])
                #expect(try await cluster.end(member, by: .terminate) == .exited(0))
            }
        }

        @Test("characters that browsers do not escape have no effect below /auth/envoy/, and are rejected elsewhere")
        func envoyTargets() async throws {
            try await withCluster(["m1"]) { cluster async throws in
                let member = await cluster[0]
                let token = try await member.mint("alice", by: await cluster.adminToken)
                func status(_ target: String, _ token: String) async throws -> Int {
                    try await Member.curl([
                        "--insecure", "https://\(member.address)", "--request-target", target, "--header",
                        "Authorization: Bearer \(token)",
                    ]).status
                }
                for target in ["/items?page[size]=10", "/items[1]?f=a|b&q={x}&v=^1", "/a\\b?q=\"é\"<`>#x"] {
                    #expect(try await status("/auth/envoy" + target, token) == 200, "\(target)")
                    #expect(try await status("/auth/envoy" + target, token + "A") == 401, "\(target)")
                }
                #expect(try await status("/auth/verify?scope=[", token) == 400)
            }
        }

        @Test(
            "the HAProxy example reports the client's address",
            .ci, .enabled("no haproxy: see cluster/test") { GuardProgram.path("haproxy") != nil })
        func haproxy() async throws {
            try await withCluster(["m1"], arguments: ["--trusted-proxy", "127.0.0.1"]) { cluster async throws in
                let member = await cluster[0]
                let admin = await cluster.adminToken
                let port = try await FreePorts.take()
                let folder = try await GuardProgram.makeFolder()
                defer { try? Files.remove(folder) }
                var example = try GuardExample("haproxy-balancer.cfg")
                try example.replace("bind :443", by: "bind 127.0.0.1:\(port)")
                for number in 1...3 { try example.replace("10.0.0.\(number):8443", by: member.address) }
                try Files.write(example.text, to: "\(folder)/haproxy.cfg")
                let request = [
                    "--insecure", "--interface", "127.0.0.9", "https://127.0.0.1:\(port)/1.0/tokens", "--header",
                    "Authorization: Bearer \(admin)",
                    "--header", "Content-Type: application/json", "--data",
                    #"{"subject":"app","scopes":["read"],"audience":"@cluster","name":"app"}"#,
                ]
                let arguments = ["-db", "-f", "\(folder)/haproxy.cfg"]
                try await GuardProgram.run("haproxy", arguments, folder: folder, log: "\(folder)/log") {
                    _ = try await eventually("HAProxy forwards a request") {
                        (200..<300).contains((try? await Member.curl(request).status) ?? 0) ? true : nil
                    }
                }
                #expect(
                    try await member.operate("audit", "list", "--limit", "1", "--format", "json").output.contains(
                        "\"127.0.0.9:"))
            }
        }
    }
}
