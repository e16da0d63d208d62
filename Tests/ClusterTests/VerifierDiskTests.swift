import JOSE
import Testing

extension ClusterTests {
    @Suite("A verifier's disk")
    struct VerifierDiskTests {
        @Test(
            "a verifier on a full disk stays ready and follows revocations, and fetches them again after a crash",
            .enabled("only root can mount the small file system that this needs") { await SmallDisk.canMount })
        func fullDisk() async throws {
            try await withCluster(["m1"]) { cluster in
                let disk = try await SmallDisk(at: "\(cluster.directory)/web")
                do {
                    try await revokeAndCrash(in: cluster, on: disk)
                } catch {
                    try await disk.unmount()
                    throw error
                }
                try await disk.unmount()
            }
        }

        private func revokeAndCrash(in cluster: TestCluster, on disk: SmallDisk) async throws {
            let voter = await cluster[0]
            let verifier = try await cluster.joinVerifier("web")
            let tokens = try await voter.mint(count: 2)
            func statuses() async throws -> [Int] {
                var statuses: [Int] = []
                for token in tokens {
                    let url = "http://\(verifier.address)/auth/verify"
                    statuses.append(try await Member.curl(["--header", "Authorization: Bearer \(token)", url]).status)
                }
                return statuses
            }

            try await disk.fill()
            // These changes use up the allocated space and the reserve.
            for number in 0..<200 {
                let body: JSON = ["subject": .string("user-\(number)"), "wait": "committed"]
                try #require(try await voter.callLocally("POST", "/1.0/revocations", body).status < 300)
            }
            let revoked = try await voter.callLocally(
                "POST", "/1.0/revocations", ["token": .string(tokens[0]), "wait": "everywhere"])
            #expect(revoked.metadata["members"]?.arrayValue?.last == ["name": "web", "reason": "applied"])
            try await verifier.awaitLog("no space left")
            #expect(try await verifier.isReady())
            #expect(try await statuses() == [401, 200])
            let checked = try await verifier.operate("audit", "verify")
            #expect(
                checked.exitCode == 0 && checked.transcript.contains("entries are left out"), "\(checked.transcript)")
            #expect(try await verifier.callLocally("GET", "/1.0/audit?before=100000&limit=5").status == 200)
            _ = try await eventually("the member list names the verifier's disk") {
                try await voter.operate("cluster", "list").output.contains("Verifies tokens from memory") ? true : nil
            }

            try await cluster.kill(verifier)
            try await disk.makeRoom()
            try await cluster.start(verifier, arguments: ["--listen-loopback", "\(verifier.port)"])
            #expect(try await statuses() == [401, 200])
        }
    }
}
