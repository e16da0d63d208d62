import JOSE
import Testing

extension ClusterTests {
    @Suite("Commands that revoke several things")
    struct EverywhereTests {
        @Test("if a member may still accept the tokens, the commands fail, but only after revoking everything")
        func silentMember() async throws {
            try await withCluster { cluster in
                let members = await cluster.members
                let admin = await cluster.adminToken
                let leader = try await cluster.leader(accordingTo: members[0], of: members)
                let set = try await leader.operate(
                    "config", "set", "staleness_policy=serve", "max_staleness_milliseconds=2500")
                let issued = try await leader.operate(
                    "trust", "issue", "--name", "alice", "--out", "\(cluster.directory)/alice", "--admin")
                try #require(set.exitCode == 0 && issued.exitCode == 0)
                let own = try await leader.mint("alice", scopes: ["admin"], by: admin)
                let made = try await leader.mint("backup", scopes: ["admin"], by: own)
                let silent = try #require(members.first { $0 != leader })
                try await cluster.suspend(silent)

                let file = "\(cluster.directory)/ids"
                try Files.write("1bEXmkPXJ1k-pEuHIoaFKQ\n", to: file)
                async let list = leader.operate("revoke", "tokens", file, "--wait", "everywhere")
                async let access = leader.operate(
                    "revoke", "alice", "--with-descendants", "--wait", "everywhere")
                for command in try await [list, access] {
                    #expect(
                        command.exitCode == 1 && command.errorOutput.contains(#/not every member|may not enforce/#),
                        "\(command.transcript)")
                }
                #expect(try await leader.verdict(on: own)["reason"] == "subject_revoked")
                #expect(try await leader.verdict(on: made)["reason"] == "token_revoked")
                try await cluster.resume(silent)
            }
        }

        @Test("a file with more than a token ID on a line is rejected, not reported as revoked")
        func columns() async throws {
            try await withCluster(["m1"]) { cluster in
                let file = "\(cluster.directory)/ids.csv"
                let id = "1bEXmkPXJ1k-pEuHIoaFKQ"
                let token = "eyJhbGciOiJIUzI1NiJ9.eyJBbGxvdyI6WyJyZWFkIl19.c2lnbmF0dXJl"
                for line in ["\(id),alice", "\(id);alice;", "\"alice\",\"\(id)\"", token] {
                    try Files.write("jti\r\n\(line)\r\n", to: file)
                    let command = try await cluster[0].operate("revoke", "tokens", file)
                    #expect(command.exitCode == 2 && command.errorOutput.contains("line 2"), "\(command.transcript)")
                }
                try Files.write("\"\(id)\"\r\nbuild-17\r\n", to: file)
                #expect(
                    try await cluster[0].operate("revoke", "tokens", file).errorOutput.contains(
                        "2 token IDs"))
            }
        }
    }
}
