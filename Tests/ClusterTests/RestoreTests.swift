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

        @Test("an audit export brings back later revocations and removals, but no grants and nothing that was undone")
        func auditExport() async throws {
            try await withCluster(["m1"]) { cluster in
                let shell = try await ClusterShell(cluster, directory: "\(cluster.directory)/shell")
                try await shell.run(
                    """
                    for name in kept single subject undone; do
                        credence token create --subject $name --scope read > $name.token
                    done
                    credence token create --subject named --name named --scope read > named.token
                    for name in kept gone; do
                        openssl req -x509 $NEW_KEY -subj /CN=$name -keyout $name.key -out $name.crt
                        credence trust add-certificate $name.crt --name $name
                        credence client create $name --scope read --format json > $name.client
                        credence role create $name --allow backup
                    done
                    credence snapshot save backup --key-in-clear
                    credence token revoke "$(cat single.token)"
                    credence token revoke "$(cat named.token)"
                    credence revoke subject subject
                    credence revoke undo "$(credence revoke subject undone --format json | jq -r .id)"
                    credence trust remove gone
                    credence client remove gone
                    credence role remove gone
                    credence client rotate kept --format json > rotated.client
                    credence role create later --allow backup
                    credence client create brief --scope read
                    credence client remove brief
                    credence audit export later.audit
                    """)
                try await cluster.kill(cluster[0])
                let restored = try await cluster.newMember("r1")
                let done = try await restore("--audit-export later.audit", as: restored, shell)
                try #require(done.exitCode == 0, "\(done.transcript)")
                #expect(done.errorOutput.contains(/NOT applied again.* 1 put_role/), "\(done.transcript)")
                try await cluster.start(restored)
                for name in ["kept", "undone", "single", "named", "subject"] {
                    let verdict = try await restored.verdict(on: shell.run("cat \(name).token"))
                    #expect(verdict["valid"] == .bool(["kept", "undone"].contains(name)), "\(name)")
                }
                for noun in ["trust", "client", "role"] {
                    let names = try await shell.run(
                        "credence \(noun) list --data \(restored.data) --format json | jq -r '.[].name'")
                    // The trust store also lists the member.
                    #expect(names.split(separator: "\n").filter { $0 != "r1" } == ["kept"], "\(noun)")
                }
                for (file, status) in [("kept", "401"), ("rotated", "200")] {
                    let answered = try await shell.run(
                        """
                        curl -sk --noproxy '*' -o /dev/null -w '%{http_code}' -d grant_type=client_credentials \
                            -u "$(jq -r '.client_id + ":" + .client_secret' \(file).client)" \
                            https://\(restored.address)/oauth2/token
                        """)
                    #expect(answered == status, "\(file)")
                }
                #expect(try await restored.operate("audit", "verify").exitCode == 0)
            }
        }

        @Test("an audit export repeats the rotation of an API key, and lets only ordinary renewals back in")
        func rotationsAndRenewals() async throws {
            try await withCluster(["m1"]) { cluster in
                let shell = try await ClusterShell(cluster, directory: "\(cluster.directory)/shell")
                let renew = "credence trust renew --ca ca.crt --cert $name.crt --key $name.key --address"
                let address = await cluster[0].address
                try await shell.run(
                    """
                    credence config set renew_after_expiry_seconds=3600
                    for name in kept forced revoked; do
                        credence trust issue --name $name --out $name --restricted --renewable --expires-in 30
                    done
                    credence token create --api-key --subject customer --audience api > old.key
                    credence snapshot save backup --key-in-clear
                    credence token rotate customer --overlap 1h > new.key
                    for name in kept revoked; do
                        cp $name.crt first.crt
                        while cmp -s $name.crt first.crt; do \(renew) \(address); sleep 0.5; done
                    done
                    name=forced
                    \(renew) \(address) --force
                    credence revoke revoked
                    credence audit export later.audit
                    """)
                try await cluster.kill(cluster[0])
                let restored = try await cluster.newMember("r1")
                let done = try await restore("--audit-export later.audit", as: restored, shell)
                try #require(done.exitCode == 0, "\(done.transcript)")
                try await cluster.start(restored)
                for name in ["old", "new"] {
                    #expect(
                        try await restored.verdict(on: shell.run("cat \(name).key"))["valid"] == .bool(name == "new"))
                }
                for name in ["kept", "forced", "revoked"] {
                    let renewal = try await shell.attempt("name=\(name); \(renew) \(restored.address)")
                    #expect((renewal.exitCode == 0) == (name == "kept"), "\(name): \(renewal.transcript)")
                }
            }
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
                    credence revoke key -- "$old"
                    credence audit export later.audit
                    """)
                try await cluster.kill(cluster[0])
                let restored = try await cluster.newMember("r1")
                let done = try await restore("--audit-export later.audit", as: restored, shell)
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
                    credence revoke subject first
                    credence snapshot save backup --key-in-clear
                    credence revoke subject second
                    credence audit export later.audit
                    head -n -1 later.audit > cut.audit
                    """)
                try await withCluster(["other"]) { other in
                    let member = await other[0]
                    let entries = try await shell.run("wc -l < later.audit")
                    try await shell.run(
                        """
                        for n in $(seq \(entries)); do credence revoke subject "s$n" --data \(member.data); done
                        credence audit export foreign.audit --data \(member.data)
                        """)
                }
                let restored = try await cluster.newMember("r1")
                for (file, reason) in [("old", "newer export"), ("cut", "truncated"), ("foreign", "another cluster")] {
                    let done = try await restore("--audit-export \(file).audit", as: restored, shell)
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
                #expect(try await shell.run("\(serve) --data \(top.data)/data").isEmpty, "a new cluster prints a token")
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
