import JOSE
import Subprocess
import TestTraits
import Testing

extension ClusterTests {
    @Suite("CLI sign-in", .enabled("no PyJWT: see cluster/test") { await Python.hasPyJWT })
    struct LoginTests {
        @Test("browser sign-in authenticates the user until sign-out, and never prints or logs the token")
        func browser() async throws {
            try await withPerson { person, provider, member in
                let login = try await person.run("login", "corp")
                #expect(login.exitCode == 0 && login.errorOutput.contains("corp:248289761001"), "\(login.transcript)")
                #expect(try await Files.permissions("\(person.home)/logins.json") == "600")
                let made = try await person.run(
                    "token", "create", "--subject", "by-alice", "--name", "by-alice", "--scope", "read", "--audience",
                    "@cluster")
                #expect(made.exitCode == 0, "\(made.transcript)")
                let changes = try await person.run("audit", "list", "--format", "json").output
                #expect(changes.contains("corp:248289761001"), "\(changes)")
                let token = try #require(try person.login["token"]?.stringValue)
                #expect(!login.transcript.contains(token) && !Files.text(member.log).contains(token))

                #expect(try await person.run("logout").exitCode == 0)
                #expect(try await provider.count("/revoke") == 1)
                let verdict = try await eventually("the token is revoked") {
                    let verdict = try await member.verdict(on: token)
                    return verdict["valid"]?.boolValue == false ? verdict : nil
                }
                #expect(verdict["reason"]?.stringValue == "token_revoked", "\(verdict)")
                let again = try await person.run("logout")
                #expect(again.exitCode == 1 && again.errorOutput.contains("not signed in"), "\(again.transcript)")
            }
        }

        @Test(
            "sign-in fails if the provider denies it, or if the response or token belongs to another sign-in",
            arguments: [
                ("state=other", "belongs to a different sign-in"), ("nonce=other", "(nonce)"), ("aud=other", "(aud)"),
                ("iss=https://evil.example", "(iss)"),
                ("error=access_denied", "denied"),
            ])
        func wrong(change: String, words: String) async throws {
            try await withPerson { person, provider, _ in
                try await provider.steer(change)
                let login = try await person.run("login")
                #expect(login.exitCode == 1 && login.errorOutput.contains(words), "\(login.transcript)")
                #expect(try person.login == .null)
            }
        }

        @Test("the device flow polls at the provider's interval, and stops on denial or expiry")
        func device() async throws {
            try await withPerson { person, provider, _ in
                try await provider.steer("device=authorization_pending+slow_down")
                let began = ContinuousClock.now
                let login = try await person.run("login", "--device")
                #expect(login.exitCode == 0 && login.errorOutput.contains("WDJB-MJHT"), "\(login.transcript)")
                // Two intervals of one second, then one of six, because slow_down adds five seconds (RFC 8628 §3.5).
                #expect(ContinuousClock.now - began >= .seconds(1 + 1 + 6))
                for (answer, words) in [("access_denied", "denied"), ("expired_token", "in time")] {
                    try await provider.steer("device=\(answer)")
                    let refused = try await person.run("login", "--device")
                    #expect(refused.exitCode == 1 && refused.errorOutput.contains(words), "\(refused.transcript)")
                }
            }
        }

        @Test("concurrent commands renew a session only once, and a valid session survives a provider outage")
        func renewal() async throws {
            try await withPerson { person, provider, _ in
                // This lifetime is below the renewal margin, so the next command tries to renew first.
                try await provider.steer("seconds=25")
                #expect(try await person.run("login").exitCode == 0)
                try await provider.steer("seconds=300")
                async let first = person.run("cluster", "list")
                async let second = person.run("cluster", "list")
                for command in try await [first, second] { #expect(command.exitCode == 0, "\(command.transcript)") }
                #expect(try await provider.count("refresh_token") == 1)

                try await provider.steer("seconds=25")
                #expect(try await person.run("login").exitCode == 0)
                try await provider.end()
                let away = try await person.run("cluster", "list")
                #expect(away.exitCode == 0, "\(away.transcript)")
            }
        }

        @Test("a revoked user is told about the revocation, including at the next sign-in")
        func revoked() async throws {
            try await withPerson { person, provider, member in
                #expect(try await person.run("login").exitCode == 0)
                #expect(
                    try await member.operate("revoke", "--kind", "owner", "--unseen", "corp:248289761001").exitCode == 0
                )
                let refused = try await eventually("he is refused") {
                    let command = try await person.run("cluster", "list")
                    return command.exitCode == 0 ? nil : command
                }
                #expect(refused.errorOutput.contains("was revoked, so sign in again"), "\(refused.transcript)")
                #expect(try person.login == .null)
                let again = try await person.run("login")
                #expect(again.exitCode == 1 && again.errorOutput.contains("was revoked"), "\(again.transcript)")
            }
        }

