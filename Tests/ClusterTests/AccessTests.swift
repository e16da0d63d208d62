import FoundationEssentials
import JOSE
import Subprocess
import Testing

extension ClusterTests {
    @Suite("Revoking a user's access")
    struct AccessTests {
        @Test("a user's credentials are found by name and revoked on every member, with all their descendants")
        func leaver() async throws {
            try await withCluster { cluster in
                let members = await cluster.members
                let base = "\(cluster.directory)/alice"
                // A member that joined in the second in which an administrator was added counts as possibly theirs.
                let joined = ContinuousClock.now
                _ = try await eventually("the next second") { joined.duration(to: .now) > .seconds(2) ? true : nil }
                let issued = try await members[0].operate("trust", "issue", "--name", "alice", "--out", base, "--admin")
                #expect(issued.exitCode == 0, "\(issued.transcript)")
                #expect(try await Files.permissions(base + ".key") == "600")
                #expect(
                    try await members[0].operate("trust", "issue", "--name", "alice", "--out", base, "--admin").exitCode
                        == 1,
                    "no key is written over")
                let authority = "\(cluster.directory)/authority.crt"
                let leaf = "\(cluster.directory)/cluster.crt"
                try Files.write(
                    try await members[0].operate("cluster", "certificate", "--authority").output, to: authority)
                try Files.write(try await members[0].operate("cluster", "certificate").output, to: leaf)
                func asAlice(_ arguments: [String], _ ca: String) async throws -> Command {
                    try await Command.run(
                        Binary.path,
                        arguments + [
                            "--address", members[1].address, "--ca", ca, "--cert", base + ".crt", "--key",
                            base + ".key",
                        ],
                        environment: ["CREDENCE_TOKEN": nil, "CREDENCE_ADDRESS": nil])
                }
                // Both outputs of `cluster certificate` work as `--ca`.
                let made = try await asAlice(["token", "create", "--subject", "backup", "--scope", "admin"], authority)
                #expect(made.exitCode == 0, "\(made.transcript)")
                #expect(try await asAlice(["token", "list"], leaf).exitCode == 0)

                func issue(_ subject: String, _ scope: String, with token: String) async throws -> String {
                    let issued = try await Command.run(
                        Binary.path,
                        ["token", "create", "--subject", subject, "--scope", scope]
                            + ["--address", members[1].address, "--ca", authority],
                        environment: ["CREDENCE_TOKEN": token, "CREDENCE_ADDRESS": nil])
                    #expect(issued.exitCode == 0, "\(issued.transcript)")
                    return issued.line
                }
                let unnamed = try await issue("ghost", "app", with: try await issue("second", "admin", with: made.line))
                #expect(try await members[1].verdict(on: unnamed)["valid"] == true)

                let found = try await members[2].operate("access", "list", "alice")
                #expect(
                    found.output.contains("certificate") && found.output.contains("administrator"),
                    "\(found.transcript)")
                let audit = try await members[2].operate("audit", "list", "--actor", "alice", "--since", "yesterday")
                #expect(audit.output.contains("record_token"), "\(audit.transcript)")

