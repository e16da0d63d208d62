import JOSE
import Subprocess
import Testing

extension ClusterTests {
    /// Proxies that neither Debian, PyPI nor conda-forge has, asked for by what they send as their documents and sources say.
    @Suite("Questions of proxies that are not here")
    struct ProxyQuestionTests {
        @Test(
            "the examples for Envoy and ingress-nginx let in whom a member vouches for, by any method, and nobody else",
            .enabled("no Python with Envoy's schema: see cluster/test") { await PythonTool.hasSchemas },
            arguments: ["envoy", "ingress"])
        func questions(proxy: String) async throws {
            let loopback = try await FreePorts.take()
            try await withCluster(["m1"], firstArguments: ["--listen-loopback", "\(loopback)"]) { cluster in
                let member = await cluster[0]
                let admin = await cluster.adminToken
                let good = try await member.mint(
                    "alice", scopes: ["reports"], by: admin, ["audience": "reports.example"])
                let low = try await member.mint("bob", by: admin, ["audience": "reports.example"])
                let elsewhere = try await member.mint("eve", scopes: ["reports"], by: admin, ["audience": "b"])
                let gone = try await member.mint(
                    "gone", scopes: ["reports"], by: admin, ["audience": "reports.example"])
                _ = try await member.revoke(gone, by: admin)
                var cases: [(request: JSON, status: JSON)] = []
                for (token, status) in [
                    (good, 200), (low, 403), (elsewhere, 403), (gone, 401), ("x.y.z", 401), (nil, 401),
                ] as [(String?, Int64)] {
                    for (method, target) in [
                        ("GET", "/"), ("DELETE", "/a//../b?scope=admin&audience=x&x=%zz"), ("PUT", "/1.0/keys?token=1"),
                    ] {
                        // Nobody asks for less than the proxy does.
                        var fields: JSONObject = ["X-Auth-Subject": "mallory", "Credence-Scope": "read"]
                        fields["Authorization"] = token.map { .string("Bearer \($0)") }
                        cases.append(
                            (
                                ["method": .string(method), "target": .string(target), "fields": .object(fields)],
                                .integer(status)
                            ))
                    }
                }
                let replace: JSON =
                    proxy == "ingress"
                    ? ["credence.default.svc": .string(member.address)]
                    : ["127.0.0.1:8451": .string("127.0.0.1:\(loopback)")]
                let file = proxy == "envoy" ? "proxies/envoy.yaml" : "kubernetes/ingress.yaml"
                let given: JSON = [
                    "proxy": .string(proxy), "file": .string("\(PythonTool.repository)/cluster/\(file)"),
                    "replace": replace, "requests": .array(cases.map(\.request)),
                ]
                let run = try await PythonTool.run("ask_as_proxy.py", input: given)
                let answers = (try? JSON(parsing: run.output))?.arrayValue ?? []
                #expect(answers.count == cases.count, "\(run.transcript)")
                for (answer, (request, status)) in zip(answers, cases) {
                    #expect(answer["status"] == status, "\(request.encodedString.prefix(200)): \(answer)")
                    #expect(answer["fields"]?["x-auth-subject"] == (status == 200 ? "alice" : nil))
                    #expect(answer["fields"]?.objectValue?.members.count == (status == 200 ? 4 : 0))
                }
            }
        }

        @Test(
            "the manifests are what Kubernetes publishes as right",
            .enabled("no Python with Kubernetes' schemas: see cluster/test") { await PythonTool.hasSchemas })
        func manifests() async throws {
            let folder = "\(PythonTool.repository)/cluster/kubernetes"
            let run = try await PythonTool.run(
                "check_manifests.py", ["\(folder)/credence.yaml", "\(folder)/ingress.yaml"])
            #expect(run.exitCode == 0 && run.line.hasSuffix(" 5"), "\(run.transcript)")
        }

        @Test("pods started by the manifest's own script found, join when their token comes, and start again")
        func pods() async throws {
            let manifest = Files.text("\(PythonTool.repository)/cluster/kubernetes/credence.yaml")
            let lines = manifest.split(separator: "\n", omittingEmptySubsequences: false)
            let script = lines.drop { $0 != "        - |" }.dropFirst().prefix { $0 != "        env:" }.joined(
                separator: "\n")
            try #require(script.contains("exec credence serve"))
            let folder = "/tmp/credence-test-pods-\(UInt32.random(in: .min ... .max))"
            try Files.makeDirectory("\(folder)/bin")
            try Files.makeDirectory("\(folder)/join")
            defer { try? Files.remove(folder) }
            _ = try await Command.run("ln", ["-s", Binary.path, "\(folder)/bin/credence"])
            let ports = [try await FreePorts.take(), try await FreePorts.take()]
            func environment(_ number: Int) -> [String: String] {
                [
                    "PATH": "\(folder)/bin:/usr/bin:/bin", "POD": "credence-\(number)", "JOIN_TOKENS": "\(folder)/join",
                    "CREDENCE_DATA": "\(folder)/\(number)/data",
                    "CREDENCE_NAME": "credence-\(number)", "CREDENCE_LISTEN": "127.0.0.1:\(ports[number])",
                    "CREDENCE_ENCRYPT_KEYSTORE": "false",
                    "CREDENCE_DISK_RESERVE": "0",
                ]
            }
            var servers: [Int: Server] = [:]
            func start(_ number: Int) async throws {
                try? Files.makeDirectory("\(folder)/\(number)")
                servers[number] = try await Server.start(
                    ["-euc", script], log: "\(folder)/\(number).log", binary: "sh", environment: environment(number))
            }
            func ready(_ number: Int) async throws {
                _ = try await eventually("pod \(number) is ready: \(Files.tail("\(folder)/\(number).log"))") {
                    let answer = try await Member.curl(["--insecure", "https://127.0.0.1:\(ports[number])/readyz"])
                    return answer.status == 200 ? true : nil
                }
            }
            func check() async throws {
                for number in 0...1 { try await start(number) }
                try await ready(0)
                let token = try await Command.run(
                    "\(folder)/bin/credence", ["cluster", "add", "credence-1"], environment: environment(0))
                try Files.write(token.output, to: "\(folder)/join/credence-1")
                try await ready(1)
                _ = try await servers[1]?.end(by: .terminate)
                try Files.remove("\(folder)/join/credence-1")
                try await start(1)
                try await ready(1)
            }
            var failure: (any Error)?
            do { try await check() } catch { failure = error }
            for server in servers.values { _ = try? await server.end(by: .terminate) }
            if let failure { throw failure }
        }
    }
}
