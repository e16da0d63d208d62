import FoundationEssentials
import JOSE
import Subprocess
import Testing

extension ClusterTests {
    @Suite(
        "Commands on a machine whose clock is two days behind",
        .enabled("no libfaketime: see cluster/test") { FileManager.default.fileExists(atPath: Files.fakeTime) })
    struct OperatorClockTests {
        private func behind(_ member: Member, _ arguments: [String]) async throws -> Command {
            try await Command.run(
                Binary.path, arguments,
                environment: [
                    "CREDENCE_ADDRESS": "unix:\(member.socket)", "CREDENCE_TOKEN": nil, "LD_PRELOAD": Files.fakeTime,
                    "FAKETIME": "-2d", "FAKETIME_DONT_FAKE_MONOTONIC": "1",
                ])
        }

        @Test("times given to token and revoke commands are relative to the cluster's time")
        func online() async throws {
            try await withCluster(["m1"]) { cluster in
                let member = await cluster[0]
                let create = ["token", "create", "--scope", "read", "--audience", "@cluster", "--subject", "alice"]
                let early = try await behind(member, create + ["--not-before", "10m"])
                #expect(try await member.verdict(on: early.line)["reason"] == "not_yet_valid", "\(early.transcript)")
                let token = try await member.operate(create).line
                #expect(try await member.verdict(on: token)["valid"] == true)
                let revoked = try await behind(member, ["revoke", "everything", "--before", "now"])
                #expect(try await member.verdict(on: token)["valid"] == false, "\(revoked.transcript)")
                let file = "\(cluster.directory)/ids"
                try Files.write("1bEXmkPXJ1k-pEuHIoaFKQ\n", to: file)
                let listed = try await behind(member, ["revoke", "tokens", file, "--expires-at", "1d"])
                let record = try await member.callLocally("GET", "/1.0/revocations").metadata.arrayValue?.last
                #expect(
                    record?["expires_at"]?.stringValue ?? "" > record?["created_at"]?.stringValue ?? "",
                    "\(listed.transcript)")
            }
        }

        @Test("no argument is lost when a preloaded library sets an environment variable")
        func arguments() async throws {
            let run = try await Command.run(
                "env", ["LD_PRELOAD=\(Files.fakeTime)", Binary.path, "token", "create", "--subject", "", "--help"])
            #expect(run.exitCode == 0 && run.output.contains("USAGE: credence token create"), "\(run.transcript)")
        }

        @Test("restore and recover reject the wrong local clock as the value of now")
        func offline() async throws {
            try await withCluster(["m1", "m2"]) { cluster in
                let member = await cluster[0]
                let file = "\(cluster.directory)/backup"
                try #require(await member.operate("snapshot", "save", file, "--key-in-clear").exitCode == 0)
                _ = try await cluster.end(member, by: .terminate)
                for command in [
                    [
                        "snapshot", "restore", file, "--data", file + ".data", "--encrypt-keystore", "false", "--name",
                        "m9", "--advertise", member.address,
                    ],
                    ["member", "recover", "--data", member.data],
                ] {
                    let arguments = command + ["--yes", "--revoke-issued-before", "now"]
                    let refused = try await behind(member, arguments)
                    #expect(
                        refused.exitCode == 1 && refused.errorOutput.contains("correct the clock"),
                        "\(refused.transcript)")
                    #expect(try await member.operate(arguments).exitCode == 0)
                }
            }
        }
    }
}
