import JOSE
import TestTraits
import Testing

extension ClusterTests {
    @Suite("What a restore tells the operator")
    struct RestoreProcedureTests {
        private static let preamble = """
            restore() { credence snapshot restore backups/ --advertise 127.0.0.1:1 --encrypt-keystore false --yes "$@"; }
            last() { credence audit head --format json | jq .index; }

            """

        private func withShell(_ body: (TestCluster, ClusterShell) async throws -> Void) async throws {
            try await withCluster(["m1"]) { cluster in
                try await body(cluster, ClusterShell(cluster, directory: "\(cluster.directory)/shell"))
            }
        }

        @Test("the mistake is one request, and a terminal only counts its revocations")
        func mistake() async throws {
            try await withShell { _, shell in
                try await shell.run(
                    Self.preamble + """
                        credence snapshot save backups/ --key-in-clear; last > until
                        seq -f 'wrong%g' 1000 | credence revoke tokens - --yes
                        last > end
                        echo wrong7 | credence revoke tokens - --yes
                        credence config set renew_after_expiry_seconds=7
                        credence audit export backups/
                        restore --until $(cat until) --keep-revocations --data piped 2> piped.txt
                        script -qec "credence snapshot restore backups/ --advertise 127.0.0.1:1 --encrypt-keystore false --yes \
                            --until $(cat until) --keep-revocations --data shown" shown.txt
                        """)
                let piped = try await shell.run("cat piped.txt")
                let shown = try await shell.run("cat shown.txt")
                let end = try await shell.run("cat end")
                #expect(piped.contains("ends at entry \(end),") && piped.ranges(of: " was revoked").count == 1_000)
                #expect(shown.contains("999 in all") && shown.ranges(of: " was revoked").count == 6, "\(shown)")
                #expect(shown.contains(/applied again:\s+the token wrong7\s/), "\(shown)")
                #expect(shown.contains(/still need:\s+the setting renew_after/), "\(shown)")
            }
        }

        @Test("a suspension that repeats a mistaken one is kept")
        func repeatedSuspension() async throws {
            try await withShell { _, shell in
                let said = try await shell.run(
                    Self.preamble + """
                        credence token create --api-key --subject ann --audience api > key
                        credence snapshot save backups/ --key-in-clear; last > until
                        credence subject suspend ann; credence subject suspend ann
                        credence audit export backups/
                        restore --until $(cat until) --keep-revocations --data new 2>&1
                        """)
                #expect(said.contains(/applied again:\s+the subject ann was suspended/), "\(said)")
            }
        }

        @Test("a directory that was not searched is the last line of the plan")
        func unsearchedDirectory() async throws {
            try await withShell { _, shell in
                let said = try await shell.run(
                    Self.preamble + """
                        credence snapshot save backups/ --key-in-clear 2> /dev/null; mkdir -p backups/1/2/3/4/5
                        restore --data new 2>&1
                        """)
                #expect(said.contains(/4\/5 .*NOT SEARCHED.*\nAfter the start/), "\(said)")
            }
        }

        @Test(
            "root borrows only a wiped directory, and gives it back after an interrupted attempt",
            .enabled(if: GuardProgram.isRoot, "only root can give a file away"))
        func borrowedDirectory() async throws {
            try await withShell { _, shell in
                let said = try await shell.run(
                    Self.preamble + """
                        credence snapshot save backups/ --key-in-clear 2> /dev/null
                        mkdir home wiped; touch home/notes wiped/lock; chown -R 65534 home wiped; touch home/roots
                        restore --data home 2>&1 || stat -c '%n %u' home home/*

                        # The restore waits for its backup.
                        mkfifo pipe; exec 3<> pipe
                        credence snapshot restore - --advertise 127.0.0.1:1 --encrypt-keystore false --yes --data wiped <&3 &
                        until [ $(stat -c %u wiped) = 0 ] || ! kill -0 $!; do sleep 0.05; done
                        kill -KILL $!; wait $! || true
                        restore --data wiped 2> /dev/null
                        echo "left: $(find wiped ! -uid 65534 -o -name borrowed)." wiped/member.json*
                        """)
                #expect(said.contains("contains notes") && said.contains("home 65534\nhome/notes 65534\nhome/roots 0"))
                #expect(said.hasSuffix("left: . wiped/member.json"), "\(said)")
            }
        }

        @Test("an export takes its directories from the configuration")
        func configuredExport() async throws {
            try await withShell { cluster, shell in
                let member = await cluster[0]
                let export = "credence audit export --config config.yaml"
                try await shell.run("echo 'data: \(member.data)' > config.yaml")
                #expect(try await shell.attempt(export).errorOutput.contains("-backups is not a directory"))
                try await shell.run(
                    "credence snapshot save \(member.data)-backups/ --key-in-clear; credence revoke subject late")
                try await cluster.kill(member)
                let done = try await shell.attempt(export)
                #expect(done.exitCode == 0 && !done.errorOutput.contains("whole log"), "\(done.transcript)")
                #expect(
                    try await shell.run("credence snapshot inspect \(member.data)-backups 2>&1").contains(
                        "Chose the export"))
            }
        }

        @Test("a reset of the server certificate names the hosts that it drops")
        func droppedHost() async throws {
            try await withShell { _, shell in
                let reset = "credence cluster update-certificate --reset 2>&1"
                let first = try await shell.run("credence config set issuer=https://old.example 2> /dev/null; \(reset)")
                let second = try await shell.run(
                    "credence config set issuer=https://new.example 2> /dev/null; \(reset)")
                #expect(
                    !first.contains("no longer covers") && second.contains("no longer covers old.example."),
                    "\(first) \(second)")
            }
        }

        @Test("a verifier that cannot follow a new cluster CA is explained by the doctor and by its log", .ci)
        func strandedVerifier() async throws {
            try await RecoverySite.with { site in
                try await site.run("credence cluster rotate-secrets --yes")
                try await site.stopMembers(keepingDisks: true)
                try await site.restore("backups")
                try await site.awaitDoctor("the verifier web cannot follow, because the cluster CA")
                let log = site.permanent.log
                _ = try await eventually("the verifier logs why it does not follow", within: .seconds(90)) {
                    Files.text(log).contains("because it has another cluster CA") ? true : nil
                }
            }
        }
    }
}
