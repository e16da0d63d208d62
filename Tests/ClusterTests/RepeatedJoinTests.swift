import Subprocess
import Testing

extension ClusterTests {
    @Suite("A join token in a fixed command line or environment")
    struct RepeatedJoinTests {
        private func initialize(_ member: Member, _ arguments: [String] = [], environment: [String: String?] = [:])
            async throws -> Command
        {
            let options = ["--encrypt-keystore", "false", "--disk-reserve", "0", "--exit-after-init"]
            return try await Command.run(
                Binary.path, member.serveArguments(options + arguments), environment: environment)
        }

        @Test("CREDENCE_JOIN joins, and the same token is ignored at the next start", arguments: [false, true])
        func restart(withOwnCertificate: Bool) async throws {
            try await withCluster(["m1"]) { cluster in
                let first = await cluster[0]
                if withOwnCertificate {
                    let certificate = "\(first.directory)/own.crt"
                    let key = "\(first.directory)/own.key"
                    let names = [
                        "-subj", "/CN=own", "-addext", "subjectAltName=IP:127.0.0.1", "-addext",
                        "basicConstraints=CA:FALSE",
                    ]
                    _ = try await Command.run(
                        "openssl",
                        ["req", "-x509", "-newkey", "rsa:2048", "-nodes", "-keyout", key, "-out", certificate] + names)
                    try #require(
                        try await first.operate("cluster", "update-certificate", certificate, key).exitCode == 0)
                }
                let token = try await first.operate("cluster", "add", "m2").line
                let second = Member(name: "m2", port: try await FreePorts.take(), directory: first.directory)
                let joined = try await initialize(second, environment: ["CREDENCE_JOIN": token])
                #expect(
                    joined.exitCode == 0 && joined.errorOutput.contains("joined the cluster"), "\(joined.transcript)")
                // The first restart has no state yet. The second has replicated its own join.
                let early = try await initialize(second, ["--join", token])
                #expect(
                    early.exitCode == 0 && early.errorOutput.contains("ignoring the join token"), "\(early.transcript)")
                let server = try await Server.start(
                    second.serveArguments(["--encrypt-keystore", "false", "--join", token]), log: second.log)
                let isReady = try? await eventually("m2 is ready") {
                    try await second.isReady() ? true : server.isRunning ? nil : false
                }
                try await server.end(by: .terminate)
                #expect(isReady == true, "\(Files.tail(second.log))")
                let late = try await initialize(second, ["--join", token])
                #expect(late.exitCode == 0, "\(late.transcript)")
            }
        }

        @Test(
            "CREDENCE_SAVE_TOKEN keeps the admin token out of the output, and a bad first-start option creates nothing")
        func environment() async throws {
            let folder = "/tmp/credence-test-\(UInt32.random(in: .min ... .max))"
            try Files.makeDirectory(folder)
            defer { try? Files.remove(folder) }
            let member = Member(name: "m1", port: try await FreePorts.take(), directory: folder)
            try Files.write("short\n", to: "\(folder)/secret")
            let mistakes: [(environment: [String: String?], message: String)] = [
                (["CREDENCE_JOIN": " "], "CREDENCE_JOIN is empty"),
                (["CREDENCE_JOIN": ""], "CREDENCE_JOIN is empty"),
                (["CREDENCE_CLUSTER_SECRET_FILE": ""], "CREDENCE_CLUSTER_SECRET_FILE is empty"),
                (["CREDENCE_JOIN_TOKEN": "x"], "is not an option"),
                (["CREDENCE_CLUSTER_SECRET_FILE": "\(folder)/secret"], "needs --peer"),
                (
                    ["CREDENCE_CLUSTER_SECRET_FILE": "\(folder)/secret", "CREDENCE_PEER": member.address],
                    "shorter than 32 bytes"
                ),
            ]
            for mistake in mistakes {
                let failed = try await initialize(member, environment: mistake.environment)
                #expect(failed.exitCode == 2 && failed.errorOutput.contains(mistake.message), "\(failed.transcript)")
                #expect(Files.text("\(member.data)/member.json").isEmpty)
            }
            let created = try await initialize(member, environment: ["CREDENCE_SAVE_TOKEN": "\(folder)/admin.token"])
            #expect(created.exitCode == 0 && created.output.isEmpty, "\(created.transcript)")
            #expect(Files.text("\(folder)/admin.token").hasPrefix("eyJ"))
        }
    }
}
