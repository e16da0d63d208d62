import Testing

extension ClusterTests {
    @Suite("A remote belongs to one cluster")
    struct RemoteIdentityTests {
        @Test(
            "it follows a restore at the same address, and not a test copy", arguments: [true, false], [true, false])
        func sameAddress(isTestCopy: Bool, knowsID: Bool) async throws {
            try await withCluster(["m1"]) { cluster in
                let member = await cluster[0]
                let shell = try await ClusterShell(cluster, directory: "\(cluster.directory)/shell")
                try await shell.run(
                    """
                    credence trust add laptop --admin | credence remote add prod -
                    credence snapshot save backup --key-in-clear
                    """)
                // Version 0.8.0 saved no ID.
                if !knowsID {
                    try await shell.run("jq 'del(.id)' config/remote-prod.json > old; cp old config/remote-prod.json")
                }
                try await cluster.kill(member)
                let options = member.restoreArguments + cluster.keystoreArguments + (isTestCopy ? ["--test-copy"] : [])
                try await shell.run(
                    "rm -r \(member.data); credence snapshot restore backup \(options.joined(separator: " "))")
                try await cluster.start(member)

                let change = try await shell.attempt("credence role create probe --allow audit --remote prod")
                #expect(change.exitCode == (isTestCopy ? 3 : 0), "\(change.transcript)")
                #expect(try await shell.run("credence role list --format csv").contains("probe") == !isTestCopy)
            }
        }

        @Test(
            "an unclear destination is refused",
            arguments: [
                "credence cluster add staging:m4", "credence token list --data a --data=b",
                "credence audit verify --file ca.crt --remote staging",
                "unset CREDENCE_ADDRESS; credence remote switch staging; credence cluster add staging:m4",
                "credence subject suspend staging:bob",
                "credence cluster add m4 --remote other --remote staging", "CREDENCE_ADDRESS= credence cluster add m4",
                "unset CREDENCE_ADDRESS; credence remote switch staging; CREDENCE_REMOTE= credence cluster add m4",
            ])
        func unclear(command: String) async throws {
            try await withCluster(["m1"]) { cluster in
                let shell = try await ClusterShell(cluster, directory: "\(cluster.directory)/shell")
                try await shell.run("credence trust add laptop --admin | credence remote add staging -")
                let refused = try await shell.attempt(command)
                #expect(refused.exitCode == 2, "\(refused.transcript)")
                try await shell.run("credence subject suspend staging:bob --unseen --remote staging")
                try await shell.run("credence token list --subject a --subject b 2>&1 | grep 'only the last'")
            }
        }

        @Test("a command for one member says if it uses another address than the first")
        func oneMember() async throws {
            try await withCluster(["m1"]) { cluster in
                let shell = try await ClusterShell(cluster, directory: "\(cluster.directory)/shell")
                let unused = "127.0.0.1:\(try await FreePorts.take())"
                try await shell.run(
                    """
                    credence trust add laptop --admin | credence remote add prod -
                    jq '(.. | objects | select(has("addresses")) | .addresses) |= ["\(unused)"] + .' config/remotes.json > edited
                    cp edited config/remotes.json
                    credence role list --remote prod
                    """)
                for command in ["member ready", "audit verify"] {
                    let run = try await shell.attempt("credence \(command) --remote prod")
                    let note = "NOTE: \(unused) is not available, so this command uses \(await cluster[0].address)\n"
                    #expect(run.exitCode == 0 && run.errorOutput.ranges(of: note).count == 1, "\(run.transcript)")
                }
            }
        }

