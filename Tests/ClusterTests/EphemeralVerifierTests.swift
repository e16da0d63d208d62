import JOSE
import Subprocess
import Testing

extension ClusterTests {
    @Suite("Ephemeral verifiers")
    struct EphemeralVerifierTests {
        @Test("one token outlasts stops, damaged data, a CA rotation and a removal, until it is revoked")
        func life() async throws {
            try await withCluster(["m1"]) { cluster in
                let voter = await cluster[0]
                let token = try await cluster.joinToken(
                    for: "app", madeOn: voter, options: ["--verifier", "--ephemeral", "--replicas", "1"])
                let verifier = try await cluster.newMember("app")
                @Sendable func names() async throws -> [String] {
                    let members = try await voter.callLocally("GET", "/1.0/cluster/status").metadata["members"]?
                        .arrayValue
                    return (members ?? []).compactMap { $0["name"]?.stringValue }.filter { $0 != "m1" }
                }
                func start() async throws -> Server {
                    try await Server.start(
                        ["serve", "--data", verifier.data, "--join", token], log: "\(cluster.directory)/app.log")
                }
                func awaitReady(after previous: String = "") async throws -> String {
                    try await eventually("a new verifier is ready") {
                        guard let name = try await names().first, name != previous else { return nil }
                        return try await verifier.operate("member", "ready").exitCode == 0 ? name : nil
                    }
                }

                var server = try await start()
                defer { server.send(.kill) }
                _ = try await awaitReady()
                _ = try await server.end(by: .terminate)
                #expect(try await verifier.operate("member", "ready").exitCode != 0)
                _ = try await eventually("it has left") { try await names().isEmpty ? true : nil }
                #expect(
                    try await voter.operate("audit", "list", "--format", "json").output.contains(
                        #""have_stopped":false"#) == false)

                for file in ["member.json", "state.db"] { try Files.write("damaged", to: "\(verifier.data)/\(file)") }
                for option in [[], ["--end"]] {
                    let rotation = try await voter.operate(["cluster", "rotate-authority"] + option)
                    try #require(rotation.exitCode == 0, "\(rotation.transcript)")
                }
                server = try await start()
                let name = try await awaitReady()
                #expect(try await voter.operate("cluster", "remove", name, "--yes").exitCode == 0)
                _ = try await awaitReady(after: name)

                #expect(try await voter.operate("revoke", token).exitCode == 0)
                #expect(try await verifier.operate("member", "ready").exitCode != 0)
                #expect(try await names().isEmpty)
                #expect(try await !server.waitForEnd().isSuccess)

                _ = try await cluster.end(voter, by: .terminate)
                let mistake = try await Command.run(Binary.path, ["serve", "--data", voter.data, "--join", token])
                #expect(mistake.exitCode != 0 && mistake.errorOutput.contains("already belongs"))
                try await cluster.start(voter)
            }
        }
    }
}
