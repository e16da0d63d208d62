import JOSE
import TestTraits
import Testing

extension ClusterTests {
    @Suite("A recovery can be tried twice")
    struct RepeatedRecoveryTests {
        @Test("after a restore to the wrong point and a run of the timer, a second restore returns to the newest point")
        func wrongPoint() async throws {
            try await RecoverySite.with { site in
                try await site.run(
                    """
                    key early; key rotated; credence audit head --format json | jq .index > until
                    key late; credence token rotate rotated --overlap 0 > rotated.key; credence revoke - < early.key
                    timer export
                    """)
                try await site.expectEverywhere(accepted: ["late", "rotated"])
                try await site.stopMembers(keepingDisks: false)
                let output = try await site.restore("backups --until $(cat until) --no-keep-revocations")
                #expect(output.contains("STOP WORKING: 2 API keys."), "\(output)")
                try await site.expectEverywhere(accepted: ["early"])
                try await site.run("ls \(site.ephemeral.data)/*.audit")
                try await site.run("timer export; touch -d '8 days ago' backups/*; timer save")
                #expect(try await !site.doctor().contains("kept changes"), "--until has left them out")

                try await site.stopMembers(keepingDisks: true)
                let histories = try await site.histories()
                try #require(histories.count == 2 && histories[0].line.contains("the original"), "\(histories)")
                try await site.restore(histories[0].file, atReplica: true)
                try await site.expectEverywhere(accepted: ["late", "rotated"])
                try await site.run("timer save; credence access list ops | grep web")
                #expect(try await !site.doctor().contains(/kept changes|previous member/))
                #expect(try await site.histories().count == 1)
            }
        }

        @Test("only a lost change that took access away holds a permanent verifier, and both kinds keep it", .ci)
        func lostChanges() async throws {
            try await RecoverySite.with { site in
                try await site.run(
                    """
                    key a; timer export
                    credence token edit a --metadata '{"plan": 1}'; credence token edit a --scope orders; key b
                    """)
                try await site.awaitFollowing(site.verifiers)
                try await site.stopMembers(keepingDisks: false)
                try await site.restore("backups")
                try await site.expectEverywhere(accepted: ["a"])

                // The permanent verifier gets this change in a snapshot, and no timer saves it.
                try await site.cluster.killAfterWriting(site.permanent)
                try await site.stopMembers(keepingDisks: true)
                try await site.restore("backups")
                try await site.run("credence cluster declare-gone web; credence token edit a --disable")
                try await site.cluster.launch(site.permanent)
                try await site.expectEverywhere(accepted: [])
                try await site.stopMembers(keepingDisks: false)
                try await site.restore("backups")
                try await site.awaitDoctor("web has revocations")
                try await site.run("credence audit list --data \(site.permanent.data) | grep edit_api_keys")
                try await site.awaitFollowing([site.ephemeral])
                try await site.awaitDoctor("kept changes that this cluster lacks")

                try await site.run("cp $(ls -t \(site.ephemeral.data)/*.audit | head -n 1) backups/kept.audit")
                try await site.stopMembers(keepingDisks: false)
                try await site.restore("backups/kept.audit")
                try await site.expectEverywhere(accepted: [])
            }
        }

        @Test("the doctor names a verifier that has not followed, and a removed one cannot follow")
        func absentVerifier() async throws {
            try await RecoverySite.with { site in
                try await site.run("key a; \(ClusterShell.settle)")
                try await site.cluster.killAfterWriting(site.permanent)
                try await site.stopMembers(keepingDisks: true)
                try await site.recoverReplica()
                try await site.awaitFollowing([site.ephemeral])
                #expect(try await site.doctor().contains("the verifier web has not followed"))
                #expect(try await site.doctor().contains("previous members may be running: web\""))
                #expect(try await site.attempt("credence revoke - < a.key").exitCode == 1)

                try await site.run("credence access list ops | grep web; credence cluster remove web --yes")
                #expect(try await !site.doctor().contains("has not followed"))
                #expect(try await site.attempt("credence cluster remove web --yes").exitCode == 1)
                try await site.cluster.launch(site.permanent)
                try await site.awaitDoctor("the verifier web cannot follow")
                // The verifier contacts the cluster before it opens its socket.
                let readiness = try await eventually("web responds") {
                    let status = try await site.permanent.callLocally("GET", "/readyz").status
                    return status == 0 ? nil : status
                }
                #expect(readiness == 503)

                let job = try await site.attempt("CREDENCE_ADDRESS=unix:\(site.permanent.socket) timer export")
                #expect(job.exitCode == 1 && job.errorOutput.contains("superseded"), "\(job.transcript)")
                try await site.cluster.killAfterWriting(site.permanent)
                try await site.run(
                    """
                    credence member wipe --data \(site.permanent.data) --yes
                    credence audit verify --file \(site.permanent.data)/web-*.audit
                    """)
            }
        }