                let half = try await members[0].operate("revoke", "--kind", "certificate", "--unseen", "alice")
                #expect(
                    half.exitCode == 0 && half.output.contains("of backup")
                        && half.output.contains("Still works"), "\(half.transcript)")
                #expect(try await members[1].verdict(on: made.line)["valid"] == true)
                let whole = try await members[0].operate(
                    "revoke", "alice", "--with-descendants", "--wait", "everywhere")
                #expect(whole.exitCode == 0, "\(whole.transcript)")
                for member in members {
                    #expect(try await member.verdict(on: made.line)["reason"] == "token_revoked")
                    #expect(try await member.verdict(on: unnamed)["reason"] == "token_revoked")
                    let explained = try await member.operate("trust", "explain", "alice")
                    #expect(
                        explained.exitCode == 4 && explained.errorOutput.contains("certificate_revoked"),
                        "\(explained.transcript)")
                    #expect(try await !member.operate("access", "list", "alice").output.contains("works"))
                }
                #expect(
                    try await members[1].operate("trust", "list").output.contains("yes"),
                    "the list marks what is revoked")

                let decomposed = try await members[0].operate(
                    "token", "create", "--subject", "Jose\u{301}", "--scope", "admin")
                let composed = try await members[0].operate("revoke", "--kind", "owner", "--unseen", "Jos\u{E9}")
                #expect(composed.exitCode == 0, "\(composed.transcript)")
                #expect(try await members[0].verdict(on: decomposed.line)["reason"] == "subject_revoked")
            }
        }

        @Test("the log and trust explain give the same rejection reason, and adding an unusable CA prints a warning")
        func reasons() async throws {
            try await withCluster(["m1"]) { cluster in
                let member = await cluster[0]
                let folder = cluster.directory
                func openssl(_ arguments: [String]) async throws {
                    let done = try await Command.run("openssl", arguments)
                    #expect(done.exitCode == 0, "\(done.transcript)")
                }
                let key = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-days", "30"]
                try await openssl(
                    ["req", "-x509"] + key + [
                        "-subj", "/CN=Old CA", "-keyout", "\(folder)/old.key", "-out", "\(folder)/old.crt",
                        "-addext", "extendedKeyUsage=serverAuth",
                    ])
                let added = try await member.operate("authority", "add", "\(folder)/old.crt", "--admin")
                #expect(added.exitCode == 0 && added.errorOutput.contains("purpose"), "\(added.transcript)")
                try await openssl(
                    ["req"] + key.dropLast(2) + [
                        "-subj", "/CN=eve", "-keyout", "\(folder)/eve.key", "-out", "\(folder)/eve.csr",
                    ])
                try await openssl([
                    "x509", "-req", "-in", "\(folder)/eve.csr", "-CA", "\(folder)/old.crt", "-CAkey",
                    "\(folder)/old.key", "-CAcreateserial", "-days", "9", "-out",
                    "\(folder)/eve.crt",
                ])
                let explained = try await member.operate("trust", "explain", "\(folder)/eve.crt")
                #expect(explained.exitCode == 4 && explained.output.contains("hint: "), "\(explained.transcript)")
                let reason = try #require(
                    explained.output.split(separator: "\n").first { $0.hasPrefix("authority") }?.split(
                        separator: "OpenSSL reports"
                    ).last.map(String.init))
                _ = try await Member.curl([
                    "--insecure", "--cert", "\(folder)/eve.crt", "--key", "\(folder)/eve.key",
                    "https://\(member.address)/1.0/tokens",
                ])
                _ = try await eventually("the log says why") { Files.text(member.log).contains(reason) ? true : nil }
            }
        }

        @Test("shell completion offers names, and prints nothing if no member is reachable")
        func names() async throws {
            try await withCluster(["m1"]) { cluster in
                let member = await cluster[0]
                #expect(
                    try await member.operate(
                        "token", "create", "--subject", "ci", "--scope", "read", "--audience", "@cluster", "--name",
                        "deploy"
                    ).exitCode == 0)
                #expect(try await member.operate("names", "members").output == "m1\n")
                #expect(try await member.operate("names", "tokens").output.split(separator: "\n").contains("deploy"))
                let script = try await member.operate("completion", "bash").output
                #expect(script.contains("credence names tokens"))
                let nobody = try await Command.run(Binary.path, ["names", "members", "--address", "unix:/nowhere"])
                #expect(nobody.output.isEmpty && nobody.exitCode != 0)
            }
        }

        @Test(
            "Ctrl-C at the passphrase prompt restores terminal echo",
            .enabled(if: FileManager.default.isExecutableFile(atPath: "/usr/bin/python3")))
        func prompt() async throws {
            let folder = "/tmp/credence-test-\(UInt32.random(in: .min ... .max))"
            defer { try? Files.remove(folder) }
            let port = try await FreePorts.take()
            let done = try await Command.run(
                "python3",
                ["-c", Self.typist, Binary.path, "serve", "--data", folder, "--listen", "127.0.0.1:\(port)"],
                environment: ["CREDENCE_KEYSTORE_PASSPHRASE": nil])
            #expect(done.output == "hidden\nshown\n", "\(done.transcript)")
        }

        /// Runs a command on a new pseudo-terminal, waits until it disables echo, and presses Ctrl-C.
        private static let typist = """
            import fcntl, os, pty, struct, sys, termios, time
            child, terminal = pty.fork()
            if child == 0: os.execv(sys.argv[1], sys.argv[1:])
            number = struct.unpack("i", fcntl.ioctl(terminal, 0x80045430, b"0000"))[0]
            other = os.open("/dev/pts/%d" % number, os.O_RDWR | os.O_NOCTTY)
            shows = lambda: bool(termios.tcgetattr(other)[3] & termios.ECHO)
            end = time.monotonic() + 60
            while shows() and time.monotonic() < end: time.sleep(0.01)
            print("shown" if shows() else "hidden", flush=True)
            os.write(terminal, b"\\x03")
            os.waitpid(child, 0)
            print("shown" if shows() else "hidden")
            """
    }
}
