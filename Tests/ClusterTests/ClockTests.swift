import FoundationEssentials
import JOSE
import Subprocess
import Testing

extension ClusterTests {
    @Suite(
        "Wrong clocks",
        .enabled("no libfaketime: see cluster/test") { FileManager.default.fileExists(atPath: Files.fakeTime) })
    struct ClockTests {
        @Test("one-year jumps of the leader's clock do not affect verification, timestamps, revocations or joins")
        func leader() async throws {
            try await withCluster(["m1", "m2", "m3"]) { cluster in
                let members = await cluster.members
                let admin = await cluster.adminToken
                let clock = try MovableClock(of: members[2])
                _ = try await cluster.end(members[2], by: .terminate)
                try await cluster.launch(members[2], environment: clock.environment)
                try await cluster.awaitReady(members[2])
                let transferred = try await members[0].transfer(to: members[2])
                #expect(transferred.exitCode == 0, "\(transferred.transcript)")
                let old = try await members[0].mint("alice", by: admin)
                for (round, offset) in ["+365d", "-365d", "+0"].enumerated() {
                    try clock.set(offset)
                    for member in members {
                        let changed = try await member.operate(
                            "config", "set", "token_seconds_default=\(3_600 + round)")
                        #expect(changed.exitCode == 0, "\(offset): \(changed.transcript)")
                        #expect(try await member.verdict(on: old)["valid"] == true, "\(offset) on \(member.name)")
                        let subject = "bob\(round)-\(member.name)"
                        let before = try await member.mint(subject, by: admin)
                        let revoked = try await member.operate(
                            "revoke", "--kind", "owner", "--unseen", subject, "--wait", "everywhere")
                        #expect(revoked.exitCode == 0, "\(offset): \(revoked.transcript)")
                        let began = Int64(Date().timeIntervalSince1970)
                        let after = try await member.mint(subject, by: admin)
                        let now = Int64(Date().timeIntervalSince1970)
                        for judge in members {
                            #expect(
                                try await judge.verdict(on: before)["reason"] == "subject_revoked",
                                "\(offset) on \(judge.name)")
                            let verdict = try await judge.verdict(on: after)
                            let issuedAt = verdict["claims"]?["iat"]?.integerValue ?? 0
                            #expect(
                                verdict["valid"] == true && (began - 2...now + 2).contains(issuedAt),
                                "\(offset) on \(judge.name): \(verdict), now \(now)")
                        }
                    }
                    let token = try await members[2].operate("cluster", "add", "m\(round + 4)")
                    #expect(token.exitCode == 0, "\(offset): \(token.transcript)")
                    guard round == 0 else { continue }
                    try await cluster.join("m4", with: token.line)
                    let doctor = try await members[0].operate("doctor", "--brief", "--format", "csv")
                    #expect(
                        doctor.output.contains("clock of m3")
                            && doctor.output.contains("d ahead of the cluster's time"), "\(doctor.transcript)")
                }
            }
        }

        @Test("a log timestamped a year ahead blocks token issuance until set-time, which invalidates older tokens")
        func setTime() async throws {
            let cluster = try TestCluster(keystore: .openKeyFile)
            do {
                let member = try await cluster.newMember("m1")
                try await cluster.launch(
                    member, arguments: ["--save-token", cluster.adminTokenFile],
                    environment: [
                        "LD_PRELOAD": Files.fakeTime, "FAKETIME": "+365d", "FAKETIME_DONT_FAKE_MONOTONIC": "1",
                    ])
                try await cluster.awaitReady(member)
                let ahead = try await member.operate(
                    "token", "create", "--subject", "alice", "--scope", "read", "--audience", "@cluster")
                #expect(ahead.exitCode == 0, "\(ahead.transcript)")
                _ = try await cluster.end(member, by: .terminate)
                try await cluster.start(member)
                let refused = try await member.operate(
                    "token", "create", "--subject", "alice", "--scope", "read", "--audience", "@cluster")
                #expect(refused.exitCode != 0 && refused.errorOutput.contains("set-time"), "\(refused.transcript)")
                let doctor = try await member.operate("doctor", "--brief", "--format", "csv")
                #expect(
                    doctor.output.contains("log's time") && doctor.output.contains("credence cluster set-time"),
                    "\(doctor.transcript)")
                let set = try await member.operate("cluster", "set-time", "--yes")
                #expect(set.exitCode == 0, "\(set.transcript)")
                let minted = try await member.operate(
                    "token", "create", "--subject", "alice", "--scope", "read", "--audience", "@cluster")
                #expect(try await member.verdict(on: minted.line)["valid"] == true, "\(minted.transcript)")
                #expect(try await member.verdict(on: ahead.line)["valid"] == false)
                // The cluster's certificates, first issued a year in the future, are valid at the corrected time.
                let authority = try await member.operate("cluster", "certificate", "--authority")
                try Files.write(authority.output, to: "\(cluster.directory)/ca.crt")
                #expect(
                    try await Member.curl([
                        "--cacert", "\(cluster.directory)/ca.crt", "https://\(member.address)/healthz",
                    ]).status == 200)
            } catch {
                await cluster.endAll()
                throw error
            }
            await cluster.endAll()
        }
    }
}

/// A member's wall clock, which a test can change while the member runs.
private struct MovableClock {
    private let path: String

    init(of member: Member) throws {
        path = "\(member.directory)/\(member.name).clock"
        try set("+0")
    }

    var environment: [String: String?] {
        [
            "LD_PRELOAD": Files.fakeTime, "FAKETIME_TIMESTAMP_FILE": path, "FAKETIME_NO_CACHE": "1",
            "FAKETIME_DONT_FAKE_MONOTONIC": "1",
        ]
    }

    func set(_ offset: String) throws { try Files.write(offset + "\n", to: path) }
}
