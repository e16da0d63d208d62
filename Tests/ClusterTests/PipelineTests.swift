import FoundationEssentials
import JOSE
import Subprocess
import Testing

extension ClusterTests {
    @Suite("Scripts and pipelines")
    struct PipelineTests {
        /// Runs a bash script in the cluster's directory. It stops at the first command that fails.
        ///
        /// `serve` starts a further member on a free port, and `fails CODE` expects an exit code.
        @discardableResult
        private func run(_ script: String, in cluster: TestCluster, at place: SourceLocation = #_sourceLocation)
            async throws -> Command
        {
            let prelude = """
                set -euxo pipefail; cd "$1"; binary=$0 port=$2
                credence() { "$binary" "$@"; }
                options=(--listen "127.0.0.1:$port" --disk-reserve 0)
                serve() { credence serve "${options[@]}" --exit-after-init "$@"; }
                fails() { local code=0; "${@:2}" || code=$?; [ "$code" = "$1" ]; }

                """
            let done = try await Command.run(
                "bash", ["-c", prelude + script, Binary.path, cluster.directory, "\(try await FreePorts.take())"],
                environment: [
                    "CREDENCE_ADDRESS": "unix:\(await cluster[0].socket)", "CREDENCE_TOKEN": nil,
                    "CREDENCE_KEYSTORE_PASSPHRASE": nil,
                ])
            #expect(done.exitCode == 0, "\(done.transcript)", sourceLocation: place)
            return done
        }

        private func check(_ script: String, at place: SourceLocation = #_sourceLocation) async throws {
            try await withCluster(["m1"]) { cluster in _ = try await run(script, in: cluster, at: place) }
        }

        @Test("revoking a subject covers a disabled key that has another Unicode spelling of it")
        func disabledKeyWithOtherSpelling() async throws {
            try await check(
                """
                credence token create --api-key --name k --subject $'Jose\\xcc\\x81' --scope s --audience a > /dev/null
                credence token edit k --disable
                credence revoke --kind owner --unseen $'Jos\\xc3\\xa9'
                credence token show k --format json | jq -e .revoked
                """)
        }

        @Test("--if-not-exists replaces a key beyond its narrowed role, but not a disabled key")
        func replacementOfBlockedKey() async throws {
            try await check(
                """
                credence role create shop --allow tokens --subject 'c/*' --scope 's:*' --audience a
                holder=$(credence token create --subject backend --scope role:shop)
                create() {
                    credence token create --address "$address" --fingerprint "$pin" --token "$holder" \\
                        --api-key --name "$1" --subject c/1 --scope "$2" --audience a --if-not-exists > /dev/null
                }
                address=$(credence cluster list --format json | jq -r '.[0].url')
                pin=$(credence cluster certificate | openssl x509 -outform der | sha256sum | cut -d' ' -f1)
                create wide s:write
                create off s:read
                credence token edit off --disable
                credence role edit shop --scope s:read
                create wide s:read
                create off s:read
                [ "$(credence token list --subject c/1 --format json | jq -c 'map(.name) | sort')" = '["off","wide","wide"]' ]
                """)
        }

        @Test("a backup is saved into a pipe, and inspected and restored from one")
        func streamedBackup() async throws {
            try await check(
                """
                TMPDIR=/nonexistent credence snapshot save - --passphrase-file <(echo a-long-passphrase) --format json | gzip > backup.gz
                [ ! -e ./- ]
                zcat backup.gz | credence snapshot inspect - --full
                fails 1 credence snapshot inspect <(zcat backup.gz | head -c 2000)
                fails 2 credence snapshot inspect - --passphrase-file - < backup.gz
                zcat backup.gz | credence snapshot restore - --data restored --name r --advertise 127.0.0.1:1 --yes \\
                    --keystore-passphrase-file <(echo a-long-passphrase)
                [ -e restored/keystore.json ]
                mkfifo fifo; timeout 60 cat fifo > received &
                credence snapshot save fifo --force --key-in-clear; wait $!
                [ -p fifo ]; credence snapshot inspect received
                credence snapshot save /dev/stdout --key-in-clear > redirected; credence snapshot inspect redirected
                fails 1 credence snapshot save - --key-in-clear > /dev/full
                """)
        }

        @Test(
            "a backup is saved where hard links and syncing a directory are not supported",
            .needsStrace)
        func networkShare() async throws {
            try await check(
                """
                strace -f -o trace --inject='?link,linkat:error=EPERM' --inject=fsync:error=EINVAL "$binary" snapshot save backup --key-in-clear
                grep -q 'link.*INJECTED' trace; credence snapshot inspect backup
                fails 1 strace -f -o trace --inject=fsync:error=EIO "$binary" snapshot save other --key-in-clear
                [ ! -e other ]
                """)
        }

        @Test("the backup service deletes old backups only after it has saved a new one")
        func backupService() async throws {
            try await check(
                """
                export BACKUP_DIRECTORY=backups KEEP_DAYS=7 CREDENTIALS_DIRECTORY=. CREDENCE_BINARY="$binary"
                service() { \(PythonTool.repository)/cluster/systemd/backup "${1-save}"; }
                mkdir backups; touch -d '8 days ago' backups/credence-old.snapshot backups/notes; touch -d '6 days ago' backups/credence-new.snapshot
                fails 2 service; [ -e backups/credence-old.snapshot ]
                echo a-long-passphrase > backup.passphrase; service
                [ ! -e backups/credence-old.snapshot ]; [ -e backups/credence-new.snapshot ]; [ -e backups/notes ]
                credence snapshot inspect backups/credence-2*.snapshot --passphrase-file backup.passphrase
                before=$(wc -l < backups/credence-2*.audit); credence revoke --kind owner --unseen bob; service export
                [ "$(wc -l < backups/credence-2*.audit)" -gt "$before" ]
                """)
        }

        @Test("the keystore passphrase is read from a pipe")
        func pipedPassphrase() async throws {
            try await check(
                """
                serve --data n --keystore-passphrase-file <(echo seven herons)
                echo seven herons | serve --data n --keystore-passphrase-file -
                echo seven herons > file; serve --data n --keystore-passphrase-file file
                fails 1 serve --data n --keystore-passphrase-file <(echo eight herons)
                fails 1 serve --data n --keystore-passphrase-file <(false)
                fails 2 serve --data n --keystore-passphrase-file <(yes)
                fails 2 credence init --data i --config i.yaml --address "127.0.0.1:$port" --passphrase-file <(echo seven herons)
                [ ! -e i ]
                """)
        }

        @Test("configuration errors exit with code 2, and a JSON log contains only JSON lines")
        func jsonLog() async throws {
            try await withCluster(["m1"]) { cluster in
                try await run(
                    """
                    set +x; echo 'log-format: json' > json.yaml
                    serve --data n --encrypt-keystore false --log-format json 2>> log
                    serve --data o --encrypt-keystore false --log-format json --save-token token 2>> log
                    fails 2 serve --data p --log-format json 2>> log
                    fails 2 serve --data p --log-format=json --no-such-option 2>> log
                    fails 2 serve --data p --config json.yaml --log-level loud 2>> log
                    CREDENCE_LOG_FORMAT=json fails 2 serve --data p --encrypt-keystore false --join nonsense 2>> log
                    fails 2 serve --data p --encrypt-keystore false --log-format json --name 'not a/name' 2>> log
                    """, in: cluster)
                let lines = try Files.text("\(cluster.directory)/log").split(separator: "\n").map {
                    try JSON(parsing: String($0))
                }
                #expect(lines.count { $0["level"] == "error" } == 5)
            }
        }

        @Test("--format json prints JSON, also for a command without a result")
        func alwaysJSON() async throws {
            try await withCluster(["m1"]) { cluster in
                let member = await cluster[0]
                let commands: [(String, String?)] = [
                    ("cluster add m2", "token"), ("cluster list-tokens m2", "token"), ("cluster revoke-token m2", nil),
                    ("trust add desk --admin", "token"), ("trust list-tokens desk", "token"),
                    ("trust revoke-token desk", nil),
                    ("cluster certificate", "certificate"), ("cluster update-certificate --reset", "fingerprint"),
                    ("key export", "pem"),
                ]
                for (command, field) in commands {
                    let done = try await member.operate(
                        command.split(separator: " ").map(String.init) + ["--format", "json"])
                    let result = try? JSON(parsing: done.output)
                    #expect(
                        field.map { result?[$0]?.stringValue != nil } ?? (result == .object([:])),
                        "\(command): \(done.transcript)")
                }
            }
        }

