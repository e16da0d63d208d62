import JOSE
import Testing

extension ClusterTests {
    @Suite("Export and apply")
    struct ExportApplyTests {
        @discardableResult
        private static func run(_ member: Member, _ arguments: String...) async throws -> Command {
            let command: Command = try await member.operate(arguments)
            try #require(command.exitCode == 0, "\(command.transcript)")
            return command
        }

        private static func withoutClientIDs(_ text: String) -> String {
            text.replacing(/client-[0-9a-f]{20}/, with: "ID")
        }

        /// Creates at least one resource of every kind with the ordinary commands.
        private static func fill(_ member: Member) async throws {
            let authority = try await OpenSSLClient(
                in: member.directory, name: "office", isAuthority: true)
            let laptop = try await OpenSSLClient(in: member.directory, name: "laptop")
            try await run(member, "config", "set", "token_seconds_default=600")
            try await run(
                member, "role", "create", "shop", "--allow", "tokens,revoke", "--subject", "shop/*", "--scope",
                "shop:*", "--audience", "shop.example", "--expires-in-max", "30d")
            try await run(
                member, "issuer", "add", "corp", "--issuer", "https://corp.example", "--audience", "a", "--keys",
                laptop.certificateFile)
            try await run(member, "issuer", "rule", "add", "corp", "--match", "groups=/shop", "--scope", "role:shop")
            try await run(
                member, "issuer", "rule", "add", "corp", "--match", "sub=**", "--scope", "read", "--audience",
                "@cluster", "--name", "all")
            try await run(member, "authority", "add", authority.certificateFile, "--restricted", "--projects", "ci")
            try await run(member, "trust", "add-certificate", laptop.certificateFile, "--admin", "--name", "Zoë's: #1")
            try await run(member, "client", "create", "portal", "--scope", "role:shop")
            try await run(member, "client", "create", "reports", "--scope", "read", "--audience", "@cluster")
        }

        @Test("an export applied to an empty cluster gives the same export, also after a run that stopped halfway")
        func copy() async throws {
            try await withCluster(["m1"]) { cluster in
                let source: Member = await cluster[0]
                try await Self.fill(source)
                let exported: String = try await Self.run(source, "export").output
                let file: String = "\(cluster.directory)/trust.yaml"
                try Files.write(exported, to: file)
                #expect(try await Self.run(source, "apply", "-f", file, "--prune").output == "No changes are needed.\n")

                let target: Member = try await cluster.newMember("other")
                try await cluster.start(target, arguments: ["--save-token", "\(cluster.directory)/other.token"])
                try await cluster.awaitReady(target)
                let empty: String = try await Self.run(target, "export").output
                #expect(
                    try await Self.run(target, "apply", "-f", file, "--dry-run").output.contains(
                        "7 changes would be applied"))
                #expect(try await Self.run(target, "export").output == empty)

                // Nothing listens at this issuer's address, so the run changes nothing.
                let unreachable: String =
                    "  - {name: gone, issuer: 'https://127.0.0.1:\(try await FreePorts.take())', audiences: [a]}\n"
                try Files.write(
                    exported.replacing("\ncertificates:", with: unreachable + "\ncertificates:"), to: file + ".bad")
                let stopped: Command = try await target.operate("apply", "-f", file + ".bad")
                #expect(
                    stopped.exitCode == 1 && stopped.errorOutput.contains("cannot create issuer \"gone\""),
                    "\(stopped.transcript)")
                #expect(try await Self.run(target, "export").output == empty)

                // This is the state after a run that stopped after the settings, the role and the issuer.
                try Files.write(String(exported.split(separator: "\ncertificates:")[0]) + "\n", to: file + ".half")
                #expect(try await Self.run(target, "apply", "-f", file + ".half").output.contains("Applied 3 changes"))
                #expect(try await target.operate("apply", "-f", file, "--dry-run", "--exit-code").exitCode == 5)
                #expect(try await target.operate("apply", "-f", file, "--exit-code").exitCode == 2)

