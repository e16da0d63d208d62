import TestTraits
import Testing

extension ClusterTests {
    @Suite("A restore keeps the revocations of other histories")
    struct KeptRevocationTests {
        private static let head = "credence audit head --format json | jq .index"

        @Test("the mistake stays dropped through further restores, and the verifiers follow without an operator", .ci)
        func mistakeAndSecondRestore() async throws {
            try await RecoverySite.with { site in
                try await site.run(
                    """
                    for name in a b c d; do key $name; done; \(Self.head) > until
                    credence revoke - < a.key; credence revoke - < b.key
                    """)
                try await site.awaitFollowing(site.verifiers)
                try await site.stopMembers(keepingDisks: true)
                let first = try await site.restore("backups --until $(cat until)")
                #expect(first.contains(/(?s)applied again:.*\(b\) of b.*UNDONE.*\(a\) of a/), "\(first)")
                try await site.expectEverywhere(accepted: ["a", "c", "d"])

                // This history has a backup, but no export of its first entries.
                try await site.run(
                    "credence token edit c --disable; credence snapshot save backups/m3/ --passphrase-file backup.passphrase"
                )
                try await site.awaitFollowing(site.verifiers)
                try await site.stopMembers(keepingDisks: false)
                let histories = try await site.histories().map(\.file)
                try #require(histories.count == 2 && histories[1].hasPrefix("backups/m3/"), "\(histories)")
                try await site.restore("backups --replay \(histories[1])")
                try await site.expectEverywhere(accepted: ["a", "d"])

                // The second history has later entries, but not those that it left out.
                let check = try await site.attempt(
                    "cp -r backups cut; truncate --size=300 cut/m1-*.audit; credence snapshot inspect cut")
                #expect(check.exitCode == 1 && check.errorOutput.contains("--accept-loss"), "\(check.transcript)")

                try await site.run("credence revoke - < d.key")
                try await site.awaitFollowing(site.verifiers)
                try await site.stopMembers(keepingDisks: false)
                try await site.run("credence audit export backups/m3 --from-directory \(site.voter.data)")
                // The first restore has copied the revocation of b, which now turns out to be part of the mistake.
                try await site.restore(
                    "backups --replay \(histories[0]) --until $(cat until) --drop-through 999")
                try await site.expectEverywhere(accepted: ["a", "b"])
            }
        }

        @Test("an export with a wrong MAC is rejected, and the plan lists the administrators of one without a MAC")
        func authenticatedExport() async throws {
            try await withCluster(["m1"]) { cluster in
                let shell = try await ClusterShell(cluster, directory: "\(cluster.directory)/shell")
                try await shell.run(
                    """
                    restore() {
                        rm -rf copy; credence snapshot restore backup --replay "$1" --data copy --name copy \\
                            --advertise 127.0.0.1:1 --encrypt-keystore false --yes 2> said
                    }
                    mkdir exports; credence snapshot save backup --key-in-clear; credence audit export exports/early
                    credence token create --subject newcomer --scope admin --name newcomer; credence audit export exports/real
                    restore exports/real; grep genuine said && exit 1
                    jq -c 'del(.end.mac)' exports/real > exports/stripped
                    restore exports/stripped; grep -A 1 genuine said | grep newcomer
                    jq -c --argjson early "$(tail -n 1 exports/early)" 'if .end then .end.mac = $early.end.mac else . end' \\
                        exports/real > exports/extended
                    restore exports/extended && exit 1
                    grep 'was changed after it was written' said

                    echo secret > pass; credence snapshot save dir/ --passphrase-file pass
                    credence token create --subject second --scope admin --name second; credence audit export dir/
                    credence revoke --kind owner --unseen one; credence audit export longer
                    jq -c 'del(.end.mac)' longer > dir/stopped.audit
                    credence snapshot restore dir --snapshot-passphrase-file pass --data other --name other \\
                        --advertise 127.0.0.1:1 --encrypt-keystore false --yes 2> said
                    grep 'in no authenticated export' said; grep genuine said && exit 1
                    jq -c --argjson early "$(tail -n 1 exports/early)" 'if .end then .end.mac = $early.end.mac else . end' longer > dir/stopped.audit
                    credence snapshot inspect dir --passphrase-file pass 2> said && exit 1
                    grep 'was changed after it was written' said
                    """)
            }
        }

