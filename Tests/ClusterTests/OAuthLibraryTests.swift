import JOSE
import TestTraits
import Testing

extension ClusterTests {
    /// Runs complete OAuth 2 flows, starting with discovery, using only third-party client code.
    @Suite("Third-party OAuth clients", .long)
    struct OAuthLibraryTests {
        @Test(
            "Authlib accepts the metadata, authenticates by secret, key and certificate, introspects and revokes",
            .enabled("no Authlib of today: see cluster/test") { await OAuthLibrary.authlib.isThere })
        func authlib() async throws { try await expectWorks(.authlib) }

        @Test(
            "pyoidc accepts the metadata and gets a token",
            .enabled("no pyoidc: see cluster/test") { await OAuthLibrary.pyoidc.isThere })
        func pyoidc() async throws { try await expectWorks(.pyoidc) }

        @Test(
            "Django OAuth Toolkit sees the user, and its cache rejects a revoked token within the bound",
            .enabled("no Django OAuth Toolkit: see cluster/test") { await PythonTool.has("oauth2_provider") })
        func django() async throws {
            try await withCluster(["m1"]) { cluster in
                let member = await cluster[0]
                let authority: String = "\(member.directory)/ca.crt"
                try Files.write(try await member.operate("cluster", "certificate", "--authority").output, to: authority)
                #expect(
                    try await member.operate("role", "create", "django", "--allow", "introspect", "--audience", "**")
                        .exitCode == 0)
                let client = try JSON(
                    parsing: try await member.operate(
                        "client", "create", "django", "--scope", "role:django", "--format", "json"
                    ).output)
                let token: String = try await member.mint(
                    "alice", scopes: ["reports"], by: await cluster.adminToken, ["audience": "https://reports.example/"]
                )
                let given: JSON = [
                    "member": .string("https://\(member.address)"), "ca": .string(authority), "token": .string(token),
                    "client_id": client["client_id"] ?? .null, "client_secret": client["client_secret"] ?? .null,
                ]
                let result = try await PythonTool.run("introspect_with_django.py", input: given)
                #expect(result.exitCode == 0 && result.line.hasPrefix("rejected after"), "\(result.transcript)")
            }
        }

        private func expectWorks(_ library: OAuthLibrary) async throws {
            try await withCluster(["m1"]) { cluster in
                let member = await cluster[0]
                let folder = member.directory
                let key = try await Command.run(
                    "openssl", ["genpkey", "-algorithm", "RSA", "-pkeyopt", "rsa_keygen_bits:2048"]
                ).output
                let client = try await OpenSSLClient(in: folder, name: "app", privateKey: key)
                #expect(
                    try await member.operate("trust", "add-certificate", client.certificateFile, "--admin").exitCode
                        == 0)
                let authority = try await member.operate("cluster", "certificate", "--authority")
                try Files.write(authority.output, to: "\(folder)/ca.crt")
                let made = try JSON(
                    parsing: try await member.operate(
                        "client", "create", "app", "--scope", "read", "--audience", "@cluster", "--format", "json"
                    ).output)
                let given: JSON = [
                    "issuer": .string("https://\(member.address)"), "ca": .string("\(folder)/ca.crt"),
                    "client_id": made["client_id"] ?? .null,
                    "client_secret": made["client_secret"] ?? .null, "fingerprint": .string(client.fingerprint),
                    "certificate": .string(client.certificateFile),
                    "key": .string(client.keyFile),
                ]
                let answer = try await PythonTool.run(library.rawValue, input: given)
                #expect(answer.exitCode == 0 && !answer.line.isEmpty, "\(answer.transcript)")
            }
        }
    }
}

/// Scripts that read the cluster's URL and the client's credentials from standard input.
enum OAuthLibrary: String, Sendable {
    case authlib = "oauth_with_authlib.py"
    case pyoidc = "oauth_with_pyoidc.py"

    var isThere: Bool {
        get async { await PythonTool.has(self == .authlib ? "requests, joserfc, authlib.oidc.discovery" : "oic") }
    }
}
