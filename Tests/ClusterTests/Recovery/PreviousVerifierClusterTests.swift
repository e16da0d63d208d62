import Testing

extension ClusterTests {
    @Suite("A permanent verifier after a restore")
    struct PreviousVerifierClusterTests {
        /// One voter, the verifier `web`, and an API key in the file `key`.
        private struct Site {
            let cluster: TestCluster
            let shell: ClusterShell
            let verifier: Member
            var voter: Member

            @discardableResult
            func run(_ script: String) async throws -> String {
                try await shell.run("export CREDENCE_ADDRESS=unix:\(voter.socket)\n\(script)")
            }

            /// - Parameter isReachable: Whether the new voter has the address that the verifier knows.
            mutating func restore(_ backup: String, as name: String, isReachable: Bool = true) async throws {
                try await cluster.kill(voter)
                voter = Member(
                    name: name, port: isReachable ? voter.port : try await FreePorts.take(),
                    directory: cluster.directory)
                try await run(
                    "credence snapshot restore \(backup) --data \(voter.data) --name \(name) "
                        + "--advertise \(voter.address) --encrypt-keystore false --yes")
                try await cluster.start(voter)
            }

            func awaitDoctor(_ text: String) async throws {
                _ = try await eventually("the doctor says “\(text)”") {
                    try await voter.callLocally("GET", "/1.0/doctor").body.contains(text) ? true : nil
                }
            }

            /// Starts the verifier, which then searches immediately. Returns once it has the entries since the restore.
            func letFollow() async throws {
                try await cluster.launch(verifier)
                _ = try await eventually("the verifier follows") { try await verifier.follows(voter) ? true : nil }
            }

            func expectUnconfirmedRevocation() async throws {
                let declaration = try await voter.operate("cluster", "declare-gone", "--all")
                #expect(
                    declaration.errorOutput.contains(/`credence cluster declare-gone --address \S+ web`/),
                    "\(declaration.transcript)")
                #expect(try await shell.attempt("credence revoke - --data \(voter.data) < key").exitCode == 1)
                try await run("credence token verify $(cat key) --data \(verifier.data)")
            }
        }

        private func withSite(_ body: (inout Site) async throws -> Void) async throws {
            try await withCluster(["m1"]) { cluster in
                let shell = try await ClusterShell(cluster, directory: "\(cluster.directory)/shell")
                var site = Site(
                    cluster: cluster, shell: shell, verifier: try await cluster.joinVerifier("web"),
                    voter: await cluster[0])
                try await site.run("credence token create --api-key --audience api --subject a > key")
                try await body(&site)
            }
        }

        private static func save(_ file: String) -> String { "credence snapshot save \(file) --key-in-clear" }

        @Test("a revocation is not confirmed while it serves under a policy that the restore lost")
        func lostPolicy() async throws {
            try await withSite { site in
                try await site.run(
                    "\(Self.save("first")); credence config set staleness_policy=serve; \(ClusterShell.settle)")
                try await site.restore("first", as: "r1", isReachable: false)
                try await site.expectUnconfirmedRevocation()

                try await site.cluster.killAfterWriting(site.verifier)
                try await site.run(
                    "credence cluster declare-gone web; credence revoke --kind owner --unseen a --wait everywhere")
            }
        }

        @Test("a revocation is not confirmed if a second restore lost its return")
        func lostReturn() async throws {
            try await withSite { site in
                try await site.run(
                    "credence config set staleness_policy=serve; \(ClusterShell.settle); \(Self.save("first"))")
                try await site.cluster.killAfterWriting(site.verifier)
                try await site.restore("first", as: "r1")
                try await site.run("credence cluster declare-gone m1 web; \(Self.save("second"))")
                try await site.letFollow()
                try await site.restore("second", as: "r2", isReachable: false)
                try await site.expectUnconfirmedRevocation()
            }
        }

        @Test("declare-gone --all waits for its report")
        func report() async throws {
            try await withSite { site in
                try await site.run(Self.save("first"))
                try await site.cluster.killAfterWriting(site.verifier)
                try await site.restore("first", as: "r1")

                let voter = site.voter
                async let running = voter.operate("cluster", "declare-gone", "--all")
                try await site.awaitDoctor("may be running: web")
                try await site.cluster.launch(site.verifier)
                let declaration = try await running
                #expect(declaration.errorOutput == "declared gone: m1,web\n", "\(declaration.transcript)")
                #expect(try await !voter.operate("doctor").output.contains("may be running"))
            }
        }