        @Test("without a matching rule, the user and the log get the subject and the claims")
        func noRule() async throws {
            try await withPerson { person, _, member in
                #expect(try await member.operate("issuer", "rule", "remove", "corp", "admins").exitCode == 0)
                let login = try await person.run("login", "--explain")
                #expect(login.exitCode == 1 && !login.transcript.contains("eyJ"), "\(login.transcript)")
                for words in ["alice@example.org", "corp:248289761001", "groups, iat", "issuer rule add"] {
                    #expect(login.errorOutput.contains(words), "\(login.transcript)")
                }
                for words in ["requested scopes: openid profile", #"groups: ["staff","admins"]"#] {
                    #expect(login.output.contains(words), "\(login.transcript)")
                }
                _ = try await eventually("the member logs the reason") {
                    Files.text(member.log).contains("sign-in at corp rejected (no_rule_met)") ? true : nil
                }
            }
        }

        @Test("the member and the command follow a redirect from the discovery URL, and no proxy is used for members")
        func discoveryURL() async throws {
            try await withPerson { person, provider, member in
                let change = try await member.operate(
                    "issuer", "set", "corp", "--discovery-url", provider.issuer + "/moved")
                #expect(change.exitCode == 0, "\(change.transcript)")
                let fetchCount = try await provider.count("/moved")
                let login = try await person.run(
                    ["login"], environment: ["https_proxy": "unusable://", "no_proxy": nil, "NO_PROXY": nil])
                #expect(login.exitCode == 0, "\(login.transcript)")
                #expect(try await provider.count("/moved") > fetchCount && fetchCount > 0)
            }
        }

        @Test("a revoked token that is due for renewal is not renewed")
        func revokedBeforeRenewal() async throws {
            try await withPerson { person, provider, member in
                // This lifetime is below the renewal margin, so every command renews first.
                try await provider.steer("seconds=25")
                #expect(try await person.run("login").exitCode == 0)
                #expect(try await person.run("cluster", "list").exitCode == 0)
                let token = try #require(try person.login["token"]?.stringValue)
                #expect(try await member.operate("revoke", token, "--wait", "everywhere").exitCode == 0)
                let refused = try await person.run("cluster", "list")
                #expect(refused.exitCode == 1 && refused.errorOutput.contains("was revoked"), "\(refused.transcript)")
                #expect(try person.login == .null)
            }
        }

        @Test("when the provider stops renewing a session, the error says to sign in again")
        func ended() async throws {
            try await withPerson { person, provider, _ in
                try await provider.steer("seconds=5&refresh=invalid_grant")
                #expect(try await person.run("login").exitCode == 0)
                let refused = try await eventually("the sign-in has ended") {
                    let command = try await person.run("cluster", "list")
                    return command.exitCode == 0 ? nil : command
                }
                #expect(refused.exitCode == 1 && refused.errorOutput.contains("sign in again"), "\(refused.transcript)")
            }
        }