        @Test("a second restore does not ignore the export that a wipe has left of the first one's history")
        func wipedHistory() async throws {
            try await withCluster(["m1"]) { cluster in
                let shell = try await ClusterShell(cluster, directory: "\(cluster.directory)/shell")
                let member = await cluster[0]
                let options = (member.restoreArguments + cluster.keystoreArguments).joined(separator: " ")
                let restore = "credence member wipe --data \(member.data) --yes; credence snapshot restore b \(options)"
                try await shell.run(
                    """
                    credence snapshot save b/ --key-in-clear; \(Self.head) > until
                    credence revoke --kind owner --unseen mistake; credence audit export b/
                    """)
                try await cluster.kill(member)
                try await shell.run("\(restore) --until $(cat until)")
                try await cluster.start(member)
                try await shell.run("credence cluster declare-gone --all; credence revoke --kind owner --unseen later")
                try await cluster.kill(member)
                let second = try await shell.attempt(restore)
                #expect(
                    second.exitCode == 1 && second.errorOutput.contains("has later changes"), "\(second.transcript)")
            }
        }

        @Test("a later backup of a member that lags does not hide the export of a wipe")
        func laggingBackup() async throws {
            try await withCluster { cluster in
                let members = await cluster.members
                let shell = try await ClusterShell(cluster, directory: "\(cluster.directory)/shell")
                try await cluster.kill(members[2])
                try await shell.run("credence revoke --kind owner --unseen later; sleep 2")
                for member in members.prefix(2) { try await cluster.kill(member) }
                try await cluster.launch(members[2])
                _ = try await eventually("the member saves a backup") {
                    try? await shell.run("credence snapshot save b/ --key-in-clear --data \(members[2].data)")
                }
                let options = (members[0].restoreArguments + cluster.keystoreArguments).joined(separator: " ")
                let restore = try await shell.attempt(
                    "credence member wipe --data \(members[0].data) --yes; credence snapshot restore b \(options)")
                #expect(restore.errorOutput.contains("has later changes"), "\(restore.transcript)")
            }
        }

        @Test("a wipe leaves an export although the state is damaged")
        func damagedWipe() async throws {
            try await withCluster(["m1"]) { cluster in
                let shell = try await ClusterShell(cluster, directory: "\(cluster.directory)/shell")
                try await shell.run("credence revoke --kind owner --unseen one; \(Self.head) > last")
                try await cluster.kill(cluster[0])
                try await shell.run(
                    """
                    data=\(cluster[0].data)
                    rm -f $data/state.db*; seq 9999 > $data/state.db
                    credence member wipe --data $data --yes
                    tail -n 1 $data/*.audit | jq -e ".end.index >= $(cat last)"
                    """)
            }
        }

        @Test("a wipe keeps a log that it cannot export")
        func damagedLog() async throws {
            try await withCluster(["m1"]) { cluster in
                let shell = try await ClusterShell(cluster, directory: "\(cluster.directory)/shell")
                try await cluster.kill(cluster[0])
                try await shell.run(
                    """
                    data=\(cluster[0].data)
                    rm -f $data/log.db*; seq 9999 | tee damaged > $data/log.db
                    credence member wipe --data $data --yes
                    cmp damaged $data/damaged-log-*.db
                    """)
            }
        }

        @Test("a damaged, compressed or misplaced export is used, named or refused")
        func damagedFiles() async throws {
            try await withCluster(["m1"]) { cluster in
                let shell = try await ClusterShell(cluster, directory: "\(cluster.directory)/shell")
                try await shell.run(
                    """
                    credence snapshot save good/ --key-in-clear; credence revoke --kind owner --unseen one; credence audit export good
                    credence revoke --kind owner --unseen two; \(Self.head) > last
                    """)
                try await cluster.kill(cluster[0])
                try await shell.run(
                    """
                    credence audit export good --since-backup good --from-directory \(await cluster[0].data)
                    reset() { rm -rf b; cp -r good b; disk=$(ls b/m1-*.audit); timer=$(ls b/credence-*.audit); }
                    passes() { credence snapshot inspect b 2> said; grep "Chose the export.*up to entry $(cat last)" said; }
                    fails() { credence snapshot inspect b 2> said && exit 1; grep "$1" said; $(tail -n 1 said); }

                    reset; truncate --size=-200 $timer; passes; grep "WARNING: the export $timer" said
                    reset; truncate --size=0 $timer; passes; grep "WARNING: the export $timer" said
                    reset; gzip $timer; passes; grep "WARNING: skipped $timer.gz" said
                    reset; sed -i '$d' $disk; passes
                    reset; gzip --keep $disk; echo | tee b/notes | gzip > b/syslog.gz; passes; grep 'neither backups nor exports: b/notes' said
                    reset; mkdir -p b/1/2/3/4; mv $disk b/1/2/3/4; passes
                    mkdir b/1/2/3/4/5; passes; grep 'skipped the directory b/1/2/3/4/5' said

                    # The other export goes on from the damage, but the name shows that it ends too early.
                    reset; truncate --size=200 $disk; fails $disk
                    reset; gzip $disk; fails 'compressed with gzip'
                    reset; gzip -c $disk > b/copy.audit.gz; rm $disk; fails copy.audit.gz
                    reset; rm $disk; truncate --size=-200 $timer; fails $timer
                    reset; mv $disk b/copy.audit; sed -i '4s/"term"/"torn"/' b/copy.audit; fails copy.audit
                    reset; echo > b/credence-29990101T000000Z.snapshot; fails 29990101
                    reset; tar -cf b/m1.tar $disk; rm $disk; mkdir b/m1
                    credence snapshot inspect b 2> said && exit 1; grep 'tar archive' said
                    touch -d '1 hour ago' b/m1.tar; credence snapshot inspect b
                    reset; gzip -c $disk > $timer.gz; rm $disk; fails $timer.gz
                    reset; printf '\\375\\067zXZ' > $timer.xz; rm $disk; fails $timer.xz
                    reset; head -n -1 $timer > b/cut.audit; rm $disk; credence snapshot inspect b
                    printf '{"index":' >> b/cut.audit; fails cut.audit

                    # Only a limit before the damage accepts the loss.
                    restore() { rm -rf r; credence snapshot restore b --data r --advertise 127.0.0.1:1 --encrypt-keystore false --yes "$@"; }
                    restore --until now --no-keep-revocations && exit 1
                    restore --until $(($(cat last) - 1)) && exit 1
                    restore --until $(($(cat last) - 1)) --no-keep-revocations
                    """)
            }
        }