        @Test("the doctor does not advise wiping it before it has followed")
        func advice() async throws {
            try await withSite { site in
                try await site.run("\(ClusterShell.settle); \(Self.save("first"))")
                try await site.cluster.killAfterWriting(site.verifier)
                try await site.restore("first", as: "r1", isReachable: false)
                // The successor lacks this address, so the verifier is noticed but does not follow.
                try await site.cluster.launch(site.verifier, arguments: ["--peer", "localhost:\(site.voter.port)"])
                try await site.awaitDoctor("web from before the restore or recovery is running")
                let doctor = try await site.voter.operate("doctor")
                #expect(doctor.exitCode == 1 && !doctor.output.contains("wipe"), "\(doctor.transcript)")
            }
        }

        @Test("it waits for the operator if a crash left a lost revocation only in its log")
        func crash() async throws {
            try await withSite { site in
                try await site.run("\(ClusterShell.settle); \(Self.save("first"))")
                try await site.cluster.killAfterWriting(site.verifier)
                try await site.run("mkdir earlier; cp \(site.verifier.data)/state.db* earlier")
                try await site.cluster.start(site.verifier)
                try await site.run("credence revoke - < key")
                try await site.cluster.killAfterWriting(site.verifier)
                try await site.run("rm \(site.verifier.data)/state.db*; cp earlier/* \(site.verifier.data)")
                try await site.restore("first", as: "r1")
                try await site.cluster.launch(site.verifier)
                try await site.awaitDoctor("declare-gone web --discard-revocations")
                let ownDoctor = try await site.verifier.operate("doctor")
                #expect(
                    ownDoctor.output.contains("superseded") && !ownDoctor.output.contains("wipe"),
                    "\(ownDoctor.transcript)")
                #expect(
                    Files.text(site.verifier.log).contains(/\(revoke\w*\) may have taken access away; it was stored/))

                try await site.cluster.killAfterWriting(site.verifier)
                try await site.run("credence audit export export --from-directory \(site.verifier.data)")
                try await site.restore("first --replay export", as: "r2")
                try await site.letFollow()
                #expect(
                    try await site.shell.attempt("credence token verify $(cat key) --data \(site.verifier.data)")
                        .exitCode == 4)
            }
        }

        @Test("the entries that --until discarded do not cover its revocations from after it followed")
        func discardedEarlier() async throws {
            try await withSite { site in
                try await site.run(
                    """
                    \(Self.save("first")); credence audit head --format json | jq .index > until
                    for n in $(seq 30); do credence token create --api-key --audience api --subject b; done
                    credence audit export export
                    """)
                try await site.cluster.killAfterWriting(site.verifier)
                try await site.restore("first --replay export --until $(cat until) --no-keep-revocations", as: "r1")
                try await site.run("credence cluster declare-gone m1 web; \(Self.save("second"))")
                try await site.letFollow()
                try await site.run("credence revoke - < key")
                try await site.cluster.killAfterWriting(site.verifier)
                try await site.restore("second", as: "r2")
                try await site.cluster.launch(site.verifier)
                try await site.awaitDoctor("web has revocations")
            }
        }

        @Test("it follows the restore of an older backup if it has checked the entries that it no longer has")
        func olderBackup() async throws {
            try await withSite { site in
                try await site.run(
                    """
                    \(Self.save("first")); credence token create --api-key --audience api --subject b
                    \(Self.save("second"))
                    """)
                _ = try await eventually("the verifier has all entries") {
                    try? await site.run(
                        "[ $(credence audit head --data \(site.verifier.data) --format json | jq .index) "
                            + "-ge $(credence snapshot inspect second --format json | jq .index) ]")
                }
                for (backup, name) in [("second", "r1"), ("first", "r2")] {
                    try await site.cluster.killAfterWriting(site.verifier)
                    try await site.restore(backup + " --no-keep-revocations", as: name)
                    try await site.letFollow()
                }
            }
        }
    }
}
