import JOSE
import Subprocess
import TestTraits
import Testing

extension ClusterTests {
    @Suite("Roles on real members")
    struct RoleTests {
        private static let shop: [String] = [
            "role", "create", "shop", "--allow", "tokens,revoke", "--subject", "shop/*", "--scope",
            "shop:*,\(GuardedPages.scope)",
            "--audience", GuardedPages.audience, "--expires-in-max", "30d",
        ]

        @discardableResult
        private func succeed(_ command: Command) throws -> String {
            try #require(command.exitCode == 0, "\(command.transcript)")
            return command.line
        }

        /// The environment of a command that calls `member` over TLS. On the Unix socket it would be an administrator.
        private func environment(of member: Member, token: String?) async throws -> [String: String?] {
            let fingerprint: String? = try await member.callLocally("GET", "/1.0").metadata["environment"]?[
                "certificate_fingerprint"]?.stringValue
            return [
                "CREDENCE_CONFIG_DIR": "\(member.directory)/home", "CREDENCE_ADDRESS": member.address,
                "CREDENCE_FINGERPRINT": fingerprint, "CREDENCE_TOKEN": token,
            ]
        }

        /// Creates a role, and returns the environment of a token that holds it.
        private func holder(of name: String, _ limits: [String], on member: Member) async throws -> [String: String?] {
            try succeed(await member.operate(["role", "create", name] + limits))
            let token: String = try succeed(
                await member.operate("token", "create", "--subject", name, "--scope", "role:\(name)"))
            return try await environment(of: member, token: token)
        }

        private func run(_ arguments: [String], as caller: [String: String?]) async throws -> Command {
            try await Command.run(Binary.path, arguments, environment: caller, input: "")
        }

