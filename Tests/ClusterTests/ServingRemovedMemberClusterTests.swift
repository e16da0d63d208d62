import Testing

extension ClusterTests {
    @Suite("Leaving the staleness policy serve")
    struct ServingRemovedMemberClusterTests {
        @Test("the leader confirms the change, and a member that was removed before it must be declared gone")
        func declaration() async throws {
            try await withCluster(["m1"]) { cluster in
                _ = try await cluster.joinVerifier("web")
                let shell = try await ClusterShell(cluster, directory: "\(cluster.directory)/shell")
                try await shell.run(
                    """
                    credence config set staleness_policy=serve; credence cluster remove web --yes
                    credence config set staleness_policy=refuse
                    """)
                _ = try await eventually("the leader confirms the policy") {
                    try await shell.run("credence audit list --format json").contains("confirm_staleness_policy")
                        ? true : nil
                }
                let command = "credence cluster declare-gone \(shell.option) web"
                #expect(try await shell.attempt("credence doctor").transcript.contains(command))
                #expect(try await shell.run("credence cluster declare-gone --all 2>&1").contains(command))
                try await shell.run(command)
                #expect(try await !shell.attempt("credence doctor").transcript.contains(command))
            }
        }
    }
}
