import FoundationEssentials
import JOSE
import Subprocess
import TestTraits
import Testing

extension ClusterTests {
    /// Each test runs its own issuer over TLS, and controls its keys and faults.
    @Suite("Tokens of external issuers", .enabled("no PyJWT: see cluster/test") { await Python.hasPyJWT })
    struct IssuerTests {
        private static func withIssuer(
            _ names: [String] = ["m1"], refresh: String = "5m", options: [String] = [],
            _ body: (TestCluster, TokenIssuer) async throws -> Void
        ) async throws {
            try await withCluster(names) { cluster in
                let issuer = try await TokenIssuer.start(in: cluster.directory)
                let first = await cluster[0]
                do {
                    let added = try await first.operate(
                        [
                            "issuer", "add", "github", "--issuer", issuer.issuer, "--audience", "credence.example",
                            "--issuer-ca", issuer.certificate, "--refresh", refresh,
                        ] + options)
                    try #require(added.exitCode == 0, "\(added.transcript)")
                    try await operate(
                        first, "issuer", "rule", "add", "github", "--match", "repository=org/app", "--match",
                        "ref=refs/heads/*", "--scope", "deploy", "--audience", "deploy.example")
                    let token = try await issuer.token()
                    for member in await cluster.members.dropFirst() {
                        _ = try await eventually("\(member.name) has applied the issuer and its rule") {
                            try await status(member, token) == 200 ? true : nil
                        }
                    }
                    try await body(cluster, issuer)
                } catch {
                    try? await issuer.end()
                    throw error
                }
                try? await issuer.end()
            }
        }

        @discardableResult private static func operate(_ member: Member, _ arguments: String...) async throws -> String
        {
            let command = try await member.operate(arguments)
            guard command.exitCode == 0 else { throw TestFailure("\(arguments): \(command.transcript)") }
            return command.output
        }

        private static func status(_ member: Member, _ token: String) async throws -> Int {
            try await member.call("GET", "/auth/verify?scope=deploy&audience=**", token: token).status
        }

        private static func exchange(_ member: Member, _ token: String) async throws -> Answer {
            let form = [
                "grant_type=urn:ietf:params:oauth:grant-type:token-exchange",
                "subject_token_type=urn:ietf:params:oauth:token-type:jwt", "subject_token=\(token)",
            ]
            return try await member.call("POST", "/oauth2/token", options: form.flatMap { ["--data", $0] })
        }

        /// The doctor's finding for the issuer.
        private static func finding(_ member: Member) async throws -> JSON {
            let findings = try await member.callLocally("GET", "/1.0/doctor").metadata.arrayValue ?? []
            return findings.first { $0["check"]?.stringValue == "issuer github" } ?? .null
        }

        @Test("a project-scoped admin token cannot administer the cluster, even after a token exchange")
        func projects() async throws {
            try await Self.withIssuer(options: ["--client-id", "credence"]) { cluster, issuer in
                let member = await cluster[0]
                try await Self.operate(
                    member, "issuer", "rule", "add", "github", "--match", "repository=org/shop", "--scope", "admin",
                    "--project", "shop")
                let token = try await issuer.token(["repository": "org/shop", "aud": "credence"])
                let exchanged = try #require(try await Self.exchange(member, token).json["access_token"]?.stringValue)
                for token in [token, exchanged] {
                    let answer = try await member.call(
                        "POST", "/1.0/cluster/members", ["server_name": "m9"], token: token)
                    #expect(answer.status == 403)
                    let told = try await member.callLocally(
                        "POST", "/oauth2/introspect", options: ["--data", "token=\(token)"])
                    #expect(told.json["projects"] == ["shop"], "\(told.summary)")
                }
            }
        }

