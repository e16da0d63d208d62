import JOSE
import Testing

extension ClusterTests {
    @Suite("Commands do what they report")
    struct TruthTests {
        @Test("a token is revoked by name or ID, and an unknown token is never reported as revoked")
        func revokedByName() async throws {
            try await withCluster(["m1"]) { cluster in
                let member = await cluster[0]
                let made = try await member.operate(
                    "token", "create", "--subject", "ci", "--scope", "read", "--audience", "@cluster", "--name",
                    "deploy")
                let unnamed = try await member.operate(
                    "token", "create", "--subject", "eve", "--scope", "read", "--audience", "@cluster")
                #expect(try await member.verdict(on: made.line)["valid"] == true, "\(made.transcript)")
                for nonsense in ["deplyo", "nonsense"] {
                    let refused = try await member.operate("revoke", nonsense)
                    #expect(
                        refused.exitCode == 1 && refused.errorOutput.contains("nothing was revoked"),
                        "\(refused.transcript)")
                }
                let revoked = try await member.operate("revoke", "deploy")
                #expect(revoked.exitCode == 0 && revoked.output.contains("of ci"), "\(revoked.transcript)")
                #expect(try await member.verdict(on: made.line)["reason"] == "token_revoked")
                let listed = try JSON(parsing: try await member.operate("token", "list", "--format", "json").output)
                #expect(listed.arrayValue?.first { $0["name"] == "deploy" }?["revoked"] == true, "\(listed)")
                let explained = try await member.operate("token", "explain", unnamed.line, "--scope", "write")
                #expect(
                    explained.exitCode == 4 && explained.errorOutput.contains("insufficient_scope"),
                    "\(explained.transcript)")
                // The cluster does not store the IDs of unnamed tokens.
                let id = try #require(try await member.verdict(on: unnamed.line)["token_id"]?.stringValue)
                #expect(try await member.operate("revoke", "--", id).exitCode == 1)
                #expect(try await member.operate("revoke", "--unseen", "--", id).exitCode == 0)
                #expect(try await member.verdict(on: unnamed.line)["reason"] == "token_revoked")
                // Command-line options take precedence over environment variables.
                let elsewhere = try await Command.run(
                    Binary.path, ["token", "list", "--data", member.data],
                    environment: ["CREDENCE_ADDRESS": "unix:/nowhere", "CREDENCE_TOKEN": nil])
                #expect(elsewhere.exitCode == 0, "\(elsewhere.transcript)")
                let twice = try await Command.run(
                    Binary.path, ["token", "list", "--data", member.data, "--address", "unix:/nowhere"],
                    environment: ["CREDENCE_TOKEN": nil])
                #expect(
                    twice.exitCode == 2 && twice.errorOutput.contains("refer to different members"),
                    "\(twice.transcript)")
            }
        }

        @Test("an object created through one member can immediately be read, changed and deleted through the others")
        func throughAnyMember() async throws {
            try await withCluster { cluster in
                let members = await cluster.members
                let file = "\(cluster.directory)/client"
                let made = try await Command.run(
                    "openssl",
                    [
                        "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes", "-subj",
                        "/CN=x", "-days", "2", "-keyout", file + ".key", "-out",
                        file + ".crt",
                    ])
                #expect(made.exitCode == 0, "\(made.transcript)")
                let print = try await Command.run(
                    "openssl", ["x509", "-in", file + ".crt", "-noout", "-fingerprint", "-sha256"])
                let fingerprint =
                    print.line.split(separator: "=").last.map { $0.filter { $0 != ":" }.lowercased() } ?? ""
                try Files.write(
                    JSON.object(["type": "client", "name": "x", "certificate": .string(Files.text(file + ".crt"))])
                        .encodedString, to: file + ".json")
                // A single curl process sends all requests, so that each follows the previous one within a millisecond.
                var arguments: [String] = []
                for round in 0..<30 {
                    for (turn, (method, path, body)) in [
                        ("POST", "", "@\(file).json"), ("GET", "/" + fingerprint, ""),
                        ("PATCH", "/" + fingerprint, #"{"name":"y"}"#), ("DELETE", "/" + fingerprint, ""),
                    ].enumerated() {
                        if !arguments.isEmpty { arguments.append("--next") }
                        arguments += [
                            "--silent", "--output", "/dev/null", "--write-out", "%{http_code} ", "--request", method,
                        ]
                        arguments += ["--unix-socket", members[(round + turn) % members.count].socket]
                        if !body.isEmpty {
                            arguments += ["--header", "Content-Type: application/json", "--data-binary", body]
                        }
                        arguments.append("http://localhost/1.0/certificates\(path)")
                    }
                }
                let answers = try await Command.run("curl", arguments).output.split(separator: " ")
                #expect(answers.count == 120 && answers.allSatisfy { $0.hasPrefix("2") }, "\(answers)")
            }
        }

        @Test("every --scope option is checked, and a certificate can be revoked by a name that contains a dot")
        func argumentsAsTyped() async throws {
            try await withCluster(["m1"]) { cluster in
                let member = await cluster[0]
                let token = try await member.mint("alice", scopes: ["read", "deploy"], by: cluster.adminToken)
                for verb in ["verify", "explain"] {
                    let more = try await member.operate("token", verb, token, "--scope", "admin", "--scope", "read")
                    let held = try await member.operate("token", verb, token, "--scope", "deploy", "--scope", "read")
                    #expect(more.exitCode == 4 && held.exitCode == 0)
                }
                let name = "ci.example.org"
                let issued = try await member.operate(
                    "trust", "issue", "--name", name, "--admin", "--out", "\(cluster.directory)/ci")
                try #require(issued.exitCode == 0, "\(issued.transcript)")
                let revoked = try await member.operate("revoke", "--kind", "certificate", "--unseen", name)
                #expect(revoked.exitCode == 0, "\(revoked.transcript)")
            }
        }
    }
}
