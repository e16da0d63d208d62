import FoundationEssentials
import Testing

@testable import CredenceClient

@Suite("Swift client: API keys", .timeLimit(.minutes(30)))
struct ClientAPIKeyTests {
    private static let issued = FakeCluster.Reply.result(
        #"{"token":"acme_1","id":"k1","expires_at":"9999-12-31T23:59:59Z"}"#)

    @Test(
        "A key that the API lists as suspended is suspended for any reason",
        arguments: ["subject_suspended", "role_changed", "crl_overdue"])
    func suspended(reason: String) async throws {
        let page = """
            [{"id":"k1","name":"n","subject":"s","scopes":[],"created_at":"2027-01-15T08:00:00Z","created_by":"uid:0",\
            "revoked":false,"api_key":true,"status":"suspended","blocked_by":"\(reason)"}]
            """
        let list = try FakeCluster(replies: .result(page)).client().storedTokens()
        let key = try #require(try await list.first { _ in true })
        #expect(key.isSuspended && !key.isRevoked && key.blockedBy == reason)
    }

    @Test("It creates a key without an expiry")
    func create() async throws {
        let cluster = FakeCluster(replies: Self.issued)
        let issued = try await cluster.client().createAPIKey(
            named: "n", subject: "s", scopes: ["r"], audiences: ["app"], prefix: "acme", metadata: ["planID": 7])
        #expect(issued.key == "acme_1" && issued.id == "k1" && issued.expiresAt == nil)
        let body: String = """
            {"api_key":true,"audience":["app"],"metadata":{"planID":7},"name":"n","prefix":"acme","scopes":["r"],\
            "subject":"s"}
            """
        #expect(cluster.calls.map(\.line) == ["POST /1.0/tokens"] && cluster.calls[0].body == body)
    }

    @Test("A lifetime is never rounded down to zero")
    func shortLifetime() async throws {
        let error = try await failure {
            try await FakeCluster(replies: Self.issued).client().createAPIKey(
                named: "n", subject: "s", scopes: [], audiences: ["app"], lifetime: .milliseconds(999))
        }
        #expect(error.code == .invalidRequest)
    }

    @Test("It rotates a key, and a retry repeats the Idempotency-Key")
    func rotate() async throws {
        let cluster = FakeCluster(replies: .frozen, Self.issued)
        #expect(try await cluster.client().rotateAPIKey(id: "a/b", overlap: .seconds(60)).key == "acme_1")
        let keys: [String] = cluster.calls.compactMap { $0["Idempotency-Key"] }
        #expect(keys.count == 2 && keys[0] == keys[1])
        #expect(cluster.calls[1].line == "POST /1.0/tokens/a%2Fb/rotate")
        #expect(cluster.calls[1].body == #"{"overlap_seconds":60}"#)
    }

    @Test("A list has the details of a key, and keeps the names in its metadata")
    func list() async throws {
        let common: String = """
            "name":"n","subject":"s","scopes":[],"created_at":"2027-01-15T08:00:00Z","created_by":"uid:0","revoked":false
            """
        let page: String = """
            [{"id":"k1",\(common),"expires_at":null,"api_key":true,"last_four":"wxyz","audience":["app"],\
            "metadata":{"plan_name":{"max_seats":3}},"previous_expires_at":"2027-01-15T08:00:00Z"},\
            {"id":"t1",\(common),"expires_at":"2027-01-15T08:00:00Z"}]
            """
        var stored: [CredenceClient.StoredToken] = []
        for try await token in try FakeCluster(replies: .result(page)).client().storedTokens() { stored.append(token) }
        let date = Date(timeIntervalSince1970: 1_800_000_000)
        let details = CredenceClient.APIKeyDetails(
            lastFour: "wxyz", audiences: ["app"], metadata: ["plan_name": ["max_seats": 3]], previousExpiresAt: date)
        #expect(stored.map(\.apiKey) == [details, nil] && stored.map(\.expiresAt) == [.distantFuture, date])
    }
}
