import JOSE
import Testing

extension ClusterTests {
    @Suite("Backups when the audit log cannot be written")
    struct BackupAuditTests {
        /// Saves a backup, checks all of it, and expects a warning that names the caller and the unprotected key.
        private func expectBackupWithWarning(from member: Member) async throws {
            let file = "\(member.directory)/backup"
            let saved = try await member.operate("snapshot", "save", file, "--key-in-clear")
            try #require(saved.exitCode == 0, "\(saved.transcript)")
            let inspected = try await Command.run(Binary.path, ["snapshot", "inspect", file, "--full"])
            #expect(inspected.exitCode == 0, "\(inspected.transcript)")
            _ = try await eventually("the download is logged") {
                Files.text(member.log).split(separator: "\n").first {
                    $0.contains("warning") && $0.contains("uid:") && $0.contains("key_protection=plaintext")
                }
            }
        }

        @Test("a member without a quorum serves a backup and logs a warning")
        func withoutQuorum() async throws {
            try await withCluster { cluster in
                let members = await cluster.members
                try await cluster.awaitVoters(3, accordingTo: members[0])
                for member in members.dropFirst() { try await cluster.kill(member) }
                try await expectBackupWithWarning(from: members[0])
            }
        }

        @Test(
            "a member on a full disk serves a backup and logs a warning",
            .enabled("only root can mount the small file system that this needs") { await SmallDisk.canMount })
        func fullDisk() async throws {
            let cluster = try TestCluster(keystore: .openKeyFile)
            let disk = try await SmallDisk(at: "\(cluster.directory)/m1")
            do {
                try await cluster.found("m1")
                let member = await cluster[0]
                try await disk.fill()
                _ = try await eventually("the member rejects changes") {
                    let answer = try await member.callLocally(
                        "POST", "/1.0/tokens",
                        ["subject": "s", "scopes": ["read"], "audience": "@cluster", "name": "n"],
                        options: ["--header", "Credence-Timeout: 500ms"])
                    return answer.status == 503 ? true : nil
                }
                // Takes whatever the member has released from its reserve.
                try await disk.fill()
                try await expectBackupWithWarning(from: member)
            } catch {
                Issue.record(error)
            }
            await cluster.endAll()
            try await disk.unmount()
        }
    }
}
