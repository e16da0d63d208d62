import HTTPTypes
import Testing

@testable import CredenceClient

@Suite("Swift client: failover", .timeLimit(.minutes(5)))
struct ClientFailoverTests {
    @Test("A frozen member delays one verification, and later ones start with the member that works")
    func frozenMember() async throws {
        let cluster = FakeCluster { $0.member == "a" ? .frozen : .accepted }
        let client = try cluster.client()
        for _ in 1...3 { #expect(try await client.caller() != nil) }
        cluster.advance(by: .seconds(3_600))
        #expect(try await client.caller() != nil)
        #expect(cluster.route == "abbbb" && cluster.calls[0].timeLimit == .seconds(1))
    }

    @Test("The search wraps around to the earlier members")
    func wrapsAround() async throws {
        let cluster = FakeCluster(replies: .refused, .stale, .accepted, .refused, .accepted)
        let client = try cluster.client()
        for _ in 1...3 { #expect(try await client.caller() != nil) }
        #expect(cluster.route == "abccaa")
    }

    @Test("When all members are frozen, the call ends at its deadline")
    func deadline() async throws {
        let cluster = FakeCluster(replies: .frozen)
        let error = try await failure { try await cluster.client().caller() }
        #expect(error.code == .unavailable && cluster.now == .seconds(5))
        #expect(error.message.contains("https://c: timed out"))
    }

    @Test("A slow member gets more time in the next pass")
    func slowMember() async throws {
        let cluster = FakeCluster { $0.timeLimit < .seconds(2) ? .frozen : .accepted }
        #expect(try await cluster.client(members: ["https://a"]).caller() != nil && cluster.route == "aa")
    }

    @Test("Without a quorum, a verification gives up after three passes and names each cause")
    func noQuorum() async throws {
        let cluster = FakeCluster { $0.member == "c" ? .stale : .refused }
        let error = try await failure { try await cluster.client().caller() }
        #expect(cluster.route == "abcabcabc" && cluster.now < .seconds(1))
        #expect(error.message.contains("connection refused") && error.message.contains("c: HTTP 503: member_stale"))
    }

    @Test("After a failover, the client returns to a local verifier")
    func localVerifier() async throws {
        let cluster = FakeCluster { $0.number == 0 ? .stale : .accepted }
        let client = try cluster.client(members: ["unix:v", "https://a"])
        for _ in 1...2 { _ = try await client.caller() }
        cluster.advance(by: ClusterKnowledge.localRetryInterval)
        for _ in 1...2 { _ = try await client.caller() }
        #expect(cluster.route == "vaavv")
    }

    @Test("Changes skip loopback listeners and verifiers, which verifications still prefer")
    func changesSkipVerifiers() async throws {
        let cluster = FakeCluster(replies: .error(.misdirectedRequest, "verifier"), .revoked, .accepted)
        let client = try cluster.client(members: ["http://127.0.0.1:1", "unix:v", "https://a"])
        try await client.revoke(.subject("alice"))
        _ = try await client.caller()
        #expect(cluster.calls.map(\.member) == ["v", "a", "127.0.0.1:1"])
        let error = try await failure {
            try await cluster.client(members: ["http://[::1]:1"]).revoke(.subject("alice"))
        }
        #expect(error.code == .invalidConfiguration)
    }

    @Test("Cancellation ends the call without trying another member")
    func cancellation() async throws {
        let (entered, never) = (Gate(), Gate())
        let cluster = FakeCluster { _ in
            entered.open()
            try? await never.wait()
            return .failure("the connection was closed")
        }
        var configuration = CredenceClient.Configuration()
        (configuration.verificationAttemptTimeout, configuration.verificationTimeout) = (.seconds(600), .seconds(600))
        let client = try CredenceClient(members: FakeCluster.members, transport: cluster, configuration: configuration)
        let call = Task { try await client.caller() }
        try await entered.wait()
        call.cancel()
        await #expect(throws: CancellationError.self) { try await call.value }
        #expect(cluster.route == "a")
    }

    @Test("The real clock cancels an operation that hangs, and does not wait after one that finishes")
    func systemTiming() async throws {
        let never = Gate()
        await #expect(throws: TimedOut.self) {
            try await SystemTiming().run(within: .milliseconds(1)) { try await never.wait() }
        }
        #expect(try await SystemTiming().run(within: .seconds(3_600)) { 7 } == 7)
    }

    @Test("Addresses are normalized")
    func addresses() throws {
        let members = ["HTTPS://a.example/", "https://[fd00::1]:8443", "http://localhost:1", "unix:/run/a b.sock"]
        #expect(
            try FakeCluster(replies: .refused).client(members: members).description
                == "CredenceClient(https://a.example, https://[fd00::1]:8443, http://localhost:1, unix:/run/a b.sock)")
    }

    @Test(
        "An invalid or unsafe address is an error that does not repeat the address",
        arguments: [
            "", "a:8443", "ftp://a", "https://", "https://a:0", "https://a:65536", "https://a/path", "https://a?x",
            "https://user:hunter2@a", "unix:", "http://10.0.0.1", "http://127.0.0.1.example",
        ])
    func invalidAddress(text: String) async throws {
        let error = try await failure { try FakeCluster(replies: .refused).client(members: ["https://a", text]) }
        #expect(error.code == .invalidConfiguration && error.message.hasPrefix("member 2 must"))
        #expect(!error.message.contains("hunter2"))
    }

    @Test("A client needs a member, usable timeouts and a usable token")
    func invalidConfiguration() async throws {
        let cluster = FakeCluster(replies: .refused)
        #expect(try await failure { try cluster.client(members: []) }.code == .invalidConfiguration)
        #expect(
            try await failure { try cluster.client(credentials: .bearerToken("a\n")) }.code == .invalidConfiguration)
        for timeout in [.zero, CredenceClient.Configuration.timeoutMax + .seconds(1)] {
            var configuration = CredenceClient.Configuration()
            configuration.timeout = timeout
            #expect(
                try await failure { try cluster.client(configuration: configuration) }.code == .invalidConfiguration)
        }
    }
}
