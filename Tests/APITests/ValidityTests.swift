import Cluster
import Crypto
import EventLoop
import JOSE
import Notation
import Testing
import TrustStore

@testable import API

@Suite("An acceptance says how long it is valid", .timeLimit(.minutes(30)))
struct ValidityTests {
    private static let form: [String] = ["Content-Type: application/x-www-form-urlencoded"]
    private let rule = FreshnessRule(maxStalenessMilliseconds: 5_000, policy: .serve)
    private let confirmedAt = MonotonicInstant(nanoseconds: 1_000_000_000)

    private func freshness(age: Int64) -> Freshness {
        rule.judge(point: confirmedAt, now: confirmedAt + .milliseconds(age))
    }

    private static func period(_ response: Reception) throws -> Int64 {
        try #require(response.fields["credence-valid-for"].flatMap { Int64($0) }, "\(response)")
    }

    private static func trusted(_ served: ServedMember, seconds: Int64 = 86_400) async throws -> TestClient {
        let client = try TestClient(through: seconds)
        let entry: JSON = [
            "type": "client", "name": "sensor", "certificate": .string(client.certificate.pem), "restricted": false,
        ]
        _ = try await served.operate("POST", "/1.0/certificates", entry)
        return client
    }

    private static func header(_ client: TestClient) -> [String] {
        ["Client-Cert: :\(Base64.encode(client.certificate.der)):"]
    }

    /// The responses of every route that accepts a credential.
    private static func acceptances(_ token: String, _ client: TestClient, _ served: ServedMember) async throws
        -> [Reception]
    {
        [
            try await served.send("GET", "/auth/verify", token: token),
            try await served.send("GET", "/auth/envoy/x", token: token),
            try await served.send("GET", "/auth/certificate/client-cert", fields: header(client)),
            try await served.send("GET", "/auth/envoy-certificate/x", fields: header(client)),
            try await served.send("POST", "/1.0/tokens/verify", ["token": .string(token)]),
            try await served.send("POST", "/kubernetes/tokenreview", ["spec": ["token": .string(token)]]),
            try await served.send(
                "POST", "/oauth2/introspect", body: "token=\(token)", fields: form, over: ServedMember.root),
        ]
    }

    @Test("the period ends when the view would become stale")
    func age() {
        let periods: [Int64] = [0, 800, 4_944, 4_945, 60_000].map { rule.validMilliseconds(freshness(age: $0)) }
        #expect(periods == [4_945, 4_145, 1, 0, 0])
        #expect(rule.validMilliseconds(rule.judge(point: nil, now: confirmedAt)) == 0)
    }

    @Test("the period ends no later than the credential")
    func expiry() {
        let cases: [(expiresAt: Int64?, period: Int64)] = [
            (nil, 4_945), (.max, 4_945), (106, 4_945), (105, 4_750), (101, 750), (100, 0), (.min, 0),
        ]
        for (expiresAt, period) in cases {
            #expect(rule.validMilliseconds(freshness(age: 0), expiresAt: expiresAt, nowMilliseconds: 100_250) == period)
        }
        #expect(rule.validMilliseconds(freshness(age: 0), expiresAt: nil, nowMilliseconds: nil) == 0)
    }

    @Test("every acceptance has the header, and no rejection has it")
    func routes() async throws {
        try await ServedMember.with { served async throws in
            let token = try await served.mint("alice", ["reports"])
            let client = try await Self.trusted(served)
            for response in try await Self.acceptances(token, client, served) {
                #expect((1...4_945).contains(try Self.period(response)), "\(response)")
            }
            let verified: Reception = try await served.send("GET", "/auth/verify", token: token)
            #expect(verified.fields["credence-age"] == String(4_945 - (try Self.period(verified))))
            try await served.revoke(token)
            _ = try await served.operate("DELETE", "/1.0/certificates/\(client.fingerprint)")
            for response in try await Self.acceptances(token, client, served) {
                #expect(response.fields["credence-valid-for"] == nil, "\(response)")
            }
        }
    }

    @Test("a stale member that serves sends 0")
    func stale() async throws {
        try await StaleMember.with(policy: "serve") { served -> (String, TestClient) in
            (try await served.mint("alice", ["reports"]), try await Self.trusted(served))
        } check: { served, credentials in
            for response in try await Self.acceptances(credentials.0, credentials.1, served) {
                #expect(try Self.period(response) == 0)
            }
        }
    }

