import JOSE
import TestTraits
import Testing

extension ClusterTests {
    @Suite("Replicas")
    struct ReplicaTests {
        /// Pins these members to the replica role. Otherwise the leader chooses which of the five members vote.
        private func keepFromVoting(_ replicas: some Sequence<Member>, saidTo member: Member) async throws {
            for replica in replicas {
                let set = try await member.operate("cluster", "role", replica.name, "replica")
                #expect(set.exitCode == 0, "\(set.transcript)")
            }
        }

        private func entries(accordingTo member: Member) async throws -> [String: JSON] {
            let list = try await member.callLocally("GET", "/1.0/cluster/status").metadata["members"]?.arrayValue ?? []
            return Dictionary(list.map { ($0["name"]?.stringValue ?? "", $0) }, uniquingKeysWith: { first, _ in first })
        }

        @Test("a replica connects only to voters but knows all members, and wait=everywhere reports a paused replica")
        func sight() async throws {
            try await withCluster(["m1", "m2", "m3", "m4", "m5"]) { cluster in
                let members = await cluster.members
                let admin = await cluster.adminToken
                try await keepFromVoting(members[3...], saidTo: members[0])
                _ = try await eventually("m5 hears three, and knows that all are there") {
                    let entries = try await entries(accordingTo: members[4])
                    let heard = entries["m5"]?["hears"] == ["m1", "m2", "m3"]
                    return heard && entries.count == 5
                        && entries.values.allSatisfy { $0["state"] == "online" && $0["version"] != .null } ? true : nil
                }
                let token = try await members[0].mint("alice", by: admin)
                #expect(try await members[3].verdict(on: token)["valid"] == true)
                try await cluster.suspend(members[3])
                let revoked = try await members[4].call(
                    "POST", "/1.0/revocations", ["token": .string(token), "wait": "everywhere"], token: admin)
                let reasons = (revoked.metadata["members"]?.arrayValue ?? []).map { [$0["name"], $0["reason"]] }
                #expect(
                    reasons == [
                        ["m1", "applied"], ["m2", "applied"], ["m3", "applied"], ["m4", "stale"], ["m5", "applied"],
                    ], "\(revoked.summary)")
                _ = try await eventually("nothing that m4 has sent can come late") {
                    Files.text(members[0].log).contains("unresponsive connection to a member member=m4") ? true : nil
                }
                try await cluster.resume(members[3])
                let after = try await members[3].verdict(on: token)
                #expect(after["valid"] == false, "\(after)")
                let second = try await members[0].mint("bob", by: admin)
                let removed = try await members[4].operate("cluster", "remove", "m4", "--yes")
                #expect(removed.exitCode == 0, "\(removed.transcript)")
                let last = try await members[4].call(
                    "POST", "/1.0/revocations", ["token": .string(second), "wait": "everywhere"], token: admin)
                #expect(
                    last.metadata["effective_everywhere"] == true,
                    "of a removed member, too, a replica knows by which bound it went: \(last.summary)")
            }
        }

        @Test("replicas keep accepting a valid token while a killed leader is replaced")
        func leaderKilled() async throws {
            try await withCluster(["m1", "m2", "m3", "m4", "m5"]) { cluster in
                let members = await cluster.members
                let admin = await cluster.adminToken
                try await keepFromVoting(members[3...], saidTo: members[0])
                let token = try await members[4].mint("steady", by: admin)
                try await cluster.awaitVoters(3, accordingTo: members[0])
                let leader = try await cluster.leader(accordingTo: members[4], of: members)
                let watch = try await VerificationWatch(of: token, on: Array(members[3...]))
                try await cluster.kill(leader)
                let other = try await members[4].mint("other", by: admin)
                _ = try await eventually("changes go on through a replica") {
                    try await members[4].revoke(other, by: admin)
                }
                #expect(try await watch.stop() == [])
            }
        }

        @Test("two replicas join with one token, and the one that goes offline is removed automatically")
        func comeAndGo() async throws {
            try await withCluster(["m1"]) { cluster in
                let first = await cluster[0]
                let token = try await cluster.joinToken(for: "edge", madeOn: first, options: ["--replicas", "2"])
                let stays = try await cluster.join("a", with: token)
                try await cluster.kill(cluster.join("b", with: token))
                #expect(try await entries(accordingTo: first).keys.count { $0.hasPrefix("edge-") } == 2)
                #expect(try await first.operate("config", "set", "forget_after_seconds=10").exitCode == 0)
                _ = try await eventually("one is forgotten") {
                    try await entries(accordingTo: stays).count == 2 ? true : nil
                }
                #expect(try await stays.revoke(cluster.adminToken, by: cluster.adminToken) != nil)
            }
        }

        @Test("a member joins a cluster whose long log starts with members that have all been removed", .long)
        func founderGone() async throws {
            try await withCluster(["m1"]) { cluster in
                let founder = await cluster[0]
                // Writes more entries than fit in the appends that can be in flight to a joining member.
                let filled = try await Command.run(
                    "curl",
                    [
                        "--silent", "--fail", "--parallel", "--unix-socket", founder.socket, "--json",
                        #"{"token_id":"again"}"#, "http://localhost/1.0/revocations#[1-3000]",
                    ])
                try #require(filled.exitCode == 0, "\(filled.errorOutput)")
                let heir = try await cluster.join("m2", with: cluster.joinToken(for: "m2", madeOn: founder))
                try await cluster.awaitVoters(2, accordingTo: heir)
                let removed = try await heir.operate("cluster", "remove", "m1", "--yes")
                try #require(removed.exitCode == 0, "\(removed.transcript)")
                let late = try await cluster.join("m3", with: cluster.joinToken(for: "m3", madeOn: heir))
                let status = try await late.callLocally("GET", "/1.0/cluster/status").metadata
                #expect(status["applied_index"]?.integerValue ?? 0 > 3_000)
            }
        }

        @Test("a replica that was offline while all voters were replaced finds them through another replica", .long)
        func votersReplaced() async throws {
            try await withCluster(["m1", "m2", "m3", "m4", "m5"]) { cluster in
                let members = await cluster.members
                let admin = await cluster.adminToken
                let away = members[3]
                let stays = members[4]
                try await keepFromVoting([away, stays], saidTo: members[0])
                let token = try await stays.mint("alice", by: admin)
                try await cluster.kill(away)
                for (number, former) in members.prefix(3).enumerated() {
                    _ = try await cluster.join("n\(number)", with: cluster.joinToken(for: "n\(number)", madeOn: stays))
                    let removed = try await stays.operate("cluster", "remove", former.name, "--yes")
                    #expect(removed.exitCode == 0, "\(removed.transcript)")
                    try await cluster.awaitVoters(3, accordingTo: stays)
                }
                #expect(try await stays.revoke(token, by: admin) != nil)
                try await cluster.start(away)
                #expect(try await away.verdict(on: token)["reason"] == "token_revoked")
            }
        }
    }
}