        @Test("a second run with --if-not-exists creates nothing")
        func runTwice() async throws {
            try await withCluster(["m1"]) { cluster in
                try await run(
                    """
                    credence key export > issuer.pem
                    certificate() { openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj "/CN=$1" -keyout $1.key -out $1.crt -addext "basicConstraints=critical,CA:$2"; }
                    certificate client false; certificate ca true
                    twice() {
                        credence "$@" --if-not-exists --format json > first; fails 1 grep already_exists first
                        credence "$@" --if-not-exists --format json > second; grep '"already_exists":true' second
                    }
                    twice client create reports --scope read --audience @cluster
                    twice issuer add ci --issuer https://ci.example --audience here --keys issuer.pem
                    twice issuer rule add ci --match repository=org/app --scope deploy
                    twice issuer rule add ci --match repository=org/app --scope deploy --project web
                    twice issuer rule add ci --match repository=org/other --scope deploy --name other
                    twice trust add desk --admin
                    twice trust add-certificate client.crt --admin
                    twice trust issue --name job --out job --admin
                    twice authority add ca.crt --admin
                    twice key rotate --algorithm EdDSA
                    twice key import --kind pem client.key --activate-in 1d
                    twice cluster add m2
                    twice token create --subject app --scope read --audience @cluster --name app
                    credence revoke app
                    twice token create --subject app --scope read --audience @cluster --name app
                    fails 2 credence token create --subject app --scope read --audience @cluster --if-not-exists
                    credence cluster add m1 --if-not-exists --format json | grep already_exists
                    export XDG_CONFIG_HOME=$PWD/config; enrollment=$(credence trust list-tokens desk)
                    for run in 1 2; do credence remote add prod "$enrollment" --if-not-exists; done
                    """, in: cluster)
                let member = await cluster[0]
                #expect(try await member.callLocally("GET", "/1.0/clients").metadata.arrayValue?.count == 1)
                #expect(
                    try await member.callLocally("GET", "/1.0/issuers/ci").metadata["rules"]?.arrayValue?.count == 3)
            }
        }