                let result = try JSON(
                    parsing: try await Self.run(target, "apply", "-f", file, "--format", "json").output)
                let client: JSON = try #require(result["changes"]?.arrayValue?.last)
                let credentials: String =
                    "\(client["id"]?.stringValue ?? ""):\(client["client_secret"]?.stringValue ?? "")"
                let granted: Answer = try await target.call(
                    "POST", "/oauth2/token",
                    options: ["--user", credentials, "--data", "grant_type=client_credentials"])
                #expect(granted.status == 200)
                #expect(
                    Self.withoutClientIDs(try await Self.run(target, "export").output)
                        == Self.withoutClientIDs(exported))
                #expect(try await Self.run(target, "apply", "-f", file, "--prune").output == "No changes are needed.\n")
                try await Self.run(target, "apply", "-f", file, "--prune", "--dry-run", "--exit-code")
            }
        }

        @Test("an edited file changes every kind of resource, and pruning keeps the caller's certificate")
        func edit() async throws {
            try await withCluster(["m1"]) { cluster in
                let member: Member = await cluster[0]
                try await Self.fill(member)
                let file: String = "\(cluster.directory)/trust.yaml"
                let edited: String = try await Self.run(member, "export").output
                    .replacing("[read]", with: "[write]").replacing("[ci]", with: "[cd]").replacing("Zoë", with: "Zoe")
                    .replacing("[revoke, tokens]", with: "[tokens]").replacing("default: 600", with: "default: 700")
                try Files.write(edited, to: file)
                #expect(try await Self.run(member, "apply", "-f", file).output.hasSuffix("Applied 6 changes.\n"))
                #expect(try await Self.run(member, "apply", "-f", file, "--prune").output == "No changes are needed.\n")

                let revoked = try await OpenSSLClient(
                    in: member.directory, name: "stolen", isAuthority: true)
                try await Self.run(member, "authority", "add", revoked.certificateFile, "--admin")
                try await Self.run(member, "revoke", "--kind", "certificate", "--unseen", revoked.fingerprint)
                #expect(try await !Self.run(member, "export").output.contains("stolen"))

                try Files.write("roles: []\nissuers: []\nauthorities: []\ncertificates: []\nclients: []\n", to: file)
                let fingerprint: String =
                    try await member.callLocally("GET", "/1.0").metadata["environment"]?["certificate_fingerprint"]?
                    .stringValue ?? ""
                let pruned: Command = try await Command.run(
                    Binary.path,
                    [
                        "apply", "-f", file, "--prune", "--address", member.address, "--fingerprint", fingerprint,
                        "--cert", "\(member.directory)/laptop.crt", "--key", "\(member.directory)/laptop.key",
                    ], environment: ["CREDENCE_TOKEN": nil])
                #expect(pruned.exitCode == 0 && pruned.errorOutput.contains("your own access"), "\(pruned.transcript)")
                let left: JSON = try JSON(parsing: try await Self.run(member, "export", "--format", "json").output)
                let counts: [Int?] = ["roles", "issuers", "authorities", "certificates", "clients"].map {
                    left[$0]?.arrayValue?.count
                }
                #expect(counts == [0, 0, 0, 1, 0])
            }
        }

        @Test("a directory is read as one configuration, and its secrets go to private files")
        func directory() async throws {
            try await withCluster(["m1"]) { cluster in
                let member: Member = await cluster[0]
                func shell(_ script: String) async throws -> Command {
                    try await Command.run(
                        "bash", ["-ec", "cd \(cluster.directory); credence() { \(Binary.path) \"$@\"; }\n" + script],
                        environment: ["CREDENCE_ADDRESS": "unix:\(member.socket)", "CREDENCE_TOKEN": nil])
                }
                let first = try await shell(
                    """
                    mkdir -p teams/shop teams/.git; echo text | tee teams/README.md > teams/.git/a.yaml
                    echo 'clients: [{name: shop/till, scopes: [a], audiences: [api]}]' > teams/shop/clients.yml
                    echo '{"clients": [{"name": "bank", "scopes": ["b"], "audiences": ["api"]}]}' > teams/bank.json
                    credence apply -f teams --secrets-to secrets
                    stat -c '%a %n' secrets secrets/*
                    """)
                #expect(
                    first.output.hasSuffix("700 secrets\n600 secrets/bank.json\n600 secrets/shop%2Ftill.json\n"),
                    "\(first.transcript)")
                let saved = try JSON(parsing: try await shell("cat secrets/bank.json").output)
                let secret = try #require(saved["client_secret"]?.stringValue)
                let form = [
                    "--user", "\(saved["client_id"]?.stringValue ?? ""):\(secret)", "--data",
                    "grant_type=client_credentials",
                ]
                #expect(try await member.call("POST", "/oauth2/token", options: form).status == 200)
                #expect(!first.transcript.contains(secret))

                let refusals = [
                    (
                        "cp bank.json copy.yaml",
                        "edited/copy.yaml:1: client \"bank\" is also defined at edited/bank.json:1"
                    ),
                    ("ln -s missing other", "cannot read edited/other"),
                    ("mkdir -p a/b/c/d/e/f/g/h/i/j/k/l/m/n/o/p/q", "levels deep"),
                    ("printf 'manages: [a]\\nclients: []' > a.yaml", "set it in both or in neither"),
                    ("rm -r *", "has no file"), ("sed -i s/bank/renamed/ bank.json", "looks like a rename"),
                    ("echo 'settings: {voters_max: 3}' | tee a.yaml > b.yaml", "is also set at edited/a.yaml:1"),
                    ("sed 's/bank/taken/' bank.json > taken.json; touch ../secrets/taken.json", "already exists"),
                ]
                let before = try await Self.run(member, "export").output
                for (edit, message) in refusals {
                    let refused = try await shell(
                        "rm -rf edited; cp -r teams edited; (cd edited; \(edit)); credence apply -f edited --prune --secrets-to secrets"
                    )
                    #expect(refused.exitCode != 0 && refused.errorOutput.contains(message), "\(refused.transcript)")
                }
                #expect(try await Self.run(member, "export").output == before)
            }
        }

        @Test("a write with the ETag from before somebody else's change gets 412")
        func concurrentChange() async throws {
            try await withCluster(["m1"]) { cluster in
                let member: Member = await cluster[0]
                try await Self.fill(member)
                let client: String =
                    try await member.callLocally("GET", "/1.0/clients").metadata.arrayValue?.first?["client_id"]?
                    .stringValue ?? ""
                let authority: String =
                    try await member.callLocally("GET", "/1.0/authorities").metadata.arrayValue?.first?.stringValue
                    ?? ""
                let changes: [(path: String, body: JSON)] = [
                    ("/1.0/clients/\(client)", ["name": "new"]), (authority, ["name": "new"]),
                    ("/1.0/issuers/corp", ["rules": []]),
                ]
                for (path, body) in changes {
                    let tag: String = try #require(try await member.callLocally("GET", path).fields["etag"])
                    let condition: [String] = ["--header", "If-Match: \(tag)"]
                    #expect(try await member.callLocally("PATCH", path, body, options: condition).status == 200)
                    #expect(try await member.callLocally("PATCH", path, body, options: condition).status == 412)
                    #expect(try await member.callLocally("DELETE", path, options: condition).status == 412)
                }
            }
        }
    }
}