    @Test("the header ends with the token, the certificate, or the certificate that signed the token")
    func expiringCredentials() async throws {
        try await ServedMember.with { served async throws in
            _ = try await served.operate("PATCH", "/1.0/cluster/settings", ["max_staleness_milliseconds": 60_000])
            let token: String = try await served.mint("alice", ["reports"], ["expires_in": 30])
            let client: TestClient = try await Self.trusted(served, seconds: 30)
            let signed: Reception = try await served.send("GET", "/auth/verify", token: try client.token())
            for response in try await Self.acceptances(token, client, served) + [signed] {
                #expect((1...31_000).contains(try Self.period(response)), "\(response)")
            }
        }
    }

    @Test("introspection names the user, and lowers exp only on request")
    func introspection() async throws {
        try await ServedMember.with { served async throws in
            let token: String = try await served.mint("alice", ["reports"], ["expires_in": 3_600])
            func introspect(_ query: String) async throws -> Reception {
                try await served.send(
                    "POST", "/oauth2/introspect" + query, body: "token=\(token)", token: served.adminToken,
                    fields: Self.form)
            }
            let plain: JSON = try await introspect("").json
            #expect(plain["username"] == "alice")
            #expect(plain["exp"]?.integerValue == plain["iat"]?.integerValue.map { $0 + 3_600 })
            #expect((3_000...3_600).contains(plain["expires_in"]?.integerValue ?? 0))

            let before: Int64 = try #require(served.member.time.milliseconds())
            let bounded: Reception = try await introspect("?exp=bounded")
            let after: Int64 = try #require(served.member.time.milliseconds())
            let period: Int64 = try Self.period(bounded)
            let end: Int64 = try #require(bounded.json["exp"]?.integerValue)
            #expect(period <= 4_945 && ((before + period) / 1_000...(after + period) / 1_000).contains(end))
            #expect((0...period / 1_000).contains(bounded.json["expires_in"]?.integerValue ?? -1))
            for query in ["?exp=bound", "?exp=", "?exp=bounded&exp=bounded"] {
                #expect(try await introspect(query).status == 400, "\(query)")
            }
        }
    }

    @Test("a role that allows introspection sees the tokens of its audiences, and lists nothing")
    func permission() async throws {
        try await ServedMember.with { served async throws in
            let kit = RoleKit(served: served)
            func status(_ method: String, _ path: String, _ body: JSON) async throws -> Int {
                try await served.send(method, path, body, token: served.adminToken).status
            }
            #expect(try await status("POST", "/1.0/roles", ["name": "resource", "allow": ["introspect"]]) == 400)
            // Earlier releases stored such a role.
            let stored = PutRole(name: "resource", newID: "stored", limits: RoleLimits(allow: [.introspect]))
            _ = try await served.member.propose(stored, by: TrustStore.Actor(id: "test", method: "unix", address: nil))
            #expect(try await status("PATCH", "/1.0/roles/resource", ["allow": ["introspect", "audit"]]) == 200)
            let holder: String = try await served.mint("resource-team", ["role:resource"])
            let client: String = try await kit.client(scopes: ["role:resource"])
            let tokens: [String] = [
                try await served.mint("alice", ["x"], ["audience": ["other", "reports.example"]]),
                try await served.mint("bob", ["x"], ["audience": "billing.example"]),
                try await served.mint("carol", ["x"]),
            ]
            func activity() async throws -> [JSON?] {
                var results: [JSON?] = []
                for token in tokens {
                    results.append(
                        try await kit.post("/oauth2/introspect", form: "\(client)&token=\(token)").json["active"])
                }
                return results
            }
            #expect(try await activity() == [true, true, true])
            _ = try await served.operate("PATCH", "/1.0/roles/resource", ["audiences": ["**"]])
            #expect(try await activity() == [true, true, true])
            _ = try await served.operate("PATCH", "/1.0/roles/resource", ["audiences": ["reports.*"]])
            #expect(try await status("PATCH", "/1.0/roles/resource", ["audiences": []]) == 400)
            #expect(try await activity() == [true, false, false])
            for path in ["/1.0/tokens", "/1.0/clients", "/1.0/certificates"] {
                #expect(try await served.send("GET", path, token: holder).status == 403, "\(path)")
            }
        }
    }
}
