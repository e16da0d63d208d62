import JOSE
import Subprocess
import TestTraits
import Testing

extension ClusterTests {
    @Suite("The last use of credentials")
    struct LastUseClusterTests {
        @discardableResult
        private func run(_ member: Member, _ arguments: String...) async throws -> Command {
            let command: Command = try await member.operate(arguments)
            try #require(command.exitCode == 0, "\(command.transcript)")
            return command
        }

        private func setInterval(on member: Member) async throws {
            _ = try await eventually("the interval is set") {
                try await member.operate("config", "set", "use_report_seconds=1").exitCode == 0 ? true : nil
            }
        }

        private func waitForTracking(on member: Member) async throws {
            _ = try await eventually("\(member.name) has reported") {
                let members: [JSON] =
                    try await member.callLocally("GET", "/1.0/cluster/status").metadata["members"]?.arrayValue ?? []
                return !members.isEmpty && members.allSatisfy { $0["use_reported_at"]?.stringValue != nil } ? true : nil
            }
        }

        @discardableResult
        private func day(
            of name: String, in list: String, field: String = "last_used_on", on member: Member
        ) async throws -> String {
            try await eventually("\(member.name) shows the last use of \(name)") {
                let items: [JSON] =
                    try await member.callLocally("GET", "/1.0/\(list)?recursion=1").metadata.arrayValue ?? []
                return items.first { $0["name"]?.stringValue == name }?[field]?.stringValue
            }
        }

        @Test(
            "one use through nginx at a verifier reaches every member, and survives a restart of all",
            .long, .enabled("no nginx: see cluster/test") { GuardProgram.path("nginx") != nil })
        func nginx() async throws {
            try await withGuardedPages(.nginx, members: ["m1", "m2", "m3"], byVerifier: true) { pages in
                let members: [Member] = await pages.cluster.members
                try await setInterval(on: members[0])
                try await waitForTracking(on: members[1])
                let token: String = try await members[0].mint(
                    "ann", scopes: [GuardedPages.scope], by: await pages.cluster.adminToken,
                    ["name": "reports", "audience": .string(GuardedPages.audience)])
                #expect(try await pages.ask(token).status == 200)
                for member in members { try await day(of: "reports", in: "tokens", on: member) }
                for member in members { try await pages.cluster.kill(member) }
                for member in members { try await pages.cluster.launch(member) }
                for member in members { try await day(of: "reports", in: "tokens", on: member) }
            }
        }

        @Test("the commands show and filter the uses of a certificate with curl and of a token that its key signed")
        func commands() async throws {
            try await withCluster(["m1"]) { cluster in
                let member: Member = await cluster[0]
                try await setInterval(on: member)
                var clients: [OpenSSLClient] = []
                for name in ["by-curl", "by-token", "idle"] {
                    clients.append(try await OpenSSLClient(in: cluster.directory, name: name))
                    try await run(
                        member, "trust", "add-certificate", clients[clients.count - 1].certificateFile, "--admin")
                }
                #expect(try await member.call("GET", "/1.0/keys", options: clients[0].curlOptions).status == 200)
                #expect(try await member.call("GET", "/auth/verify", token: try await clients[1].token()).status == 200)
                let used: String = try await day(of: "by-curl", in: "certificates", on: member)
                try await day(of: "by-token", in: "certificates", on: member)
                #expect(
                    try await run(member, "access", "list", "by-curl", "--format", "csv").line.hasSuffix(",\(used)"))

                let unused: Command = try await run(member, "trust", "list", "--unused-for", "0d")
                #expect(
                    unused.output.contains("idle") && unused.output.contains("none recorded")
                        && unused.errorOutput.isEmpty,
                    "\(unused.transcript)")
                for list in ["token", "trust", "client"] {
                    #expect(try await run(member, list, "list", "--unused-for", "90d", "--format", "json").line == "[]")
                }
                #expect(try await run(member, "token", "list", "--subject", "nobody", "--format", "json").line == "[]")
                #expect(try await member.operate("token", "list", "--unused-for", "90").exitCode == 2)

