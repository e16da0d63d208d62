import JOSE
import Subprocess
import TestTraits
import Testing

extension ClusterTests {
    @Suite("Mistakes while setting up a member")
    struct SetupMistakeTests {
        /// Runs `init` with the member's address and directory, and with its configuration in `DATA.yaml`.
        private func initialize(_ member: Member, _ options: [String] = [], environment: [String: String?] = [:])
            async throws -> Command
        {
            var arguments = ["init", "--data", member.data, "--config", "\(member.data).yaml"]
            if !options.contains("--advertise") { arguments += ["--advertise", member.address] }
            if !options.contains("--generate-passphrase") { arguments.append("--no-passphrase") }
            return try await Command.run(
                Binary.path, arguments + options,
                environment: environment.merging(["CREDENCE_DISK_RESERVE": "0"]) { $1 },
                input: "")
        }

        private func startOnce(_ member: Member, _ options: [String] = []) async throws -> Command {
            let arguments = ["serve", "--config", "\(member.data).yaml", "--exit-after-init", "--disk-reserve", "0"]
            return try await Command.run(Binary.path, arguments + options, input: "")
        }

        private func withEmptySite(_ body: (TestCluster) async throws -> Void) async throws {
            let site = try TestCluster(keystore: .openKeyFile, below: "/tmp")
            do {
                try await body(site)
            } catch {
                await site.endAll()
                throw error
            }
            await site.endAll()
        }

        private func spare(_ name: String, in cluster: TestCluster) async throws -> Member {
            Member(name: name, port: try await FreePorts.take(), directory: cluster.directory)
        }

        @Test("no cluster is created while an option names a running one, unless that is requested")
        func runningCluster() async throws {
            try await withCluster(["m1"]) { cluster in
                let running = await cluster[0].address
                let second = try await spare("m2", in: cluster)
                for option in ["--peer", "--service-address", "--advertise"] {
                    let failed = try await initialize(second, [option, running])
                    #expect(failed.exitCode == 2, "\(failed.transcript)")
                    #expect(failed.errorOutput.contains("already running at \(running)"), "\(failed.transcript)")
                    #expect(Files.text("\(second.data)/member.json").isEmpty)
                }
                let created = try await initialize(
                    second, ["--service-address", running, "--create-cluster", "true"])
                #expect(created.exitCode == 0 && created.errorOutput.contains("separate one"), "\(created.transcript)")
                try Files.remove(second.data)
                let restarted = try await startOnce(second)
                #expect(restarted.exitCode == 2, "The request counts only once: \(restarted.transcript)")
            }
        }

        @Test("a joiner gets no warning, and does not create a cluster after losing its data")
        func lostData() async throws {
            try await withCluster(["m1"]) { cluster in
                let second = try await spare("m2", in: cluster)
                let token = try await cluster.joinToken(for: "m2", madeOn: cluster[0])
                let authority = "\(cluster.directory)/authority.crt"
                for _ in 1...2 {
                    let joined = try await initialize(
                        second, ["--join", token, "--generate-passphrase", "--save-ca", authority])
                    #expect(joined.exitCode == 0, "\(joined.transcript)")
                    #expect(!joined.errorOutput.lowercased().contains("warning"), "\(joined.transcript)")
                }
                #expect(try await Files.permissions("\(cluster.directory)/passphrase") == "600")
                #expect(Files.text("\(second.data)/keystore.key").isEmpty)
                #expect(
                    Files.text(authority)
                        == (try await cluster[0].operate("cluster", "certificate", "--authority").output))
                try Files.remove(second.data)
                // Scripts for earlier versions append the option themselves.
                try Files.write(
                    Files.text("\(second.data).yaml") + "create-cluster: false\n", to: "\(second.data).yaml")
                let restarted = try await startOnce(second)
                #expect(restarted.exitCode == 1 && restarted.errorOutput.contains("forbids"), "\(restarted.transcript)")
                let created = try await initialize(second, ["--generate-passphrase"])
                #expect(created.errorOutput.contains("Created a new cluster"), "\(created.transcript)")
            }
        }

        @Test("a joiner is warned about an address that leads to another member, and still joins", .slow)
        func sharedAddress() async throws {
            try await withCluster(["m1"]) { cluster in
                let first = await cluster[0]
                let second = try await spare("m2", in: cluster)
                let token = try await cluster.joinToken(for: "m2", madeOn: first)
                let joined = try await initialize(
                    second, ["--join", token, "--advertise", first.address, "--listen", second.address])
                #expect(joined.exitCode == 0, "\(joined.transcript)")
                #expect(joined.errorOutput.contains("cannot reach this member"), "\(joined.transcript)")
                #expect(joined.errorOutput.contains("another member responds"), "\(joined.transcript)")
                let doctor = try await first.operate("doctor", "--format", "csv")
                #expect(doctor.output.contains("m1 responds at its address"), "\(doctor.transcript)")
            }
        }

