import JOSE
import Subprocess
import Testing

/// What must hold when the current binary serves the data of a release.
struct ReleasedDataChecks {
    let cluster: ReleasedCluster

    /// Each token has the same verdict, reason and claims as with the released binary.
    func verdicts(on members: [Member]) async throws {
        let lines = Files.text("\(cluster.directory)/expected.verdicts.tsv").split(separator: "\n").map {
            $0.split(separator: "\t")
        }
        try #require(lines.count > 10)
        for member in members {
            for line in lines {
                var expected = try #require(try JSON(parsing: String(line[1])).objectValue)
                expected["index"] = nil
                expected["age_ms"] = nil
                let verdict = try await member.verdict(on: cluster.token("tokens.\(line[0])"))
                #expect(AnswerComparison.lost(.object(expected), in: verdict) == [], "\(line[0]) on \(member.name)")
            }
        }
    }

    /// Each list contains everything that it contained, with the same values.
    func lists() async throws {
        var lists = [
            ("keys", "/1.0/keys?recursion=1"), ("trust", "/1.0/certificates?recursion=1"),
            ("authorities", "/1.0/authorities?recursion=1"), ("revocations", "/1.0/revocations?limit=5000"),
            ("tokens", "/1.0/tokens?limit=5000"), ("settings", "/1.0/cluster/settings"),
            ("members", "/1.0/cluster/members?recursion=1"),
        ]
        if cluster.release.featureLevel >= 2 {
            lists += [("issuers", "/1.0/issuers?recursion=1"), ("clients", "/1.0/clients?recursion=1")]
        }
        if cluster.release.featureLevel >= 3 { lists.append(("roles", "/1.0/roles")) }
        if cluster.release.featureLevel >= 5 { lists.append(("suspensions", "/1.0/subjects/suspended")) }
        for member in cluster.members {
            _ = try await eventually("\(member.name) sees every member online") {
                let all = try await member.callLocally("GET", "/1.0/cluster/members?recursion=1").metadata
                return all.arrayValue?.allSatisfy { $0["status"] == "Online" } == true ? true : nil
            }
            for (name, path) in lists {
                // Which member leads is not stored.
                let expected = try JSON(
                    parsing: cluster.expected(name).encodedString.replacing("\"database-leader\",", with: ""))
                let answer = try await member.callLocally("GET", path)
                #expect(answer.status == 200, "\(answer.summary)")
                #expect(AnswerComparison.lost(expected, in: answer.metadata) == [], "\(name) on \(member.name)")
            }
        }
    }

