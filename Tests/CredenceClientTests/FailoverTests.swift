import HTTPTypes
import Testing

@testable import CredenceClient

@Suite("Swift client: failover", .timeLimit(.minutes(30)))
struct ClientFailoverTests {
    @Test("A frozen member delays one verification, and later ones start with the member that works")
    func frozenMember() async throws {
        let cluster = FakeCluster { $0.member == "a" ? .frozen : .accepted }
        let client = try cluster.client()
        for _ in 1...3 { #expect(try await client.caller() != nil) }
        #expect(cluster.route == "abbb" && cluster.calls[0].timeLimit == .seconds(1))
        cluster.advance(by: .seconds(3_600))
        for _ in 1...2 { #expect(try await client.caller() != nil) }
        #expect(cluster.route == "abbbabb" && cluster.calls[4].timeLimit == Failover.trialTimeout)
    }

    @Test("A short total time leaves room for the members after a frozen one")
    func shortTotal() async throws {
        var configuration = CredenceClient.Configuration()
        configuration.verificationTimeout = .milliseconds(300)
        let cluster = FakeCluster { $0.member == "c" ? .accepted : .frozen }
        #expect(try await cluster.client(configuration: configuration).caller() != nil && cluster.route == "abc")
    }

    @Test("A cancelled attempt demotes its member only if it was slow", arguments: [false, true])
    func cancelledAttempt(isSlow: Bool) async throws {
        let entered = Gate()
        let never = Gate()
        let cluster = FakeCluster { call in
            guard call.number == 0 else { return .accepted }
            entered.open()
            try await never.wait()
            return .frozen
        }
        let client = try cluster.client()
        let call = Task { try await client.caller() }
        try await entered.wait()
        if isSlow { cluster.advance(by: Failover.slowAttemptMin) }
        call.cancel()
        await #expect(throws: CancellationError.self) { try await call.value }
        #expect(try await client.caller() != nil && cluster.route == (isSlow ? "ab" : "aa"))
    }

    @Test("An older call that ends late does not undo the return to the preferred member", arguments: [0, 1])
    func lateResult(heldCall: Int) async throws {
        let entered = Gate()
        let released = Gate()
        // The held call is a failure of the first member, or a success of the second.
        let cluster = FakeCluster { call in
            if call.number == heldCall {
                entered.open()
                try await released.wait()
            }
            return call.member == "a" && call.time == .zero ? .refused : .accepted
        }
        var configuration = CredenceClient.Configuration()
        configuration.verificationTimeout = ClusterKnowledge.retryInterval * 2
        let client = try cluster.client(configuration: configuration)
        let held = Task { try await client.caller() }
        try await entered.wait()
        _ = try await client.caller()
        cluster.advance(by: ClusterKnowledge.retryInterval)
        _ = try await client.caller()
        released.open()
        _ = try await held.value
        _ = try await client.caller()
        #expect(cluster.route == (heldCall == 0 ? "aababa" : "abbaa"))
    }

    @Test("A stale member's acceptance counts only if no fresh member responds")
    func staleAcceptance() async throws {
        let revoked = FakeCluster { $0.member == "a" ? .acceptedWhileStale : .rejected }
        let client = try revoked.client()
        for _ in 1...2 { #expect(try await client.caller() == nil) }
        #expect(revoked.route == "abb")

        let alone = FakeCluster { $0.member == "b" ? .acceptedWhileStale : .frozen }
        let partitioned = try alone.client()
        for _ in 1...2 { #expect(try await partitioned.caller()?.isFromStaleMember == true) }
        #expect(alone.route == "abcbac" && alone.calls.suffix(2).allSatisfy { $0.timeLimit == Failover.trialTimeout })
    }

    @Test("If no member's certificate is trusted, a change fails in the first pass and has no unknown outcome")
    func untrustedMembers() async throws {
        let cluster = FakeCluster { _ in
            throw MemberResponse.Unusable(description: "not trusted", changedNothing: true, isUntrusted: true)
        }
        let error = try await failure { try await cluster.client().issueToken(subject: "a", scopes: [], audiences: []) }
        #expect(cluster.route == "abc" && !error.isOutcomeUnknown && error.message.contains("not trusted"))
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
        cluster.advance(by: ClusterKnowledge.retryInterval)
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
        let entered = Gate()
        let never = Gate()
        let cluster = FakeCluster { _ in
            entered.open()
            try? await never.wait()
            return .failure("the connection was closed")
        }
        var configuration = CredenceClient.Configuration()
        configuration.verificationAttemptTimeout = .seconds(600)
        configuration.verificationTimeout = .seconds(600)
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