        @Test("without a quorum, token exchange and back-channel logout return 503, not a client error")
        func withoutMajority() async throws {
            try await Self.withIssuer(["m1", "m2"], options: ["--client-id", "credence"]) { cluster, issuer in
                let member = await cluster[1]
                let known = try await issuer.token()
                let new = try await issuer.token(kid: "two")
                try await cluster.kill(cluster[0])
                #expect(try await Self.exchange(member, new).status == 503)
                let logout = try await member.call(
                    "POST", "/oidc/backchannel-logout", options: ["--data", "logout_token=\(new)"])
                #expect(logout.status == 503, "\(logout.summary)")
                _ = try await eventually("it is stale") { try await Self.status(member, known) == 503 ? true : nil }
                let stale = try await Self.exchange(member, known)
                #expect(stale.status == 503 && stale.body.contains("member_stale"), "\(stale.summary)")
            }
        }

        @Test("a token revoked before its signing key is fetched stays revoked")
        func revokedBeforeKey() async throws {
            try await Self.withIssuer(refresh: "1h") { cluster, issuer in
                let member = await cluster[0]
                try await issuer.publish("one", "two")
                let token = try await issuer.token(kid: "two")
                let answer = try await member.callLocally(
                    "POST", "/oauth2/revoke", options: ["--data", "token=\(token)"])
                #expect(answer.status == 200, "\(answer.summary)")
                let verdict = try await eventually("the member knows the key") {
                    let verdict = try await member.verdict(on: token)
                    return verdict["reason"] == "unknown_key" ? nil : verdict
                }
                #expect(verdict["reason"] == "token_revoked")
            }
        }

        @Test("a replaced or removed client ID is no longer an audience, and a rule with an empty project is rejected")
        func narrowing() async throws {
            try await Self.withIssuer(options: ["--client-id", "old"]) { cluster, issuer in
                let member = await cluster[0]
                for (former, next) in [("old", "new"), ("new", "")] {
                    let token = try await issuer.token(["aud": .string(former)])
                    #expect(try await Self.status(member, token) == 200)
                    try await Self.operate(member, "issuer", "set", "github", "--client-id", next)
                    #expect(try await Self.status(member, token) != 200)
                }
                #expect(try await Self.status(member, issuer.token()) == 200)
                let rule = try await member.operate(
                    "issuer", "rule", "add", "github", "--match", "sub=**", "--scope", "admin", "--project", "")
                #expect(rule.exitCode == 2, "\(rule.transcript)")
            }
        }

        @Test("a new key is fetched even if only a verifier has seen its key ID")
        func metByVerifier() async throws {
            try await Self.withIssuer(refresh: "1h") { cluster, issuer in
                let verifier = try await cluster.joinVerifier("web7")
                try await issuer.publish("one", "two")
                let token = try await issuer.token(kid: "two")
                #expect(try await verifier.verdict(on: token)["reason"] == "unknown_key")
                _ = try await eventually("the verifier knows the key") {
                    try await verifier.verdict(on: token)["valid"] == true ? true : nil
                }
            }
        }