        @Test(
            "nginx admits a token that Authlib issued through a role on another member, until the role is narrowed",
            .long,
            .enabled("no nginx: see cluster/test") { GuardProgram.path("nginx") != nil },
            .enabled("no Authlib: see cluster/test") { await PythonTool.has("requests, authlib") })
        func portal() async throws {
            try await withGuardedPages(.nginx, members: ["m1", "m2", "m3"]) { pages in
                let member: Member = await pages.cluster[1]
                try succeed(await member.operate(Self.shop))
                var given: JSONObject = try #require(
                    try JSON(
                        parsing: succeed(
                            await member.operate(
                                "client", "create", "portal", "--scope", "role:shop", "--format", "json"))
                    ).objectValue)
                let authority: String = "\(member.directory)/ca.crt"
                try Files.write(try await member.operate("cluster", "certificate", "--authority").output, to: authority)
                given["url"] = .string("https://\(member.address)")
                given["ca"] = .string(authority)
                given["request"] = [
                    "subject": "shop/alice", "scopes": [.string(GuardedPages.scope)],
                    "audience": .string(GuardedPages.audience),
                ]
                let token: String = try succeed(await PythonTool.run("role_with_authlib.py", input: .object(given)))
                _ = try await eventually("nginx admits the token") {
                    try await pages.ask(token).status == 200 ? true : nil
                }

                try succeed(await member.operate("role", "edit", "shop", "--scope", "shop:*"))
                // This returns once no member can use an older state, which takes at most the revocation bound.
                try succeed(
                    await member.operate("revoke", "--kind", "owner", "--unseen", "unrelated", "--wait", "everywhere"))
                #expect(try await pages.ask(token).status == 401)
                let explained: Command = try await pages.cluster[0].operate("token", "explain", token)
                #expect(
                    explained.exitCode == 4 && explained.transcript.contains("is not among shop:*"),
                    "\(explained.transcript)")
            }
        }

        @Test(
            "a signed-in user issues and revokes a token, and the audit log names the user and the role",
            .enabled("no PyJWT: see cluster/test") { await Python.hasPyJWT })
        func signedInUser() async throws {
            try await withCluster(["m1"]) { cluster in
                let member: Member = await cluster[0]
                let provider: IdentityProvider = try await IdentityProvider.steered(in: cluster.directory, secret: nil)
                do {
                    try succeed(await member.operate(Self.shop))
                    try succeed(
                        await member.operate(
                            "issuer", "add", "corp", "--issuer", provider.issuer, "--client-id", "credence"))
                    try succeed(
                        await member.operate(
                            "issuer", "rule", "add", "corp", "--match", "groups=admins", "--scope", "role:shop"))
                    var user: [String: String?] = try await environment(of: member, token: nil)
                    user["BROWSER"] = provider.browser
                    try succeed(await run(["login", "corp"], as: user))
                    let create: [String] = [
                        "token", "create", "--scope", "shop:read", "--audience", GuardedPages.audience, "--name",
                        "cart", "--subject",
                    ]
                    let refused: Command = try await run(create + ["billing"], as: user)
                    #expect(
                        refused.exitCode == 1 && refused.errorOutput.hasSuffix("is not among shop/*\n"),
                        "\(refused.transcript)")
                    let token: String = try succeed(await run(create + ["shop/cart"], as: user))
                    try succeed(await run(["revoke", "cart", "--wait", "everywhere"], as: user))
                    #expect(try await member.verdict(on: token)["reason"] == "token_revoked")
                    let lines: [Substring] = try succeed(await member.operate("audit", "list")).split(separator: "\n")
                    for kind in ["record_token", "revoke_token"] {
                        #expect(
                            lines.contains { $0.contains(kind) && $0.contains("alice@example.org (role shop)") },
                            "\(lines)")
                    }
                } catch {
                    Issue.record(error)
                }
                try await provider.end()
            }
        }

        @Test(
            "roles follow the audit log, issue certificates, revoke, and save a backup that only the member's passphrase restores"
        )
        func commands() async throws {
            let passphrase: String = "the member's own passphrase"
            try await withCluster(["m1"], keystore: .passphrase(passphrase)) { cluster in
                let member: Member = await cluster[0]
                let folder: String = cluster.directory
                let collector: [String: String?] = try await holder(of: "collector", ["--allow", "audit"], on: member)
                let follower: Server = try await Server.start(
                    ["audit", "follow", "--after", "0"], log: "\(folder)/followed", environment: collector)
                do {
                    try await useCertificatesAndRevocations(on: member)
                    let backup: [String: String?] = try await holder(of: "backup", ["--allow", "backup"], on: member)
                    #expect(
                        try await run(["snapshot", "save", "\(folder)/clear", "--key-in-clear"], as: backup).exitCode
                            == 1)
                    try succeed(await run(["snapshot", "save", "\(folder)/backup"], as: backup))
                    _ = try await eventually("the collector sees the backup") {
                        Files.text("\(folder)/followed").contains("(role backup)") ? true : nil
                    }
                    try succeed(await run(["audit", "verify"], as: collector))
                } catch {
                    Issue.record(error)
                }
                _ = try await follower.end(by: .interrupt)

                let target: Member = try await cluster.newMember("r1")
                let restore: [String] = [
                    "snapshot", "restore", "\(folder)/backup", "--data", target.data, "--name", "r1", "--advertise",
                    target.address, "--yes", "--encrypt-keystore", "false",
                ]
                #expect(try await run(restore, as: [:]).exitCode != 0)
                for (text, exitCode) in [("a guess", 1), (passphrase, 0)] as [(String, Int32)] {
                    try Files.write(text, to: "\(folder)/given")
                    let restored: Command = try await run(
                        restore + ["--snapshot-passphrase-file", "\(folder)/given"], as: [:])
                    #expect(restored.exitCode == exitCode, "\(restored.transcript)")
                }
            }
        }

        private func useCertificatesAndRevocations(on member: Member) async throws {
            let plant: [String: String?] = try await holder(
                of: "plant",
                [
                    "--allow", "certificates,revoke", "--subject", "sensor*", "--project", "plant", "--expires-in-max",
                    "30d",
                ], on: member)
            for name in ["sensor1", "sensor2"] {
                try succeed(
                    await run(
                        [
                            "trust", "issue", "--name", name, "--out", "\(member.directory)/\(name)", "--restricted",
                            "--projects", "plant",
                        ], as: plant))
            }
            try succeed(await run(["trust", "add", "sensor3", "--restricted"], as: plant))
            try succeed(await run(["revoke", "--kind", "certificate", "--unseen", "sensor1"], as: plant))
            try succeed(await run(["trust", "remove", "sensor1"], as: plant))
            let stored = try JSON(
                parsing: succeed(
                    await member.operate("token", "create", "--subject", "sensor4", "--name", "s4", "--format", "json"))
            )
            try succeed(await run(["revoke", "--kind", "owner", "--unseen", "sensor5"], as: plant))
            try succeed(await run(["revoke", "--", stored["id"]?.stringValue ?? ""], as: plant))
            #expect(try await member.verdict(on: stored["token"]?.stringValue ?? "")["reason"] == "token_revoked")
            #expect(try succeed(await member.operate("role", "list")).contains("30d"))
            #expect(try succeed(await member.operate("role", "remove", "plant")).contains("sensor2"))
        }
    }
}
