import JOSE
import Subprocess
import Testing

extension ClusterTests {
    @Suite("Verifiers")
    struct VerifierTests {
        private func ask(_ verifier: Member, _ path: String, token: String, _ options: [String] = []) async throws
            -> Answer
        {
            try await Member.curl(
                ["--header", "Authorization: Bearer \(token)", "http://\(verifier.address)\(path)"] + options)
        }

        private func withKeys(_ arguments: String..., input: String? = nil) async throws -> Command {
            let tool = "\(PythonTool.repository)/Tests/InteropTools/with_member_keys.py"
            return try await Command.run(Python.program, [tool] + arguments, input: input)
        }

        private func mintBySecret(on member: Member, by admin: String) async throws -> String {
            let made = try await member.operate("key", "rotate", "--algorithm", "HS256")
            try #require(made.exitCode == 0, "\(made.transcript)")
            return try await eventually("the secret signs") {
                try? await member.mint("bob", by: admin, algorithm: "HS256")
            }
        }

        @Test("a verifier serves on loopback, is included in wait=everywhere, and accepts nothing when partitioned")
        func serves() async throws {
            try await withCluster(["m1"]) { cluster in
                let member = await cluster[0]
                let admin = await cluster.adminToken
                let verifier = try await cluster.joinVerifier("web7")
                let token = try await member.mint("alice", by: admin)
                #expect(try await ask(verifier, "/auth/verify", token: token).fields["x-auth-subject"] == "alice")
                #expect(try await ask(verifier, "/auth/verify?scope=admin", token: token).status == 403)
                let form = ["--data", "token=\(token)"]
                #expect(try await ask(verifier, "/oauth2/introspect", token: token, form).json["active"] == true)
                #expect(try await ask(verifier, "/oauth2/introspect", token: "nobody", form).status == 401)
                let review: JSON = ["spec": ["token": .string(token)]]
                let reviewed = try await ask(
                    verifier, "/kubernetes/tokenreview", token: token, ["--json", review.encodedString])
                #expect(reviewed.json["status"]?["authenticated"] == true, "\(reviewed.summary)")
                for asked in [member, verifier] {
                    _ = try await eventually("the doctor of \(asked.name) finds no failure") {
                        try await asked.operate("doctor").exitCode == 0 ? true : nil
                    }
                }

                let revoked = try await member.callLocally(
                    "POST", "/1.0/revocations", ["token": .string(token), "wait": "everywhere"])
                #expect(revoked.metadata["members"]?.arrayValue?.last == ["name": "web7", "reason": "applied"])
                #expect(try await ask(verifier, "/auth/verify", token: token).status == 401)

                try await cluster.kill(member)
                let stale = try await eventually("the verifier stops accepting") {
                    let answer = try await ask(verifier, "/auth/verify", token: admin)
                    return answer.status == 200 ? nil : answer
                }
                #expect(stale.status == 503 && stale.body.contains("member_stale"), "\(stale.summary)")
                try await cluster.start(member)
                try await cluster.awaitReady(verifier)
            }
        }

        @Test("tokens that need a secret key get secret_required, even after encryption key rotation and a restart")
        func refers() async throws {
            try await withCluster(["m1"]) { cluster in
                let member = await cluster[0]
                let admin = await cluster.adminToken
                let verifier = try await cluster.joinVerifier("web7")
                let ofNode = try await member.operate("auth", "create-token", "--perm", "read")
                let tokens = [try await mintBySecret(on: member, by: admin), ofNode.line]
                #expect(try await member.operate("cluster", "rotate-encryption-key").exitCode == 0)
                try await cluster.kill(verifier)
                try await cluster.start(verifier, arguments: ["--listen-loopback", "\(verifier.port)"])
                for token in tokens {
                    #expect(try await member.verdict(on: token)["valid"] == true)
                    let answer = try await ask(verifier, "/auth/verify", token: token)
                    #expect(answer.status == 503 && answer.body.contains("secret_required"), "\(answer.summary)")
                    #expect(
                        try await verifier.operate("token", "explain", token).output.contains(
                            "verifiers do not hold secrets"))
                }
                #expect(try await ask(verifier, "/auth/verify", token: admin).status == 200)
            }
        }

        @Test("root on a verifier cannot make changes, or turn it into a voter, cluster, TLS server or TLS client")
        func staysVerifier() async throws {
            try await withCluster(["m1"]) { cluster in
                let member = await cluster[0]
                let verifier = try await cluster.joinVerifier("web7")
                let refused = try await verifier.operate("revoke", "--kind", "owner", "--unseen", "alice")
                #expect(
                    refused.exitCode == 1 && refused.errorOutput.contains("only verifies tokens"),
                    "\(refused.transcript)"
                )
                #expect(try await verifier.callLocally("GET", "/1.0/snapshot").status == 421)
                #expect(try await ask(verifier, "/1.0/cluster/status", token: cluster.adminToken).status == 421)
                #expect(
                    try await member.operate("cluster", "role", "web7", "voter").errorOutput.contains("is a verifier"))

