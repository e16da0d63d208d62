import Testing

extension ClusterTests {
    @Suite("What the CLI tells a person")
    struct CommandAdviceTests {
        @Test("commands print how they read a number, and what to use instead of a missing option")
        func notices() async throws {
            try await withCluster(["m1"]) { cluster in
                let member = await cluster[0]
                _ = try await member.operate(
                    "client", "create", "billing", "--scope", "orders:read", "--audience", "orders")
                let notices = [
                    "client rotate billing --overlap 7": "overlap is 7s",
                    "audit list --since 30": "read as Unix seconds",
                    "snapshot restore missing --until 1800000000": "read as an index",
                    "token list --limit 5": "pipe it to `head`",
                ]
                for (line, notice) in notices {
                    let arguments = line.split(separator: " ").map(String.init)
                    let run = try await Command.run(Binary.path, arguments + ["--data", member.data])
                    #expect(run.errorOutput.contains(notice) && !run.output.contains(notice), "\(run.transcript)")
                }
            }
        }

        @Test("a terminal gets sorted certificates and a sentence for a rotation, and a pipe does not")
        func terminalForms() async throws {
            try await withCluster(["m1"]) { cluster in
                let member = await cluster[0]
                func onTerminal(_ arguments: String) async throws -> String {
                    let command = "stty cols 80; \(Binary.path) \(arguments) --data \(member.data)"
                    return try await Command.run("script", ["-qec", command, "/dev/null"]).output
                }
                func names(in list: String) -> [Substring] { list.matches(of: /sensor\d/).map(\.output) }

                for number in 1...6 {
                    _ = try await member.operate(
                        "trust", "issue", "--name", "sensor\(number)", "--out", "\(cluster.directory)/\(number)",
                        "--restricted", "--expires-in", "\(10 - number)d")
                }
                let byName = names(in: try await onTerminal("trust list"))
                #expect(byName.count == 6 && byName == byName.sorted())
                #expect(names(in: try await onTerminal("trust list --expires-before 30d")) == byName.reversed())
                let fingerprints = try await member.operate("trust", "list").output.matches(of: /\n[0-9a-f]{12}/)
                #expect(fingerprints.count == 7 && fingerprints.map(\.output) == fingerprints.map(\.output).sorted())

                let rotation = try await onTerminal("key rotate")
                #expect(rotation.contains("Created the ES256 key") && !rotation.contains("BEGIN"), "\(rotation)")
                #expect(try await member.operate("key", "rotate", "--algorithm", "EdDSA").output.contains("BEGIN"))
            }
        }

        @Test("audit list has sentences on a terminal of 80 columns, and not in a pipe")
        func auditList() async throws {
            try await withCluster(["m1"]) { cluster in
                let member = await cluster[0]
                _ = try await member.operate("role", "create", "collector", "--allow", "audit")
                _ = try await member.operate("role", "remove", "collector")
                let command = "stty cols 80; \(Binary.path) audit list --data \(member.data)"
                let shown = try await Command.run("script", ["-qec", command, "/dev/null"])
                let words = shown.output.split(whereSeparator: \.isWhitespace).joined(separator: " ")
                #expect(words.contains("removed role collector"), "\(shown.transcript)")
                let piped = try await member.operate("audit", "list").output
                #expect(piped.contains("remove_role") && !piped.contains("removed role"), "\(piped)")
            }
        }
    }
}
