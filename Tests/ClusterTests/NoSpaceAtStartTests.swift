import JOSE
import Testing

extension ClusterTests {
    /// A real btrfs produces these errors too rarely for a test, so strace injects them.
    @Suite(
        "Startup when fdatasync reports a full disk",
        .needsStrace)
    struct NoSpaceAtStartTests {
        @Test(
            "the member retries, with or without a disk reserve, and loses no data",
            arguments: [
                ("fdatasync:error=ENOSPC:when=1..4", 1), ("fdatasync:error=EDQUOT:when=1..3", 0),
                ("fdatasync:error=ENOSPC:when=1", 0),
            ])
        func triesAgain(fault: String, reserve: Int) async throws {
            let arguments = ["--disk-reserve", "\(reserve)"]
            try await withCluster(["m1"], arguments: arguments) { cluster in
                let member = await cluster[0]
                let victim = try await member.mint("victim", by: cluster.adminToken)
                let index = try #require(try await member.revoke(victim, by: cluster.adminToken))
                try await restart(cluster, failing: fault, arguments: arguments)
                try await cluster.awaitReady(member)
                try await member.awaitLog("(INJECTED)")
                #expect(try await member.verdict(on: victim, from: index)["reason"] == "token_revoked")
            }
        }

        @Test(
            "the member eventually gives up, and distinguishes a full disk from a faulty one",
            arguments: [("ENOSPC", "free disk space, then restart"), ("EIO", "check the disk, then restart")])
        func givesUp(error: String, advice: String) async throws {
            try await withCluster(["m1"]) { cluster in
                let member = await cluster[0]
                try await restart(cluster, failing: "fdatasync:error=\(error)")
                await #expect(throws: TestFailure.self) { try await cluster.awaitReady(member) }
                try await member.awaitLog(advice)
                try await cluster.start(member)
            }
        }

        /// - Parameter fault: The fault to inject on the log's WAL file, in the syntax of strace's `--inject`.
        private func restart(_ cluster: TestCluster, failing fault: String, arguments: [String] = []) async throws {
            let member = await cluster[0]
            try await cluster.kill(member)
            let tracing = [
                "--daemonize", "--follow-forks", "--quiet=all", "--trace-path=\(cluster.directory)/m1/log.db-wal",
                "--trace=fdatasync", "--inject=\(fault)", Binary.path,
            ]
            try await cluster.launch(member, arguments: arguments, binary: "strace", leadingArguments: tracing)
        }
    }
}