        @Test("a clone does not join, and does not start with a new member's token while the original runs")
        func clone() async throws {
            try await withCluster(["m1"]) { cluster in
                let first = await cluster[0]
                let second = try await spare("m2", in: cluster)
                _ = try await cluster.end(first, by: .terminate)
                _ = try await Command.run("cp", ["-a", first.data, second.data])
                try await cluster.start(first)
                let token = try await cluster.joinToken(for: "m2", madeOn: first)
                try Files.write(
                    "data: \(second.data)\nlisten: \(second.address)\nencrypt-keystore: false\n",
                    to: "\(second.data).yaml")
                for failed in [
                    try await initialize(second, ["--join", token]), try await startOnce(second, ["--join", token]),
                ] {
                    #expect(failed.exitCode == 1, "\(failed.transcript)")
                    #expect(failed.errorOutput.contains("already contains the member m1"), "\(failed.transcript)")
                }
                _ = try await cluster.end(first, by: .terminate)
                let alone = try await startOnce(second, ["--join", token])
                #expect(alone.exitCode == 0 && alone.errorOutput.contains("warning"), "\(alone.transcript)")
            }
        }

        @Test("a clone of a joiner does not start with a token that is older than that joiner")
        func cloneOfJoiner() async throws {
            try await withCluster(["m1"]) { cluster in
                let early = try await cluster.joinToken(for: "m3", madeOn: cluster[0])
                let original = try await cluster.join("m2", with: cluster.joinToken(for: "m2", madeOn: cluster[0]))
                let clone = try await spare("m3", in: cluster)
                _ = try await cluster.end(original, by: .terminate)
                _ = try await Command.run("cp", ["-a", original.data, clone.data])
                try await cluster.start(original)
                let options = ["--encrypt-keystore", "false", "--exit-after-init", "--join", early]
                let failed = try await Command.run(Binary.path, clone.serveArguments(options))
                #expect(failed.exitCode == 1 && failed.errorOutput.contains("the member m2"), "\(failed.transcript)")
            }
        }

