import JOSE
import Testing

extension ClusterTests {
    @Suite("Two clusters with the same keys")
    struct SecondClusterTests {
        private static let failure = "a second cluster with the same keys was found running on"

        private func run(_ arguments: [String]) async throws {
            let command = try await Command.run(Binary.path, arguments)
            try #require(command.exitCode == 0, "\(command.transcript)")
        }

        private func save(_ cluster: TestCluster, on member: Member) async throws {
            try await run(["snapshot", "save", "\(cluster.directory)/backup", "--key-in-clear", "--data", member.data])
        }

        private func restore(_ cluster: TestCluster, as member: Member, _ options: [String] = []) async throws {
            try await run(
                ["snapshot", "restore", "\(cluster.directory)/backup", "--encrypt-keystore", "false"]
                    + member.restoreArguments + options)
            try await cluster.start(member)
        }

        private func recover(_ member: Member) async throws {
            try await run(["member", "recover", "--data", member.data, "--yes"])
        }

        private func doctor(of member: Member) async throws -> String {
            try await member.callLocally("GET", "/1.0/doctor").body
        }

        private func awaitDoctor(of member: Member, _ text: String) async throws {
            _ = try await eventually("the doctor of \(member.name) says “\(text)”") {
                try await doctor(of: member).contains(text) ? true : nil
            }
        }

        private func isConfirmed(on member: Member) async throws -> Bool {
            try await member.operate("revoke", "--kind", "owner", "--unseen", "a", "--wait", "everywhere").exitCode == 0
        }

        private func expectConflict(on member: Member, with other: Member) async throws {
            try await awaitDoctor(of: member, "\(Self.failure) \(other.name) (\(other.address))")
            #expect(try await member.operate("doctor", "--brief").exitCode == 1)
            let declaration = try await member.operate("cluster", "declare-gone", "--all")
            #expect(
                declaration.exitCode == 1 && declaration.errorOutput.contains(other.address),
                "\(declaration.transcript)")
            #expect(try await member.isReady(), "neither side stops by itself")
        }

        @Test("after two recoveries, every member reports the other cluster until it is declared gone")
        func twoRecoveries() async throws {
            try await withCluster(["m1", "m2"]) { cluster in
                let first = await cluster[0]
                let second = await cluster[1]
                for member in [first, second] { try await cluster.kill(member) }
                for member in [first, second] { try await recover(member) }
                try await cluster.start(first)
                try await run(["cluster", "declare-gone", "--all", "--data", first.data])
                let later = try await cluster.join("m3", with: cluster.joinToken(for: "m3", madeOn: first))

                try await cluster.start(second)
                try await expectConflict(on: second, with: first)
                try await expectConflict(on: first, with: second)
                try await expectConflict(on: later, with: second)

                // A partition would look the same, so the operator must declare it.
                try await cluster.kill(second)
                #expect(try await !isConfirmed(on: later))
                try await run(["cluster", "declare-gone", "m2", "--data", first.data])
                #expect(try await isConfirmed(on: first))
                #expect(try await !doctor(of: first).contains("second cluster"))
            }
        }

        @Test(
            "a restore at a new address and a cluster at a previous one report each other",
            arguments: ["restore", "recovery"])
        func besideRestore(firstRebuild: String) async throws {
            try await withCluster(["m1", "m2"]) { cluster in
                var first = await cluster[0]
                try await save(cluster, on: first)
                for member in await cluster.members { try await cluster.kill(member) }
                if firstRebuild == "restore" {
                    first = Member(name: "r1", port: first.port, directory: cluster.directory)
                    try await restore(cluster, as: first)
                } else {
                    try await recover(first)
                    try await cluster.start(first)
                }
                try await run(["cluster", "declare-gone", "--all", "--data", first.data])

                let second = try await cluster.newMember("r2")
                try await restore(cluster, as: second)
                try await expectConflict(on: second, with: first)
                try await expectConflict(on: first, with: second)
            }
        }

        @Test("a restore beside the running original fails its own checks, and the original confirms no revocation")
        func besideOriginal() async throws {
            try await withCluster(["m1"]) { cluster in
                let original = await cluster[0]
                try await save(cluster, on: original)
                let copy = try await cluster.newMember("r1")
                try await restore(cluster, as: copy)
                try await expectConflict(on: copy, with: original)
                try await awaitDoctor(of: original, "copy of this cluster was running on r1")
                #expect(try await original.operate("doctor").exitCode == 0)
                #expect(try await !isConfirmed(on: original))

                // A member that reports that it was superseded needs no declaration.
                try await cluster.kill(original)
                try await cluster.launch(original, arguments: ["--peer", copy.address])
                _ = try await eventually("the copy forgets the second cluster") {
                    try await doctor(of: copy).contains(Self.failure) ? nil : true
                }
            }
        }

        @Test("a test copy at a previous address is no second cluster")
        func testCopy() async throws {
            try await withCluster(["m1", "m2"]) { cluster in
                let first = await cluster[0]
                let second = await cluster[1]
                try await save(cluster, on: first)
                for member in [first, second] { try await cluster.kill(member) }
                try await recover(first)
                try await cluster.start(first)
                let copy = Member(name: "copy", port: second.port, directory: cluster.directory)
                try await restore(cluster, as: copy, ["--test-copy"])
                // Each declaration searches first.
                for member in [copy, first] {
                    try await run(["cluster", "declare-gone", "--all", "--data", member.data])
                }
                for member in [copy, first] { #expect(try await !doctor(of: member).contains("second cluster")) }
            }
        }

        @Test("every kind of member joins the original past a test copy at a reused address")
        func joinsPastTestCopy() async throws {
            try await withCluster { cluster in
                let first = await cluster[0]
                let second = await cluster[1]
                try await save(cluster, on: first)
                let kinds = [
                    ("replica", ["--replicas", "1"]), ("web", ["--verifier"]), ("edge", ["--verifier", "--ephemeral"]),
                    ("m4", []),
                ]
                var tokens: [(name: String, token: String)] = []
                for (name, options) in kinds {
                    tokens.append((name, try await cluster.joinToken(for: name, madeOn: first, options: options)))
                }
                try await cluster.kill(first)
                let copy = Member(name: "copy", port: first.port, directory: cluster.directory)
                try await restore(cluster, as: copy, ["--test-copy"])
                _ = try await cluster.leader(accordingTo: second, of: [second, await cluster[2]])
                for (name, token) in tokens {
                    let member = try await cluster.newMember(name)
                    try await cluster.start(member, arguments: ["--join", token])
                    try await member.awaitLog("a test copy rejected the token")
                }
                #expect(try await copy.callLocally("GET", "/1.0/cluster/members").metadata.arrayValue?.count == 1)
            }
        }
    }
}
