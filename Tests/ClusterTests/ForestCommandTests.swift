import Testing

extension ClusterTests {
    @Suite("The commands of Forest's manual")
    struct ForestCommandTests {
        @Test("shutdown stops a member for an administrator, but not a second of three")
        func shutdown() async throws {
            try await withCluster { cluster in
                let members = await cluster.members
                let shell = try await ClusterShell(cluster, directory: "\(cluster.directory)/shell")
                func shutDown(_ member: Member, as permission: String) async throws -> Command {
                    let token = try await shell.run("credence auth create-token --perm \(permission)")
                    return try await shell.attempt(
                        "credence --token \(token) shutdown --address \(member.address) --ca ca.crt")
                }
                #expect(try await shutDown(members[1], as: "sign").transcript.contains("missing permission"))
                let stopped = try await shutDown(members[1], as: "admin")
                #expect(stopped.exitCode == 0, "\(stopped.transcript)")
                let refused = try await members[2].operate("shutdown")
                #expect(refused.exitCode == 1 && refused.transcript.contains("not a quorum"), "\(refused.transcript)")
                _ = try await eventually("m2 has stopped") {
                    Files.text(members[1].log).contains(/(?s)stopping on request.*caller=imported:.*stopped/)
                        ? true : nil
                }
                try await shell.run("credence token create --subject a --scope a --name written")
            }
        }

        @Test("shutdown stops a verifier, and then the only member")
        func lastMembers() async throws {
            try await withCluster(["m1"]) { cluster in
                let member = await cluster[0]
                let verifier = try await cluster.joinVerifier("web")
                #expect(try await member.operate("shutdown").transcript.contains("not a quorum"))
                #expect(try await verifier.operate("auth", "create-token", "--perm", "read").exitCode == 1)
                #expect(try await verifier.operate("shutdown").exitCode == 0)
                #expect(try await member.operate("cluster", "remove", "web", "--yes").exitCode == 0)
                #expect(try await member.operate("shutdown").exitCode == 0)
                for stopped in [verifier, member] {
                    _ = try await eventually("\(stopped.name) has stopped") {
                        Files.text(stopped.log).contains(/(?s)stopping on request.*stopped/) ? true : nil
                    }
                }
            }
        }

        @Test("FULLNODE_API_INFO applies only if nothing else selects a member, and plain HTTP gets an explanation")
        func connection() async throws {
            try await withCluster(["m1"]) { cluster in
                let member = await cluster[0]
                let shell = try await ClusterShell(cluster, directory: "\(cluster.directory)/shell")
                let names = try await shell.run(
                    """
                    token="$(credence token create --subject forest --scope read --audience @cluster)"
                    export FULLNODE_API_INFO="$token:/ip4/127.0.0.1/tcp/\(member.port)/http"
                    credence whoami --format json | jq -r .method
                    unset CREDENCE_ADDRESS
                    CREDENCE_DATA=\(member.data) credence whoami --format json | jq -r .method
                    credence whoami --ca ca.crt --format json | jq -r .name
                    curl --silent --noproxy '*' --write-out '%{http_code}' --data '{}' http://\(member.address)/rpc/v0
                    """)
                #expect(names.wholeMatch(of: /unix\nunix\nforest\n.*needs HTTPS.*\n400/) != nil, "\(names)")
            }
        }
    }
}
