import CredenceClient
import CredenceHummingbird
import Foundation
import JWTKit

/// Calls every part of the Swift library against a real cluster, and exits with code 1 at the first wrong result.
/// `Tests/Scripts/build-example` builds this program, and `SwiftExampleTests` runs it.
@main
struct Scenario {
    struct Failure: Error {
        let line: Int
        let found: String
    }

    struct ForeignPayload: JWTPayload {
        var sub: SubjectClaim = "alice"
        var exp = ExpirationClaim(value: Date(timeIntervalSince1970: (Date.now.timeIntervalSince1970 + 600).rounded()))

        func verify(using algorithm: some JWTAlgorithm) throws { try exp.verifyNotExpired() }
    }

    /// A test double, as an application would write it.
    struct RejectingVerifier: CredenceVerifying {
        func verify(_: String, audience: String?, scopes: [String], claims: [String]) -> CredenceClient.Verification {
            .rejected(.init(.invalidToken))
        }
    }

    let environment: [String: String] = ProcessInfo.processInfo.environment

    static func main() async {
        if CommandLine.arguments.count > 1 {
            _ = CredenceMiddleware<BasicCredenceRequestContext>(
                RejectingVerifier(), audience: "app", scopes: [CommandLine.arguments[1]])
            return print("The middleware started.")
        }
        do {
            let scenario = Scenario()
            if let port = Int(scenario.setting("PROJECT_SERVICE_PORT")) {
                return try await ProjectService(credence: scenario.client(.connection)).run(port: port)
            }
            let admin = try scenario.client(.bearerToken(scenario.setting("ADMIN_TOKEN")))
            try await scenario.tokens(admin)
            try await scenario.certificates(admin)
            try await scenario.roles(admin)
            try await scenario.oauthClient()
            try await scenario.otherAddresses()
            try await scenario.wrongAuthority()
            try await scenario.apiKeys(admin)
            print("All checks passed.")
        } catch {
            print(error)
            exit(1)
        }
    }

    func setting(_ name: String) -> String { environment[name] ?? "" }

    /// The total timeouts are long, because the tests share the machine with compilers.
    func client(_ credentials: CredenceClient.Credentials, members: [String]? = nil) throws -> CredenceClient {
        var configuration = CredenceClient.Configuration()
        configuration.verificationTimeout = .seconds(60)
        configuration.timeout = .seconds(120)
        configuration.verificationAttemptTimeout = .seconds(5)
        configuration.attemptTimeout = .seconds(15)
        return try CredenceClient(
            members: members ?? setting("CREDENCE_URLS").components(separatedBy: ","),
            trust: .caFile(setting("CREDENCE_CA")), credentials: credentials, configuration: configuration)
    }

    func expect<Value: Equatable>(_ found: Value, _ expected: Value, line: Int = #line) throws {
        guard found == expected else { throw Failure(line: line, found: "\(found)") }
    }

    func errorCode(_ operation: () async throws -> Void) async throws -> CredenceError.Code? {
        do {
            try await operation()
            return nil
        } catch let error as CredenceError {
            return error.code
        }
    }

    /// Retries while the members are stale, which a busy machine can cause for a moment.
    func verify(
        _ token: String, by client: CredenceClient, audience: String = "app", scopes: [String] = []
    ) async throws -> (caller: CredenceClient.Caller?, reason: CredenceClient.Rejection.Reason?) {
        let deadline: ContinuousClock.Instant = .now + .seconds(60)
        while true {
            do {
                switch try await client.verify(token, audience: audience, scopes: scopes, claims: ["tenant"]) {
                case .accepted(let caller): return (caller, nil)
                case .rejected(let rejection): return (nil, rejection.reason)
                }
            } catch let error as CredenceError where error.code == .unavailable && .now < deadline {
                continue
            }
        }
    }

    func all<Element>(_ list: CredenceClient.PagedList<Element>) async throws -> [Element] {
        try await list.reduce(into: []) { $0.append($1) }
    }