        @Test("the client secret is read from a file or the environment")
        func secret() async throws {
            try await withPerson(secret: "hush hush") { person, _, _ in
                let without = try await person.run("login")
                #expect(
                    without.exitCode == 1 && without.errorOutput.contains("--client-secret-file"),
                    "\(without.transcript)")
                try Files.write("hush hush\n", to: "\(person.home).secret")
                #expect(try await person.run("login", "--client-secret-file", "\(person.home).secret").exitCode == 0)
                #expect(
                    try await person.run(["login"], environment: ["CREDENCE_CLIENT_SECRET": "hush hush"]).exitCode == 0)
            }
        }

        // MARK: - Third-party providers

        @Test(
            "sign-in works with oidc-provider-mock", .long,
            .enabled("no oidc-provider-mock: see cluster/test") { await PythonTool.has("oidc_provider_mock") })
        func mock() async throws {
            try await withCluster(["m1"]) { cluster in
                let provider = try await IdentityProvider.mock(in: cluster.directory)
                try await signIn(at: provider, on: cluster, ["login"], environment: ["CREDENCE_CLIENT_SECRET": "any"])
            }
        }

        @Test(
            "sign-in works with glewlwyd", .long,
            .enabled("no glewlwyd: see cluster/test") {
                try await Command.run("which", ["glewlwyd", "sqlite3"]).exitCode == 0
            })
        func glewlwyd() async throws {
            try await withCluster(["m1"]) { cluster in
                let port = try await FreePorts.take()
                let provider = try await IdentityProvider.glewlwyd(in: cluster.directory, returnPort: port)
                try await signIn(at: provider, on: cluster, ["login", "--port", "\(port)"])
            }
        }

        private func signIn(
            at provider: IdentityProvider, on cluster: TestCluster, _ arguments: [String],
            environment: [String: String?] = [:]
        ) async throws {
            let person = try await Person(at: provider, on: cluster, match: "iss=\(provider.issuer)")
            let login = try await person.run(arguments, environment: environment)
            #expect(login.exitCode == 0, "\(login.transcript)")
            let used = try await person.run("cluster", "list")
            #expect(used.exitCode == 0, "\(used.transcript)")
            try await provider.end()
        }
    }
}

/// A CLI user with a browser, in a cluster that trusts the provider.
private struct Person {
    let home: String
    let member: Member
    let browser: String

    init(at provider: IdentityProvider, on cluster: TestCluster, match: String) async throws {
        member = await cluster[0]
        home = "\(cluster.directory)/home"
        browser = provider.browser
        for arguments in [
            ["issuer", "add", "corp", "--issuer", provider.issuer, "--client-id", "credence"],
            ["issuer", "rule", "add", "corp", "--name", "admins", "--match", match, "--scope", "admin"],
        ] {
            let added = try await member.operate(arguments)
            guard added.exitCode == 0 else { throw TestFailure("the provider is not trusted: \(added.transcript)") }
        }
    }

    /// Connects over TLS, because the Unix socket would authenticate every test user as an administrator.
    func run(_ arguments: [String], environment: [String: String?] = [:]) async throws -> Command {
        let fingerprint = try await member.callLocally("GET", "/1.0").metadata["environment"]?[
            "certificate_fingerprint"]?.stringValue
        let surroundings: [String: String?] = [
            "CREDENCE_CONFIG_DIR": home, "CREDENCE_ADDRESS": member.address, "CREDENCE_FINGERPRINT": fingerprint,
            "CREDENCE_TOKEN": nil, "BROWSER": browser,
        ]
        return try await Command.run(
            Binary.path, arguments, environment: surroundings.merging(environment) { $1 }, input: "")
    }

    func run(_ arguments: String...) async throws -> Command { try await run(arguments) }

    /// The stored session, or null if the user is not signed in.
    var login: JSON {
        get throws {
            let text = Files.text("\(home)/logins.json")
            return text.isEmpty ? .null : try JSON(parsing: text)["logins"]?.arrayValue?.first ?? .null
        }
    }
}

/// Runs `body` with one member and a provider that the test controls.
private func withPerson(secret: String? = nil, _ body: (Person, IdentityProvider, Member) async throws -> Void)
    async throws
{
    try await withCluster(["m1"]) { cluster in
        let provider = try await IdentityProvider.steered(in: cluster.directory, secret: secret)
        do {
            try await body(Person(at: provider, on: cluster, match: "groups=admins"), provider, await cluster[0])
        } catch {
            try? await provider.end()
            throw error
        }
        try await provider.end()
    }
}