                func purposes(_ name: String) async throws -> String {
                    let all = try await member.callLocally("GET", "/1.0/certificates?recursion=1").metadata.arrayValue
                    let pem = all?.first { $0["name"]?.stringValue == name }?["certificate"]?.stringValue
                    return try await Command.run(
                        "openssl", ["x509", "-noout", "-serial", "-purpose"], input: pem
                    ).output
                }
                #expect(try await purposes("m1").contains("SSL server : Yes"))
                let first = try await purposes("web7")
                #expect(try await member.operate("cluster", "rotate-authority").exitCode == 0)
                let renewed = try await eventually("its certificate is renewed") {
                    let now = try await purposes("web7")
                    return now == first ? nil : now
                }
                for text in [first, renewed] {
                    #expect(text.contains("\nSSL server : No") && text.contains("\nSSL client : No"), "\(text)")
                }

                try await cluster.kill(verifier)
                let recovered = try await Command.run(
                    Binary.path, ["member", "recover", "--data", verifier.data, "--yes"])
                #expect(recovered.errorOutput.contains("it is a verifier"), "\(recovered.transcript)")
            }
        }

        @Test(
            "a verifier has no cluster secrets in its memory or files, unlike a replica",
            .enabled("no python3-cryptography: see cluster/test") { await Python.hasPyJWT },
            .enabled("only root reads another process's memory") { try await Command.run("id", ["-u"]).line == "0" })
        func holdsNoSecret() async throws {
            try await withCluster(["m1"]) { cluster in
                let member = await cluster[0]
                _ = try await mintBySecret(on: member, by: cluster.adminToken)
                let verifier = try await cluster.joinVerifier("web7")
                let replica = try await cluster.join(
                    "r", with: cluster.joinToken(for: "r", madeOn: member, options: ["--replicas", "1"]))
                _ = try await cluster.end(member, by: .terminate)
                let secrets = try await withKeys("secrets", member.data)
                try #require(secrets.output.split(separator: "\n").count == 5, "\(secrets.errorOutput)")
                func found(on machine: Member) async throws -> [Substring] {
                    try await cluster.suspend(machine)
                    let process = try await cluster.processID(of: machine)
                    let search = try await withKeys("search", "\(process)", machine.data, input: secrets.output)
                    try #require(search.exitCode == 0, "\(search.errorOutput)")
                    return search.output.split(separator: "\n").map { $0.prefix { $0 != ":" } }
                }
                #expect(try await found(on: verifier) == [])
                #expect(
                    try await found(on: replica).suffix(4) == ["data-key", "server-key", "signing-key", "signing-key"])
            }
        }

        @Test(
            "on the peer link, a verifier's key cannot make changes, depose or fence a member, unlike a replica's",
            .enabled("no python3-cryptography: see cluster/test") { await Python.hasPyJWT },
            arguments: ["change", "term", "fence", "old-copy"])
        func link(_ what: String) async throws {
            try await withCluster(["m1"]) { cluster in
                let member = await cluster[0]
                let verifier = try await cluster.joinVerifier("web7")
                let replica = try await cluster.join(
                    "r", with: cluster.joinToken(for: "r", madeOn: member, options: ["--replicas", "1"]))
                for taken in [verifier, replica] { try await cluster.kill(taken) }
                let id = try #require(
                    try JSON(parsing: Files.text("\(member.data)/member.json"))["member_id"]?.stringValue)
                func isUntouched() async throws -> Bool {
                    // This change is ordered after any earlier proposal.
                    let changed = try await member.callLocally("POST", "/1.0/revocations", ["token_id": "own"])
                    let revoked = try await member.callLocally("GET", "/1.0/revocations").metadata.arrayValue
                    let term = try await member.callLocally("GET", "/1.0/cluster/status").metadata["term"]?.integerValue
                    return changed.status == 201 && revoked?.count == 1 && term ?? .max < 1_000
                }
                let spoken = try await withKeys("speak", verifier.data, "\(member.port)", id, what)
                #expect(spoken.line == "answered", "\(spoken.transcript)")
                #expect(try await isUntouched())
                _ = try await withKeys("speak", replica.data, "\(member.port)", id, what)
                #expect(try await !isUntouched())
            }
        }
    }
}
