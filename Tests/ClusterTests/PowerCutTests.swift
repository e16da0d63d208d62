import JOSE
import Testing

extension ClusterTests {
    @Suite("A power cut")
    struct PowerCutTests {
        @Test(
            "every revocation that a single member acknowledged survives the loss of unflushed writes",
            .enabled("only root can mount the small file system that this needs") { await SmallDisk.canMount(.ext4) })
        func loneMember() async throws {
            try await withSmallDisks(["m1"], .ext4) { cluster, disks in
                let member = await cluster[0]
                let admin = await cluster.adminToken
                let kept = try await member.mint("kept", by: admin)
                var revoked: [String] = []
                for _ in 0..<3 {
                    for token in try await member.mint(count: 10) {
                        #expect(try await member.revoke(token, by: admin) != nil)
                        revoked.append(token)
                    }
                    try await cluster.kill(member)
                    try await disks[0].cutPower()
                    try await cluster.start(member)
                    for token in revoked { #expect(try await member.verdict(on: token)["reason"] == "token_revoked") }
                    #expect(try await member.verdict(on: kept)["valid"] == true)
                }
            }
        }
    }
}
