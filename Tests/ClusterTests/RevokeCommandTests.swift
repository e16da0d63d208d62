import JOSE
import Testing

extension ClusterTests {
    @Suite("credence revoke")
    struct RevokeCommandTests {
        @Test("the exit code is 0 only when the text matched and nothing is left unaccepted")
        func exitCodes() async throws {
            try await withCluster(["m1"]) { cluster in
                let member = await cluster[0]
                let token = try await member.operate(
                    "token", "create", "--subject", "ann", "--scope", "app", "--name", "list"
                ).line
                let unknown = try await member.operate("revoke", "Ann")
                #expect(
                    unknown.exitCode == 1 && unknown.errorOutput.contains("Did you mean ann?"), "\(unknown.transcript)")
                #expect(try await member.operate("revoke", "ann", "--dry-run").exitCode == 0)
                #expect(try await member.verdict(on: token)["valid"] == true)
                let named = try await Command.run(
                    Binary.path, ["revoke", "--address", "unix:\(member.socket)", "--", "list"])
                #expect(named.exitCode == 0, "\(named.transcript)")
                #expect(try await member.verdict(on: token)["reason"] == "token_revoked")

                let laptop = "\(cluster.directory)/laptop"
                _ = try await member.operate("trust", "issue", "--name", "laptop", "--out", laptop, "--admin")
                _ = try await member.operate("trust", "add", "newhire", "--admin")
                let partial = try await member.operate("revoke", laptop + ".crt", "--with-descendants")
                #expect(partial.exitCode == 1 && partial.output.contains("newhire"), "\(partial.transcript)")
                #expect(try await member.operate("trust", "explain", "laptop").exitCode == 4)
                #expect(
                    try await member.operate("revoke", "laptop", "--with-descendants", "--accept-remaining").exitCode
                        == 0)
                #expect(
                    try await member.operate("revoke", "--kind", "owner", "--unseen", "j\u{FFFD}rgen").exitCode == 1)
            }
        }
    }
}