    /// Clients without a list of audiences and imported secrets keep their access, and show it.
    func explicitGrants() async throws {
        let member = cluster.members[0]
        _ = try await eventually("the cluster has the newest level") {
            try await member.featureLevel() > Release.previous.featureLevel ? true : nil
        }
        let keys = try await member.callLocally("GET", "/1.0/keys?recursion=1").metadata.arrayValue ?? []
        #expect(Set(keys.filter { $0["state"] == "imported" }.map { $0["admin"] == true }) == [true])
        guard cluster.release.featureLevel >= 2 else { return }
        for old in try #require(try cluster.expected("clients").arrayValue) {
            let id = try #require(old["client_id"]?.stringValue)
            let listed = old["audiences"]?.arrayValue ?? []
            let client = try await member.callLocally("GET", "/1.0/clients/\(id)").metadata
            #expect(client["audiences"]?.arrayValue == (listed.isEmpty ? ["**"] : listed))
        }
    }

    /// The audit log begins with the same entries, and its chain continues from the same hash.
    func audit() async throws {
        let expected = try #require(try cluster.expected("audit").arrayValue)
        let head = try cluster.expected("audit-head")
        for member in cluster.members {
            let entries =
                try await member.callLocally("GET", "/1.0/audit?limit=1000").metadata["entries"]?.arrayValue ?? []
            for (old, new) in zip(expected, entries) {
                #expect(AnswerComparison.lost(old, in: new) == [], "on \(member.name)")
            }
            #expect(entries.count > expected.count)
            #expect(entries.first { $0["index"] == head["index"] }?["chain"] == head["chain"])
            let verified = try await cluster.operate(member, ["audit", "verify"])
            #expect(verified.exitCode == 0, "\(verified.transcript)")
        }
    }

    /// An unused join token admits its member, which receives the whole state.
    func joinToken() async throws {
        let port = (cluster.members.map(\.port).max() ?? 0) + 1
        let joiner = Member(name: "m4", port: port, directory: cluster.directory)
        try await cluster.start(joiner, arguments: ["--join", cluster.token("join.token")])
        #expect(try await joiner.verdict(on: cluster.token("tokens.revoked"))["reason"] == "token_revoked")
        #expect(try await joiner.verdict(on: cluster.token("tokens.node"))["valid"] == true)
        try await awaitSameDigest(on: joiner)
    }

    /// The member computed its state from the log, whereas the others loaded theirs from the released files.
    private func awaitSameDigest(on member: Member) async throws {
        _ = try await eventually("\(member.name) has the digest of the first voter") {
            let own = try await appliedDigest(of: member)
            let other = try await appliedDigest(of: cluster.members[0])
            return !own.isEmpty && own == other ? true : nil
        }
    }

    /// The applied index and the digest of all changes up to it, from a copy of the member's files.
    private func appliedDigest(of member: Member) async throws -> String {
        let script = """
            cd "$(mktemp -d -p "$1")" && cp "$0"/state.db* . && sqlite3 state.db 'SELECT idx, hex(effects) FROM applied'
            """
        return try await Command.run("sh", ["-c", script, member.data, cluster.directory]).line
    }

    /// An unused add token enrolls its user, and the first administrator's token still works.
    func addToken() async throws {
        let home = ["CREDENCE_CONFIG_DIR": "\(cluster.directory)/home"]
        let added = try await cluster.run(["remote", "add", "prod", cluster.token("add.token")], environment: home)
        #expect(added.exitCode == 0, "\(added.transcript)")
        let minted = try await cluster.run(
            ["token", "create", "--subject", "visitor", "--remote", "prod"], environment: home)
        #expect(minted.exitCode == 0, "\(minted.transcript)")
        let member = cluster.members[1]
        let asked = try await cluster.run(
            [
                "--silent", "--insecure", "--fail", "--header",
                "Authorization: Bearer \(cluster.token("admin.token"))", "https://\(member.address)/1.0/audit/head",
            ],
            binary: "curl")
        #expect(asked.exitCode == 0, "\(asked.transcript)")
    }

    /// A trusted certificate and one from a trusted CA are accepted, and a revoked one is rejected.
    func certificates() async throws {
        // Of the company's CA, and in no list.
        let issued = try await cluster.run(
            [
                "-c",
                """
                cd "$0" && openssl req -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout new.key -subj /CN=new 2>/dev/null \
                | openssl x509 -req -CA ca.crt -CAkey ca.key -set_serial 77 -days 30 -out new.crt
                """, cluster.directory,
            ], binary: "sh")
        try #require(issued.exitCode == 0, "\(issued.transcript)")
        for (name, status) in [("laptop", "200"), ("new", "200"), ("old", "403")] {
            let asked = try await cluster.run(
                [
                    "--silent", "--insecure", "--output", "/dev/null", "--write-out", "%{http_code}", "--cert",
                    "\(cluster.directory)/\(name).crt", "--key",
                    "\(cluster.directory)/\(name).key", "https://\(cluster.members[2].address)/1.0/keys",
                ], binary: "curl")
            #expect(asked.line == status, "\(name)")
        }
    }

    /// The backup restores to a cluster that gives the same verdicts.
    func backup() async throws {
        // A restore refuses to ignore the later export that some fixtures have beside the backup.
        let alone = "\(cluster.directory)/alone/backup.credence"
        let copied = try await cluster.run(["-D", "\(cluster.directory)/backup.credence", alone], binary: "install")
        try #require(copied.exitCode == 0, "\(copied.transcript)")
        let port = (cluster.members.map(\.port).max() ?? 0) + 2
        let restored = Member(name: "restored", port: port, directory: cluster.directory)
        let done = try await cluster.run(
            [
                "snapshot", "restore", alone, "--snapshot-passphrase-file", "\(cluster.directory)/backup.pass",
            ]
                + restored.restoreArguments + cluster.keystoreArguments)
        #expect(done.exitCode == 0, "\(done.transcript)")
        try await cluster.start(restored)
        #expect(try await restored.verdict(on: cluster.token("tokens.good"))["valid"] == true)
        #expect(try await restored.verdict(on: cluster.token("tokens.revoked"))["reason"] == "token_revoked")
        #expect(try await restored.verdict(on: cluster.token("tokens.ofsubject"))["reason"] == "subject_revoked")
    }

    // MARK: - Data from feature level 2

    /// The voters were killed just after they acknowledged these revocations.
    func lastRevocations() async throws {
        let ids = Set(
            Files.text("\(cluster.directory)/expected.last-revoked.ids").split(separator: "\n").map(String.init))
        try #require(!ids.isEmpty)
        for member in cluster.members {
            let revoked = try await member.allValues(of: "token_id", at: "/1.0/revocations")
            #expect(ids.subtracting(revoked) == [], "lost on \(member.name)")
        }
    }

    /// The OAuth client gets a token with its secret, and gets none with another secret.
    func client() async throws {
        let fields = Files.text("\(cluster.directory)/client.env").split(separator: "\n").map(String.init)
        func request(_ fields: [String]) async throws -> Answer {
            let form = (fields + ["grant_type=client_credentials"]).flatMap { ["--data", $0] }
            let url = "https://\(cluster.members[1].address)/oauth2/token"
            let options = ["--silent", "--insecure", "--max-time", "30", "--write-out", Answer.writeOut]
            return Answer(try await cluster.run(options + form + [url], binary: "curl"))
        }
        let granted = try await request(fields)
        let token = try #require(granted.json["access_token"]?.stringValue, "\(granted.summary)")
        for member in cluster.members + cluster.verifiers {
            let verdict = try await member.verdict(on: token)
            #expect(
                verdict["valid"] == true && verdict["scopes"] == ["read"], "\(member.name): \(verdict.encodedString)")
        }
        let wrong = fields.map { $0.hasPrefix("client_secret=") ? $0 + "0" : $0 }
        #expect(try await request(wrong).json["error"] == "invalid_client")
    }

    /// The verifier judges the tokens of the cluster and of the external issuer, and follows a new revocation.
    func verifier() async throws {
        let verifier = try #require(cluster.verifiers.first)
        let reasons: [(String, JSON?)] = [
            ("good", nil), ("foreign", nil), ("revoked", "token_revoked"), ("foreignrevoked", "token_revoked"),
            ("ofsubject", "subject_revoked"),
        ]
        for (name, reason) in reasons {
            let verdict = try await verifier.verdict(on: cluster.token("tokens.\(name)"))
            #expect(verdict["valid"] == .bool(reason == nil) && verdict["reason"] == reason, "\(verdict.encodedString)")
        }
        let token = cluster.token("tokens.foreign")
        let revoked = try await untilAnswered("the revocation") {
            try await cluster.members[0].callLocally("POST", "/1.0/revocations", ["token": .string(token)], options: $0)
        }
        let index = try #require(revoked.metadata["index"]?.integerValue, "\(revoked.summary)")
        #expect(try await verifier.verdict(on: token, from: index)["reason"] == "token_revoked")
    }

    // MARK: - Data from feature level 3

    /// A new export has every line of the released one except its version, and applying the released one changes nothing.
    func configuration() async throws {
        let file = "\(cluster.directory)/expected.configuration.yaml"
        let before = try await succeed(["export"])
        let upgraded = Files.text(file).replacing("version: 1\n", with: "version: 2\n", maxReplacements: 1)
        let released = upgraded.split(separator: "\n").filter { line in
            !AnswerComparison.removed.contains(where: line.contains)
        }
        #expect(before.split(separator: "\n").difference(from: released).removals == [])
        try await succeed(["apply", "--file", file, "--prune"])
        #expect(try await succeed(["export"]) == before)
    }

    /// The role's holder can issue tokens only within its limits.
    func role() async throws {
        for (subject, code) in [("shop/till", 0), ("bank/till", 1)] {
            let created = try await cluster.run(
                [
                    "token", "create", "--subject", subject, "--scope", "shop:read", "--audience", "shop.example",
                    "--token", cluster.token("tokens.shopteam"),
                ] + overTLS)
            #expect(created.exitCode == Int32(code), "\(created.transcript)")
        }
    }

    /// The traces that the release wrote still lead from a credential to those that it issued.
    func descendants() async throws {
        let member = cluster.members[0]
        #expect(try await member.verdict(on: cluster.token("tokens.descendant"))["reason"] == "token_revoked")
        #expect(try await member.verdict(on: cluster.token("tokens.cart"))["valid"] == true)
        try await succeed(["revoke", "shop-team", "--kind", "owner", "--with-descendants", "--accept-remaining"])
        #expect(try await member.verdict(on: cluster.token("tokens.cart"))["reason"] == "token_revoked")
    }

    /// The client renews its certificate when that is due, and the new one is trusted. This moves the voters' clocks.
    func renewableCertificate() async throws {
        let later = try await cluster.restartVoters(daysLater: 600)
        let path = "\(cluster.directory)/sensor"
        let old = cluster.token("sensor.crt")
        let renewal = ["trust", "renew", "--cert", "\(path).crt", "--key", "\(path).key"] + overTLS
        let renewed = try await cluster.run(renewal, environment: later)
        #expect(renewed.exitCode == 0 && cluster.token("sensor.crt") != old, "\(renewed.transcript)")
        try await succeed(["trust", "explain", "\(path).crt"])
    }

    // MARK: - Data from feature level 4

    /// A rotation's overlap continues, and a created and an imported key can be revoked on every member.
    func apiKeys() async throws {
        let verifier = try #require(cluster.verifiers.first)
        #expect(try await verifier.verdict(on: cluster.token("previous-secret.key"))["valid"] == true)
        for key in ["tokens.key", "tokens.keyimported"].map(cluster.token) {
            let id = try #require(try await verifier.verdict(on: key)["token_id"]?.stringValue)
            try await succeed(["revoke", "--", id])
            #expect(try await verifier.verdict(on: key)["valid"] == false)
        }
    }

    // MARK: - Data from feature level 5

    /// Disabled and suspended keys can work again, and the overlaps of two rotations continue.
    func pausedKeys() async throws {
        let verifier = try #require(cluster.verifiers.first)
        #expect(try await verifier.verdict(on: cluster.token("tokens.keydisabled"))["reason"] == "key_disabled")
        #expect(try await verifier.verdict(on: cluster.token("tokens.keysuspended"))["reason"] == "subject_suspended")
        try await succeed(["token", "edit", "keydisabled", "--enable"])
        try await succeed(["subject", "resume", "customer/keysuspended"])
        for name in ["tokens.keydisabled", "tokens.keysuspended", "first-secret.key", "second-secret.key"] {
            _ = try await eventually("\(name) is valid") {
                try await verifier.verdict(on: cluster.token(name))["valid"] == true ? true : nil
            }
        }
    }

    func ephemeralJoinToken() async throws {
        let sidecar = Member(name: "sidecar", port: 18_469, directory: cluster.directory)
        try await cluster.start(sidecar, arguments: ["--join", cluster.token("expected.ephemeral.token")])
        #expect(try await sidecar.verdict(on: cluster.token("tokens.keyedited"))["scopes"] == ["orders", "reports"])
        try await cluster.end(sidecar)
    }

    /// The export adds a suspension that the backup lacks.
    func auditExport() async throws {
        let copy = Member(name: "replayed", port: 18_468, directory: cluster.directory)
        try await succeed(
            [
                "snapshot", "restore", "\(cluster.directory)/backup.credence", "--snapshot-passphrase-file",
                "\(cluster.directory)/backup.pass", "--replay", "\(cluster.directory)/expected.export.audit",
                "--test-copy",
            ] + copy.restoreArguments + cluster.keystoreArguments)
        try await cluster.start(copy)
        let suspensions = try await copy.callLocally("GET", "/1.0/subjects/suspended").metadata
        #expect(AnswerComparison.lost(try cluster.expected("suspensions"), in: suspensions) == [])
        try await cluster.end(copy)
    }

    // MARK: - Data from feature level 6

    /// Every member enforces the stored CRL.
    func revocationList() async throws {
        for member in cluster.members {
            for (name, expected) in [("staff1", "trusted"), ("staff2", "untrusted")] {
                let path = "\(cluster.directory)/\(name)"
                let response = try await cluster.run(
                    [
                        "--silent", "--insecure", "--cert", "\(path).crt", "--key", "\(path).key",
                        "https://\(member.address)/1.0",
                    ],
                    binary: "curl")
                let verdict = try JSON(parsing: response.output)["metadata"]?["auth"]?.stringValue
                #expect(verdict == expected, "\(name) on \(member.name)")
            }
        }
    }

    /// A new cluster imports the released export, and then accepts its keys.
    func exportedKeys() async throws {
        let file = "\(cluster.directory)/expected.exported-keys"
        let lineCount = try Files.bytes(file).count { $0 == UInt8(ascii: "\n") }
        let other = Member(name: "importing", port: 18_467, directory: cluster.directory)
        try await cluster.start(other)
        let done = try await cluster.operate(other, ["token", "import", file, "--format", "json"])
        try #require(done.exitCode == 0, "\(done.transcript)")
        #expect(try await other.verdict(on: cluster.token("tokens.keyundone"))["valid"] == true)
        let exported = try await cluster.operate(other, ["token", "export"])
        #expect(exported.output.split(separator: "\n").count == lineCount)
        try await cluster.end(other)
    }

    func backupDirectory() async throws {
        let copy = Member(name: "directory", port: 18_466, directory: cluster.directory)
        try await succeed(
            [
                "snapshot", "restore", "\(cluster.directory)/expected.backups", "--snapshot-passphrase-file",
                "\(cluster.directory)/backup.pass", "--test-copy",
            ] + copy.restoreArguments + cluster.keystoreArguments)
        try await cluster.start(copy)
        #expect(try await copy.verdict(on: cluster.token("tokens.keyundone"))["valid"] == true)
        #expect(try await copy.verdict(on: cluster.token("tokens.revoked"))["reason"] == "token_revoked")
        try await cluster.end(copy)
    }

    // MARK: - Data from feature level 7

    /// The renewed CA has the CRL and the delta CRL that were imported for its old certificate.
    func renewedAuthority() async throws {
        for member in cluster.members {
            #expect(try await verdict(onCertificate: "plant1", from: member) == "valid")
            #expect(try await verdict(onCertificate: "plant2", from: member) == "certificate_revoked")
            #expect(try await verdict(onCertificate: "plant3", from: member) == "certificate_revoked")
        }
    }

    /// The revocations in the CRL of a removed CA apply again when the CA is added with another certificate.
    func removedAuthority() async throws {
        let member = cluster.members[0]
        #expect(try await verdict(onCertificate: "depot1", from: member) == "unknown_certificate")
        try await succeed([
            "authority", "add", "\(cluster.directory)/depot-renewed.crt", "--name", "depot", "--restricted",
        ])
        #expect(try await verdict(onCertificate: "depot1", from: member) == "valid")
        #expect(try await verdict(onCertificate: "depot2", from: member) == "certificate_revoked")
    }

    /// The verifier accepts a JWT that the released CLI signed with a client's key, until that JWT is revoked.
    func clientSignedToken() async throws {
        let verifier = try #require(cluster.verifiers.first)
        let token = cluster.token("tokens.clientsigned")
        let verdict = try await verifier.verdict(on: token)
        #expect(verdict["valid"] == true && verdict["method"] == "certificate", "\(verdict.encodedString)")
        try await succeed(["revoke", token])
        #expect(try await verifier.verdict(on: token)["reason"] == "token_revoked")
    }

    /// Both secrets of a key that was imported during an overlap belong to one key, so one revocation covers them.
    func importedOverlap() async throws {
        let verifier = try #require(cluster.verifiers.first)
        let current = cluster.token("tokens.keymoved")
        let previous = cluster.token("moved-secret.key")
        let id = try #require(try await verifier.verdict(on: current)["token_id"]?.stringValue)
        let verdict = try await verifier.verdict(on: previous)
        #expect(verdict["valid"] == true && verdict["token_id"] == .string(id), "\(verdict.encodedString)")
        try await succeed(["revoke", "--", id])
        for secret in [current, previous] { #expect(try await verifier.verdict(on: secret)["valid"] == false) }
    }

    // MARK: - Data from feature level 8

    /// A CA that was added with its chain keeps the revocations from before and after its own restore.
    func authorityChain() async throws {
        for member in cluster.members {
            #expect(try await verdict(onCertificate: "branch1", from: member) == "valid")
            #expect(try await verdict(onCertificate: "branch2", from: member) == "certificate_revoked")
            #expect(try await verdict(onCertificate: "branch3", from: member) == "certificate_revoked")
        }
    }

    /// The CLI's files select the default remote, and authenticate to it.
    func savedRemote() async throws {
        let home: [String: String?] = [
            "CREDENCE_CONFIG_DIR": "\(cluster.directory)/expected.home/credence", "CREDENCE_ADDRESS": nil,
            "CREDENCE_TOKEN": nil,
        ]
        let listed = try await cluster.run(["cluster", "list", "--format", "csv"], environment: home)
        #expect(listed.exitCode == 0 && listed.output.contains(cluster.members[0].address), "\(listed.transcript)")
    }

    /// Returns `valid`, or the reason for the rejection. The fixtures do not have the keys of these certificates.
    private func verdict(onCertificate name: String, from member: Member) async throws -> JSON? {
        let body: JSON = ["certificate": .string(cluster.token("\(name).crt"))]
        let explanation = try await member.callLocally("POST", "/1.0/certificates/explain", body).metadata
        return explanation["valid"] == true ? "valid" : explanation["reason"]
    }

    private var overTLS: [String] {
        ["--address", cluster.members[0].address, "--ca", "\(cluster.directory)/cluster-ca.crt"]
    }

    @discardableResult private func succeed(_ arguments: [String]) async throws -> String {
        let done = try await cluster.operate(cluster.members[0], arguments)
        try #require(done.exitCode == 0, "\(done.transcript)")
        return done.output
    }
}
