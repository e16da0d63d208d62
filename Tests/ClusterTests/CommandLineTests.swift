import JOSE
import Subprocess
import Testing

extension ClusterTests {
    @Suite("The command line")
    struct CommandLineTests {
        @Test("create, verify, explain and revoke a token, by exit code and by what is on stdout")
        func tokenVerbs() async throws {
            try await withCluster(["m1"]) { cluster in
                let member = await cluster[0]
                let created = try await member.operate("token", "create", "--subject", "alice", "--scope", "read", "--audience", "@cluster", "--format", "table")
                #expect(created.exitCode == 0, "\(created.transcript)")
                let token = created.line
                #expect(token.split(separator: ".").count == 3 && !token.contains(" "), "the bare token and nothing else")

                #expect(try await member.operate("token", "verify", token).exitCode == 0)
                let explained = try await member.operate("token", "explain", token, "--format", "json")
                #expect(explained.exitCode == 0, "\(explained.transcript)")
                #expect(try JSON(parsing: explained.output)["valid"] == true)

                let revoked = try await member.operate("revoke", token)
                #expect(revoked.exitCode == 0, "\(revoked.transcript)")
                let refused = try await member.operate("token", "verify", token)
                #expect(refused.exitCode == 4, "\(refused.transcript)")
                #expect((refused.output + refused.errorOutput).contains("token_revoked"), "\(refused.transcript)")
                #expect(try await member.operate("token", "explain", token).exitCode == 4)
                #expect(try await member.operate("token", "verify", "nonsense").exitCode == 4)
            }
        }

        @Test("whoami, the lists of members and certificates, and --save-token say what a new user needs")
        func orientation() async throws {
            try await withCluster(["m1"]) { cluster in
                let member = await cluster[0]
                let script = """
                    set -ex; cd "$1"; export CREDENCE_CONFIG_DIR="$1/config"
                    "$0" member list --data "$2" | grep -F 'voter (leader)'
                    expiry=$("$0" cert issue --name kiosk --ttl 3d --out kiosk --admin --data "$2" --format json | jq -er .expires_at)
                    "$0" cert list --data "$2" | grep "kiosk.*$expiry"
                    "$0" cluster certificate --authority --data "$2" >ca.crt
                    token=$("$0" token add --subject alice --scope read --audience @cluster --data "$2")
                    "$0" --token "$token" whoami --address "$3" --ca ca.crt | grep 'name.*alice'
                    "$0" whoami --address "$3" --ca ca.crt && exit 9
                    "$0" remote add prod "$3" --ca ca.crt --token "$token"
                    "$0" whoami --data nowhere 2>&1 | grep 'saved remotes: prod'
                    for file in first second; do
                        "$0" serve --data other --listen 127.0.0.1:1 --encrypt-keystore false --disk-reserve 0 --exit-after-init --save-token $file 2>$file.log
                    done
                    test "$(grep -l 'wrote nothing.*credence token create' first.log second.log)" = second.log
                    """
                let done = try await Command.run("bash", ["-c", script, Binary.path, cluster.directory, member.data, member.address])
                #expect(done.exitCode == 0, "\(done.transcript)")
            }
        }

        @Test("a client is made, listed, given a new secret and ended; what it prints can be taken in by a shell")
        func clientVerbs() async throws {
            try await withCluster(["m1"]) { cluster in
                let member = await cluster[0]
                let made = try await member.operate("client", "create", "my app", "--scope", "read,reports", "--audience", "@cluster")
                #expect(made.exitCode == 0, "\(made.transcript)")
                func status(_ credentials: Command) async throws -> Int {
                    let script = "eval \"$(cat)\"; curl --silent --insecure --output /dev/null --write-out '%{http_code}' --user \"$client_id:$client_secret\" -d grant_type=client_credentials https://\(member.address)/oauth2/token"
                    return Int(try await Command.run("sh", ["-c", script], input: credentials.output).line) ?? 0
                }
                #expect(try await status(made) == 200)
                let id = try #require(made.output.split(separator: "\n").first?.split(separator: "=").last.map(String.init))
                #expect(try await member.operate("client", "list").output.contains("my app"))
                #expect(try await member.operate("client", "show", id).output.contains("reports"))
                let rotated = try await member.operate("client", "rotate", id)
                #expect(try await status(made) == 401)
                #expect(try await status(rotated) == 200)
                #expect(try await member.operate("client", "edit", id, "--scope", "read", "--name", "app").exitCode == 0)
                #expect(try await member.operate("client", "remove", id).exitCode == 0)
                #expect(try await status(rotated) == 401)
                #expect(try await member.operate("client", "show", id).exitCode != 0)
            }
        }

