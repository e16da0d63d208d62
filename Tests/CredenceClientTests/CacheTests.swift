import Testing

@testable import CredenceClient

@Suite("Swift client: cache", .timeLimit(.minutes(30)))
struct ClientCacheTests {
    private static let valid = FakeCluster.Reply.valid(for: .seconds(5))

    private func client(of cluster: FakeCluster, capacity: Int = 10) throws -> CredenceClient {
        var configuration = CredenceClient.Configuration()
        configuration.cacheCapacity = capacity
        return try cluster.client(members: ["https://a"], configuration: configuration)
    }

    @Test("The cache is off by default")
    func optIn() async throws {
        let client = try FakeCluster(replies: Self.valid, .rejected).client()
        #expect(try await client.caller() != nil)
        #expect(try await client.caller() == nil)
    }

    @Test("An acceptance is reused until the time that the member stated")
    func lifetime() async throws {
        let cluster = FakeCluster(replies: Self.valid, .rejected)
        let client = try client(of: cluster)
        _ = try await client.caller()
        cluster.advance(by: .milliseconds(4_999))
        #expect(try await client.caller() != nil)
        cluster.advance(by: .milliseconds(1))
        #expect(try await client.caller() == nil)
    }

    @Test(
        "A rejection, a stale acceptance and an acceptance without a validity are not cached",
        arguments: [FakeCluster.Reply.rejected, .acceptedWhileStale, .acceptance(["Credence-Age": "0"])])
    func notCached(reply: FakeCluster.Reply) async throws {
        let cluster = FakeCluster(replies: reply)
        let client = try client(of: cluster)
        for _ in 1...2 { _ = try await client.caller() }
        #expect(cluster.calls.count == 2)
    }

    @Test("An acceptance applies only to the same token and the same requirements")
    func key() async throws {
        let client = try client(of: FakeCluster(replies: Self.valid, .rejected))
        _ = try await client.verify("K", audience: "é")
        let others: [CredenceClient.Verification] = [
            try await client.verify("k", audience: "é"), try await client.verify("\u{212A}", audience: "é"),
            try await client.verify("K", audience: "e\u{301}"), try await client.verify("K", audience: nil),
            try await client.verify("K", audience: "é", scopes: ["admin"]),
            try await client.verify("K", audience: "é", claims: ["tenant"]),
        ]
        #expect(others.allSatisfy { if case .rejected = $0 { true } else { false } })
    }

    @Test("The client sees its own revocation, even if an earlier verification was still in progress")
    func ownRevocation() async throws {
        let entered = Gate()
        let released = Gate()
        let cluster = FakeCluster { call in
            guard call.number == 0 else { return call.number == 1 ? .revoked : .rejected }
            entered.open()
            try await released.wait()
            return Self.valid
        }
        let client = try client(of: cluster)
        let earlier = Task { try await client.caller() }
        try await entered.wait()
        try await client.revoke(.subject("alice"))
        released.open()
        #expect(try await earlier.value != nil)
        #expect(try await client.caller() == nil)
    }

    @Test("The cache holds no more than its capacity")
    func capacity() async throws {
        let cluster = FakeCluster(replies: Self.valid)
        let small = try client(of: cluster, capacity: 2)
        for token in ["a", "b", "a", "c", "a"] { _ = try await small.verify(token, audience: nil) }
        #expect(cluster.calls.count == 4)
        for capacity in [-1, CredenceClient.Configuration.cacheCapacityMax + 1] {
            #expect(try await failure { try client(of: cluster, capacity: capacity) }.code == .invalidConfiguration)
        }
    }
}
