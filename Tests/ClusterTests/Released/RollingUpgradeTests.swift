import FoundationEssentials
import JOSE
import Subprocess
import TestTraits
import Testing

extension ClusterTests {
    @Suite("Rolling upgrade from the previous release", .needsFakeTime, .needsReleasedBinary)
    struct RollingUpgradeTests {
        private let release = Release.previous
        /// Arguments for the member that holds the feature level during the first upgrade.
        private static let holding = ["--hold-feature-level", "true"]

        @Test(
            "no valid token is rejected and no data is lost during upgrade, rollback at a held level, and re-upgrade")
        func upgrade() async throws {
            try await withReleasedCluster(release) { cluster in
                try await underLoad(cluster) { try await upgrade(cluster, under: $0) }

                // The log contains entries of the new feature level, so the released binary must not start.
                let member = cluster.members[0]
                try await cluster.end(member)
                let refused = try await cluster.run(
                    member.serveArguments(cluster.keystoreArguments + ["--exit-after-init"]),
                    binary: cluster.releasedBinary())
                #expect(refused.exitCode == 1 && refused.errorOutput.contains("newer"), "\(refused.transcript)")
            }
        }

        @Test(
            "a mixed-version cluster runs for a minute, each version leading for half of it, then fully upgrades",
            .long)
        func aMinute() async throws {
            try await withReleasedCluster(release) { cluster in
                let members = cluster.members
                try await underLoad(cluster) { load in
                    for (replaced, leader) in [(members[0], members[0]), (members[1], members[2])] {
                        try await replace(replaced, by: Binary.path, in: cluster, under: load)
                        try await lead(leader, of: cluster)
                        let end = ContinuousClock.now + .seconds(30)
                        let before = await load.revoked.count
                        _ = try await eventually("half a minute of changes") {
                            await load.revoked.count > before && ContinuousClock.now > end ? true : nil
                        }
                    }
                    for member in [members[2]] + cluster.verifiers {
                        try await replace(member, by: Binary.path, in: cluster, under: load)
                    }
                    _ = try await eventually("the level is raised") {
                        try await members[0].featureLevel() > release.featureLevel ? true : nil
                    }
                    print("\(await load.questions) verifications, \(await load.revoked.count) revocations")
                }
            }
        }

        /// Starts the released binary on all members and runs `body` under load. Then checks that no valid request was
        /// rejected and no acknowledged change was lost.
        private func underLoad(_ cluster: ReleasedCluster, _ body: (UpgradeLoad) async throws -> Void) async throws {
            let members = cluster.members
            try await cluster.startAll(binary: cluster.releasedBinary())
            // A busy machine can make members stale, which is not what this test checks.
            let patient = try await members[0].callLocally(
                "PATCH", "/1.0/cluster/settings", ["max_staleness_milliseconds": 600_000])
            #expect(patient.status == 200, "\(patient.summary)")
            let good = ["good", "admin", "node", "custom", "alg.ES384", "alg.EdDSA", "alg.PS256", "alg.RS256"].map {
                cluster.token("tokens.\($0)")
            }
            let load = UpgradeLoad(members: members, good: good)
            let running = Task { try await load.run() }
            do {
                try await body(load)
            } catch {
                await load.end()
                throw error
            }
            await load.end()
            try await running.value
            #expect(await load.complaints == [])
            #expect(await load.questions > 0)
            try await expectAll(of: load, on: members)
            for verifier in cluster.verifiers {
                #expect(try await verifier.verdict(on: cluster.token("tokens.foreign"))["valid"] == true)
                #expect(try await verifier.verdict(on: cluster.token("tokens.revoked"))["reason"] == "token_revoked")
            }
        }

