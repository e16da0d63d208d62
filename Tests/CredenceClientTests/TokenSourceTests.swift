import HTTPTypes
import Testing

@testable import CredenceClient

@Suite("Swift client: token source", .timeLimit(.minutes(30)))
struct ClientTokenSourceTests {
    private func source(_ cluster: FakeCluster) throws -> CredenceClient.TokenSource {
        try cluster.client().makeTokenSource(
            clientID: "app", secret: "s&1", scopes: ["a", "b"], audiences: ["x", "y"])
    }

    private func finishRenewal(of source: CredenceClient.TokenSource) async throws {
        while source.isFetching {
            try Task.checkCancellation()
            await Task.yield()
        }
    }

    @Test("Concurrent callers share one request, which survives the cancellation of the caller that started it")
    func sharedRequest() async throws {
        let entered = Gate()
        let release = Gate()
        let cluster = FakeCluster { _ in
            entered.open()
            try await release.wait()
            return .grant("first")
        }
        let source = try source(cluster)
        let starter = Task { try await source.token() }
        try await entered.wait()
        let others: [Task<String, any Error>] = (1...20).map { _ in Task { try await source.token() } }
        starter.cancel()
        await #expect(throws: CancellationError.self) { try await starter.value }
        release.open()
        for other in others { #expect(try await other.value == "first") }
        #expect(cluster.calls.map(\.line) == ["POST /oauth2/token"])
        #expect(
            cluster.calls.first?.body
                == "grant_type=client_credentials&client_id=app&client_secret=s%261&scope=a%20b&audience=x&audience=y")
    }

    @Test("It renews in the background after two thirds of the lifetime")
    func renewal() async throws {
        let cluster = FakeCluster(replies: .grant("first"), .grant("second"))
        let source = try source(cluster)
        #expect(try await source.token() == "first")
        cluster.advance(by: .seconds(199))
        #expect(try await source.token() == "first" && !source.isFetching && cluster.calls.count == 1)
        cluster.advance(by: .seconds(1))
        #expect(try await source.token() == "first")
        try await finishRenewal(of: source)
        #expect(try await source.token() == "second" && cluster.calls.count == 2)
    }

    @Test("After a failed renewal it keeps the token and backs off, but never returns a token that is about to expire")
    func failedRenewal() async throws {
        let rejected = FakeCluster.Reply.response(
            .unauthorized, body: #"{"error":"invalid_client","error_description":"wrong secret"}"#)
        let cluster = FakeCluster(replies: .grant("first"), rejected, rejected, .grant("second"))
        let source = try source(cluster)
        _ = try await source.token()
        cluster.advance(by: .seconds(200))
        for _ in 1...3 {
            #expect(try await source.token() == "first")
            try await finishRenewal(of: source)
        }
        #expect(cluster.calls.count == 2)
        cluster.advance(by: .seconds(70))
        let error = try await failure { try await source.token() }
        #expect(error.code == .unauthenticated && error.message == "HTTP 401: invalid_client: wrong secret")
        #expect(try await source.token() == "second")
    }

    @Test("Discarding a token affects only that token")
    func discard() async throws {
        let cluster = FakeCluster { .grant("token\($0.number)") }
        let source = try source(cluster)
        source.discard(try await source.token())
        #expect(try await source.token() == "token1")
        source.discard("token0")
        #expect(try await source.token() == "token1")
    }

    @Test("A client whose own token is rejected gets a new one, and retries once")
    func replacesOwnToken() async throws {
        let rejected = FakeCluster.Reply.error(.forbidden, "no", ["WWW-Authenticate": #"Bearer error="invalid_token""#])
        let cluster = FakeCluster(
            replies: .grant("t1"), rejected, .grant("t2"), .revoked, rejected, .grant("t3"), rejected)
        let client = try cluster.client(credentials: .client(id: "app", secret: "secret"))
        try await client.revoke(.subject("alice"))
        #expect(try await failure { try await client.revoke(.subject("alice")) }.code == .unauthenticated)
        #expect(cluster.calls.compactMap { $0["Authorization"] } == ["t1", "t2", "t2", "t3"].map { "Bearer \($0)" })
    }
}
