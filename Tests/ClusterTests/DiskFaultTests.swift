import JOSE
import Subprocess
import Testing

extension ClusterTests {
    @Suite("Disk faults that a member survives")
    struct DiskFaultTests {
        @Test(
            "members elect a leader, verify and restart when only a privileged user may allocate free blocks",
            .enabled("only root can mount a small ext4") { await SmallDisk.canMount(.ext4WithReservedBlocks) },
            arguments: [1, 3])
        func filledByRoot(count: Int) async throws {
            try await withSmallDisks((1...count).map { "m\($0)" }, .ext4WithReservedBlocks) { cluster, disks in
                let members = await cluster.members
                let admin = await cluster.adminToken
                let good = try await members[0].mint("good", by: admin)
                let revoked = try await members[0].mint("revoked", by: admin)
                _ = try await members[0].revoke(revoked, by: admin)
                // Without this capability, root cannot use reserved blocks.
                let unprivileged = ["--bounding-set=-sys_resource", "--inh-caps=-sys_resource", Binary.path]
                for signal in [Signal.kill, .terminate, .kill] {
                    for member in members { _ = try await cluster.end(member, by: signal) }
                    for disk in disks { try await disk.fillReservedBlocks() }
                    for member in members {
                        try await cluster.launch(member, binary: "setpriv", leadingArguments: unprivileged)
                    }
                    for member in members {
                        _ = try await eventually("\(member.name) verifies on a full disk") {
                            (try? await member.call("GET", "/auth/verify", token: good))?.status == 200 ? true : nil
                        }
                        #expect(try await member.verdict(on: revoked)["reason"] == "token_revoked")
                        try await member.awaitLog("no space left")
                    }
                }
                for disk in disks { try await disk.makeRoom() }
                let index = try await eventually("writes resume") { try await members[0].revoke(good, by: admin) }
                #expect(try await members[0].verdict(on: good, from: index)["reason"] == "token_revoked")
            }
        }

        @Test(
            "a killed member starts with one unreadable block and has lost nothing",
            .needsStrace,
            arguments: [("log.db.journal", 1), ("log.db.journal", 200), ("log.db.mark", 1), ("log.db.mark", 2)])
        func unreadableBlock(file: String, block: Int) async throws {
            try await withCluster(["m1"]) { cluster in
                let member = await cluster[0]
                let admin = await cluster.adminToken
                let first = try await member.mint("first", by: admin)
                let second = try await member.mint("second", by: admin)
                let index = try #require(try await member.revoke(first, by: admin))
                try await cluster.kill(member)
                let tracing = [
                    "--daemonize", "--follow-forks", "--quiet=all", "--trace-path=\(member.data)/\(file)",
                    "--trace=read,pread64",
                    "--inject=read,pread64:error=EIO:when=\(block)", Binary.path,
                ]
                try await cluster.launch(member, binary: "strace", leadingArguments: tracing)
                try await cluster.awaitReady(member)
                try await member.awaitLog("(INJECTED)")
                #expect(try await member.verdict(on: first, from: index)["reason"] == "token_revoked")
                #expect(try await member.revoke(second, by: admin) != nil)
            }
        }
    }
}