        private func upgrade(_ cluster: ReleasedCluster, under load: UpgradeLoad) async throws {
            let members = cluster.members
            let first = members[0]
            let last = members[2]
            let released = try await cluster.releasedBinary()
            let releasedLevel = cluster.release.featureLevel
            try await replace(first, by: Binary.path, Self.holding, in: cluster, under: load)
            try await lead(first, of: cluster)
            try await expectSameAnswers(from: first, as: last, of: cluster)
            try await expectChanges(by: [first, last], in: cluster)
            #expect(try await makeClient(on: first).status == 201)
            #expect(try await isBackupAudited(on: first))
            for member in [first, last] {
                let created = try await member.operate("role", "create", "on-\(member.name)", "--allow", "audit")
                #expect(created.exitCode == 0, "\(created.transcript)")
            }
            try await takeSnapshot(last, under: load)
            try await replace(members[1], by: Binary.path, in: cluster, under: load)
            try await lead(last, of: cluster)
            try await expectChanges(by: [first, last], in: cluster)
            try await takeSnapshot(first, under: load)
            try await replace(last, by: Binary.path, in: cluster, under: load)
            for verifier in cluster.verifiers { try await replace(verifier, by: Binary.path, in: cluster, under: load) }
            #expect(try await last.featureLevel() == releasedLevel, "one member holds it")

            // The member that holds the level is rolled back first, so that the level cannot rise meanwhile.
            let all = members + cluster.verifiers
            for member in all { try await replace(member, by: released, in: cluster, under: load) }

            for member in all { try await replace(member, by: Binary.path, in: cluster, under: load) }
            _ = try await eventually("the level is raised") {
                try await first.featureLevel() > releasedLevel ? true : nil
            }
            try await expectChanges(by: [first], in: cluster)
            #expect(try await makeClient(on: last).status == 201)
        }

        private func isBackupAudited(on member: Member) async throws -> Bool {
            let saved = try await member.operate("snapshot", "save", "\(member.directory)/new.backup", "--force")
            #expect(saved.exitCode == 0, "\(saved.transcript)")
            let log = try await member.callLocally("GET", "/1.0/audit?kind=record_backup")
            return try #require(log.metadata["entries"]?.arrayValue, "\(log.summary)").contains {
                $0["kind"] == "record_backup"
            }
        }

        private func makeClient(on member: Member) async throws -> Answer {
            try await member.callLocally(
                "POST", "/1.0/clients",
                ["name": .string("on-\(member.name)"), "scopes": ["read"], "audiences": ["@cluster"]])
        }