        @Test("CREDENCE_API_INFO goes on to no other entry after a rejection, and its advice needs that entry")
        func apiInfo() async throws {
            try await withCluster(["m1"]) { cluster in
                let shell = try await ClusterShell(cluster, directory: "\(cluster.directory)/shell")
                let address = await cluster[0].address
                let entry = "\(await cluster.adminToken):https://\(address)"
                let output = try await shell.run(
                    """
                    credence token create --api-key --subject 'Jenkins on AWS' --audience api > key
                    credence trust add laptop --admin | credence remote add prod -
                    unset CREDENCE_ADDRESS; credence remote switch prod
                    if CREDENCE_API_INFO=wrong:https://localhost:\(await cluster[0].port),\(entry) credence role list --ca ca.crt; then exit 9; fi
                    advice=$(CREDENCE_API_INFO=\(entry) credence revoke --kind owner 'Jenkins on AWS' --dry-run --ca ca.crt -o json |
                        jq -r 'first(.. | .command? | strings)')
                    if bash -c "$advice --yes"; then exit 8; fi
                    if CREDENCE_API_INFO=\(await cluster.adminToken):https://localhost:\(await cluster[0].port) bash -c "$advice --yes"; then exit 7; fi
                    credence token verify - --audience api < key > /dev/null
                    CREDENCE_API_INFO=\(entry) bash -c "$advice --yes" > /dev/null
                    credence token verify - --audience api < key > /dev/null || echo "exit $?"
                    """)
                #expect(output.hasSuffix("exit 4"), "\(output)")
            }
        }

        @Test(
            "a misplaced join token or an unclear preseed creates no cluster",
            arguments: [
                ("{ sleep 0.2; cat token; } | $init", "add --join -"), ("$init < token", "add --join -"),
                ("echo 'create-cluster: false' | $init --preseed -", "has no join token"),
                ("echo 'join:' | $init --preseed -", "create-cluster: true"),
                ("echo 'create-cluster:' | $init --preseed -", "has no join token"),
                ("echo 'create-cluster: false' | CREDENCE_CREATE_CLUSTER=true $init --preseed -", "has no join token"),
                ("echo 'join: \"\"' | $init --preseed -", "has no join token"),
                ("echo 'join: [a]' | $init --preseed -", "has no join token"),
                ("$init --join - --create-cluster true < token", "either joins"),
                ("credence remote add a 127.0.0.1:$port --token - < token", "is a join token"),
                ("credence login \"$(cat token)\"", "remote add"),
                ("$init --listen $'\\e[2J'", "\u{FFFD}[2J"), ("$init $'\\e[2J'", "\u{FFFD}[2J"),
            ])
        func misplacedToken(command: String, message: String) async throws {
            try await withCluster(["m1"]) { cluster in
                let shell = try await ClusterShell(cluster, directory: "\(cluster.directory)/shell")
                let start =
                    "port=\(try await FreePorts.take()); init=\"credence init --data data --config c.yaml --no-passphrase --advertise 127.0.0.1:$port\""
                let refused = try await shell.attempt("\(start); credence cluster add m2 > token; \(command)")
                #expect(refused.exitCode == 2 && refused.errorOutput.contains(message), "\(refused.transcript)")
                // The input of a script is left for its next command.
                let rest = try await shell.run(
                    """
                    \(start); test ! -e data/member.json
                    printf 'join:\\ncreate-cluster: true\\n' > preseed
                    echo rest | { $init --preseed preseed; cat; }
                    """)
                #expect(rest == "rest")
            }
        }

        @Test("a member rejects a change that names another cluster")
        func header() async throws {
            try await withCluster(["m1"]) { cluster in
                let shell = try await ClusterShell(cluster, directory: "\(cluster.directory)/shell")
                let statuses = try await shell.run(
                    """
                    api() { curl -s --unix-socket \(await cluster[0].socket) "${@:2}" http://member/1.0$1; }
                    for id in other "$(api '' | jq -r .metadata.cluster.id)"; do
                        api /roles -H "Credence-Cluster: $id" --json '{"name":"probe","allow":["audit"]}' -o /dev/null -w '%{http_code} '
                    done
                    """)
                #expect(statuses.hasPrefix("421 201"))
            }
        }
    }
}