        @Test("--format json prints what the API returns, alone on stdout")
        func jsonFormat() async throws {
            try await withCluster(["m1"]) { cluster in
                let member = await cluster[0]
                let created = try await member.operate("token", "create", "--subject", "a", "--scope", "read", "--audience", "@cluster", "--format", "json")
                let token = try JSON(parsing: created.output)
                for name in ["token", "id", "key_id", "expires_at"] { #expect(token[name] != nil, "\(created.transcript)") }
                for verb in [["key", "list"], ["cluster", "list"], ["cluster", "status"]] {
                    let listed = try await member.operate(verb[0], verb[1], "--format", "json")
                    #expect(listed.exitCode == 0, "\(listed.transcript)")
                    #expect(throws: Never.self) { try JSON(parsing: listed.output) }
                }
            }
        }

        @Test("key rotate makes a new active key and old tokens stay good")
        func keyRotation() async throws {
            try await withCluster(["m1"]) { cluster in
                let member = await cluster[0], admin = await cluster.adminToken
                let old = try await member.mint("alice", by: admin)
                let before = try await member.call("GET", "/.well-known/jwks.json").json["keys"]?.arrayValue?.count
                let rotated = try await member.operate("key", "rotate", "--activate-in", "0")
                #expect(rotated.exitCode == 0, "\(rotated.transcript)")
                _ = try await eventually("tokens are signed by the new key") {
                    let token = try await member.mint("bob", by: admin)
                    return token.prefix(while: { $0 != "." }) == old.prefix(while: { $0 != "." }) ? nil : true
                }
                let after = try await member.call("GET", "/.well-known/jwks.json").json["keys"]?.arrayValue?.count
                #expect(after == before.map { $0 + 1 })
                #expect(try await member.verdict(on: old)["valid"] == true)
            }
        }

        @Test("a wrong use is 2, a refusal 1, nobody there 3, each with one line that says what to do")
        func exitCodes() async throws {
            try await withCluster(["m1"]) { cluster in
                let member = await cluster[0]
                let wrong: [(arguments: [String], code: Int32)] = [
                    (["nonsense"], 2), (["token", "create"], 2), (["serve", "--listen", "no address", "--data", "\(cluster.directory)/x"], 2),
                    (["cluster", "list", "--format", "colour"], 2),
                ]
                for (arguments, code) in wrong {
                    let result = try await Command.run(Binary.path, arguments, environment: ["CREDENCE_ADDRESS": "unix:\(member.socket)"])
                    #expect(result.exitCode == code, "\(arguments): \(result.transcript)")
                    #expect(!result.errorOutput.isEmpty && result.output.isEmpty, "\(arguments): \(result.transcript)")
                }
                let refused = try await member.operate("cluster", "add", "m1")
                #expect(refused.exitCode == 1, "\(refused.transcript)")
                #expect(refused.errorOutput.split(separator: "\n").count == 1, "\(refused.transcript)")

                _ = try await cluster.end(member, by: .terminate)
                let nobody = try await member.operate("cluster", "list")
                #expect(nobody.exitCode == 3, "\(nobody.transcript)")
                #expect(nobody.errorOutput.split(separator: "\n").count == 1, "\(nobody.transcript)")
            }
        }

        @Test("SIGTERM and SIGINT end a member with 0, and what it had stays", arguments: [true, false])
        func orderlyEnd(byTerminate: Bool) async throws {
            try await withCluster(["m1"]) { cluster in
                let member = await cluster[0], admin = await cluster.adminToken
                let token = try await member.mint("alice", by: admin)
                let index = try #require(try await member.revoke(token, by: admin))
                let status = try await cluster.end(member, by: byTerminate ? .terminate : .interrupt)
                #expect(status == .exited(0), "\(status)\n\(Files.tail(member.log))")
                try await cluster.start(member)
                #expect(try await member.verdict(on: token, from: index)["reason"] == "token_revoked")
            }
        }

        @Test("--exit-after-init founds and ends with 0; the next start serves with the token that was saved")
        func exitAfterInit() async throws {
            let cluster = try TestCluster(keystore: .openKeyFile)
            let member = try await cluster.newMember("m1")
            do {
                let arguments = member.serveArguments(cluster.keystoreArguments + ["--save-token", cluster.adminTokenFile, "--exit-after-init"])
                let founded = try await Command.run(Binary.path, arguments)
                #expect(founded.exitCode == 0, "\(founded.transcript)")
                let token = Files.text(cluster.adminTokenFile).trimmingSuffix(while: \.isNewline)
                #expect(!founded.output.contains(token), "a token that was saved is not printed too")
                try await cluster.start(member)
                #expect(try await member.call("GET", "/1.0/keys", token: String(token)).status == 200)
            } catch {
                await cluster.endAll()
                throw error
            }
            await cluster.endAll()
        }

        @Test("without a terminal and without --save-token, the admin token goes to a private file and to no output")
        func adminTokenWithoutTerminal() async throws {
            let cluster = try TestCluster(keystore: .openKeyFile)
            let member = try await cluster.newMember("m1")
            do {
                let options: [String] = cluster.keystoreArguments + TestCluster.reserveArguments + TestCluster.logArguments
                let founded = try await Command.run(Binary.path, member.serveArguments(options + ["--exit-after-init"]))
                let file = "\(member.data)/admin.token"
                #expect(founded.exitCode == 0 && founded.errorOutput.contains(file), "\(founded.transcript)")
                #expect(try await Files.permissions(file) == "600")

                let token = String(Files.text(file).trimmingSuffix(while: \.isNewline))
                let signature = try #require(token.split(separator: ".").last)
                let isPrinted: Bool = founded.transcript.contains(signature)
                #expect(!isPrinted, "the output holds the admin token")

                try await cluster.start(member)
                #expect(try await member.call("GET", "/1.0/audit", token: token).status == 200)
            } catch {
                await cluster.endAll()
                throw error
            }
            await cluster.endAll()
        }
    }
}