        private func replace(
            _ member: Member, by program: String, _ arguments: [String] = [], in cluster: ReleasedCluster,
            under load: UpgradeLoad
        ) async throws {
            await load.leaves(member)
            let status = try await cluster.end(member)
            #expect(status.isSuccess, "\(member.name) ended with \(status)")
            try await cluster.start(member, arguments: arguments, binary: program)
            await load.isBack(member)
            for member in cluster.members + cluster.verifiers {
                let status = try await member.callLocally("GET", "/1.0/cluster/status").metadata
                #expect(
                    await cluster.isRunning(member) && status["halted"] == .null && status["out_of_service"] == .null,
                    "\(status.encodedString)")
            }
        }

        /// Makes the member install a snapshot of the full state, written by the leader's binary.
        private func takeSnapshot(_ member: Member, under load: UpgradeLoad) async throws {
            await load.leaves(member)
            // Installing a snapshot replaces the file.
            func stateFileNumber() -> UInt64? {
                (try? FileManager.default.attributesOfItem(atPath: "\(member.data)/state.db"))?[.systemFileNumber]
                    as? UInt64
            }
            let before = try #require(stateFileNumber())
            let asked = try await member.callLocally("POST", "/1.0/cluster/heal", [:])
            #expect([200, 202].contains(asked.status), "\(asked.summary)")
            _ = try await eventually("\(member.name) is back, with a snapshot") {
                guard let now = stateFileNumber(), now != before else { return nil as Bool? }
                return try await member.isReady() ? true : nil
            }
            await load.isBack(member)
        }

        private func lead(_ member: Member, of cluster: ReleasedCluster) async throws {
            _ = try await eventually("\(member.name) leads") {
                let status = try await member.callLocally("GET", "/1.0/cluster/status").metadata
                if status["leader"]?.stringValue == member.name { return true }
                _ = try await cluster.operate(member, ["cluster", "transfer", member.name])
                return nil
            }
        }

        // MARK: - Comparing responses

        /// Sends the GET requests to both versions and compares the response structure. Keys, certificates, CAs and
        /// settings must also have the same values.
        private func expectSameAnswers(from new: Member, as old: Member, of cluster: ReleasedCluster) async throws {
            let paths = try #require(try cluster.release.document("openapi.json")["paths"]?.objectValue).members
            var asked = 0
            for path in paths where path.value["get"] != nil {
                // Event streams never end, and a backup is not JSON. `InterfaceComparison` checks the OpenAPI document.
                if ["/1.0/events", "/1.0/snapshot", "/openapi.json"].contains(path.name) { continue }
                guard let place = try await place(path.name, on: old) else { continue }
                let before = try await old.callLocally("GET", place)
                let now = try await new.callLocally("GET", place)
                #expect(now.status == before.status, "\(place): \(now.summary), was \(before.summary)")
                #expect(AnswerComparison.lostForm(before.json, in: now.json) == [], "\(place)")
                asked += 1
            }
            #expect(asked > 30, "\(asked)")
            for place in ["/1.0/keys", "/1.0/certificates", "/1.0/authorities"].map({ "\($0)?recursion=1" }) + [
                "/1.0/cluster/settings"
            ] {
                let before = try await old.callLocally("GET", place)
                let now = try await new.callLocally("GET", place)
                #expect(AnswerComparison.lost(before.metadata, in: now.metadata) == [], "\(place)")
            }
            for name in ["good", "custom", "node", "ofsubject", "revoked"] {
                let token = cluster.token("tokens.\(name)")
                let before = try await old.verdict(on: token)
                let now = try await new.verdict(on: token)
                #expect(
                    now["valid"] == before["valid"] && now["reason"] == before["reason"],
                    "\(name): \(now.encodedString)")
            }
        }

        /// Replaces the path's parameter with the first item of the corresponding list. Returns nil if there is no such
        /// item.
        private func place(_ path: String, on member: Member) async throws -> String? {
            guard let brace = path.firstIndex(of: "{") else { return path }
            guard path.hasSuffix("}") else { return nil }
            let list = try await member.callLocally("GET", String(path[..<brace].dropLast())).metadata.arrayValue ?? []
            guard let first = list.first else { return nil }
            if let link = first.stringValue { return link }
            let id = ["id", "fingerprint", "server_name", "client_id", "name"].lazy.compactMap {
                first[$0]?.stringValue
            }.first
            return id.map { "\(path[..<brace])\($0)" }
        }

        // MARK: - Making changes

        /// Requests each kind of change from each member. Some changes store more at a higher feature level, but all
        /// must succeed at the current one.
        private func expectChanges(by members: [Member], in cluster: ReleasedCluster) async throws {
            for member in members {
                let client = try await CompanyClient.make(in: cluster)
                func change(_ method: String, _ path: String, _ body: JSON? = nil) async throws -> Answer {
                    let answer = try await untilAnswered("\(method) \(path)") {
                        try await member.callLocally(method, path, body, options: $0)
                    }
                    #expect(
                        [200, 201].contains(answer.status), "\(method) \(path) on \(member.name): \(answer.summary)")
                    return answer
                }
                let entry = "/1.0/certificates/\(client.fingerprint)"
                _ = try await change(
                    "POST", "/1.0/certificates",
                    ["type": "client", "name": "x", "restricted": true, "certificate": .string(client.certificate)])
                _ = try await change("PATCH", entry, ["name": "y"])
                let renewed = try await CompanyClient.make(in: cluster, days: 20)
                let renewal: JSON = [
                    "certificate": .string(renewed.certificate),
                    "certificate_request": .string(try await renewed.proof(renewing: client, in: cluster)),
                ]
                let answer = try await client.call("PATCH", entry, renewal, to: member, in: cluster)
                #expect(answer.status == 200, "a client renews its own on \(member.name): \(answer.summary)")
                _ = try await change("DELETE", "/1.0/certificates/\(renewed.fingerprint)")
                let revocation = try await change(
                    "POST", "/1.0/revocations", ["certificate": .string(client.fingerprint)])
                _ = try await change("DELETE", "/1.0/revocations/\(revocation.metadata["id"]?.stringValue ?? "")")
                // Before feature level 9, a CA that is revoked and removed blocks every later CA with its subject.
                let subject = "/CN=CA \(client.fingerprint.prefix(12))"
                let authority = try await cluster.run(
                    [
                        "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-keyout",
                        "/dev/null", "-subj", subject,
                    ], binary: "openssl")
                let added = try await change(
                    "POST", "/1.0/authorities", ["name": "other", "certificate": .string(authority.output)])
                let place = try #require(added.fields["location"], "\(added.summary)")
                _ = try await change("POST", "/1.0/revocations", ["certificate": .string(String(place.suffix(64)))])
                _ = try await change("DELETE", place)
                _ = try await change("POST", "/1.0/revocations", ["subject": "somebody"])
                _ = try await change("PATCH", "/1.0/cluster/settings", ["nbf_leeway_seconds": 7])
            }
        }

        private func expectAll(of load: UpgradeLoad, on members: [Member]) async throws {
            let named = await Set(load.named)
            let revoked = await Set(load.revoked)
            #expect(!named.isEmpty && !revoked.isEmpty)
            for member in members {
                #expect(
                    try await named.subtracting(member.allValues(of: "id", at: "/1.0/tokens")) == [],
                    "tokens that \(member.name) has lost")
                #expect(
                    try await revoked.subtracting(member.allValues(of: "token_id", at: "/1.0/revocations")) == [],
                    "revocations that \(member.name) has lost")
            }
        }
    }
}

