import TestTraits
import Testing

extension ClusterTests {
    @Suite("Repeated recoveries of a released cluster", .needsFakeTime)
    struct ReleasedRecoveryTests {
        @Test(
            "below feature level 6, a second restore warns about the verifiers that may have followed the first",
            arguments: Release.all.filter { $0.featureLevel == 5 })
        func untrackedVerifiers(release: Release) async throws {
            try await withReleasedCluster(release) { cluster in
                let member = cluster.members[0]
                let verifier = try #require(cluster.verifiers.first)
                let recovery = try await cluster.run(
                    ["member", "recover", "--data", member.data, "--yes"])
                #expect(
                    recovery.exitCode == 0 && !recovery.transcript.contains("cannot track"), "\(recovery.transcript)")
                try await cluster.launch(member, arguments: ["--hold-feature-level", "true"])
                try await cluster.awaitReady(member)

                let backup = "\(cluster.directory)/second.snapshot"
                let saving = try await cluster.operate(member, ["snapshot", "save", backup, "--key-in-clear"])
                try #require(saving.exitCode == 0, "\(saving.transcript)")
                let restore = try await cluster.run([
                    "snapshot", "restore", backup, "--data", "\(cluster.directory)/restored", "--advertise",
                    "127.0.0.1:1",
                    "--encrypt-keystore", "false", "--yes",
                ])
                #expect(restore.transcript.contains("cannot track: \(verifier.name)"), "\(restore.transcript)")
            }
        }
    }
}
