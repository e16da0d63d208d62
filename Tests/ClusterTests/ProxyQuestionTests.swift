import JOSE
import Subprocess
import TestTraits
import Testing

extension ClusterTests {
    /// Envoy is not available from Debian, PyPI or conda-forge. The tests simulate its auth subrequests,
    /// based on its documentation and source code.
    @Suite("Auth subrequests of simulated proxies")
    struct ProxyQuestionTests {
        @Test(
            "the Envoy example allows only authorized tokens, with any HTTP method", .ci,
            .enabled("no Python with Envoy's schema: see cluster/test") { await PythonTool.hasSchemas })
        func questions() async throws {
            let loopback = try await FreePorts.take()
            try await withCluster(["m1"], firstArguments: ["--listen-loopback", "\(loopback)"]) { cluster in
                let member = await cluster[0]
                let admin = await cluster.adminToken
                let good = try await member.mint(
                    "customer/42", scopes: ["orders:read"], by: admin, ["audience": "api.example"])
                let low = try await member.mint("bob", by: admin, ["audience": "api.example"])
                let elsewhere = try await member.mint("eve", scopes: ["orders:read"], by: admin, ["audience": "b"])
                let gone = try await member.mint(
                    "gone", scopes: ["orders:read"], by: admin, ["audience": "api.example"])
                _ = try await member.revoke(gone, by: admin)
                var cases: [(request: JSON, status: JSON)] = []
                for (token, status) in [
                    (good, 200), (low, 403), (elsewhere, 403), (gone, 401), ("x.y.z", 401), (nil, 401),
                ] as [(String?, Int64)] {
                    for (method, target) in [
                        ("GET", "/"), ("DELETE", "/a//../b?scope=admin&audience=x&x=%zz"), ("PUT", "/1.0/keys?token=1"),
                    ] {
                        // A client must not be able to lower the scope that the proxy requires.
                        var fields: JSONObject = ["X-Auth-Subject": "mallory", "Credence-Scope": "read"]
                        fields["Authorization"] = token.map { .string("Bearer \($0)") }
                        cases.append(
                            (
                                ["method": .string(method), "target": .string(target), "fields": .object(fields)],
                                .integer(status)
                            ))
                    }
                }
                let replace: JSON = ["127.0.0.1:8451": .string("127.0.0.1:\(loopback)")]
                let given: JSON = [
                    "file": .string("\(PythonTool.repository)/cluster/proxies/envoy.yaml"),
                    "replace": replace, "requests": .array(cases.map(\.request)),
                ]
                let run = try await PythonTool.run("ask_as_proxy.py", input: given)
                let answers = (try? JSON(parsing: run.output))?.arrayValue ?? []
                #expect(answers.count == cases.count, "\(run.transcript)")
                for (answer, (request, status)) in zip(answers, cases) {
                    #expect(answer["status"] == status, "\(request.encodedString.prefix(200)): \(answer)")
                    #expect(answer["fields"]?["x-auth-subject"] == (status == 200 ? "customer/42" : nil))
                    #expect(answer["fields"]?.objectValue?.members.count == (status == 200 ? 5 : 0))
                }
            }
        }

        @Test(
            "the manifests match the published Kubernetes schemas", .ci,
            .enabled("no Python with Kubernetes' schemas: see cluster/test") { await PythonTool.hasSchemas })
        func manifests() async throws {
            let folder = "\(PythonTool.repository)/cluster/kubernetes"
            let run = try await PythonTool.run("check_manifests.py", ["\(folder)/credence.yaml"])
            #expect(run.exitCode == 0 && run.line.hasSuffix(" 10"), "\(run.transcript)")
        }
    }
}