/// A client whose certificate was issued by the company CA, which the cluster trusts.
private struct CompanyClient {
    let certificate: String
    let fingerprint: String
    private let path: String

    static func make(in cluster: ReleasedCluster, days: Int = 30) async throws -> CompanyClient {
        let path = "\(cluster.directory)/client-\(UInt32.random(in: .min ... .max))"
        let script = """
            cd "$1" && openssl req -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout "$0.key" -subj /CN=x 2>/dev/null \
            | openssl x509 -req -CA ca.crt -CAkey ca.key -days \(days) -out "$0.crt" 2>/dev/null \
            && openssl x509 -in "$0.crt" -outform DER | sha256sum | cut -d' ' -f1
            """
        let made = try await cluster.run(["-c", script, path, cluster.directory], binary: "sh")
        guard made.exitCode == 0, made.line.count == 64 else { throw TestFailure(made.transcript) }
        return CompanyClient(certificate: Files.text("\(path).crt"), fingerprint: made.line, path: path)
    }

    func proof(renewing former: CompanyClient, in cluster: ReleasedCluster) async throws -> String {
        try await cluster.run(
            ["req", "-new", "-key", "\(path).key", "-subj", "/CN=\(former.fingerprint)"], binary: "openssl"
        ).output
    }

    func call(_ method: String, _ path: String, _ body: JSON, to member: Member, in cluster: ReleasedCluster)
        async throws -> Answer
    {
        let identity = ["--insecure", "--cert", "\(self.path).crt", "--key", "\(self.path).key"]
        let request = [
            "--request", method, "--header", "Content-Type: application/json", "--data-binary", "@-",
            "https://\(member.address)\(path)",
        ]
        return try await untilAnswered("\(method) \(path)") { key in
            let arguments = ["--silent", "--max-time", "30", "--write-out", Answer.writeOut] + identity + key + request
            return Answer(try await cluster.run(arguments, binary: "curl", input: body.encodedString))
        }
    }
}
