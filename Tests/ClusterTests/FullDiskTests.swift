import JOSE
import TestTraits
import Testing

extension ClusterTests {
    @Suite("A full disk")
    struct FullDiskTests {
        @Test(
            "a member on a full disk says so, acknowledges nothing, keeps verifying, and recovers when there is space",
            .enabled("only root can mount the small file system that this needs") { await SmallDisk.canMount })
        func fullDisk() async throws {
            let cluster = try TestCluster(keystore: .openKeyFile)
            let disk = try await SmallDisk(at: "\(cluster.directory)/m1")
            do {
                try await cluster.found("m1")
                let member = await cluster[0], admin = await cluster.adminToken
                let token = try await member.mint("kept", by: admin)
                let tokens = try await member.mint(count: 30)

                try await disk.fill()
                var acknowledged: [(token: String, index: Int64)] = []
                var refusal: Answer?
                for token in tokens where refusal == nil {
                    let body: JSON = ["token": .string(token), "wait": "committed"]
                    let options = ["--header", "Credence-Timeout: 500ms"]
                    let answer = try await member.call("POST", "/1.0/revocations", body, token: admin, options: options)
                    if let index = answer.metadata["index"]?.integerValue {
                        acknowledged.append((token, index))
                    } else {
                        refusal = answer
                    }
                }
                // Within its freshness it goes on verifying; a moment ago it still led.
                #expect(try await member.call("GET", "/auth/verify", token: token).status == 200)
                #expect(try await member.call("GET", "/healthz").status == 200)
                let refused = try #require(refusal, "a full disk must refuse a write in the end")
                #expect(refused.status == 503 && refused.error.contains("no space left"), "\(refused.summary)")
                try await member.awaitLog("no space left")
                let (readiness, write) = try await eventually("the only voter is ready, and names its full disk") {
                    let readiness = try await member.callLocally("GET", "/readyz")
                    let write = try await member.callLocally("POST", "/1.0/revocations", ["token": .string(tokens[28])])
                    return readiness.body.contains("cannot write to its disk") && write.error.contains("no space left") ? (readiness, write) : nil
                }
                #expect(readiness.status == 200 && write.status == 503)

                // Kills on the full disk: with the reserve it starts, proves itself current and verifies. A second start finds the
                // reserve given away already, and must not take what is left of it for free space: however many changes are
                // asked for, the next start has what it needs.
                var refusals = 0
                for round in 0..<3 {
                    try await cluster.kill(member)
                    try await cluster.launch(member)
                    _ = try await eventually("it verifies again, on a full disk") {
                        let answer = try? await member.call("GET", "/auth/verify", token: token)
                        return answer?.status == 200 ? true : nil
                    }
                    for (token, index) in acknowledged {
                        #expect(try await member.verdict(on: token, from: index)["reason"] == "token_revoked")
                    }
                    for number in 0..<60 {
                        let wish: JSON = ["subject": .string(String(repeating: "s", count: 200)), "scopes": ["read"], "audience": "@cluster", "name": .string("\(round) \(number)")]
                        let answer = try await member.callLocally("POST", "/1.0/tokens", wish)
                        guard answer.status != 201 else { continue }
                        #expect(answer.status == 503 && answer.error.contains("no space left"), "\(answer.summary)")
                        refusals += 1
                    }
                }
                #expect(refusals > 60)

                try await disk.makeRoom()
                let index = try await eventually("writes resume") { try await member.revoke(tokens[29], by: admin) }
                #expect(try await member.verdict(on: tokens[29], from: index)["reason"] == "token_revoked")
                try await cluster.kill(member)
                try await cluster.start(member)
                for (token, index) in acknowledged {
                    #expect(try await member.verdict(on: token, from: index)["reason"] == "token_revoked")
                }
                #expect(try await member.verdict(on: token)["valid"] == true)
            } catch {
                await cluster.endAll()
                try await disk.unmount()
                throw error
            }
            await cluster.endAll()
            try await disk.unmount()
        }

        /// Every member vouches, for longer than anybody may without a new proof that its state is current.
        private func expectService(_ members: [Member], of token: String) async throws {
            let end = ContinuousClock.now + .seconds(8)
            while ContinuousClock.now < end {
                try await betweenQuestions(longerBy: .milliseconds(170))
                for member in members {
                    let answer = try await member.call("GET", "/auth/verify", token: token)
                    try #require(answer.status == 200, "\(member.name): \(answer.summary)\n\(Files.tail(member.log))")
                }
            }
        }

