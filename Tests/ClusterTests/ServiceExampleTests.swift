import JOSE
import Subprocess
import TestTraits
import Testing

extension ClusterTests {
    @Suite(
        "The examples in Protect your service", .ci,
        .enabled("python3, node or go is missing: see cluster/test") {
            try await Command.run("sh", ["-c", "command -v python3 && command -v node && command -v go"]).exitCode == 0
        })
    struct ServiceExampleTests {
        private func withServices(
            calling members: [String], of clusters: [TestCluster], _ body: ([ExampleService]) async throws -> Void
        ) async throws {
            var certificates = ""
            for cluster in clusters {
                certificates += try await cluster[0].operate("cluster", "certificate", "--authority").output
            }
            let directory = clusters[0].directory
            try Files.write(certificates, to: "\(directory)/ca.crt")
            var services: [ExampleService] = []
            do {
                for file in ExampleService.scripts {
                    services.append(
                        try await ExampleService(
                            file, members: members, authorities: "\(directory)/ca.crt", in: directory))
                }
                try await body(services)
            } catch {
                Issue.record(error)
            }
            for service in services { try await service.stop() }
        }

        private func token(from cluster: TestCluster, scope: String = "orders:read", audience: String = "api.example")
            async throws -> String
        {
            try await cluster[0].mint(
                "zoë 100%", scopes: [scope], by: cluster.adminToken, ["audience": .string(audience)])
        }

        private func expect(_ status: Int, for token: String?, from services: [ExampleService], _ situation: String)
            async throws
        {
            for service in services {
                let response = try await service.decision(on: token, situation)
                #expect(response.status == status, "\(service.file), \(situation): \(response.summary)")
                #expect(response.body == (status == 200 ? "Hello, zoë 100%\n" : ""), "\(service.file), \(situation)")
                #expect(
                    (response.fields["www-authenticate"] != nil) == (status != 200), "\(service.file), \(situation)")
            }
        }

        @Test("they pass the table of failure scenarios", arguments: ExampleService.scripts)
        func failureScenarios(file: String) async throws {
            try await ExampleService.runFailureScenarios(file)
        }

        @Test("their streams end at a revocation or a partition, and survive an election")
        func streams() async throws {
            try await ExampleStreams.check(ExampleService.scripts)
        }

        @Test("through a local verifier, they serve a valid token and return 401 or 403 for any other")
        func decisions() async throws {
            try await withCluster(["m1"]) { cluster in
                let verifier = try await cluster.joinVerifier("v1")
                try await withServices(calling: ["http://\(verifier.address)"], of: [cluster]) { services in
                    let valid = try await token(from: cluster)
                    try await expect(200, for: valid, from: services, "valid token")
                    try await expect(401, for: nil, from: services, "no token")
                    try await expect(401, for: "not-a-token", from: services, "malformed token")
                    try await expect(403, for: token(from: cluster, scope: "admin"), from: services, "another scope")
                    try await expect(
                        403, for: token(from: cluster, audience: "billing.example"), from: services, "another audience")
                    let revoked = try await cluster[0].operate("revoke", valid, "--wait", "everywhere")
                    #expect(revoked.exitCode == 0, "\(revoked.transcript)")
                    try await expect(401, for: valid, from: services, "revoked token")
                }
            }
        }

        @Test("they skip members that hang, are down or are stale, and return 503 when none is left")
        func failover() async throws {
            try await withCluster { cluster in
                // A separate cluster is last in the list, so that one member can still respond after the first cluster is stale.
                // It is suspended until then, or it would reject the first cluster's token during an election.
                try await withCluster(["spare"]) { spare in
                    let members = await cluster.members + spare.members
                    let valid = try await token(from: cluster)
                    let spareToken = try await token(from: spare)
                    try await withServices(calling: members.map { "https://\($0.address)" }, of: [cluster, spare]) {
                        services in
                        try await spare.suspend(members[3])
                        try await expect(200, for: valid, from: services, "all members are up")

                        try await cluster.suspend(members[0])
                        try await expect(200, for: valid, from: services, "the first member hangs")

                        try await cluster.kill(members[0])
                        try await cluster.kill(members[1])
                        try await spare.resume(members[3])
                        _ = try await eventually("the third member is stale") {
                            try await members[2].call("GET", "/auth/verify?audience=api.example", token: valid).status
                                == 503 ? true : nil
                        }
                        try await expect(200, for: spareToken, from: services, "two members are down and one is stale")

                        try await spare.kill(members[3])
                        for service in services {
                            #expect(try await service.get(valid).status == 503, "\(service.file)")
                        }
                    }
                }
            }
        }
    }
}