        @Test("a restore from a directory falls back when files are damaged, and a job that saves nothing fails")
        func damage() async throws {
            try await withCluster(["m1"]) { cluster in
                let shell = try await ClusterShell(cluster, directory: "\(cluster.directory)/shell")
                try await shell.run(
                    """
                    save() { credence snapshot save b/ --key-in-clear; credence audit export b; }
                    restore() { rm -rf r; credence snapshot restore b --data r --advertise 127.0.0.1:1 --encrypt-keystore false --yes "$@" 2> said; }
                    change() { credence revoke --kind owner --unseen "$1" --format json | jq .index; }
                    credence audit export b/ && exit 1
                    save; first=$(change one); save; change two; save; last=$(change three); credence audit export b
                    mapfile -t backups < <(ls -tr b/*.snapshot)

                    restore; grep "Chose the backup ${backups[2]}" said; grep "up to entry $last\\." said
                    restore --until "$first"; grep "Chose the backup ${backups[1]}" said
                    truncate --size=-1 "${backups[2]}"; echo > "${backups[1]}"
                    restore; grep "Chose the backup ${backups[0]}" said; grep "replayed, up to entry $last\\." said
                    [ "$(grep -c 'WARNING: skipped the backup' said)" = 2 ]
                    sed -i '$d' "${backups[2]%snapshot}audit"
                    restore && exit 1; grep "usable only up to entry $last" said
                    restore --accept-loss; grep "usable only up to entry $last" said; grep "replayed, up to entry $last\\." said
                    cp "$(command -v credence)" nobody; chmod -R a+rX . ; chmod 600 "${backups[2]%snapshot}audit"
                    if [ "$(id -u)" = 0 ]; then
                        setpriv --reuid 65534 ./nobody snapshot inspect b 2> said && exit 1; grep 'permission denied for b/' said
                    fi
                    rm "${backups[0]%snapshot}audit"
                    restore && exit 1; grep 'no sound backup leads to' said
                    restore --accept-loss; grep 'no sound backup leads to' said
                    rm "${backups[0]}"
                    restore && exit 1; grep 'has no sound backup' said
                    """)
            }
        }

        @Test("without exports, a directory has two histories only after a restore that lost entries")
        func onlyBackups() async throws {
            try await withCluster(["m1"]) { cluster in
                let shell = try await ClusterShell(cluster, directory: "\(cluster.directory)/shell")
                let save = "credence snapshot save b/ --key-in-clear"
                try await shell.run(
                    "for n in 1 2 3; do credence revoke --kind owner --unseen $n; \(save); done; mkdir all; cp b/* all")
                try await cluster.kill(cluster[0])
                for (name, position, exitCode) in [("r1", 1, 0), ("r2", 2, 1)] as [(String, Int, Int32)] {
                    let member = try await cluster.newMember(name)
                    try await shell.run(
                        "credence snapshot restore $(ls -t b/* | sed -n \(position)p) --data \(member.data) "
                            + "--advertise \(member.address) --encrypt-keystore false --yes --no-keep-revocations")
                    try await cluster.start(member)
                    let inspection = try await shell.attempt(
                        """
                        cp -r all \(name).backups
                        for n in 1 2; do credence snapshot save \(name).backups --prefix later --key-in-clear --data \(member.data); done
                        credence snapshot inspect \(name).backups
                        """)
                    let expected = exitCode == 0 ? "Chose the backup r1.backups/later-" : "has 2 histories"
                    #expect(inspection.exitCode == exitCode, "\(inspection.transcript)")
                    #expect(inspection.errorOutput.contains(expected), "\(inspection.transcript)")
                }
            }
        }