        @Test(
            "a user without a name restores onto a volume that root owns",
            .enabled("only root can become another user") { (try? await Command.run("id", ["-u"]))?.line == "0" })
        func arbitraryUser() async throws {
            try await check(
                """
                credence snapshot save backup --key-in-clear; chmod 755 .; chmod 644 backup; cp "$binary" program
                mkdir -m 2770 volume; mkdir -m 755 closed
                restore() { setpriv --reuid 1000620000 --regid 0 --clear-groups env -i ./program snapshot restore backup --data "$1" \\
                    --name r --advertise 127.0.0.1:1 --encrypt-keystore false --yes; }
                restore volume; fails 1 restore closed
                fails 1 credence member wipe --data volume --yes
                """)
        }

        @Test("a member on one CPU has one request loop, and survives closed streams and blocked signals")
        func unusualParent() async throws {
            try await withCluster(["m1"]) { cluster in
                let member = await cluster[0]
                _ = try await cluster.end(member, by: .terminate)
                let parent = """
                    import os, signal, sys
                    os.sched_setaffinity(0, {min(os.sched_getaffinity(0))})
                    signal.pthread_sigmask(signal.SIG_BLOCK, {signal.SIGTERM})
                    os.closerange(0, 3)
                    os.execv(sys.argv[1], sys.argv[1:])
                    """
                try await cluster.launch(member, binary: "python3", leadingArguments: ["-c", parent, Binary.path])
                try await cluster.awaitReady(member)
                let process = "/proc/\(try await cluster.processID(of: member))"
                let loops = try await Command.run(
                    "sh", ["-c", #"cat "$0"/task/*/comm | grep ^request- | sort -u | wc -l"#, process])
                #expect(loops.line == "1")
                for descriptor in 0...2 {
                    #expect(
                        try FileManager.default.destinationOfSymbolicLink(atPath: "\(process)/fd/\(descriptor)")
                            == "/dev/null")
                }
                #expect(try await cluster.end(member, by: .terminate) == .exited(0))
            }
        }
    }
}
