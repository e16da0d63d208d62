import FoundationEssentials
import JOSE
import Subprocess
import TestTraits
import Testing

extension ClusterTests {
    @Suite("API keys in a real cluster")
    struct APIKeyClusterTests {
        private static let grant = ["--api-key", "--scope", GuardedPages.scope, "--audience", GuardedPages.audience]

        private func output(_ command: Command) throws -> String {
            try #require(command.exitCode == 0, "\(command.transcript)")
            return command.output.filter { !$0.isNewline }
        }

        private func statuses(of key: String, at members: [Member]) async throws -> Set<Int> {
            var statuses: Set<Int> = []
            for member in members {
                let header = ["--header", "Authorization: Bearer \(key)"]
                statuses.insert(try await member.callLocally("GET", "/auth/verify?audience=**", options: header).status)
            }
            return statuses
        }

        @Test("every token command accepts the same identifiers, and an export can be imported")
        func identifiers() async throws {
            try await withCluster(["m1"]) { cluster in
                let first = await cluster[0]
                let creation = ["token", "create", "--name", "production"] + Self.grant
                let key = try output(await first.operate(creation + ["--subject", "customer/1"]))
                let id = try #require(
                    try JSON(parsing: output(await first.operate("token", "show", "production", "--format", "json")))[
                        "id"]?.stringValue)
                let hash = String(try await Command.run("sha256sum", [], input: key).output.prefix(64))
                for identifier in ["production", id, "\"\(id)\"", hash, key, "Bearer \(key)"] {
                    #expect(try output(await first.operate("token", "show", identifier)).contains(id))
                    _ = try output(await first.operate("token", "edit", identifier, "--enable"))
                    // An explanation takes a secret literally, because it looks for mistakes in what a client sends.
                    if !identifier.hasPrefix("Bearer") {
                        _ = try output(await first.operate("token", "explain", identifier))
                    }
                }
                let current = try output(await first.operate("token", "rotate", key))
                let byReplaced = try await first.operate("token", "rotate", key)
                #expect(byReplaced.exitCode == 1 && byReplaced.errorOutput.contains(id), "\(byReplaced.transcript)")
                _ = try output(await first.operate("token", "edit", current, "--expires-at", "2020-01-01"))
                _ = try output(await first.operate(creation + ["--subject", "customer/2"]))
                for verb in [["show"], ["edit", "--disable"], ["rotate"], ["explain"]] {
                    let command = try await first.operate(["token"] + verb + ["production"])
                    #expect(
                        command.exitCode == 1 && command.errorOutput.contains("have this name"), "\(command.transcript)"
                    )
                }
                let expired = try JSON(
                    parsing: output(await first.operate("token", "list", "--status", "expired", "--format", "json")))
                #expect(expired.arrayValue?.map { $0["id"] } == [.string(id)])