        @Test("a file that the job cannot read postpones the deletion of old files, and the job still succeeds")
        func unreadableFile() async throws {
            try await withCluster(["m1"]) { cluster in
                let shell = try await ClusterShell(cluster, directory: "\(cluster.directory)/shell")
                try await shell.run("credence snapshot save b/ --key-in-clear; touch -d '8 days ago' b/*")
                try await cluster.kill(cluster[0])
                let member = try await cluster.newMember("r1")
                try await shell.run(
                    "credence snapshot restore b --data \(member.data) --advertise \(member.address) "
                        + "--encrypt-keystore false --yes")
                try await cluster.start(member)
                try await shell.run(
                    """
                    token=$(credence token create --subject job --scope admin --data \(member.data))
                    echo a-long-passphrase > passphrase; cp "$(command -v credence)" job; chmod -R a+rwX .; install -m 0 /dev/null b/other.audit
                    job=(./job)
                    if [ "$(id -u)" = 0 ]; then job=(setpriv --reuid 65534 ./job); fi
                    CREDENCE_TOKEN=$token "${job[@]}" snapshot save b --keep-days 7 --passphrase-file passphrase \\
                        --address \(member.address) --ca ca.crt 2> said
                    grep 'no old files were deleted: permission denied for b/other.audit' said
                    [ "$(ls b/*.snapshot | wc -l)" = 2 ]
                    """)
            }
        }

        @Test("a member that joined a test copy does not stop the original, and the copy admits none of its verifiers")
        func testCopy() async throws {
            try await RecoverySite.with { site in
                // The copy then exports after the same backup as the original, and from the same entry.
                try await site.stopMembers(keepingDisks: true)
                try await site.restore("backups")
                let voter = site.voter
                let replica = site.replica
                try await site.run("key a; timer export")
                try await site.awaitFollowing(site.verifiers)
                try await site.stopMembers(keepingDisks: false)
                try await site.restore("backups --test-copy", atReplica: true)
                let status = try await site.run(
                    "timer export; timer save; credence cluster status --data \(site.replica.data)")
                #expect(status.contains("test copy"))
                #expect(try await site.doctor().contains("this cluster is a test copy"))
                #expect(try await !site.doctor().contains("previous member"))

                // The copy's second member has the address of the original's voter. Each start makes a sweep.
                let late = Member(name: replica.name, port: try await FreePorts.take(), directory: replica.directory)
                try await site.cluster.launch(late, arguments: ["--peer", voter.address])
                _ = try await eventually("the original's replica has started") {
                    try await late.callLocally("GET", "/healthz").status == 200 ? true : nil
                }
                try await site.cluster.kill(late)
                #expect(!Files.text(replica.log).contains("superseded"))
                let id = try await site.ephemeral.callLocally("GET", "/1.0/cluster/status").metadata["members"]?
                    .arrayValue?.first?["id"]?.stringValue
                let membership = try await site.voter.call("GET", "/1.0/cluster/join?member=\(try #require(id))")
                #expect(membership.status == 200 && membership.metadata["is_member"] == nil)
                #expect(try await site.run("credence cluster list-tokens --format json") == "[]")

                try await site.run(
                    """
                    touch -d '8 days ago' backups/*
                    credence snapshot save backups/ --keep-days 0 --passphrase-file backup.passphrase; timer export
                    """)
                let inspection = try await site.attempt("credence snapshot inspect backups")
                #expect(inspection.exitCode == 0 && inspection.errorOutput.contains("skipped the files of a test copy"))
                #expect(inspection.errorOutput.contains(/Chose the export \S+Z\.2\.audit/), "\(inspection.transcript)")
            }
        }
    }
}
