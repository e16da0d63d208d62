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

        @Test("a suspension that changes nothing is marked, and is not taken for the mistake")
        func suspensionBeforeMistake() async throws {
            try await withShell { _, shell in
                let said = try await shell.run(
                    Self.preamble + """
                        credence token create --api-key --subject ann --audience api > key
                        credence subject suspend ann; credence snapshot save backups/ --key-in-clear; last > until
                        credence subject suspend ann; echo wrong | credence revoke tokens - --yes --any-format
                        credence audit list --format json; credence audit export backups/
                        restore --until $(cat until) --keep-revocations --data new 2>&1
                        """)
                #expect(said.ranges(of: "is_repetition").count == 1, "\(said)")
                #expect(said.contains(/UNDONE.*\s+the token wrong\s/) && !said.contains("applied again"), "\(said)")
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
            try await withShell { cluster, shell in
                let member = await cluster[0]
                try await shell.run("credence snapshot save backups/ --key-in-clear")
                try await cluster.kill(member)
                let said = try await shell.run(
                    Self.preamble + """
                        mkdir home; touch home/notes; chown -R 65534 home; touch home/roots
                        restore --data home 2>&1 || stat -c '%n %u' home home/*

                        cp -r \(member.data) wiped; credence member wipe --data wiped --yes 2> /dev/null
                        touch wiped/admin.token; chown -R 65534:100 wiped; mkfifo keyboard; exec 3<> keyboard
                        interrupt() {
                            : > prompt
                            script -qfec "exec credence snapshot restore backups/ --advertise 127.0.0.1:1 \
                                --encrypt-keystore false --data wiped" prompt <&3 > /dev/null &
                            until grep -q 'Restore?' prompt; do kill -0 $! || exit 1; sleep 0.05; done
                            restore --data wiped 2> /dev/null || echo "second attempt: $(stat -c %u wiped)"
                            kill -KILL $(cat wiped/lock); wait $! || true
                        }
                        # At its next start, systemd gives the directory to the service's user.
                        interrupt; chown -R 65534:100 wiped; interrupt
                        restore --data wiped 2> /dev/null
                        echo "left: $(find wiped ! -uid 65534 -o ! -gid 100 -o -name borrowed)." wiped/keystore.json*
                        """)
                #expect(said.contains("contains notes") && said.contains("home 65534\nhome/notes 65534\nhome/roots 0"))
                #expect(said.ranges(of: "second attempt: 0").count == 2, "\(said)")
                #expect(said.hasSuffix("left: . wiped/keystore.json"), "\(said)")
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
                    "credence snapshot save \(member.data)-backups/ --key-in-clear; credence revoke --kind owner --unseen late"
                )
                try await cluster.kill(member)
                let done = try await shell.attempt(export)
                let first = done.errorOutput.firstMatch(of: /from index (\d+)/).flatMap { Int($0.1) } ?? 0
                #expect(done.exitCode == 0 && first > 1, "\(done.transcript)")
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