        @Test("a backup is not restored without the export beside it, or without the one that a wipe has left")
        func singleFile() async throws {
            try await withCluster(["m1"]) { cluster in
                let shell = try await ClusterShell(cluster, directory: "\(cluster.directory)/shell")
                try await shell.run(
                    """
                    (umask 077; echo 'of the backup' > passphrase)
                    credence snapshot save b/ --passphrase-file passphrase; credence snapshot save clear --key-in-clear
                    credence revoke --kind owner --unseen one; credence audit export b; credence revoke --kind owner --unseen two
                    restore() { rm -rf r; credence snapshot restore --data r --advertise 127.0.0.1:1 --encrypt-keystore false --yes \\
                        --snapshot-passphrase-file passphrase "$@" 2> said; }
                    restore b/*.snapshot && exit 1; grep 'may have revocations' said
                    restore b/*.snapshot --no-keep-revocations
                    restore b/*.snapshot --replay b/*.audit
                    cp -r b c; echo > c/newer.snapshot; restore c/credence-*.snapshot --replay c/*.audit && exit 1; grep newer said
                    restore clear --no-keep-revocations && exit 1; grep 'key in plaintext' said
                    credence snapshot inspect b --passphrase-file passphrase 2>&1 | grep 'the backup is unchanged'
                    """)
                try await cluster.kill(cluster[0])
                let data = await cluster[0].data
                try await shell.run(
                    """
                    credence member wipe --data \(data) --yes
                    restore() { credence snapshot restore b --data \(data) --advertise 127.0.0.1:1 --encrypt-keystore false --yes \\
                        --snapshot-passphrase-file passphrase 2> said; }
                    restore && exit 1; grep 'has later changes' said
                    cp \(data)/m1-*.audit b; restore
                    """)
            }
        }

        @Test("an export and a restore read only what follows the newest backup")
        func recentChanges() async throws {
            try await withCluster(["m1"]) { cluster in
                let shell = try await ClusterShell(cluster, directory: "\(cluster.directory)/shell")
                try await shell.run(
                    """
                    for n in 1 2 3; do
                        credence revoke --kind owner --unseen $n; credence snapshot save b/ --key-in-clear; credence audit export b
                    done
                    credence revoke --kind owner --unseen last
                    """)
                try await cluster.kill(cluster[0])
                try await shell.run(
                    """
                    export=(credence audit export --from-directory \(await cluster[0].data))
                    newest=$(ls -t b/*.snapshot | head -n 1); index=$(credence snapshot inspect $newest --format json | jq .index)
                    "${export[@]}" b --since-backup b; ls b/m1-$index-*.audit
                    "${export[@]}" piped/ --since-backup - < $newest; cmp b/m1-*.audit piped/m1-*.audit
                    "${export[@]}" whole/ --since-backup whole 2> said; grep 'whole log' said; ls whole/m1-1-*.audit
                    cp -r b default; "${export[@]}" default; ls default/m1-1-*.audit

                    # Reading this entry would cause a warning.
                    sed -i '4s/"term"/"torn"/' $(ls -tr b/credence-*.audit | head -n 1)
                    mkdir etc; echo a-long-passphrase > etc/passphrase
                    printf 'data: restored\\nname: m5\\nadvertise: ["127.0.0.1:1"]\\n' > etc/credence.yaml
                    env -u CREDENCE_KEYSTORE_PASSPHRASE credence snapshot restore b --config etc/credence.yaml --yes 2> said
                    grep 'single member m5' said; grep 'failed verification' said && exit 1
                    credence member rekey --data restored --keystore-passphrase-file etc/passphrase --encrypt-keystore false
                    """)
            }
        }
    }
}