        @Test(
            "with all disks full, members elect, prove their states current and verify, refuse changes with the reason, and go on by themselves",
            .enabled("only root can mount the small file systems that this needs") { await SmallDisk.canMount }, arguments: [1, 3])
        func allDisksFull(count: Int) async throws {
            try await withSmallDisks((1...count).map { "m\($0)" }, .memory) { cluster, disks in
                let members = await cluster.members, admin = await cluster.adminToken
                let token = try await members[0].mint("kept", by: admin), victim = try await members[0].mint("victim", by: admin)
                for disk in disks { try await disk.fill() }
                // One change more than there is room for makes all of them notice.
                var number = 0
                _ = try await eventually("every member refuses changes, and says why", steadily: true) {
                    var refused = 0
                    for member in members {
                        number += 1
                        let wish: JSON = ["subject": .string(String(repeating: "s", count: 200)), "scopes": ["read"], "audience": "@cluster", "name": .string("\(number)")]
                        let answer = try await member.callLocally("POST", "/1.0/tokens", wish, options: ["--header", "Credence-Timeout: 300ms"])
                        if answer.status == 503, answer.error.contains("no space left") { refused += 1 }
                    }
                    return refused == members.count ? true : nil
                }
                for member in members {
                    _ = try await eventually("\(member.name) is ready") { try await member.call("GET", "/readyz").status == 200 ? true : nil }
                    #expect(try await member.call("GET", "/metrics", token: admin).body.contains("\ncredence_ready 0\n"), "released alert rules rely on it")
                    #expect(try await member.operate("doctor").exitCode == 1)
                }
                try await expectService(members, of: token)

                let leader = try await cluster.leader(accordingTo: members[0], of: members)
                try await cluster.kill(leader)
                let others = members.filter { $0 != leader }
                for member in others { _ = try await cluster.leader(accordingTo: member, of: others) }
                try await cluster.launch(leader)
                for member in members {
                    _ = try await eventually("\(member.name) verifies again") {
                        try? await member.call("GET", "/auth/verify", token: token).status == 200 ? true : nil
                    }
                }
                try await expectService(members, of: token)

                for disk in disks { try await disk.makeRoom() }
                let index = try await eventually("changes go on") { try await members[0].revoke(victim, by: admin) }
                for member in members { #expect(try await member.verdict(on: victim, from: index)["reason"] == "token_revoked") }
            }
        }

        @Test(
            "on a full ext4 a member survives, is killed twice, starts, verifies, and goes on when there is space",
            .enabled("only root can mount the small file system that this needs") { await SmallDisk.canMount(.ext4) })
        func ext4() async throws { try await survives(on: .ext4) }

        @Test(
            "so it does on btrfs, which takes half a gibibyte to fill", .long,
            .enabled("only root can mount the small file system that this needs") { await SmallDisk.canMount(.btrfs) })
        func btrfs() async throws { try await survives(on: .btrfs) }

        private func survives(on kind: SmallDisk.Kind) async throws {
            // Of btrfs the least change takes some MiB while it lasts.
            let reserve = kind == .btrfs ? ["--disk-reserve", "64"] : []
            try await withSmallDisks(["m1"], kind, arguments: reserve) { cluster, disks in
                let member = await cluster[0], admin = await cluster.adminToken
                let token = try await member.mint("kept", by: admin), victim = try await member.mint("victim", by: admin)
                for round in 0..<3 {
                    try await disks[0].fill()
                    var number = 0
                    _ = try await eventually("it refuses changes, and says why", steadily: true) {
                        number += 1
                        let wish: JSON = ["subject": .string(String(repeating: "s", count: 200)), "scopes": ["read"], "audience": "@cluster", "name": .string("\(round) \(number)")]
                        let answer = try await member.callLocally("POST", "/1.0/tokens", wish, options: ["--header", "Credence-Timeout: 300ms"])
                        return answer.status == 503 && answer.error.contains("no space left") ? true : nil
                    }
                    #expect(try await member.call("GET", "/auth/verify", token: token).status == 200)
                    guard round < 2 else { break }
                    try await cluster.kill(member)
                    try await cluster.launch(member, arguments: reserve)
                    _ = try await eventually("it verifies again, on a full disk") {
                        try? await member.call("GET", "/auth/verify", token: token).status == 200 ? true : nil
                    }
                }
                try await disks[0].makeRoom()
                let index = try await eventually("changes go on") { try await member.revoke(victim, by: admin) }
                #expect(try await member.verdict(on: victim, from: index)["reason"] == "token_revoked")
            }
        }

        @Test(
            "a leader whose disk is full hands over to a member that has space, and changes go on",
            .enabled("only root can mount the small file systems that this needs") { await SmallDisk.canMount(.ext4) })
        func leaderIsFull() async throws {
            try await withSmallDisks(["m1", "m2", "m3"], .ext4) { cluster, disks in
                let members = await cluster.members, admin = await cluster.adminToken
                let leader = try await cluster.leader(accordingTo: members[0], of: members)
                let place = try #require(members.firstIndex(of: leader))
                let other = members[(place + 1) % 3]
                try await disks[place].fill()
                var number = 0
                let _: Bool = try await eventually("a member with space leads, once there are more changes than fit", steadily: true) {
                    number += 1
                    _ = try await other.call("POST", "/1.0/tokens", ["subject": "s", "scopes": ["read"], "audience": "@cluster", "name": .string("\(number)")], token: admin)
                    guard try await cluster.leader(accordingTo: other, of: members) != leader else { return nil }
                    if Files.text(leader.log).contains("no space left") { return true }
                    // A slow disk costs the office too, before the disk is full.
                    _ = try await other.operate("cluster", "transfer", leader.name)
                    return nil
                }
                let token = try await other.mint("later", by: admin)
                let index = try #require(try await other.revoke(token, by: admin))
                #expect(try await leader.verdict(on: token, from: index)["reason"] == "token_revoked", "its reserve holds what is committed")
                let readiness = try await eventually("the member that falls behind is not ready", steadily: true) {
                    number += 1
                    _ = try await other.call("POST", "/1.0/tokens", ["subject": "s", "scopes": ["read"], "audience": "@cluster", "name": .string("\(number)")], token: admin)
                    let answer = try await leader.callLocally("GET", "/readyz")
                    return answer.status == 503 ? answer : nil
                }
                #expect(readiness.error.contains("no space left"))
                try await disks[place].makeRoom()
                try await cluster.awaitReady(leader)
            }
        }
    }
}