                let export = try await first.operate("token", "export")
                #expect(export.errorOutput.contains("Exported keys: 1. Left out: 1 expired"), "\(export.transcript)")
                let file = "\(cluster.directory)/keys.jsonl"
                try Files.write(export.output, to: file)
                let counts = try JSON(parsing: output(await first.operate("token", "import", file, "--format", "json")))
                #expect(counts["already_stored"] == 1 && counts["different"] == nil)
            }
        }

        @Test("an import fails if a secret is not applied, and names only the similar keys that the file lacks")
        func unappliedSecret() async throws {
            try await withCluster(["m1"]) { cluster in
                let shell = try await ClusterShell(cluster, directory: "\(cluster.directory)/shell")
                try await shell.run(
                    """
                    hash() { echo "$1" | sha256sum | cut -c 1-64; }
                    line() { echo "{\\"sha256\\": \\"$(hash $1)\\", \\"subject\\": \\"a\\"${2-}}"; }
                    import() { credence token import keys --audience api --scope orders --format json "$@" > counts 2> said; }
                    rotated=', "rotated_from": "AAAAAAAAAAAAAAAAAAAAAA"'
                    { line one; line two; } > keys; import
                    { line one; line three "$rotated"; } > keys; import
                    jq -e '.possibly_replaced | length == 1' counts; grep 'WARNING: the keys in possibly_replaced' said

                    line four "$rotated" > keys
                    import --update && exit 1
                    grep 'nothing was imported' said; grep 'pass --latest' said
                    import --latest; jq -e '.imported == 1' counts
                    """)
            }
        }

        @Test("keys work on every member and verifier through creation, rotation, import, an outage and a restore")
        func life() async throws {
            try await withCluster { cluster in
                let voters = await cluster.members
                let first = voters[0]
                let all = voters + [try await cluster.joinVerifier("web1")]
                let old = try output(
                    await first.operate(["token", "create", "--subject", "customer/1", "--name", "one"] + Self.grant))
                #expect(try await statuses(of: old, at: all) == [200])
                let middle = try output(await voters[1].operate("token", "rotate", "one", "--overlap", "1h"))
                for key in [old, middle] { #expect(try await statuses(of: key, at: all) == [200]) }
                let new = try output(await voters[2].operate("token", "rotate", "one", "--overlap", "2"))
                _ = try await eventually("the overlap ends") {
                    try await statuses(of: middle, at: all) == [401] ? true : nil
                }
                #expect(try await statuses(of: new, at: all) == [200])

                let imported = ["legacy-0123456789abcdef-1", "legacy-0123456789abcdef-2"]
                var table = "sha256,subject\n"
                for key in imported {
                    table += "\\x\(try await Command.run("sha256sum", [], input: key).output.prefix(64)),customer/2\n"
                }
                let file = "\(cluster.directory)/keys.csv"
                let importing = ["token", "import", file, "--audience", "api.example", "--format", "json"]
                try Files.write(table + "not a hash,customer/3\n", to: file)
                let refused = try await first.operate(importing)
                #expect(refused.exitCode == 2 && refused.errorOutput.contains("line 4"), "\(refused.transcript)")
                #expect(try await statuses(of: imported[0], at: [first]) == [401])
                try Files.write(table, to: file)
                #expect(try JSON(parsing: output(await first.operate(importing)))["imported"] == 2)
                #expect(try await statuses(of: imported[0], at: all) == [200])
                _ = try output(await first.operate("revoke", imported[0], "--wait", "everywhere"))
                #expect(try JSON(parsing: output(await first.operate(importing)))["revoked"] == 1)
                #expect(try await statuses(of: imported[0], at: all) == [401])

                let backup = "\(cluster.directory)/backup"
                _ = try output(await first.operate("snapshot", "save", backup, "--key-in-clear"))
                for member in voters { try await cluster.kill(member) }
                _ = try await eventually("the verifier is stale") {
                    try await statuses(of: new, at: [all[3]]) == [503] ? true : nil
                }
                for unknown in [middle, "legacy-0123456789abcdef-3"] {
                    #expect(try await statuses(of: unknown, at: [all[3]]) == [503])
                }
                try await cluster.kill(all[3])

                let restored = try await cluster.newMember("r1")
                _ = try output(
                    await Command.run(
                        Binary.path,
                        ["snapshot", "restore", backup] + restored.restoreArguments + cluster.keystoreArguments))
                try await cluster.start(restored)
                // The first secret keeps its overlap of an hour.
                for key in [old, new, imported[1]] { #expect(try await statuses(of: key, at: [restored]) == [200]) }
                for key in [middle, imported[0]] { #expect(try await statuses(of: key, at: [restored]) == [401]) }
                let patterns = ([old, middle, new] + imported).flatMap { ["-e", $0] }
                let found = try await Command.run(
                    "grep", ["-r", "-l", "-F", "-D", "skip"] + patterns + [cluster.directory])
                #expect(found.exitCode == 1, "these logs, data files or backups contain a key: \(found.transcript)")
            }
        }

        @Test(
            "git clones through the nginx example with a key as its password, until that key is revoked in any way",
            .long,
            .enabled("no nginx: see cluster/test") { GuardProgram.path("nginx") != nil })
        func gitClone() async throws {
            let loopback = try await FreePorts.take()
            let listen = try await FreePorts.take()
            let files = try await FreePorts.take()
            let folder = try await GuardProgram.makeFolder()
            defer { try? FileManager.default.removeItem(atPath: folder) }
            let environment: [String: String?] = [
                "HOME": folder, "GIT_TERMINAL_PROMPT": "0", "no_proxy": "*", "GIT_ASKPASS": nil,
            ]
            let script = """
                cd \(folder) && git init -q source && cd source && echo hello >file && git add file &&
                git -c user.name=a -c user.email=a@example.com commit -q -m first && git update-server-info
                """
            _ = try output(await Command.run("sh", ["-c", script], environment: environment))
            var example = try GuardExample(Guard.nginx.rawValue)
            for (old, new) in [
                (":8080", ":\(listen)"), (":9000", ":\(files)"), (":8451", ":\(loopback)"),
                ("from=x-api-key", "from=basic"),
            ] {
                try example.replace(old, by: new)
            }
            try Files.write(example.text, to: "\(folder)/nginx.conf")
            let fileServer = try await Server.start(
                ["-m", "http.server", "--bind", "127.0.0.1", "--directory", "\(folder)/source", "\(files)"],
                log: "\(folder)/files.log", binary: "python3")
            defer { fileServer.send(.terminate) }
            @Sendable func clone(_ key: String) async throws -> Command {
                try? FileManager.default.removeItem(atPath: "\(folder)/clone")
                return try await Command.run(
                    "git", ["clone", "-q", "http://anyone:\(key)@127.0.0.1:\(listen)/.git", "\(folder)/clone"],
                    environment: environment)
            }
            let arguments = Guard.nginx.arguments(port: listen)(folder, "\(folder)/nginx.conf")
            try await GuardProgram.run("nginx", arguments, folder: folder, log: "\(folder)/nginx.log") {
                try await withCluster(["m1"], firstArguments: ["--listen-loopback", "\(loopback)"]) { cluster in
                    let member = await cluster[0]
                    let admin = await cluster.adminToken
                    let role: JSON = [
                        "name": "team", "allow": ["tokens"], "subjects": ["*"], "scopes": [.string(GuardedPages.scope)],
                        "audiences": [.string(GuardedPages.audience)],
                    ]
                    #expect(try await member.callLocally("POST", "/1.0/roles", role).status == 201)
                    let team = try await member.mint("portal", scopes: ["role:team"], by: admin)
                    let laptop = try await member.mint("laptop", scopes: ["admin"], by: admin, ["name": "laptop-token"])
                    let cases: [(subject: String, issuer: String, revocation: [String])] = [
                        ("a", admin, ["revoke", "key-a"]),
                        ("b", admin, ["revoke", "--kind", "owner", "--unseen", "b"]),
                        ("c", team, ["role", "remove", "team"]),
                        ("d", laptop, ["revoke", "laptop-token", "--with-descendants"]),
                    ]
                    for (subject, issuer, revocation) in cases {
                        let body: JSON = [
                            "api_key": true, "name": .string("key-\(subject)"), "subject": .string(subject),
                            "scopes": [.string(GuardedPages.scope)],
                            "audience": .string(GuardedPages.audience),
                        ]
                        let key = try #require(
                            try await member.call("POST", "/1.0/tokens", body, token: issuer).metadata["token"]?
                                .stringValue
                        )
                        _ = try await eventually("git clones") { try await clone(key).exitCode == 0 ? true : nil }
                        #expect(Files.text("\(folder)/clone/file") == "hello\n")
                        _ = try output(await member.operate(revocation))
                        let refused = try await clone(key)
                        #expect(
                            refused.errorOutput.contains("Authentication failed"),
                            "\(revocation): \(refused.transcript)")
                    }
                }
            }
        }
    }
}
