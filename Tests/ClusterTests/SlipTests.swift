import JOSE
import Testing

extension ClusterTests {
    @Suite("Command-line mistakes")
    struct SlipTests {
        private func issue(_ name: String, on member: Member, _ options: String...) async throws -> Command {
            try await member.operate(
                ["trust", "issue", "--name", name, "--out", "\(member.directory)/\(name)", "--format", "json"] + options
            )
        }

        private func fingerprint(_ issued: Command) throws -> String {
            try #require(try JSON(parsing: issued.output)["fingerprint"]?.stringValue, "\(issued.transcript)")
        }

        @Test("a past expiry, a mistyped --wait, or a token in place of its ID fails and revokes nothing")
        func nothingRevoked() async throws {
            try await withCluster(["m1"]) { cluster in
                let member = await cluster[0]
                let file = "\(cluster.directory)/ids"
                try Files.write("1bEXmkPXJ1k-pEuHIoaFKQ\n", to: file)
                _ = try fingerprint(await issue("alice", on: member, "--admin"))
                for arguments in [
                    ["revoke", "tokens", file, "--expires-at", "86400"],
                    ["revoke", "tokens", file, "--wait", "all"],
                ] {
                    let command = try await member.operate(arguments)
                    #expect(
                        command.exitCode == 1 && command.errorOutput.contains("nothing was revoked"),
                        "\(command.transcript)")
                }
                let token = JSON.string(try await member.operate("auth", "create-token", "--perm", "read").line)
                for body in [["token_id": token], ["token_ids": ["one", token]]] as [JSON] {
                    #expect(
                        try await member.callLocally("POST", "/1.0/revocations", body).body.contains("complete token"))
                }
                #expect(try await member.callLocally("GET", "/1.0/revocations").metadata == [])
            }
        }

        @Test("revoke accepts a fingerprint in openssl's format, and fails for an unknown name")
        func holder() async throws {
            try await withCluster(["m1"]) { cluster in
                let member = await cluster[0]
                let whole = try fingerprint(await issue("alice", on: member, "--admin"))
                #expect(try await member.operate("revoke", "alcie").exitCode == 1)
                let shown = try await Command.run(
                    "openssl", ["x509", "-in", "\(member.directory)/alice.crt", "-noout", "-fingerprint", "-sha256"])
                #expect(try await member.operate("revoke", shown.line).exitCode == 0)
                #expect(try await member.callLocally("GET", "/1.0/certificates/\(whole)").metadata["revoked"] == true)
            }
        }

        @Test("a command fails if its output cannot be written, and exits normally if the pipe is closed")
        func output() async throws {
            try await withCluster(["m1"]) { cluster in
                for (line, isLost) in [
                    ("token create --subject ci --scope read --audience @cluster >/dev/full", true),
                    ("audit follow --after 0 >/dev/full", true),
                    ("cluster top | head -n 1", false),
                ] {
                    let command = try await Command.run(
                        "bash", ["-o", "pipefail", "-c", "timeout 30 \"$0\" \(line)", Binary.path],
                        environment: ["CREDENCE_ADDRESS": "unix:\(await cluster[0].socket)", "CREDENCE_TOKEN": nil])
                    #expect(command.exitCode == (isLost ? 1 : 0), "\(command.transcript)")
                    #expect(command.errorOutput.contains("its output was lost") == isLost)
                }
            }
        }

        @Test("projects restrict a new certificate, and setting them on an unrestricted one is rejected")
        func projects() async throws {
            try await withCluster(["m1"]) { cluster in
                let member = await cluster[0]
                let commands = [
                    try await member.operate("trust", "add", "eve", "--projects", "shop"),
                    try await issue("alice", on: member, "--projects", "shop", "--no-restricted"),
                    try await issue("alice", on: member, "--admin"),
                    try await member.operate("trust", "edit", "alice", "--projects", "lab"),
                    try await issue("bob", on: member, "--projects", "shop"),
                    try await member.operate("trust", "edit", "bob", "--projects", "lab"),
                ]
                let exitCodes: [Int32?] = [0, 1, 0, 1, 0, 0]
                #expect(commands.map(\.exitCode) == exitCodes, "\(commands.map(\.transcript))")
                let isExplained: [Bool] = commands.map { $0.errorOutput.contains("would not limit") }
                #expect(isExplained == [false, true, false, true, false, false])
            }
        }

        @Test("a certificate name and a fingerprint prefix are never silently confused")
        func names() async throws {
            try await withCluster(["m1"]) { cluster in
                let member = await cluster[0]
                let name = "Research and Development"
                let whole = try fingerprint(await issue(name, on: member, "--admin"))
                #expect(try await member.operate("trust", "show", name).output.contains(whole))
                let short = try await member.operate("trust", "show", String(whole.prefix(5)))
                #expect(short.exitCode == 0 && short.errorOutput.contains(name), "\(short.transcript)")
                let listed = String(whole.prefix(12))
                _ = try fingerprint(await issue(listed, on: member, "--admin"))
                for text in [listed, "\(whole.prefix(2))-\(whole.dropFirst(2).prefix(2))"] {
                    #expect(try await member.operate("trust", "remove", text).exitCode == 1, "\(text)")
                }
                #expect(
                    try await member.operate("revoke", "--kind", "certificate", "--unseen", String(whole.prefix(5)))
                        .exitCode == 1)
                #expect(
                    try await member.operate("revoke", "--kind", "certificate", "--unseen", String(whole.prefix(13)))
                        .exitCode == 0)
                #expect(try await member.callLocally("GET", "/1.0/certificates/\(whole)").metadata["revoked"] == true)
            }
        }
    }
}