        @Test("an issuer applies on all members, and its tokens verify after a full restart while it is offline")
        func everywhere() async throws {
            try await Self.withIssuer(["m1", "m2", "m3"]) { cluster, issuer in
                let members = await cluster.members
                let token = try await issuer.token()
                func fields(_ member: Member) async throws -> [String?] {
                    let answer = try await member.call(
                        "GET", "/auth/verify?scope=deploy&audience=credence.example", token: token)
                    return ["\(answer.status)"]
                        + ["x-auth-subject", "x-auth-scopes", "x-auth-method"].map { answer.fields[$0] }
                }
                let expected: [String?] = ["200", "github:repo:org/app:ref:refs/heads/main", "deploy", "issuer"]
                for member in members {
                    let seen = try await eventually("\(member.name) accepts it") {
                        try await fields(member).first == "200" ? try await fields(member) : nil
                    }
                    #expect(seen == expected)
                }
                try await issuer.end()
                for member in members { try await cluster.kill(member) }
                for member in members { try await cluster.launch(member) }
                for member in members { try await cluster.awaitReady(member) }
                for member in members { #expect(try await fields(member) == expected) }
            }
        }

        @Test("a new key is fetched on first use, and a removed key is rejected on all members")
        func rotation() async throws {
            try await Self.withIssuer(["m1", "m2", "m3"], refresh: "10s") { cluster, issuer in
                let members = await cluster.members
                let old = try await issuer.token()
                let leader = try await cluster.leader(accordingTo: members[0], of: members)
                let follower = try #require(members.first { $0 != leader })
                try await issuer.publish("one", "two")
                let exchanged = try await Self.exchange(follower, try await issuer.token(kid: "two"))
                #expect(
                    exchanged.status == 200 && exchanged.json["scope"]?.stringValue == "deploy", "\(exchanged.summary)")

                try await issuer.publish("two", "three")
                let third = try await issuer.token(kid: "three")
                _ = try await eventually("the third key is known") {
                    try await Self.status(follower, third) == 200 ? true : nil
                }
                for member in members {
                    _ = try await eventually("\(member.name) refuses the first key") {
                        try await Self.status(member, old) == 401 ? true : nil
                    }
                }
                let made = try #require(exchanged.json["access_token"]?.stringValue)
                #expect(try await Self.status(follower, made) == 200, "its key is still there")
            }
        }

        /// Sends 10,000 tokens on one connection. Every hundredth is valid, and each other one has a unique key ID.
        private static let flood = """
            import base64, http.client, json, ssl, sys
            port, good = int(sys.argv[1]), sys.stdin.read().strip()
            rest = good.split(".", 1)[1]
            context = ssl.create_default_context()
            context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
            connection = http.client.HTTPSConnection("127.0.0.1", port, context=context)
            seen = {}
            for number in range(10000):
                header = base64.urlsafe_b64encode(json.dumps({"alg": "ES256", "kid": f"k{number}"}).encode()).rstrip(b"=").decode()
                isgood = number % 100 == 0
                connection.request("GET", "/auth/verify?audience=credence.example", headers={"Authorization": "Bearer " + (good if isgood else f"{header}.{rest}")})
                answer = connection.getresponse()
                answer.read()
                name = f"{'good' if isgood else 'bad'} {answer.status}"
                seen[name] = seen.get(name, 0) + 1
            print(json.dumps(seen))
            """

        @Test("10,000 tokens with unknown key IDs cause at most one JWKS fetch per 30 s, and valid tokens still pass")
        func flood() async throws {
            try await Self.withIssuer { cluster, issuer in
                let member = await cluster[0]
                let token = try await issuer.token()
                let before = try await issuer.count
                let began = ContinuousClock.now
                let flood = try await Command.run(Python.program, ["-c", Self.flood, "\(member.port)"], input: token)
                #expect(flood.line == #"{"good 200": 100, "bad 401": 9900}"#, "\(flood.transcript)")
                // The cluster measures time in whole seconds.
                let periods = Int64((ContinuousClock.now - began + .seconds(1)) / .seconds(30)) + 1
                let asked = try await eventually("the issuer was asked") {
                    try await issuer.count > before ? try await issuer.count - before : nil
                }
                #expect(asked <= periods, "\(asked) in \(ContinuousClock.now - began)")
            }
        }

        @Test("a failed JWKS fetch causes a doctor warning, and tokens still verify", .long)
        func faults() async throws {
            try await Self.withIssuer(refresh: "10s") { cluster, issuer in
                let member = await cluster[0]
                let token = try await issuer.token()
                for (fault, words) in [
                    ("error", "status 500"), ("empty", "no key"), ("long", "larger than"), ("redirect", "redirects"),
                    ("broken", "no public keys"),
                ] {
                    try await issuer.setFault(fault)
                    _ = try await eventually("the doctor tells of \(fault)") {
                        try await Self.finding(member)["detail"]?.stringValue?.contains(words) == true ? true : nil
                    }
                    #expect(try await Self.finding(member)["outcome"]?.stringValue == "warning")
                    #expect(try await Self.status(member, token) == 200, "\(fault)")
                }
                try await issuer.setFault(nil)
                _ = try await eventually("the doctor is content") {
                    try await Self.finding(member)["outcome"]?.stringValue == "ok" ? true : nil
                }
            }
        }

