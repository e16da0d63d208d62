import JOSE
import Subprocess
import TestTraits
import Testing

extension ClusterTests {
    @Suite("MinIO", .long)
    struct MinIOTests {
        @Test(
            "with the manual's settings, MinIO grants the policy in a client's fixed claims",
            .enabled("no MinIO: see cluster/test") {
                await PythonTool.has("minio") && GuardProgram.path("minio") != nil
            })
        func policy() async throws {
            try await withCluster(["m1"]) { cluster in
                let member = await cluster[0]
                let folder = try await GuardProgram.makeFolder()
                defer { try? Files.remove(folder) }
                let authority = "\(folder)/CAs/ca.crt"
                try Files.makeDirectory("\(folder)/CAs")
                try Files.write(try await member.operate("cluster", "certificate", "--authority").output, to: authority)
                let address = "127.0.0.1:\(try await FreePorts.take())"
                let minio = try await Server.start(
                    ["server", "\(folder)/data", "--address", address, "--certs-dir", folder], log: "\(folder)/log",
                    binary: try #require(GuardProgram.path("minio")),
                    environment: try environment(issuer: member.address, home: folder))
                defer { minio.send(.kill) }
                _ = try await eventually("MinIO is ready") {
                    try await Member.curl(["http://\(address)/minio/health/cluster"]).status == 200 ? true : nil
                }

                let created = try await member.operate(
                    "client", "create", "archiver", "--audience", "minio", "--claims", #"{"policy": "readonly"}"#,
                    "--format", "json")
                var given = try #require(try JSON(parsing: created.output).objectValue)
                given["issuer"] = .string("https://\(member.address)")
                given["ca"] = .string(authority)
                given["minio"] = .string(address)
                try await expectAccess("read", given)
                for (claims, access) in [(#"{"policy": ["readwrite"]}"#, "read and write"), ("{}", "none")] {
                    #expect(try await member.operate("client", "edit", "archiver", "--claims", claims).exitCode == 0)
                    try await expectAccess(access, given)
                }
            }
        }

        private func expectAccess(_ access: String, _ given: JSONObject) async throws {
            let done = try await PythonTool.run("sign_in_to_minio.py", input: .object(given))
            #expect(done.exitCode == 0 && done.line == access, "\(done.transcript)")
        }

        private func environment(issuer: String, home: String) throws -> [String: String?] {
            var environment: [String: String?] = ["HOME": home, "MINIO_UPDATE": "off", "MINIO_BROWSER": "off"]
            let settings = try DocumentationPage("docs/guides/oauth.md").file("minio.env")
            for line in settings.replacing("10.0.0.1:8443", with: issuer).split(separator: "\n") {
                let parts = line.split(separator: "=")
                environment[String(parts[0])] = String(parts[1])
            }
            return environment
        }
    }
}
