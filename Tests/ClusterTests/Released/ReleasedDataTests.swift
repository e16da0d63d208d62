import JOSE
import Subprocess
import Testing

extension ClusterTests {
    /// Serialized, because the clusters of all releases use the same ports.
    @Suite("The current binary with the data of each release", .serialized, .needsFakeTime)
    struct ReleasedDataTests {
        @Test("all data loads, and every credential has the same effect", arguments: Release.all)
        func data(of release: Release) async throws {
            try await withReleasedCluster(release) { cluster in
                try await cluster.startAll()
                let checks = ReleasedDataChecks(cluster: cluster)
                // The checks that only read come first.
                try await checks.explicitGrants()
                try await checks.verdicts(on: cluster.members)
                try await checks.lists()
                try await checks.audit()
                if release.featureLevel >= 6 {
                    try await checks.revocationList()
                    try await checks.exportedKeys()
                    try await checks.backupDirectory()
                }
                if release.featureLevel >= 3 {
                    try await checks.configuration()
                    try await checks.role()
                    try await checks.descendants()
                }
                if release.featureLevel >= 2 {
                    try await checks.lastRevocations()
                    try await checks.client()
                    try await checks.verifier()
                }
                if release.featureLevel >= 4 { try await checks.apiKeys() }
                if release.featureLevel >= 5 {
                    try await checks.pausedKeys()
                    try await checks.ephemeralJoinToken()
                    try await checks.auditExport()
                }
                if release.featureLevel >= 7 {
                    try await checks.renewedAuthority()
                    try await checks.removedAuthority()
                    try await checks.clientSignedToken()
                    try await checks.importedOverlap()
                }
                if release.featureLevel >= 8 {
                    try await checks.authorityChain()
                    try await checks.savedRemote()
                }
                try await checks.joinToken()
                try await checks.addToken()
                try await checks.certificates()
                try await checks.backup()
                if release.featureLevel >= 3 { try await checks.renewableCertificate() }
            }
        }

        @Test("the voters reach the floor without their verifier, which can return later", arguments: Release.all)
        func withoutVerifier(of release: Release) async throws {
            try await withReleasedCluster(release) { cluster in
                // A fixture without a verifier starts without one of its voters instead.
                let absent = cluster.verifiers.first ?? cluster.members[2]
                let present = cluster.members.filter { $0 != absent }
                for member in present { try await cluster.launch(member) }
                for member in present { try await cluster.awaitReady(member) }
                let checks = ReleasedDataChecks(cluster: cluster)
                try await checks.verdicts(on: present)
                #expect(try await present[0].featureLevel() == Release.previous.featureLevel)
                try await checks.joinToken()
                try await checks.backup()

                try await cluster.start(absent)
                #expect(try await absent.verdict(on: cluster.token("tokens.good"))["valid"] == true)
                #expect(try await absent.verdict(on: cluster.token("tokens.revoked"))["reason"] == "token_revoked")
            }
        }

        @Test("the previous CLI and the current CLI have the same output format and exit codes", .needsReleasedBinary)
        func commandLine() async throws {
            try await withReleasedCluster(.previous) { cluster in
                let released = try await cluster.releasedBinary()
                try await cluster.startAll()
                try await compareCommands(in: cluster, released: released)
            }
        }

        private func compareCommands(in cluster: ReleasedCluster, released: String) async throws {
            let commands = [
                ["cluster", "list"], ["cluster", "status"], ["authority", "list"], ["audit", "head"], ["doctor"],
                ["token", "verify", cluster.token("tokens.good")],
                ["token", "explain", cluster.token("tokens.revoked")],
                ["cluster", "show", "nobody"], ["cluster", "lisst"], ["cluster", "list", "--address", "unix:/nowhere"],
            ]
            var codes: Set<Int32?> = []
            for command in commands {
                let (before, now) = try await both(command + ["--format", "json"], cluster, released)
                #expect(now.exitCode == before.exitCode, "\(command): \(now.transcript), was \(before.transcript)")
                let old = (try? JSON(parsing: before.output)) ?? .null
                let new = (try? JSON(parsing: now.output)) ?? .null
                #expect(AnswerComparison.lostForm(old, in: new) == [], "\(command)")
                codes.insert(before.exitCode)
            }
            #expect(codes == [0, 1, 2, 3, 4], "each was seen")
            for command in [["key", "list"], ["trust", "list"], ["revoke", "list"], ["cluster", "status"]] {
                let (before, now) = try await both(command + ["--format", "csv"], cluster, released)
                let old = before.output.split(whereSeparator: \.isNewline).first ?? ""
                let new = now.output.split(whereSeparator: \.isNewline).first ?? ""
                #expect(old.contains(",") && new.hasPrefix(old), "columns keep their places: \(command)")
            }
        }

        private func both(_ command: [String], _ cluster: ReleasedCluster, _ binary: String) async throws -> (
            released: Command, todays: Command
        ) {
            let member = cluster.members[1]
            async let released = cluster.operate(member, command, binary: binary)
            async let todays = cluster.operate(member, command)
            return try await (released, todays)
        }
    }
}
