import FoundationEssentials
import HTTPTypes
import Testing

@testable import CredenceClient

@Suite("Swift client: verification", .timeLimit(.minutes(30)))
struct ClientVerificationTests {
    @Test("It sends the token and the requirements, and none of the client's own credentials")
    func request() async throws {
        let cluster = FakeCluster(replies: .accepted)
        let client = try cluster.client(credentials: .bearerToken("admin"))
        _ = try await client.verify("a.b.c", audience: "x&scope=y", scopes: ["r:read", "a+b"], claims: ["tenant"])
        _ = try await client.verify("a.b.c", audience: nil)
        #expect(
            cluster.calls.map(\.line) == [
                "GET /auth/verify?audience=x%26scope%3Dy&scope=r%3Aread%20a%2Bb&claims=exp%20tenant",
                "GET /auth/verify?claims=exp",
            ])
        #expect(cluster.calls.allSatisfy { $0["Authorization"] == "Bearer a.b.c" })
    }

    @Test("A required project reaches the member, and a test double")
    func project() async throws {
        let cluster = FakeCluster(replies: .accepted)
        let verifier: any CredenceProjectVerifying = try cluster.client()
        _ = try await verifier.verify("a.b.c", audience: nil, project: "a&b", scopes: [], claims: [])
        // The request matters here, and not whether the acceptance outlasts the body.
        try? await verifier.whileValid("a.b.c", audience: nil, project: "a&b", scopes: [], claims: []) { _ in }
        #expect(
            Set(cluster.calls.map(\.line)) == ["GET /auth/verify?project=a%26b&claims=exp"] && cluster.calls.count >= 2)

        struct WithoutProjects: CredenceProjectVerifying {
            func verify(_ token: String, audience: String?, scopes: [String], claims: [String])
                -> CredenceClient.Verification
            {
                .accepted(CredenceClient.Caller(subject: "ann", scopes: [], tokenID: "t1"))
            }

            func verify(_ token: String, audience: String?, project: String, scopes: [String], claims: [String])
                -> CredenceClient.Verification
            {
                .rejected(CredenceClient.Rejection(.projectMismatch))
            }
        }
        let rejection = await #expect(throws: CredenceClient.Rejection.self) {
            try await WithoutProjects().whileValid("a.b.c", audience: nil, project: "orders", scopes: [], claims: []) {
                _ in
            }
        }
        #expect(rejection?.status == .forbidden)
    }

    @Test("An accepted token gives the decoded identity and the requested claims")
    func accepted() async throws {
        let headers: [String: String] = [
            "X-Auth-Subject": "zo%C3%AB%20100%25", "X-Auth-Scopes": "a b", "X-Auth-Method": "issuer",
            "X-Auth-Token-Id": "t1", "X-Auth-Projects": "my%20plant blue", "Warning": #"110 - "member_stale""#,
            "X-Auth-Claims": #"{"exp":1800000000,"team_info":{"display_name":"a%20b","n":[1,1.5,true,null]}}"#,
        ]
        var expected = CredenceClient.Caller(subject: "zoë 100%", scopes: ["a", "b"], tokenID: "t1")
        expected.origin = .issuer
        expected.projects = ["my plant", "blue"]
        expected.claims = ["team_info": ["display_name": "a b", "n": [1, 1.5, true, .null]]]
        expected.expiresAt = Date(timeIntervalSince1970: 1_800_000_000)
        expected.isFromStaleMember = true
        let client = try FakeCluster(replies: .response(.ok, headers)).client()
        #expect(try await client.caller(claims: ["team_info"]) == expected)
    }

    @Test(
        "A rejection is final, and has the status and the challenge for the service's response",
        arguments: [
            (401, "invalid_token", #"Bearer error="invalid_token""#),
            (401, "expired", #"Bearer error="invalid_token", error_description="expired""#),
            (401, #"new"reason"#, #"Bearer error="invalid_token", error_description="newreason""#),
            (403, "insufficient_scope", #"Bearer error="insufficient_scope", scope="a b""#),
            (403, "audience_mismatch", #"Bearer error="insufficient_scope", error_description="audience_mismatch""#),
            (403, "new_reason", #"Bearer error="insufficient_scope", error_description="new_reason""#),
        ])
    func rejected(status: Int, reason: String, challenge: String) async throws {
        let cluster = FakeCluster(replies: .response(.init(code: status), ["Credence-Reason": reason]), .accepted)
        let result = try await cluster.client().verify("a.b.c", audience: "app", scopes: ["a", "b"])
        guard case .rejected(let rejection) = result else { throw FakeCluster.Failure(message: "\(result)") }
        #expect(rejection.reason.rawValue == reason && rejection.status.code == status)
        #expect(rejection.challenge == challenge && cluster.route == "a")
    }

    private static let undecided: [FakeCluster.Reply] =
        [
            .response(.unauthorized, ["Credence-Stale": "true"]), .response(.forbidden, ["Credence-Stale": "true"]),
            .stale, .refused, .frozen, .foreign(.ok), .foreign(.unauthorized), .foreign(.forbidden),
            .error(.badRequest, "unknown query parameter"), .error(.tooManyRequests, "wait"), .response(.notFound),
            .response(.internalServerError), .response(.found, FakeCluster.Reply.identity),
            .response(.noContent, FakeCluster.Reply.identity),
        ]
        + FakeCluster.Reply.identity.keys.sorted().flatMap { (name: String) -> [FakeCluster.Reply] in
            let identity: [String: String] = FakeCluster.Reply.identity
            return [
                .response(.ok, identity.filter { $0.key != name }),
                .response(.ok, identity.merging([name: "%zz"]) { $1 }),
            ]
        }

    @Test("Anything but a member's complete decision is neither a yes nor a no", arguments: undecided)
    func cannotTell(reply: FakeCluster.Reply) async throws {
        let error = try await failure { try await FakeCluster(replies: reply).client().caller() }
        #expect(error.code == .unavailable && !error.isOutcomeUnknown)

        let cluster = FakeCluster(replies: reply, .accepted)
        #expect(try await cluster.client().caller()?.subject == "alice" && cluster.route == "ab")
    }

    @Test("Results are not cached")
    func noCache() async throws {
        let client = try FakeCluster(replies: .accepted, .response(.unauthorized)).client()
        #expect(try await client.caller() != nil)
        #expect(try await client.caller() == nil)
    }

    @Test("A request without exactly one well-formed bearer token is rejected without a call")
    func headers() async throws {
        let cluster = FakeCluster(replies: .accepted)
        func verify(_ values: [String]) async throws -> CredenceClient.Verification {
            let fields = HTTPFields(values.map { HTTPField(name: .authorization, value: $0) })
            return try await cluster.client().verify(headers: fields, audience: "app")
        }
        for values in [[], ["Basic YTpi"], ["Bearer"], ["Bearera.b.c"]] {
            #expect(try await verify(values) == .rejected(.init(.missingToken)), "\(values)")
        }
        let longest = String(repeating: "a", count: Secret.tokenBytesMax)
        for values in [["Bearer a", "Bearer b"], ["Bearer a b"], ["Bearer é"], ["Bearer a\(longest)"]] {
            #expect(try await verify(values) == .rejected(.init(.malformed)))
        }
        #expect(try await cluster.client().verify("a\r\nb: c", audience: nil) == .rejected(.init(.malformed)))
        #expect(cluster.calls.isEmpty && CredenceClient.Rejection(.missingToken).challenge == "Bearer")

        _ = try await verify(["bEARER   \(longest)"])
        #expect(cluster.calls.map { $0["Authorization"] } == ["Bearer \(longest)"])
    }

    @Test("A requirement that would be silently dropped is an error")
    func requirements() async throws {
        let client = try FakeCluster(replies: .accepted).client()
        let most: [String] = (1...CredenceClient.claimsMax).map { "c\($0)" }
        let cases: [(audience: String, scopes: [String], claims: [String])] = [
            ("", [], []), ("app", [""], []), ("app", ["a b"], []), ("app", [], [""]), ("app", [], most + ["more"]),
        ]
        for (audience, scopes, claims) in cases {
            let error = try await failure {
                try await client.verify("a.b.c", audience: audience, scopes: scopes, claims: claims)
            }
            #expect(error.code == .invalidRequest)
        }
        #expect(try await client.caller(claims: most) != nil)
    }

    @Test("Percent-encoding round-trips random text, and decoding arbitrary text never crashes")
    func percentEncoding() {
        let alphabet: [Unicode.Scalar] = Array("%%%09afAFgz +&=/\r\n\0é\u{301}😀".unicodeScalars)
        var seed: UInt64 = 1
        for length in 0..<500 {
            let scalars: [Unicode.Scalar] = (0..<length % 12).map { _ in
                seed = seed &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
                return alphabet[Int(seed >> 33) % alphabet.count]
            }
            let text = String(String.UnicodeScalarView(scalars))
            let encoded: String = PercentEncoding.encode(text)
            #expect(encoded.utf8.allSatisfy { PercentEncoding.isUnreserved($0) || $0 == UInt8(ascii: "%") })
            #expect(PercentEncoding.decode(encoded).map { Array($0.utf8) } == Array(text.utf8))
            #expect(PercentEncoding.decode(text)?.utf8.count ?? 0 <= text.utf8.count)
        }
        #expect(["%", "%4", "%+1", "%FF"].allSatisfy { PercentEncoding.decode($0) == nil })
    }
}
