import JOSE
import Subprocess
import TestTraits
import Testing

extension ClusterTests {
    @Suite(
        "nginx in front of a gRPC application", .ci,
        .enabled("no nginx or grpcio: see cluster/test") {
            await PythonTool.has("grpc") && GuardProgram.path("nginx") != nil
        })
    struct GRPCProxyTests {
        private let proxyPort: Int
        private let applicationPort: Int
        private let memberPort: Int

        init() async throws {
            proxyPort = try await FreePorts.take()
            applicationPort = try await FreePorts.take()
            memberPort = try await FreePorts.take()
        }

        @Test("the application sees only the verified identity, and each rejection has its gRPC status")
        func decisions() async throws {
            let folder = try await GuardProgram.makeFolder()
            defer { try? Files.remove(folder) }
            do {
                try await withProxy(in: folder) {
                    try await withCluster(["m1"], firstArguments: ["--listen-loopback", "\(memberPort)"]) { cluster in
                        try await expectDecisions(of: cluster)
                    }
                }
            } catch {
                Issue.record("\(error)\n\(Files.tail("\(folder)/log"))")
            }
        }

        private func withProxy(in folder: String, _ body: () async throws -> Void) async throws {
            var example = try GuardExample("nginx-grpc.conf")
            try example.replace(":8080", by: ":\(proxyPort)")
            try example.replace(":9000", by: ":\(applicationPort)")
            try example.replace(":8451", by: ":\(memberPort)")
            let file = "\(folder)/nginx-grpc.conf"
            try Files.write(example.text, to: file)
            let arguments = Guard.nginx.arguments(port: proxyPort)(folder, file)
            try await GuardProgram.run("nginx", arguments, folder: folder, log: "\(folder)/log", during: body)
        }

        private func expectDecisions(of cluster: TestCluster) async throws {
            let member = await cluster[0]
            let admin = await cluster.adminToken
            let token = try await member.mint(
                "customer/42", scopes: ["orders:read"], by: admin, ["audience": "api.example"])
            for result in try await call(with: token) {
                let seen = SeenRequest(result)
                #expect(result["status"] == "OK", "\(result.encodedString)")
                #expect(seen["x-auth-subject"] == ["customer/42"] && seen["x-auth-scopes"] == ["orders:read"])
                #expect(!result.encodedString.contains("mallory") && seen["authorization"] == [])
            }

            try await expectRejection(of: "", status: "UNAUTHENTICATED", reason: "Bearer")
            try await expectRejection(of: admin, status: "PERMISSION_DENIED", reason: "insufficient_scope")
            try #require(try await member.revoke(token, by: admin) != nil)
            try await expectRejection(of: token, status: "UNAUTHENTICATED", reason: "invalid_token")
            try await cluster.kill(member)
            try await expectRejection(of: token, status: "UNAVAILABLE", reason: "temporarily unavailable")
        }

        private func expectRejection(of token: String, status: String, reason: String) async throws {
            for result in try await call(with: token) {
                #expect(result["status"]?.stringValue == status, "\(result.encodedString)")
                #expect(result["message"]?.stringValue?.contains(reason) == true, "\(result.encodedString)")
                #expect(result["fields"] == [], "the call must not reach the application")
            }
        }

        private func call(with token: String) async throws -> [JSON] {
            let done = try await PythonTool.run(
                "call_with_grpc.py", ["\(proxyPort)", "\(applicationPort)"], input: .string(token))
            try #require(done.exitCode == 0, "\(done.transcript)")
            return try #require(try JSON(parsing: done.output).arrayValue)
        }
    }
}
