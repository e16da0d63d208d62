import JOSE
import Subprocess
import Testing

extension ClusterTests {
    @Suite(
        "A disk without free inodes", .enabled("only root can mount a small ext4") { await SmallDisk.canMount(.ext4) })
    struct NoInodesTests {
        @Test("a member restarts repeatedly and verifies tokens, and accepts changes once files are removed")
        func starts() async throws {
            try await withSmallDisks(["m1"], .ext4) { cluster, disks in
                let member = await cluster[0]
                let admin = await cluster.adminToken
                let good = try await member.mint("good", by: admin)
                let revoked = try await member.mint("revoked", by: admin)
                _ = try await member.revoke(revoked, by: admin)
                _ = try await cluster.end(member, by: .terminate)
                try await disks[0].useUpInodes()

                for signal in [nil, Signal.terminate, .kill] {
                    if let signal { _ = try await cluster.end(member, by: signal) }
                    try await cluster.launch(member)
                    _ = try await eventually("it verifies without a free inode") {
                        (try? await member.call("GET", "/auth/verify", token: good))?.status == 200 ? true : nil
                    }
                    #expect(try await member.verdict(on: revoked)["reason"] == "token_revoked")
                }

                try await disks[0].makeRoom()
                let index = try await eventually("writes resume") { try await member.revoke(good, by: admin) }
                #expect(try await member.verdict(on: good, from: index)["reason"] == "token_revoked")
            }
        }
    }
}
