import FoundationEssentials
import JOSE
import Subprocess
import Testing

extension ClusterTests {
    @Suite("Never two clusters behind one name")
    struct OneClusterTests {
        private static let superseded: String = "this member has been superseded"

        private func awaitDoctor(of member: Member, _ text: String) async throws {
            _ = try await eventually("the doctor of \(member.name) says “\(text)”") {
                try await member.callLocally("GET", "/1.0/doctor").body.contains(text) ? true : nil
            }
        }

        /// Checks the first response that the member gives.
        private func expectSuperseded(_ member: Member, _ token: String) async throws {
            let status: Int = try await eventually("\(member.name) responds") {
                let status = try await member.call("GET", "/auth/verify", token: token).status
                return status == 0 ? nil : status
            }
            #expect(status == 503)
            let ready = try await member.call("GET", "/readyz")
            #expect(ready.status == 503 && ready.body.contains(Self.superseded), "\(ready.summary)")
            #expect(try await member.call("GET", "/healthz").status == 200)
        }

        private func restore(_ cluster: TestCluster, as member: Member, _ options: [String] = []) async throws {
            let restored = try await Command.run(
                Binary.path,
                ["snapshot", "restore", "\(cluster.directory)/backup", "--encrypt-keystore", "false"]
                    + member.restoreArguments + options)
            try #require(restored.exitCode == 0, "\(restored.transcript)")
        }

        private func save(_ cluster: TestCluster, on member: Member) async throws {
            let saved = try await member.operate("snapshot", "save", "\(cluster.directory)/backup", "--key-in-clear")
            try #require(saved.exitCode == 0, "\(saved.transcript)")
        }

        private func secretArguments(_ cluster: TestCluster, peers: [Member]) throws -> [String] {
            let file: String = "\(cluster.directory)/secret"
            if Files.text(file).isEmpty { try Files.write(String(repeating: "secret", count: 8), to: file) }
            return ["--cluster-secret-file", file] + peers.flatMap { ["--peer", $0.address] }
        }

        @Test("a majority that returns after a recovery stops, also when it restarts without the successor")
        func afterRecovery() async throws {
            try await withCluster { cluster in
                let members = await cluster.members
                let admin = await cluster.adminToken
                // A member looks for a successor only if its stored state contains its own join. The state file lags
                // behind the log, and taking a backup brings it up to date.
                for member in members[1...] {
                    try await save(cluster, on: member)
                    try Files.remove("\(cluster.directory)/backup")
                }
                for member in members { try await cluster.kill(member) }
                #expect(
                    try await Command.run(Binary.path, ["member", "recover", "--data", members[0].data, "--yes"])
                        .exitCode == 0)
                try await cluster.start(members[0])
                for member in members[1...] { try await cluster.launch(member) }
                for member in members[1...] {
                    try await member.awaitLog(Self.superseded)
                    try await expectSuperseded(member, admin)
                    try await awaitDoctor(
                        of: members[0], "\(member.name) from before the restore or recovery is running, and has stopped"
                    )
                }
                let doctor = try await members[0].operate("doctor", "--brief")
                #expect(doctor.exitCode == 0 && doctor.output.contains("m3 from before"), "\(doctor.transcript)")

                for member in members { try await cluster.kill(member) }
                let again = try await Command.run(
                    Binary.path, ["member", "recover", "--data", members[1].data, "--yes"])
                #expect(again.exitCode == 1 && again.errorOutput.contains("superseded by m1"), "\(again.transcript)")
                for member in members[1...] { try await cluster.launch(member) }
                for member in members[1...] { try await expectSuperseded(member, admin) }

                // The runbook undoes a mistaken recovery in this way.
                for member in members[1...] {
                    try await cluster.kill(member)
                    try Files.remove("\(member.data)/superseded")
                    try await cluster.launch(member)
                }
                for member in members[1...] { try await cluster.awaitReady(member) }
            }
        }

