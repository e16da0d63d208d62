import JOSE
import TestTraits
import Testing

extension ClusterTests {
    @Suite("Members that change address or were offline", .long)
    struct MovedMachinesTests {
        @Test("when one of two members restarts at an unknown address, they elect a leader and keep working")
        func oneOfTwo() async throws {
            try await withCluster(["m1", "m2"]) { cluster in
                let members = await cluster.members
                let admin = await cluster.adminToken
                // The member is killed, so that it cannot notify the other one.
                try await cluster.kill(members[0])
                let moved = try await elsewhere(members[0], cluster)
                try await cluster.start(moved, arguments: ["--advertise", moved.address])
                try await goesOn([moved, members[1]], admin)
                try await awaitAddress(of: moved, accordingTo: members[1])
            }
        }

        @Test("two of three members move to new addresses, then all three do with one address as the only hint")
        func twoThenAllOfThree() async throws {
            try await withCluster { cluster in
                let members = await cluster.members
                let admin = await cluster.adminToken
                for member in members[1...] { try await cluster.kill(member) }
                let second = try await elsewhere(members[1], cluster)
                let third = try await elsewhere(members[2], cluster)
                for moved in [second, third] {
                    try await cluster.launch(moved, arguments: ["--advertise", moved.address])
                }
                for moved in [second, third] { try await cluster.awaitReady(moved) }
                try await goesOn([members[0], second, third], admin)
                for moved in [second, third] { try await awaitAddress(of: moved, accordingTo: members[0]) }

                let all = try await killAndMove(members, cluster)
                // The first member gets no hint, and the other two do not know each other's address.
                for moved in all {
                    let hint = moved == all[0] ? [] : ["--peer", all[0].address]
                    try await cluster.launch(moved, arguments: ["--advertise", moved.address] + hint)
                }
                for moved in all { try await cluster.awaitReady(moved) }
                try await goesOn(all, admin)
                for moved in all { try await awaitAddress(of: moved, accordingTo: all[0]) }
            }
        }

        @Test("when all members move and the only hint is a replica, another replica recognizes it by its key")
        func replicaAsHint() async throws {
            try await withCluster { cluster in
                let members = await cluster.members
                let admin = await cluster.adminToken
                for replica in members[1...] {
                    #expect(try await members[0].operate("cluster", "role", replica.name, "replica").exitCode == 0)
                }
                for member in members { try await cluster.awaitVoters(1, accordingTo: member) }
                _ = try await eventually("replicas keep to the voters") {
                    try await heard(by: members[2]) == ["m1"] ? true : nil
                }
                let all = try await killAndMove(members, cluster)
                let voter = all[0]
                let named = all[1]
                let other = all[2]
                try await cluster.launch(named, arguments: ["--advertise", named.address])
                let arguments = ["--advertise", other.address, "--peer", named.address]
                try await cluster.launch(other, arguments: arguments)
                _ = try await eventually("m3 tries m2 at the hint") {
                    let hasFound = (try? await heard(by: other))?.contains("m2") == true
                    let lines = Files.text(other.log).split(separator: "\n")
                    if lines.contains(where: { $0.contains("where its key was seen") && $0.contains("member=m2") }) {
                        return true
                    }
                    // By chance, the link to m2 tried the hint first, so no link saw an unexpected key. Try again.
                    if hasFound {
                        try await cluster.kill(other)
                        try await cluster.launch(other, arguments: arguments)
                    }
                    return nil
                }
                try await cluster.launch(voter, arguments: ["--advertise", voter.address, "--peer", named.address])
                for moved in all { try await cluster.awaitReady(moved) }
                try await goesOn(all, admin)
            }
        }

        private func heard(by member: Member) async throws -> [JSON]? {
            let status = try await member.callLocally("GET", "/1.0/cluster/status").metadata
            return status["members"]?.arrayValue?.first { $0["name"] == .string(member.name) }?["hears"]?.arrayValue
        }

        @Test("a returning member accepts a leader that joined while it was offline, though no known voter remains")
        func newLeader() async throws {
            try await withCluster { cluster in
                let members = await cluster.members
                let admin = await cluster.adminToken
                #expect(try await members[0].operate("config", "set", "voters_max=1").exitCode == 0)
                try await cluster.awaitVoters(1, accordingTo: members[0])
                let voter = try await cluster.leader(accordingTo: members[0], of: members)
                let others = members.filter { $0 != voter }
                let stays = others[0]
                let away = others[1]
                _ = try await eventually("\(away.name) knows who votes") {
                    let status = try await away.callLocally("GET", "/1.0/cluster/status").metadata
                    return status["members"]?.arrayValue?.filter { $0["role"]?.stringValue == "voter" }.count == 1
                        ? true : nil
                }
                try await cluster.kill(away)
                let token = try await stays.mint("alice", by: admin)

                let new = try await cluster.join("m4", with: cluster.joinToken(for: "m4", madeOn: stays))
                let wish = try await stays.operate("cluster", "role", new.name, "voter")
                #expect(wish.exitCode == 0, "\(wish.transcript)")
                let removed = try await stays.operate("cluster", "remove", voter.name, "--yes")
                #expect(removed.exitCode == 0, "\(removed.transcript)")
                #expect(try await cluster.leader(accordingTo: stays, of: await cluster.members) == new)
                #expect(try await stays.revoke(token, by: admin) != nil)

                try await cluster.start(away)
                #expect(try await cluster.leader(accordingTo: away, of: await cluster.members) == new)
                #expect(try await away.verdict(on: token)["valid"] == false, "what was revoked while it was away")
            }
        }

        /// The same member at a new address that no other member knows.
        private func elsewhere(_ member: Member, _ cluster: TestCluster) async throws -> Member {
            Member(name: member.name, port: try await cluster.newMember(member.name).port, directory: member.directory)
        }

        private func killAndMove(_ members: [Member], _ cluster: TestCluster) async throws -> [Member] {
            for member in members { try await cluster.kill(member) }
            var moved: [Member] = []
            for member in members { moved.append(try await elsewhere(member, cluster)) }
            return moved
        }

        /// Checks that each member acknowledges a change, and that the change takes effect on all members.
        private func goesOn(_ members: [Member], _ admin: String) async throws {
            for member in members {
                let token = try await eventually("\(member.name) mints") { try? await member.mint("alice", by: admin) }
                let index = try await eventually("\(member.name) revokes") { try await member.revoke(token, by: admin) }
                for other in members {
                    #expect(try await other.verdict(on: token, from: index)["valid"] == false, "\(other.name)")
                }
            }
        }

        private func awaitAddress(of moved: Member, accordingTo member: Member) async throws {
            _ = try await eventually("\(member.name) knows where \(moved.name) is") {
                let entry = try await member.callLocally("GET", "/1.0/cluster/members/\(moved.name)").metadata
                return entry.encodedString.contains(moved.address) ? true : nil
            }
        }
    }
}
