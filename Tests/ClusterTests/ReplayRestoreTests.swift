import JOSE
import TestTraits
import Testing

extension ClusterTests {
    @Suite("Restores and recoveries that replay an export")
    struct ReplayRestoreTests {
        private static let newKey = "credence token create --api-key --audience api --subject"

        /// Replaces the first member with one from the file `backup`, at the same address.
        private func restore(_ options: String, _ cluster: TestCluster, _ shell: ClusterShell) async throws -> (
            Member, String
        ) {
            try await cluster.kill(cluster[0])
            let member = Member(name: "r1", port: await cluster[0].port, directory: cluster.directory)
            let output = try await shell.run(
                "credence snapshot restore backup --data \(member.data) --name r1 --advertise \(member.address) "
                    + "--encrypt-keystore false --yes \(options) 2>&1")
            try await cluster.start(member)
            try await shell.run("credence cluster declare-gone --all --data \(member.data)")
            return (member, output)
        }

        private func awaitStatuses(_ expected: [String: Int], on member: Member, _ shell: ClusterShell) async throws {
            for (file, status) in expected {
                let header = "Authorization: Bearer \(try await shell.run("cat \(file)"))"
                let actual: Int = try await eventually("\(member.name) decides") {
                    let status = try await member.callLocally(
                        "GET", "/auth/verify?audience=**", options: ["--header", header]
                    ).status
                    return status == 200 || status == 401 ? status : nil
                }
                #expect(actual == status, "\(file) on \(member.name)")
            }
        }

        @Test("a verifier's export restores later changes up to a mistake, and the verifier follows")
        func fromVerifier() async throws {
            try await withCluster(["m1"]) { cluster in
                let shell = try await ClusterShell(cluster, directory: "\(cluster.directory)/shell")
                try await shell.run(
                    "\(Self.newKey) a > old; \(Self.newKey) b > revoked; credence snapshot save backup --key-in-clear")
                let verifier = try await cluster.joinVerifier("web")
                try await shell.run(
                    """
                    credence token rotate a --overlap 1h > new
                    credence revoke - < revoked
                    credence token create --subject eve --scope admin > admin
                    credence revoke everything --before now --wait everywhere --format json 2> preview | jq '.index - 1' > until
                    grep '1 API key.*work again if you reverse' preview
                    credence audit export export --since-backup backup --data \(verifier.data)
                    sed -i 's/$/\\r/' export
                    """)
                let (member, output) = try await restore("--replay export --until $(cat until)", cluster, shell)
                #expect(output.contains(/(?s)add an administrator.*"eve".*UNDONE.*everything/), "\(output)")
                try await verifier.awaitLog("restarting to join the successor")
                for asked in [member, verifier] {
                    try await awaitStatuses(["old": 200, "new": 200, "admin": 200, "revoked": 401], on: asked, shell)
                }
                try await shell.run(
                    "credence revoke eve --data \(member.data); credence audit verify --data \(member.data)")
                try await awaitStatuses(["admin": 401], on: verifier, shell)
            }
        }

        @Test("a verifier with a lost revocation waits for the operator", .long)
        func lostRevocation() async throws {
            try await withCluster(["m1"]) { cluster in
                let shell = try await ClusterShell(cluster, directory: "\(cluster.directory)/shell")
                let verifier = try await cluster.joinVerifier("web")
                try await shell.run(
                    "\(Self.newKey) a > key; credence snapshot save backup --key-in-clear; credence revoke --kind owner --unseen a --wait everywhere"
                )
                let (member, _) = try await restore("", cluster, shell)
                _ = try await eventually("the doctor names the verifier") {
                    try await member.operate("doctor").output.contains("web has revocations") ? true : nil
                }
                try await shell.run("credence audit list --data \(verifier.data) | grep revo")
                #expect(!Files.text(verifier.log).contains("restarting"))
                try await shell.run("credence cluster declare-gone --all --discard-revocations --data \(member.data)")
                try await awaitStatuses(["key": 200], on: verifier, shell)
            }
        }

        @Test(
            "a replaced secret never returns, and other credentials survive",
            arguments: ["rotate-encryption-key", "rotate-secrets"], [true, false])
        func rotation(command: String, isUndone: Bool) async throws {
            try await withCluster(["m1"]) { cluster in
                let shell = try await ClusterShell(cluster, directory: "\(cluster.directory)/shell")
                try await shell.run(
                    """
                    credence token create --subject a --scope app > early
                    credence snapshot save backup --key-in-clear
                    \(Self.newKey) b > key
                    credence audit head --format json | jq .index > until
                    credence cluster \(command)
                    credence doctor > findings || true; grep 'no backup has' findings
                    credence token create --subject c --scope app > late
                    credence audit export export
                    """)
                let (member, _) = try await restore(
                    "--replay export" + (isUndone ? " --until $(cat until) --no-keep-revocations" : ""), cluster, shell)
                let replaces = command == "rotate-secrets"
                let authority = try await shell.run("credence cluster certificate --authority --data \(member.data)")
                #expect((authority != (try await shell.run("cat ca.crt"))) == replaces)
                try await shell.run(
                    """
                    export CREDENCE_ADDRESS=unix:\(member.socket)
                    credence cluster rotate-encryption-key
                    credence token create --subject d --scope app > new
                    credence snapshot save second --key-in-clear
                    credence doctor > findings; ! grep 'no backup has' findings
                    """)
                try await awaitStatuses(
                    ["key": 200, "new": 200, "early": replaces ? 401 : 200, "late": replaces && isUndone ? 401 : 200],
                    on: member, shell)
            }
        }

