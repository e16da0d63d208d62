import JOSE
import Testing

extension ClusterTests {
    @Suite("Where a restore goes, and what it repeats")
    struct RestoreTests {
        /// Restores the file `backup` into the data directory of `member`.
        private func restore(_ options: String, as member: Member, _ shell: ClusterShell) async throws -> Command {
            try await shell.attempt(
                "credence snapshot restore backup --data \(member.data) --name \(member.name) "
                    + "--advertise \(member.address) --encrypt-keystore false --yes \(options)")
        }

        @Test("a signing key that was revoked later stays revoked, and the restored cluster can issue tokens")
        func revokedKey() async throws {
            try await withCluster(["m1"]) { cluster in
                let shell = try await ClusterShell(cluster, directory: "\(cluster.directory)/shell")
                try await shell.run(
                    """
                    credence cluster rotate-encryption-key
                    credence snapshot save backup --key-in-clear
                    old=$(credence key list --format json | jq -r '.[0].id')
                    credence key rotate --activate-in 0
                    until credence key list | grep retiring; do :; done
                    credence revoke --kind key -- "$old"
                    credence audit export later.audit
                    """)
                try await cluster.kill(cluster[0])
                let restored = try await cluster.newMember("r1")
                let done = try await restore("--replay later.audit", as: restored, shell)
                try #require(done.exitCode == 0, "\(done.transcript)")
                try await cluster.start(restored)
                #expect(try await restored.verdict(on: cluster.adminToken)["valid"] == false)
                #expect(try await restored.verdict(on: restored.mint(count: 1)[0])["valid"] == true)
            }
        }

        @Test("an export that is too old, cut short or from another cluster is rejected before anything is written")
        func unusableExport() async throws {
            try await withCluster(["m1"]) { cluster in
                let shell = try await ClusterShell(cluster, directory: "\(cluster.directory)/shell")
                try await shell.run(
                    """
                    credence audit export old.audit
                    credence revoke --kind owner --unseen first
                    credence snapshot save backup --key-in-clear
                    credence revoke --kind owner --unseen second
                    credence audit export later.audit
                    head -n -1 later.audit > cut.audit
                    """)
                try await withCluster(["other"]) { other in
                    let member = await other[0]
                    let entries = try await shell.run("wc -l < later.audit")
                    try await shell.run(
                        """
                        for n in $(seq \(entries)); do credence revoke --kind owner --unseen "s$n" --data \(member.data); done
                        credence audit export foreign.audit --data \(member.data)
                        """)
                }
                let restored = try await cluster.newMember("r1")
                for (file, reason) in [("old", "newer export"), ("cut", "truncated"), ("foreign", "another cluster")] {
                    let done = try await restore("--replay \(file).audit", as: restored, shell)
                    #expect(done.exitCode == 1 && done.errorOutput.contains(reason), "\(done.transcript)")
                    #expect(Files.text("\(restored.data)/member.json").isEmpty)
                }
            }
        }

        @Test("a member at the top of a volume and one in its subdirectory `data` are the same member")
        func volume() async throws {
            try await withCluster(["m1"]) { cluster in
                let shell = try await ClusterShell(cluster, directory: "\(cluster.directory)/shell")
                try await shell.run("credence snapshot save backup --key-in-clear")
                let top = try await cluster.newMember("top")
                try #require(try await restore("", as: top, shell).exitCode == 0)
                let serve =
                    "credence serve --encrypt-keystore false --disk-reserve 0 --exit-after-init --listen \(top.address)"
                let said = try await shell.run("\(serve) --data \(top.data)/data 2>&1")
                #expect(!said.contains("admin token of the new cluster"), "\(said)")
                #expect(Files.text("\(top.data)/data/member.json").isEmpty)

                let below = try await cluster.newMember("below")
                try await shell.run("mkdir \(below.data); \(serve) --data \(below.data)/data")
                let refused = try await restore("", as: below, shell)
                #expect(refused.errorOutput.contains("\(below.data)/data already contains"), "\(refused.transcript)")

                // Earlier versions could leave a member in both places.
                try await shell.run("mv \(below.data)/data \(top.data)/data")
                let wipe = "credence member wipe --yes --data \(top.data)/data"
                let first = try await shell.attempt(wipe)
                #expect(first.exitCode == 1 && first.errorOutput.contains("another member"), "\(first.transcript)")
                try await shell.run(wipe)
                #expect(Files.text("\(top.data)/member.json").isEmpty)
            }
        }

        @Test("commands that open a data directory read the settings of serve", arguments: [true, false])
        func settings(fromFile: Bool) async throws {
            try await withCluster(["m1"]) { cluster in
                let shell = try await ClusterShell(cluster, directory: "\(cluster.directory)/shell")
                let member = try await cluster.newMember("r1")
                let settings = [
                    ("data", member.data), ("name", "named"), ("listen", member.address),
                    ("keystore-passphrase-file", "passphrase"),
                ]
                try Files.write(settings.map { "\($0): \"\($1)\"\n" }.joined(), to: "\(shell.directory)/config.yaml")
                let variables = settings.map { "CREDENCE_\($0.uppercased().replacing("-", with: "_"))=\($1) " }.joined()
                func attempt(_ command: String) async throws -> Command {
                    try await shell.attempt(
                        fromFile ? "credence \(command) --config config.yaml" : "\(variables)credence \(command)")
                }
                try await shell.run("credence snapshot save backup --key-in-clear; echo secret > passphrase")
                for command in ["snapshot restore backup --yes", "member rekey --encrypt-keystore false"] {
                    let done = try await attempt(command)
                    try #require(done.exitCode == 0, "\(done.transcript)")
                }
                let recovered = try await attempt("member recover --yes")
                #expect(
                    recovered.errorOutput.contains("\(member.data): it is the only member"), "\(recovered.transcript)")
                try await cluster.start(member)
                let listed = try await member.operate("cluster", "list").output
                #expect(listed.contains("named") && listed.contains(member.address), "\(listed)")
                try await cluster.kill(member)
                #expect(try await attempt("member wipe --yes").exitCode == 0)
                #expect(Files.text("\(member.data)/member.json").isEmpty)
                guard !fromFile else { return }
                try await shell.run("\(variables)CREDENCE_ADVERTISE=\(member.address) credence init --config new.yaml")
                let written = Files.text("\(shell.directory)/new.yaml")
                #expect(written.contains("named") && written.contains(member.address), "\(written)")
            }
        }
    }
}