    func tokens(_ admin: CredenceClient) async throws {
        // Percent-encoding triples the size of this claim in the response header.
        let tenant: CredenceClient.JSONValue = [
            "display_name": "zoë 100%",
            "notes": .array(Array(repeating: .string(String(repeating: "é", count: 500)), count: 3)),
        ]
        let issued = try await admin.issueToken(
            subject: "alice", scopes: ["a", "b"], audiences: ["app"], lifetime: .seconds(3_600), name: "scenario",
            claims: ["tenant": tenant, "other": 1])
        var expected = CredenceClient.Caller(subject: "alice", scopes: ["a", "b"], tokenID: issued.id)
        expected.claims = ["tenant": tenant]
        expected.expiresAt = issued.expiresAt
        try await expect(verify(issued.token, by: admin, scopes: ["a", "b"]).caller, expected)
        try await expect(verify(issued.token, by: admin, audience: "other").reason, .audienceMismatch)
        try await expect(verify(issued.token, by: admin, scopes: ["c"]).reason, .insufficientScope)

        let keys = await JWTKeyCollection().add(ecdsa: ES256PrivateKey(), kid: "foreign")
        try await expect(verify(keys.sign(ForeignPayload(), kid: "foreign"), by: admin).reason, .invalidToken)

        try await admin.revoke(.token(issued.token), reason: "scenario", wait: .everywhere)
        try await expect(verify(issued.token, by: admin).reason, .invalidToken)
        let stored = try await all(admin.storedTokens()).first { $0.id == issued.id }
        try expect(stored?.isRevoked, true)
        try expect(stored?.usage.trackedSince != nil, true)
        try await expect(all(admin.storedTokens(unusedSince: Date(timeIntervalSince1970: 1_000_000_000))), [])

        let second = try await admin.issueToken(subject: "bob", scopes: ["a"], audiences: ["app"])
        try await admin.revoke(.tokenID(second.id, expiresAt: second.expiresAt))
        try await expect(verify(second.token, by: admin).reason, .invalidToken)
        try await expect(errorCode { try await client(.connection).revoke(.subject("bob")) }, .unauthenticated)
    }

    func certificates(_ admin: CredenceClient) async throws {
        let fingerprint: String = try await admin.addCertificate(
            pem: setting("CERTIFICATE"), access: .restricted(projects: ["plant"]), name: "sensor")
        let entry = try await all(admin.certificates()).first { $0.fingerprint == fingerprint }
        try expect(entry?.projects, ["plant"])
        try expect(entry?.usage.trackedSince != nil, true)
        try await expect(all(admin.certificates(unusedSince: Date(timeIntervalSince1970: 1_000_000_000))), [])
        try await admin.removeCertificate(fingerprint: fingerprint)
        try await expect(all(admin.certificates()).map(\.kind), [.member, .member, .member])
    }

    func roles(_ admin: CredenceClient) async throws {
        let limits = CredenceClient.Role.Limits(
            permissions: [.tokens], subjects: ["shop/*"], scopes: ["shop:*"], audiences: ["app"],
            maximumLifetime: .seconds(3_600))
        try await expect(admin.createRole(named: "shop", limits: limits).limits, limits)
        try await expect(errorCode { try await admin.createRole(named: "shop", limits: limits) }, .conflict)
        try await expect(all(admin.roles()).map(\.name), ["shop"])

        let holder = try await admin.issueToken(subject: "portal", scopes: ["role:shop"], audiences: [])
        let portal = try client(.bearerToken(holder.token))
        try await expect(errorCode { try await portal.revoke(.subject("shop/alice")) }, .forbidden)
        let issued = try await portal.issueToken(
            subject: "shop/alice", scopes: ["shop:read"], audiences: ["app"], lifetime: .seconds(600))
        try await expect(verify(issued.token, by: portal).caller?.subject, "shop/alice")

        try await admin.updateRole(named: "shop") { $0.scopes = ["shop:write"] }
        try await expect(admin.role(named: "shop").limits.scopes, ["shop:write"])
        try await expect(verify(issued.token, by: admin).reason, .invalidToken)
        try await admin.removeRole(named: "shop")
        try await expect(errorCode { _ = try await admin.role(named: "shop") }, .notFound)
    }