        @Test("a restore at a member's address stops running members, including one that joined after the backup")
        func afterRestore() async throws {
            try await withCluster(["m1", "m2"]) { cluster in
                let first = await cluster[0]
                let second = await cluster[1]
                let admin = await cluster.adminToken
                try await save(cluster, on: first)
                let third = try await cluster.join("m3", with: cluster.joinToken(for: "m3", madeOn: first))
                try await cluster.awaitVoters(3, accordingTo: third)
                try await cluster.kill(first)
                let restored = Member(name: "r1", port: first.port, directory: cluster.directory)
                try await restore(cluster, as: restored)
                try await cluster.start(restored)
                for member in [second, third] {
                    try await member.awaitLog(Self.superseded)
                    try await expectSuperseded(member, admin)
                }
                // The first member has not reported that it stopped. Its address proves nothing.
                #expect(
                    try await restored.operate("revoke", "--kind", "owner", "--unseen", "a", "--wait", "everywhere")
                        .exitCode == 1)
                try await cluster.kill(second)
                #expect(
                    try await Command.run(Binary.path, ["member", "wipe", "--data", second.data, "--yes"]).exitCode == 0
                )
                try await cluster.join("m2", with: cluster.joinToken(for: "m2", madeOn: restored))
                try await cluster.awaitVoters(2, accordingTo: restored)
                #expect(try await !restored.callLocally("GET", "/1.0/doctor").body.contains("m2 from before"))
            }
        }

        @Test("a copy stops the original only if it advertises the address at which it is found and is no test copy")
        func copies() async throws {
            try await withCluster(["m1"]) { cluster in
                let original = await cluster[0]
                let admin = await cluster.adminToken
                try await save(cluster, on: original)
                let test = try await cluster.newMember("test")
                let alias = try await cluster.newMember("alias")
                let real = try await cluster.newMember("real")
                try await restore(cluster, as: test, ["--test-copy"])
                for copy in [alias, real] { try await restore(cluster, as: copy) }
                for copy in [test, real] { try await cluster.start(copy) }
                try await cluster.start(alias, arguments: ["--advertise", "localhost:\(alias.port)"])

                try await cluster.kill(original)
                try await cluster.start(original, arguments: ["--peer", test.address, "--peer", alias.address])
                try await awaitDoctor(of: alias, "m1 from before the restore or recovery is running, and may accept")
                #expect(try await original.call("GET", "/auth/verify", token: admin).status == 200)

                try await cluster.kill(original)
                try await cluster.launch(original, arguments: ["--service-address", real.address])
                try await original.awaitLog("continues on real")
                try await expectSuperseded(original, admin)
            }
        }

        @Test("a test copy from an earlier version marks its state, so that new members know it")
        func earlierTestCopy() async throws {
            try await withCluster(["m1"]) { cluster in
                let first = await cluster[0]
                try await cluster.kill(first)
                try Files.write("", to: "\(first.data)/test-copy")
                try await cluster.start(first)
                let second = try await cluster.join("m2", with: cluster.joinToken(for: "m2", madeOn: first))
                try await awaitDoctor(of: second, "this cluster is a test copy")
            }
        }

        @Test("with --create-cluster false, an empty directory never becomes a cluster, but still joins one")
        func creationForbidden() async throws {
            try await withCluster(["m1"]) { cluster in
                let first = await cluster[0]
                let empty = try await cluster.newMember("m2")
                let alone = try await Command.run(
                    Binary.path, empty.serveArguments(["--encrypt-keystore", "false", "--exit-after-init"]),
                    environment: ["CREDENCE_CREATE_CLUSTER": "false"])
                #expect(
                    alone.exitCode == 1 && alone.errorOutput.contains("forbids a new cluster"), "\(alone.transcript)")
                try await cluster.kill(first)
                try await cluster.launch(
                    empty,
                    arguments: secretArguments(cluster, peers: [empty])
                        + ["--create-cluster", "false", "--service-address", first.address])
                try await empty.awaitLog("forbids a new cluster")
                try await cluster.start(first, arguments: secretArguments(cluster, peers: [first]))
                try await cluster.awaitVoters(2, accordingTo: first)
            }
        }

        @Test("an empty member does not join through an address that the cluster does not have")
        func staleAddress() async throws {
            try await withCluster(["m1"]) { cluster in
                let first = await cluster[0]
                let staging = try await cluster.newMember("staging")
                let secret: [String] = try secretArguments(cluster, peers: [])
                try await cluster.kill(first)
                try await cluster.start(first, arguments: secret + ["--peer", first.address])
                try await cluster.launch(staging, arguments: secret + ["--peer", "localhost:\(first.port)"])
                try await staging.awaitLog("belongs to a cluster without that address")
                #expect(try await !first.operate("cluster", "list").output.contains("staging"))
            }
        }

        @Test("new members raise the number of voters, and the doctor reports a peer list that lacks most of them")
        func scaling() async throws {
            try await withCluster(["m1"]) { cluster in
                let first = await cluster[0]
                let arguments: [String] = try secretArguments(cluster, peers: [first])
                try await cluster.kill(first)
                try await cluster.start(first, arguments: arguments)
                for number in 2...5 {
                    try await cluster.launch(cluster.newMember("m\(number)"), arguments: arguments + ["--voters", "5"])
                }
                try await cluster.awaitVoters(5, accordingTo: first)
                try await awaitDoctor(of: first, "--peer lacks the voters m2, m3, m4, m5")
            }
        }

        @Test("the default server certificate has the service addresses, and the doctor reports a missing one")
        func serviceNames() async throws {
            func arguments(_ names: String...) -> [String] {
                (["127.0.0.1:1"] + names).flatMap { ["--service-address", $0] }
            }
            try await withCluster(["m1"], arguments: arguments("auth.example")) { cluster in
                let member = await cluster[0]
                try await cluster.kill(member)
                try await cluster.start(member, arguments: arguments("auth.example", "new.example"))
                try await awaitDoctor(of: member, "does not include new.example\"")
                #expect(try await member.operate("cluster", "update-certificate", "--reset").exitCode == 0)
                #expect(try await !member.callLocally("GET", "/1.0/doctor").body.contains("does not include"))
            }
        }

        @Test("a restarted voter verifies tokens but is not ready while the others cannot connect to its address")
        func unreachableAddress() async throws {
            try await withCluster { cluster in
                let old = await cluster[2]
                let admin = await cluster.adminToken
                try await cluster.kill(old)
                // The advertised address still leads to where the member was, like a stale DNS record.
                let moved = try await cluster.newMember(old.name)
                try await cluster.launch(moved, arguments: ["--advertise", old.address])
                _ = try await eventually("m3 verifies tokens") {
                    try await moved.call("GET", "/auth/verify", token: admin).status == 200 ? true : nil
                }
                let ready = try await moved.call("GET", "/readyz")
                #expect(ready.status == 503 && ready.body.contains("not_reachable"), "\(ready.summary)")
                try await cluster.kill(moved)
                try await cluster.start(old, arguments: ["--advertise", old.address])
                #expect(!Files.text(old.log).contains("other voters cannot connect"))
            }
        }
    }
}
