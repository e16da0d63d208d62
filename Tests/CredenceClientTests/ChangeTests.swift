import FoundationEssentials
import HTTPTypes
import Testing

@testable import CredenceClient

@Suite("Swift client: changes", .timeLimit(.minutes(30)))
struct ClientChangeTests {
    private static let fingerprint = String(repeating: "ab", count: 32)
    private static let role: String = """
        {"id":"1","name":"shop","allow":["tokens","future"],"subjects":["shop/*"],"scopes":[],"audiences":["shop"],\
        "projects":[],"expires_in_max":60,"created_at":"2027-01-15T08:00:00Z","created_by":"uid:0","warnings":["w"]}
        """

    @Test("It issues a token")
    func issue() async throws {
        let cluster = FakeCluster(replies: .result(#"{"token":"a.b.c","id":"t1","expires_at":"2027-01-15T08:00:00Z"}"#))
        let issued = try await cluster.client(credentials: .bearerToken("admin")).issueToken(
            subject: "alice", scopes: ["r"], audiences: ["app"], lifetime: .seconds(60), claims: ["teamID": 7])
        #expect(issued.token == "a.b.c" && issued.id == "t1" && issued.expiresAt.timeIntervalSince1970 == 1_800_000_000)
        let call = try #require(cluster.calls.first)
        #expect(call.line == "POST /1.0/tokens" && call["Authorization"] == "Bearer admin")
        #expect(
            call.body == #"{"audience":["app"],"claims":{"teamID":7},"expires_in":60,"scopes":["r"],"subject":"alice"}"#
        )
    }

    @Test("Retries repeat the Idempotency-Key and the body, and the next change has a new key")
    func idempotency() async throws {
        let cluster = FakeCluster(
            replies: .frozen, .error(.serviceUnavailable, "outcome_unknown: retry"), .refused, .revoked)
        let client = try cluster.client()
        #expect(try await client.revoke(.token("a.b.c"), reason: "lost").id == "r1")
        try await client.revoke(.tokenID("t1", expiresAt: Date(timeIntervalSince1970: 99.5)))
        let keys: [String] = cluster.calls.compactMap { $0["Idempotency-Key"] }
        #expect(keys.count == 5 && Set(keys.prefix(4)).count == 1 && keys[4] != keys[0])
        #expect(Set(cluster.calls.prefix(4).map(\.body)) == [#"{"reason":"lost","token":"a.b.c","wait":"committed"}"#])
        #expect(cluster.calls[4].body == #"{"expires_at":100,"token_id":"t1","wait":"committed"}"#)
    }

    @Test("Later requests carry the highest index of a change, until every fresh member must have it")
    func minimumIndex() async throws {
        let cluster = FakeCluster(
            replies: .revoked, .result(#"{"id":"r2","effective_everywhere":false}"#, index: 7), .accepted)
        let client = try cluster.client()
        for _ in 1...2 { try await client.revoke(.subject("alice")) }
        _ = try await client.caller()
        cluster.advance(by: ClusterKnowledge.indexLifetime)
        _ = try await client.caller()
        #expect(cluster.calls.map { $0["Credence-Min-Index"] } == [nil, "42", "42", nil])
        #expect(cluster.calls[2]["Credence-Timeout"] == "666ms")
    }

    @Test("A revocation that waits everywhere outlasts the staleness bound, and throws unless it is confirmed")
    func everywhere() async throws {
        let cluster = FakeCluster(replies: .frozen, .revoked, .result(#"{"id":"r2","effective_everywhere":false}"#))
        let client = try cluster.client()
        try await client.revoke(.subject("alice"), wait: .everywhere)
        #expect(cluster.calls[1].body.contains(#""wait":"everywhere""#) && cluster.calls[1].timeLimit > .seconds(6))
        let error = try await failure { try await client.revoke(.subject("alice"), wait: .everywhere) }
        #expect(error.code == .notEffectiveEverywhere)
    }

    @Test("A failed change says whether it may have been applied")
    func outcome() async throws {
        let noLeader = FakeCluster.Reply.error(.serviceUnavailable, "no_leader: nothing was changed")
        let cases: [(first: FakeCluster.Reply, isUnknown: Bool)] = [
            (noLeader, false), (.frozen, true), (.refused, true), (.foreign(.gatewayTimeout), true),
            (.error(.serviceUnavailable, "outcome_unknown: retry"), true), (.result("null"), true),
        ]
        for (first, isUnknown) in cases {
            let cluster = FakeCluster(replies: first, noLeader)
            let error = try await failure { try await cluster.client().revoke(.subject("alice")) }
            #expect(error.code == .unavailable && error.isOutcomeUnknown == isUnknown, "\(first)")
            #expect(cluster.now > .seconds(28) && cluster.now <= .seconds(30))
        }
        let cluster = FakeCluster(replies: .frozen, .error(.conflict, "already issued"))
        let error = try await failure { try await cluster.client().issueToken(subject: "a", scopes: [], audiences: []) }
        #expect(error.code == .conflict && error.isOutcomeUnknown)
    }

    @Test("A member's rejection of a request is final, and has a code")
    func errorCodes() async throws {
        let cases: [(HTTPResponse.Status, String?, CredenceError.Code)] = [
            (.badRequest, nil, .invalidRequest), (.notFound, nil, .notFound), (.conflict, nil, .conflict),
            (.preconditionFailed, nil, .conflict), (.forbidden, "Bearer", .unauthenticated),
            (.forbidden, #"Bearer error="invalid_token""#, .unauthenticated),
            (.forbidden, #"Bearer error="insufficient_scope", scope="admin""#, .forbidden),
        ]
        for (status, challenge, code) in cases {
            let cluster = FakeCluster(replies: .error(status, "why", challenge.map { ["WWW-Authenticate": $0] } ?? [:]))
            let error = try await failure { try await cluster.client().revoke(.subject("alice")) }
            #expect(error.code == code && error.message == "HTTP \(status.code): why" && cluster.route == "a")
        }
    }

    @Test("It adds a certificate with the requested access")
    func addCertificate() async throws {
        let cluster = FakeCluster(replies: .result("null", ["Location": "/1.0/certificates/f1"]))
        let client = try cluster.client()
        #expect(try await client.addCertificate(pem: "P", access: .restricted(), name: "n") == "f1")
        try await client.addCertificate(pem: "P", access: .administrator)
        try await client.addCertificate(pem: "P", access: .metrics)
        #expect(
            try await failure { try await client.addCertificate(pem: "", access: .metrics) }.code == .invalidRequest)
        #expect(
            cluster.calls.map(\.body) == [
                #"{"certificate":"P","name":"n","projects":[],"restricted":true,"type":"client"}"#,
                #"{"certificate":"P","restricted":false,"type":"client"}"#,
                #"{"certificate":"P","restricted":false,"type":"metrics"}"#,
            ])
    }

    @Test("A removal of a missing object fails, and says whether a lost attempt may have removed it")
    func removal() async throws {
        let cluster = FakeCluster(replies: .frozen, .error(.notFound, "not found"))
        let client = try cluster.client()
        let repeated = try await failure { try await client.removeCertificate(fingerprint: Self.fingerprint) }
        #expect(repeated.code == .notFound && repeated.isOutcomeUnknown)
        #expect(
            try await failure { try await client.removeCertificate(fingerprint: Self.fingerprint) }.code == .notFound)
        #expect(try await failure { try await client.removeCertificate(fingerprint: "ab") }.code == .invalidRequest)
        #expect(try await failure { try await client.removeRole(named: "../x") }.code == .notFound)
        #expect(try await failure { try await client.removeRole(named: "..") }.code == .invalidRequest)
        #expect(
            cluster.calls.map(\.line).suffix(2) == [
                "DELETE /1.0/certificates/\(Self.fingerprint)", "DELETE /1.0/roles/..%2Fx",
            ])
    }

    @Test("It creates a role, and keeps permissions that it does not know when it updates one")
    func roles() async throws {
        let cluster = FakeCluster(replies: .result(Self.role, ["ETag": #""9""#]))
        let client = try cluster.client()
        let created = try await client.createRole(named: "shop", limits: .init(permissions: [.audit]))
        #expect(created.limits.maximumLifetime == .seconds(60) && created.warnings == ["w"])
        try await client.updateRole(named: "shop") { $0.subjects = ["x"] }
        #expect(cluster.calls.map(\.line) == ["POST /1.0/roles", "GET /1.0/roles/shop", "PATCH /1.0/roles/shop"])
        #expect(cluster.calls[0].body.contains(#""expires_in_max":0,"name":"shop""#))
        #expect(cluster.calls[2]["If-Match"] == #""9""#)
        #expect(
            cluster.calls[2].body == """
                {"allow":["tokens","future"],"audiences":["shop"],"expires_in_max":60,"projects":[],"scopes":[],\
                "subjects":["x"]}
                """)
        let error = try await failure {
            try await client.updateRole(named: "shop") { $0.maximumLifetime = .milliseconds(500) }
        }
        #expect(error.code == .invalidRequest)
    }
}