                try await run(member, "client", "create", "app", "--audience", "api")
                try await run(member, "client", "edit", "app", "--name", "shop")
                try await run(member, "client", "rotate", "shop")
                #expect(try await member.operate("client", "create", "shop", "--audience", "api").exitCode == 1)
                try await run(member, "client", "remove", "shop")
                #expect(try await member.operate("client", "show", "shop").exitCode == 1)
            }
        }

        @Test(
            "a certificate that lxc uses shows its day", .long,
            .enabled("no lxc: see cluster/test") { await LXC.isThere })
        func lxc() async throws {
            try await withCluster(["m1"]) { cluster in
                let member: Member = await cluster[0]
                try await setInterval(on: member)
                let lxc = try LXC(home: "\(cluster.directory)/lxc")
                try await lxc.succeed(
                    "remote", "add", "S", try await run(member, "trust", "add", "laptop", "--admin").line)
                try await lxc.succeed("config", "trust", "list", "S:")
                try await day(of: "laptop", in: "certificates", on: member)
            }
        }

        @Test(
            "a client's previous secret that Authlib uses during an overlap shows its day",
            .long, .enabled("no Authlib: see cluster/test") { await OAuthLibrary.authlib.isThere })
        func authlib() async throws {
            try await withCluster(["m1"]) { cluster in
                let member: Member = await cluster[0]
                try await setInterval(on: member)
                let authority: String = "\(cluster.directory)/ca.crt"
                try Files.write(try await run(member, "cluster", "certificate", "--authority").output, to: authority)
                let created: Command = try await run(
                    member, "client", "create", "app", "--scope", "read", "--audience", "@cluster", "--format", "json")
                try await run(member, "client", "rotate", "app", "--overlap", "1h")
                let script: String = """
                    import json, sys
                    from authlib.integrations.requests_client import OAuth2Session
                    client = json.load(sys.stdin)
                    session = OAuth2Session(client["client_id"], client["client_secret"])
                    session.trust_env = False
                    assert session.fetch_token(sys.argv[1], grant_type="client_credentials", verify=sys.argv[2])["access_token"]
                    """
                let fetched: Command = try await Command.run(
                    PythonTool.python, ["-c", script, "https://\(member.address)/oauth2/token", authority],
                    input: created.output)
                try #require(fetched.exitCode == 0, "\(fetched.transcript)")
                try await day(of: "app", in: "clients", field: "previous_secret_last_used_on", on: member)
                let shown: Command = try await run(member, "client", "show", "app", "--format", "json")
                #expect(try JSON(parsing: shown.output)["last_used_on"] == .null)
            }
        }

        @Test("a use arrives although the leader is killed between the report and its entry")
        func leaderKilled() async throws {
            try await withCluster { cluster in
                let members: [Member] = await cluster.members
                let leader: Member = try await cluster.leader(accordingTo: members[0], of: members)
                let followers: [Member] = members.filter { $0 != leader }
                let user: Member = followers[0]
                let heir: Member = followers[1]
                try await waitForTracking(on: user)
                let token: String = try await user.mint("ann", by: await cluster.adminToken, ["name": "once"])
                #expect(try await user.call("GET", "/auth/verify", token: token).status == 200)
                let usedAt: String = try #require(
                    try await user.callLocally("GET", "/1.0/cluster/status").metadata["time"]?.stringValue)
                _ = try await eventually("a second passes") {
                    try await user.callLocally("GET", "/1.0/cluster/status").metadata["time"]?.stringValue ?? ""
                        > usedAt ? true : nil
                }
                // A new leader gets a report immediately, but appends nothing in its first ten minutes of running.
                #expect(try await leader.transfer(to: heir).exitCode == 0)
                _ = try await eventually("the new leader has the report") {
                    let status: JSON = try await heir.callLocally("GET", "/1.0/cluster/status").metadata
                    let entry: JSON? = status["members"]?.arrayValue?.first { $0["name"]?.stringValue == user.name }
                    return entry?["use_reported_at"]?.stringValue ?? "" > usedAt ? true : nil
                }
                #expect(try await heir.callLocally("GET", "/1.0/audit?kind=note_use").metadata["entries"] == [])
                try await cluster.kill(heir)
                try await setInterval(on: user)
                try await day(of: "once", in: "tokens", on: leader)
            }
        }

        @Test("a verifier and the only member hand over their uses when they stop")
        func stop() async throws {
            try await withCluster(["m1"]) { cluster in
                let member: Member = await cluster[0]
                let admin: String = await cluster.adminToken
                let verifier: Member = try await cluster.joinVerifier("web7")
                try await waitForTracking(on: member)
                let token: String = try await member.mint("ann", by: admin, ["name": "at-verifier"])
                let index: Int64 =
                    try await member.callLocally("GET", "/1.0/cluster/status").metadata["applied_index"]?.integerValue
                    ?? 0
                let answer: Answer = try await Member.curl([
                    "--header", "Authorization: Bearer \(token)", "--header", "Credence-Min-Index: \(index)",
                    "http://\(verifier.address)/auth/verify",
                ])
                #expect(answer.status == 200)
                for stopping in [verifier, member] { _ = try await cluster.end(stopping, by: .terminate) }
                try await cluster.start(member)
                try await day(of: "at-verifier", in: "tokens", on: member)
                let listed: Command = try await run(member, "token", "list", "--unused-for", "1d")
                #expect(
                    listed.errorOutput.contains("have not reported") && listed.errorOutput.contains("web7"),
                    "\(listed.transcript)")
            }
        }
    }
}
