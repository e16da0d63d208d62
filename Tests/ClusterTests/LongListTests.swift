import JOSE
import Notation
import TestTraits
import Testing

extension ClusterTests {
    @Suite("Commands with lists that exceed one response")
    struct LongListTests {
        private static let count = 1_001

        private func make(_ body: JSON, at path: String, on member: Member) async throws {
            let made = try await Command.run(
                "curl",
                [
                    "--silent", "--fail", "--fail-early", "--parallel", "--parallel-max", "8", "--unix-socket",
                    member.socket, "--json", body.encodedString,
                    "--output", "/dev/null", "http://localhost\(path)?n=[1-\(Self.count)]",
                ])
            try #require(made.exitCode == 0, "\(made.transcript)")
        }

        @Test("all clients are listed, and all of a principal's clients are removed, however many tokens it has")
        func pages() async throws {
            // Only clients from before feature level 9 can share a name.
            try await withCluster(["m1"], arguments: ["--hold-feature-level", "true"]) { cluster in
                let member = await cluster[0]
                try await make(
                    ["subject": "ci", "scopes": ["read"], "audience": "@cluster", "name": "job"], at: "/1.0/tokens",
                    on: member)
                try await make(
                    ["name": "ci", "scopes": ["read"], "audiences": ["@cluster"]], at: "/1.0/clients", on: member)
                let listed = try await member.operate("client", "list", "--format", "csv")
                #expect(
                    listed.output.split(whereSeparator: \.isNewline).count { $0.hasPrefix("client-") } == Self.count)
                #expect(try await member.operate("access", "list", "ci").errorOutput.contains("1000 of 2002"))
                #expect(
                    try await member.operate("client", "remove", "ci").errorOutput.contains("clients have this name"))
                #expect(try await member.operate("revoke", "ci").exitCode == 0)
                #expect(try await member.callLocally("GET", "/1.0/clients?limit=1").metadata == [])
            }
        }

        @Test("an add token from a cluster with 80 addresses creates a working remote", .long)
        func addresses() async throws {
            try await withCluster(["m1", "m2", "m3", "m4", "m5"]) { cluster in
                let first = await cluster[0]
                for member in await cluster.members {
                    let set = try await first.operate(
                        ["cluster", "address", member.name] + (1...16).map { "127.0.0.\($0):\(member.port)" })
                    try #require(set.exitCode == 0, "\(set.transcript)")
                }
                let token = try await first.operate("trust", "add", "laptop", "--admin").line
                #expect(try JSON(parsing: Base64.decode(token) ?? [])["addresses"]?.arrayValue?.count == 64)
                for arguments in [["remote", "add", "prod", token], ["cluster", "list", "--remote", "prod"]] {
                    let command = try await Command.run(
                        Binary.path, arguments, environment: ["CREDENCE_CONFIG_DIR": "\(cluster.directory)/laptop"])
                    #expect(command.exitCode == 0, "\(command.errorOutput)")
                }
            }
        }
    }
}