        @Test(
            "a lagging survivor replays a stopped member's log, and the lost voters are unknown until they are declared gone"
        )
        func recovery() async throws {
            try await withCluster { cluster in
                let members = await cluster.members
                let shell = try await ClusterShell(cluster, directory: "\(cluster.directory)/shell")
                try await shell.run(ClusterShell.settle)
                try await cluster.kill(members[2])
                try await shell.run("\(Self.newKey) a > key; credence token create --subject b --scope app > jwt")
                for member in members[..<2] { try await cluster.kill(member) }
                try await shell.run(
                    """
                    credence audit export export --from-directory \(members[0].data)
                    credence member recover --data \(members[2].data) --replay export --revoke-issued-before now --keep-api-keys --yes
                    """)
                try await cluster.start(members[2])
                try await awaitStatuses(["key": 200, "jwt": 401], on: members[2], shell)
                for (name, exitCode) in [("m1", 1), ("m2", 0)] as [(String, Int32)] {
                    try await shell.run("credence cluster declare-gone \(name) --data \(members[2].data)")
                    let revocation = try await members[2].operate(
                        "revoke", "--kind", "owner", "--unseen", name, "--wait", "everywhere")
                    #expect(revocation.exitCode == exitCode, "\(revocation.transcript)")
                }
                #expect(try await members[2].operate("cluster", "declare-gone", "m9").exitCode == 1)
            }
        }

        @Test("a test copy accepts the original's tokens, and the original rejects the copy's")
        func testCopy() async throws {
            try await withCluster(["m1"]) { cluster in
                let shell = try await ClusterShell(cluster, directory: "\(cluster.directory)/shell")
                let issue =
                    "credence token create --subject a --scope admin > $name; credence auth create-token --perm admin > $name.node"
                try await shell.run("name=original; \(issue); credence snapshot save backup --key-in-clear")
                let original = await cluster[0]
                let copy = try await restore("--test-copy", cluster, shell).0
                try await shell.run("name=copy; export CREDENCE_ADDRESS=unix:\(copy.socket); \(issue)")
                try await awaitStatuses(["original": 200, "copy": 200, "copy.node": 200], on: copy, shell)
                try await cluster.kill(copy)
                try await cluster.start(original)
                try await awaitStatuses(["original.node": 200, "copy": 401, "copy.node": 401], on: original, shell)
            }
        }

        @Test(
            "revoking the file of a lost renewal revokes its entry",
            arguments: ["revoke", "revoke --kind certificate --unseen"])
        func lostRenewal(command: String) async throws {
            try await withCluster(["m1"]) { cluster in
                let shell = try await ClusterShell(cluster, directory: "\(cluster.directory)/shell")
                let renew = "credence trust renew --force --ca ca.crt --address \(await cluster[0].address)"
                try await shell.run(
                    """
                    credence trust issue --name sensor --out new --restricted --renewable
                    credence snapshot save backup --key-in-clear
                    cp new.crt old.crt; cp new.key old.key; \(renew) --cert new.crt --key new.key
                    """)
                try await shell.run("credence \(command) new.crt --data \(restore("", cluster, shell).0.data)")
                let renewal = try await shell.attempt("\(renew) --cert old.crt --key old.key")
                #expect(renewal.exitCode != 0 && renewal.errorOutput.contains("revoked"), "\(renewal.transcript)")
            }
        }

        @Test("commands that end many API keys count them, and prompt only on a terminal")
        func preview() async throws {
            try await withCluster(["m1"]) { cluster in
                let shell = try await ClusterShell(cluster, directory: "\(cluster.directory)/shell")
                try await shell.run(
                    """
                    credence role create shop --allow tokens --subject 'shop/*' --audience api
                    team=$(credence token create --subject team --scope role:shop)
                    for n in 1 2 3 4; do CREDENCE_TOKEN=$team \(Self.newKey) shop/$n --ca ca.crt --address \(await cluster[0].address) > key; done
                    credence export | sed 's/name: shop$/name: store/' > trust.yaml
                    """)
                for command in [
                    "role edit shop --subject none", "role remove shop", "apply -f trust.yaml --prune",
                    "revoke everything --before now", "revoke team --kind owner --unseen --with-descendants",
                    "revoke --kind owner --unseen team --with-descendants", "revoke team --with-descendants",
                ] {
                    let declined = try await shell.attempt("echo no | script -qec 'credence \(command)' /dev/null")
                    #expect(declined.exitCode == 1 && declined.output.contains("4 API keys"), "\(declined.transcript)")
                    let isPermanent = command.contains("remove") || command.contains("prune")
                    #expect(declined.output.contains("CANNOT be undone") == isPermanent)
                }
                try await awaitStatuses(["key": 200], on: cluster[0], shell)
                try await shell.run("credence role remove shop")
                try await awaitStatuses(["key": 401], on: cluster[0], shell)
            }
        }
    }
}
