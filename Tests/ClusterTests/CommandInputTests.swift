import JOSE
import Notation
import Testing

extension ClusterTests {
    @Suite("Input of the command line")
    struct CommandInputTests {
        private static let shells = ["bash", "zsh", "fish"].filter { GuardProgram.path($0) != nil }

        @Test("a quoted word reaches the command unchanged", arguments: shells)
        func quoting(shell: String) async throws {
            let words = [
                "plain", "", "a b", "$(echo x)", "`echo x`", "it's", "a\\", "\\'", "'\u{301};echo x", "=ls", "~", "*",
                "{a,b}", "(x)", "!!", "a\u{200D}b", "\u{202E}\u{E000}",
            ]
            #expect(ShellWord.quoted("a\u{202E}b").allSatisfy { $0.isASCII })
            let run = try await Command.run(
                shell, ["-c", "printf '%s\\n' " + words.map { ShellWord.quoted($0) }.joined(separator: " ")])
            #expect(Array(run.output.utf8) == Array(words.map { $0 + "\n" }.joined().utf8), "\(run.transcript)")
        }

        @Test("completion and suggested commands do not execute a name")
        func completion() async throws {
            try await withCluster(["m1"]) { cluster in
                let member = await cluster[0]
                for name in ["desk", "a$(touch${IFS}marker)", "b;touch${IFS}marker"] {
                    _ = try await member.mint("app", by: await cluster.adminToken, ["name": .string(name)])
                }
                let scripts = [
                    "bash": """
                    source <(credence completion bash); COMP_WORDS=(credence token show ""); COMP_CWORD=3
                    COMP_LINE="credence token show "; COMP_POINT=20; _credence credence "" show; printf '%s\\n' "${COMPREPLY[@]}"
                    """,
                    "fish": "credence completion fish | source; complete -C 'credence token show '",
                ]
                for (shell, script) in scripts where Self.shells.contains(shell) {
                    let run = try await Command.run(
                        "sh",
                        [
                            "-c", #"cd "$1" && PATH="$(dirname "$0"):$PATH" "$2" -c "$3""#, Binary.path,
                            cluster.directory, shell, script,
                        ],
                        environment: ["CREDENCE_ADDRESS": "unix:\(member.socket)", "CREDENCE_TOKEN": nil])
                    #expect(run.output.contains("desk") && !run.output.contains("marker"), "\(run.transcript)")
                }
                #expect(throws: (any Error).self) { try Files.bytes("\(cluster.directory)/marker") }
                let issued = try await member.operate(
                    "trust", "issue", "--name", "ci", "--out", "\(cluster.directory)/a;b", "--admin")
                #expect(issued.errorOutput.contains("--cert '\(cluster.directory)/a;b.crt'"), "\(issued.transcript)")
            }
        }

        @Test("a quoted ID revokes its token or is rejected")
        func quotedIDs() async throws {
            try await withCluster(["m1"]) { cluster in
                let member = await cluster[0]
                for usesFile in [true, false] {
                    let token = try await member.mint("app", by: await cluster.adminToken)
                    let id = try #require(try await member.verdict(on: token)["token_id"]?.stringValue)
                    for body in [["token_id": .string("'\(id)'")], ["token_ids": [.string("**\(id)**")]]] as [JSON] {
                        #expect(try await member.callLocally("POST", "/1.0/revocations", body).status == 400)
                    }
                    let file = "\(cluster.directory)/ids"
                    try Files.write("jti\r\n`\(id)`\r\n", to: file)
                    let run = try await member.operate(
                        usesFile ? ["revoke", "tokens", file] : ["revoke", "--unseen", "`\(id)`"])
                    #expect(
                        run.exitCode == 0 && (!usesFile || run.errorOutput.contains("Confirmed: 1 token ID")),
                        "\(run.transcript)")
                    #expect(try await member.verdict(on: token)["reason"] == "token_revoked")
                }
            }
        }

        @Test(
            "endless input is rejected at the limit",
            arguments: [
                "trust add-certificate /dev/zero", "token verify - </dev/zero",
                "cluster list --address a:1 --ca /dev/zero",
            ])
        func endlessInput(arguments: String) async throws {
            let run = try await Command.run(
                "sh", ["-c", "ulimit -d 1000000; \"$0\" \(arguments)", Binary.path],
                environment: ["CREDENCE_ADDRESS": "unix:/nonexistent"], secondsMax: 60)
            #expect([1, 2].contains(run.exitCode) && run.errorOutput.contains(" bytes"), "\(run.transcript)")
        }

        @Test(
            "a token in the wrong place is not printed",
            arguments: ["cluster list T", "trust add-certificate T", "cluster list --address T", "T"])
        func misplacedToken(arguments: String) async throws {
            let token = "eyJhbGciOiJIUzI1NiJ9.eyJBbGxvdyI6WyJyZWFkIl19.c2lnbmF0dXJl"
            let run = try await Command.run(
                Binary.path, arguments.split(separator: " ").map { $0 == "T" ? token : String($0) },
                environment: ["CREDENCE_ADDRESS": "unix:/nonexistent", "CREDENCE_FINGERPRINT": nil])
            #expect(run.exitCode != 0 && !run.transcript.contains("c2lnbmF0dXJl"), "\(run.transcript)")
        }

        @Test("the next entry of CREDENCE_API_INFO is used when a member is unreachable")
        func apiInfoFallback() async throws {
            try await withCluster(["m1"]) { cluster in
                let member = await cluster[0]
                let server = try await member.callLocally("GET", "/1.0").metadata["environment"]
                let info =
                    "other:/ip4/127.0.0.1/tcp/\(try await FreePorts.take()),\(await cluster.adminToken):/ip4/127.0.0.1/tcp/\(member.port)"
                let run = try await Command.run(
                    Binary.path, ["cluster", "list"],
                    environment: [
                        "CREDENCE_API_INFO": info,
                        "CREDENCE_FINGERPRINT": server?["certificate_fingerprint"]?.stringValue,
                        "CREDENCE_ADDRESS": nil, "CREDENCE_TOKEN": nil,
                    ])
                #expect(run.exitCode == 0 && run.output.contains("m1"), "\(run.transcript)")
            }
        }

        @Test("token create needs an audience for a scope that also opens the cluster's API")
        func requiredAudience() async throws {
            try await withCluster(["m1"]) { cluster in
                let member = await cluster[0]
                for (options, isRefused) in [
                    ("read", true), ("app,write", true), ("app", false), ("read --audience app", false),
                ] {
                    let words: [String] = options.split(separator: " ").map(String.init)
                    let run = try await member.operate(["token", "create", "--subject", "a", "--scope"] + words)
                    let isCreated: Bool = run.exitCode == 0
                    #expect(isCreated != isRefused, "\(run.transcript)")
                    #expect(run.errorOutput.contains("@cluster") == isRefused, "\(run.transcript)")
                }
            }
        }
    }
}