        @Test("a running clone is reported by its doctor, and cluster wait does not pass there")
        func runningClone() async throws {
            try await withCluster(["m1"]) { cluster in
                let first = await cluster[0]
                let second = try await spare("m2", in: cluster)
                _ = try await cluster.end(first, by: .terminate)
                _ = try await Command.run("cp", ["-a", first.data, second.data])
                try await cluster.start(first)
                try await cluster.start(second)
                let waited = try await second.operate("cluster", "wait", "--timeout", "0")
                #expect(
                    waited.exitCode == 1 && waited.errorOutput.contains("running at \(first.address)"),
                    "\(waited.transcript)")
                #expect(try await first.operate("cluster", "wait").exitCode == 0)
            }
        }

        @Test("the doctor does not count a voter that has just stopped, or an address that is not stored yet", .slow)
        func stoppedVoter() async throws {
            try await withCluster { cluster in
                let first = await cluster[0]
                #expect(try await first.operate("cluster", "wait", "--voters", "3").exitCode == 0)
                let tolerance = "1 may fail"
                #expect(try await first.operate("doctor", "--format", "csv").output.contains(tolerance))
                try await cluster.kill(cluster[2])
                let doctor = try await first.operate("doctor", "--format", "csv")
                #expect(doctor.exitCode == 1 && !doctor.output.contains(tolerance), "\(doctor.transcript)")
                _ = try await cluster.end(first, by: .terminate)
                try await cluster.kill(cluster[1])
                try await cluster.launch(first, arguments: ["--advertise", "127.0.0.1:1"])
                _ = try await eventually("it reports its new address") {
                    try await first.operate("doctor", "--format", "csv").output.contains("has not stored")
                        ? true : nil
                }
            }
        }

        @Test("a repeated init keeps a member whose shared token was replaced, and does not change its configuration")
        func replacedToken() async throws {
            try await withCluster(["m1"]) { cluster in
                let first = await cluster[0]
                let replica = try await spare("edge", in: cluster)
                let old = try await cluster.joinToken(for: "old", madeOn: first, options: ["--replicas", "2"])
                #expect(try await initialize(replica, ["--join", old]).exitCode == 0)
                try await cluster.start(replica)
                _ = try await cluster.end(replica, by: .terminate)
                let text = Files.text("\(replica.data).yaml").replacing("create-cluster: false\n", with: "")
                try Files.write(text, to: "\(replica.data).yaml")
                let new = try await cluster.joinToken(for: "new", madeOn: first, options: ["--replicas", "2"])
                let repeated = try await initialize(replica, ["--join", new])
                #expect(repeated.exitCode == 0 && repeated.errorOutput.contains("was kept"), "\(repeated.transcript)")
                #expect(Files.text("\(replica.data).yaml") == text)
            }
        }

        @Test("a new replica warns about a wrong address, even if a voter's peer list has the right one", .slow)
        func unreachableReplica() async throws {
            let port = try await FreePorts.take()
            try await withCluster(["m1"], firstArguments: ["--peer", "127.0.0.1:\(port)"]) { cluster in
                let token = try await cluster.joinToken(for: "edge", madeOn: cluster[0], options: ["--replicas", "2"])
                let reachable = try await cluster.join("reachable", with: token)
                let wrong = Member(name: "wrong", port: port, directory: cluster.directory)
                let options = ["--data", wrong.data, "--listen", wrong.address, "--advertise", "127.0.0.1:1"]
                let server = try await Server.start(
                    ["serve", "--join", token, "--encrypt-keystore", "false", "--disk-reserve", "0"] + options,
                    log: wrong.log)
                defer { server.send(.kill) }
                _ = try await eventually("it warns") {
                    Files.text(wrong.log).contains("cannot reach this member") ? true : nil
                }
                #expect(!Files.text(reachable.log).contains("advertised address"), "\(Files.tail(reachable.log))")
                try await server.end(by: .kill)
            }
        }

        @Test("init does not report a join for the data of a removed member with the same name")
        func replacedMember() async throws {
            try await withCluster(["m1", "m2", "m3"]) { cluster in
                let third = await cluster[2]
                _ = try await cluster.end(third, by: .terminate)
                _ = try await eventually("m3 is removed") {
                    try await cluster[0].operate("cluster", "remove", "m3", "--yes").exitCode == 0 ? true : nil
                }
                let failed = try await initialize(
                    third, ["--join", try await cluster.joinToken(for: "m3", madeOn: cluster[0])])
                #expect(failed.exitCode == 1 && failed.errorOutput.contains("has not joined"), "\(failed.transcript)")
            }
        }

        @Test(
            "a variable that suggests a join prevents a new cluster, unless that is requested",
            arguments: [
                ("CREDENCE_JOIN", ""), ("CREDENCE_CLUSTER_SECRET_FILE", ""), ("CREDENCE_JOIN_TOKEN", "x"),
            ])
        func variable(name: String, value: String) async throws {
            try await withEmptySite { cluster in
                let member = try await spare("m1", in: cluster)
                let refused = try await initialize(member, environment: [name: value])
                #expect(refused.exitCode == 2 && refused.errorOutput.contains("\(name) is"), "\(refused.transcript)")
                let created = try await initialize(
                    member, environment: [name: value, "CREDENCE_CREATE_CLUSTER": "true"])
                #expect(created.exitCode == 0, "\(created.transcript)")
                let repeated = try await initialize(member, environment: [name: value])
                #expect(repeated.exitCode == 0 && !repeated.errorOutput.contains(name), "\(repeated.transcript)")
            }
        }

        @Test("init obeys a complete configuration, and leaves it unchanged")
        func configuration() async throws {
            try await withEmptySite { cluster in
                let member = try await spare("m1", in: cluster)
                let path = "\(member.data).yaml"
                let text = """
                    data: \(member.data)
                    name: configured
                    listen: \(member.address)
                    advertise: ["\(member.address)", "127.0.0.2:1"]
                    service-address: ["127.0.0.9:1"]
                    encrypt-keystore: false
                    hold-feature-level: true

                    """
                try Files.write(text, to: path)
                let contradiction = try await Command.run(
                    Binary.path, ["init", "--config", path, "--generate-passphrase"])
                #expect(contradiction.exitCode == 2, "\(contradiction.transcript)")
                let created = try await Command.run(Binary.path, ["init", "--config", path], input: "")
                #expect(created.exitCode == 0 && Files.text(path) == text, "\(created.transcript)")
                try await cluster.start(member)
                #expect(try await member.operate("config", "get", "issuer").line == "https://127.0.0.9:1")
                #expect(try await member.operate("cluster", "show", "configured").exitCode == 0)
            }
        }

        @Test("init does not create a cluster alone if its configuration has a cluster secret and peers", .slow)
        func clusterSecret() async throws {
            try await withEmptySite { cluster in
                let member = try await spare("m1", in: cluster)
                let secret = "\(cluster.directory)/secret"
                try Files.write(String(repeating: "0123456789abcdef", count: 4), to: secret)
                let peers = "[\"\(member.address)\", \"127.0.0.1:\(try await FreePorts.take())\"]"
                try Files.write("cluster-secret-file: \(secret)\npeer: \(peers)\n", to: "\(member.data).yaml")
                let failed = try await initialize(member)
                #expect(
                    failed.exitCode == 1 && failed.errorOutput.contains("Start all members"), "\(failed.transcript)")
                let created = try await initialize(member, ["--create-cluster", "true"])
                #expect(created.exitCode == 0, "\(created.transcript)")
                #expect(Files.text("\(member.data)/admin.token").hasPrefix("eyJ"))
            }
        }

        @Test("init creates a cluster alone, and warns, if its configuration has a secret and create-cluster: true")
        func clusterSecretWithCreation() async throws {
            try await withEmptySite { cluster in
                let member = try await spare("m1", in: cluster)
                let secret = "\(cluster.directory)/secret"
                try Files.write(String(repeating: "0123456789abcdef", count: 4), to: secret)
                let peers = "[\"\(member.address)\", \"127.0.0.1:\(try await FreePorts.take())\"]"
                try Files.write(
                    "create-cluster: true\ncluster-secret-file: \(secret)\npeer: \(peers)\n", to: "\(member.data).yaml")
                let created = try await initialize(member)
                #expect(created.exitCode == 0, "\(created.transcript)")
                #expect(Files.text("\(member.data)/admin.token").hasPrefix("eyJ"))
                #expect(created.errorOutput.contains("without waiting for its peers"), "\(created.transcript)")
            }
        }

        @Test("the API's tokens are those that the CLI prints")
        func completeTokens() async throws {
            try await withCluster(["m1"]) { cluster in
                let first = await cluster[0]
                let join = try await first.callLocally(
                    "POST", "/1.0/cluster/members", ["server_name": "v", "verifier": true])
                let listed = try await first.operate("cluster", "list-tokens", "v")
                #expect(join.metadata["metadata"]?["token"] == .string(listed.line), "\(listed.transcript)")
                let enrollment = try await first.callLocally(
                    "POST", "/1.0/certificates", ["name": "laptop", "type": "client", "token": true])
                let token = try #require(enrollment.metadata["metadata"]?["token"]?.stringValue)
                let added = try await Command.run(
                    Binary.path, ["remote", "add", "test", token],
                    environment: ["CREDENCE_CONFIG_DIR": "\(cluster.directory)/client"], input: "")
                #expect(added.exitCode == 0, "\(added.transcript)")
            }
        }

        @Test("cluster wait names a missing voter and a missing name, and leaves the server certificate alone")
        func wait() async throws {
            try await withCluster(["m1"]) { cluster in
                let first = await cluster[0]
                let pinned = try await first.operate("cluster", "certificate").output
                let token = try await cluster.joinToken(for: "m2", madeOn: first)
                let early = try await first.operate("cluster", "wait", "--voters", "2", "--timeout", "0")
                #expect(
                    early.exitCode == 1 && early.errorOutput.contains("joined as m2"), "\(early.transcript)")
                let second = try await spare("m2", in: cluster)
                let address = "127.0.0.2:\(second.port)"
                let options = [
                    "--data", second.data, "--listen", address, "--encrypt-keystore", "false", "--join", token,
                ]
                let server = try await Server.start(["serve", "--disk-reserve", "0"] + options, log: second.log)
                defer { server.send(.kill) }
                try await cluster.awaitVoters(2, accordingTo: first)
                let healthy = try await first.operate("cluster", "wait")
                #expect(healthy.exitCode == 0, "\(healthy.transcript)")
                let unnamed = try await first.operate("cluster", "wait", "--voters", "2", "--timeout", "0")
                #expect(
                    unnamed.exitCode == 1 && unnamed.errorOutput.contains("127.0.0.2 (m2)"), "\(unnamed.transcript)")
                #expect(try await first.operate("cluster", "certificate").output == pinned)
                _ = try await first.operate("cluster", "update-certificate", "--reset")
                let usable = try await first.operate("cluster", "wait", "--voters", "2")
                #expect(usable.exitCode == 0, "\(usable.transcript)")
                try await server.end(by: .kill)
                #expect(try await second.operate("cluster", "wait", "--timeout", "0").exitCode == 3)
            }
        }
    }
}