    func oauthClient() async throws {
        let id = setting("CLIENT_ID")
        let secret = setting("CLIENT_SECRET")
        let reader = try client(.client(id: id, secret: secret))
        try await expect(all(reader.storedTokens()).isEmpty, false)
        let source = try reader.makeTokenSource(clientID: id, secret: secret, scopes: ["a"], audiences: ["app"])
        try await expect(verify(source.token(), by: reader).caller?.scopes, ["a"])
        let wrong = try reader.makeTokenSource(clientID: id, secret: "wrong")
        try await expect(errorCode { _ = try await wrong.token() }, .unauthenticated)
    }

    func otherAddresses() async throws {
        let local = try client(.connection, members: ["unix:\(setting("SOCKET"))"])
        let issued = try await local.issueToken(subject: "carol", scopes: ["a"], audiences: ["app"])
        try await expect(verify(issued.token, by: local).caller?.subject, "carol")
        let loopback = try client(.connection, members: [setting("LOOPBACK_URL")])
        try await expect(verify(issued.token, by: loopback).caller?.subject, "carol")
    }

    func apiKeys(_ admin: CredenceClient) async throws {
        let metadata: [String: CredenceClient.JSONValue] = ["plan_name": ["max_seats": 3]]
        let first = try await admin.createAPIKey(
            named: "orders 42", subject: "customer/42", scopes: ["a"], audiences: ["app"], prefix: "acme",
            metadata: metadata)
        try expect(first.key.hasPrefix("acme_") && first.expiresAt == nil, true)
        try await expect(verify(first.key, by: admin, scopes: ["a"]).caller?.tokenID, first.id)

        let second = try await admin.rotateAPIKey(id: first.id, overlap: .seconds(3_600), prefix: "next")
        try expect(second.key.hasPrefix("next_") && second.id == first.id, true)
        for key in [first, second] { try await expect(verify(key.key, by: admin).caller?.subject, "customer/42") }
        let stored = try await all(admin.storedTokens()).first { $0.id == first.id }
        try expect(stored?.expiresAt, .distantFuture)
        try expect(stored?.apiKey?.lastFour, String(second.key.suffix(4)))
        try expect(stored?.apiKey?.audiences, ["app"])
        try expect(stored?.apiKey?.metadata, metadata)
        try expect(stored?.apiKey?.previousExpiresAt != nil, true)

        try expect(second.previousSecrets.map(\.lastFour), [String(first.key.suffix(4))])
        try await admin.editAPIKey(id: first.id, expiresAt: Date() + 600, isDisabled: true)
        try await expect(verify(second.key, by: admin).reason, .keyDisabled)
        try await expect(
            admin.editAPIKey(id: first.id, expiresAt: .distantFuture, isDisabled: false).expiresAt, .distantFuture)
        try await admin.suspend(subject: "customer/42")
        try await expect(verify(second.key, by: admin).reason, .subjectSuspended)
        try await expect(all(admin.storedTokens(of: "customer/42")).map(\.isSuspended), [true])
        try await admin.resume(subject: "customer/42")

        let third = try await admin.rotateAPIKey(id: first.id)
        try await expect(verify(second.key, by: admin).reason, .invalidToken)
        try await expect(verify(third.key, by: admin).caller?.subject, "customer/42")
        try await admin.revoke(.token(third.key))
        try await expect(verify(third.key, by: admin).reason, .invalidToken)
    }

    func wrongAuthority() async throws {
        let members: [String] = setting("CREDENCE_URLS").components(separatedBy: ",")
        let distrustful = try CredenceClient(members: members, trust: .caCertificates(pem: setting("CERTIFICATE")))
        try await expect(errorCode { _ = try await distrustful.verify("a.b.c", audience: "app") }, .unavailable)
        do {
            _ = try await distrustful.issueToken(subject: "carol", scopes: ["a"], audiences: ["app"])
            throw Failure(line: #line, found: "a token")
        } catch let error as CredenceError {
            try expect(error.isOutcomeUnknown, false)
            try expect(error.localizedDescription.contains("the server certificate is not trusted"), true)
        }
    }
}