        @Test("a mistyped issuer URL is rejected with the correct one, and a host name mismatch is rejected")
        func mistyped() async throws {
            try await Self.withIssuer { cluster, issuer in
                let member = await cluster[0]
                for wrong in [
                    issuer.issuer + "/", String(issuer.issuer.dropFirst("https://".count)),
                    issuer.issuer + "/.well-known/openid-configuration",
                ] {
                    let added = try await member.operate(
                        "issuer", "add", "again", "--issuer", wrong, "--audience", "a", "--issuer-ca",
                        issuer.certificate)
                    #expect(
                        added.exitCode == 1 && added.errorOutput.contains("\"\(issuer.issuer)\""),
                        "\(wrong): \(added.transcript)")
                }
                let unknown = try await member.operate(
                    "issuer", "add", "again", "--issuer", issuer.issuer, "--audience", "a")
                #expect(unknown.exitCode == 1 && unknown.errorOutput.contains("--issuer-ca"), "\(unknown.transcript)")
                let folder = "\(cluster.directory)/other"
                try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: false)
                let other = try await TokenIssuer.start(in: folder, certificateFor: "other.example")
                let added = try await member.operate(
                    "issuer", "add", "again", "--issuer", other.issuer, "--audience", "a", "--issuer-ca",
                    other.certificate)
                try await other.end()
                #expect(added.exitCode == 1 && added.errorOutput.contains("different host name"), "\(added.transcript)")
            }
        }

        @Test(
            "token explain gives the reason for each invalid token, and valid tokens can be revoked")
        func refused() async throws {
            try await Self.withIssuer { cluster, issuer in
                let member = await cluster[0]
                let wrong: [(token: String, reason: String)] = [
                    (try await issuer.token(["aud": "other"]), "audience_mismatch"),
                    (try await issuer.token(["aud": .null]), "audience_mismatch"),
                    (try await issuer.token(algorithm: "none"), "malformed"),
                    (try await issuer.token(algorithm: "HS256"), "algorithm_mismatch"),
                    (try await issuer.token(["iss": .string(issuer.issuer + "/")]), "unknown_key"),
                    (try await issuer.token(["repository": "org/app-evil"]), "no_rule_met"),
                    (try await issuer.token(["ref": "refs/pull/1/merge"]), "no_rule_met"),
                ]
                for (token, reason) in wrong {
                    #expect(try await Self.status(member, token) != 200)
                    let explained = try await member.operate("token", "explain", token, "--format", "json")
                    #expect(
                        (try? JSON(parsing: explained.output))?["reason"]?.stringValue == reason,
                        "\(explained.transcript)")
                }
                #expect(
                    try await member.operate("token", "explain", wrong[2].token).output.contains("either alg is none"))
                let one = try await issuer.token()
                let other = try await issuer.token(["sub": "repo:org/app:environment:test"])
                #expect(try await [Self.status(member, one), Self.status(member, other)] == [200, 200])
                try await Self.operate(member, "revoke", one)
                #expect(try await [Self.status(member, one), Self.status(member, other)] == [401, 200])
                try await Self.operate(
                    member, "revoke", "--kind", "owner", "--unseen", "github:repo:org/app:environment:test")
                #expect(try await Self.status(member, other) == 401)
                let third = try await issuer.token(["sub": "third"])
                #expect(try await Self.status(member, third) == 200)
                try await Self.operate(member, "revoke", "--kind", "issuer", "github")
                #expect(try await Self.status(member, third) == 401)
            }
        }
    }
}
