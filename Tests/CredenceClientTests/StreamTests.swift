import HTTPTypes
import Synchronization
import Testing

@testable import CredenceClient

@Suite("Swift client: streams", .timeLimit(.minutes(30)))
struct ClientStreamTests {
    private static let bound: Duration = .seconds(5)

    /// Runs a stream that never ends by itself, and returns the error that ends it.
    private func ending(of verifier: some CredenceVerifying) async throws -> any Error {
        try await #require(throws: (any Error).self) {
            try await verifier.whileValid("key", audience: "app", scopes: [], claims: []) { _ in
                // Many sequences end normally when they are cancelled. That must not look like success.
                try? await Gate().wait()
            }
        }
    }

    /// The reply of a member whose state was last confirmed at the given time.
    private static func confirmed(at time: Duration, for call: FakeCluster.Call) -> FakeCluster.Reply {
        let remaining: Duration = min(time, call.time) + bound - call.time
        return remaining > .zero ? .valid(for: remaining) : .stale
    }

    @Test("The token is checked once a second, and a rejection ends the stream")
    func revocation() async throws {
        let cluster = FakeCluster { $0.time < .seconds(10) ? .valid(for: Self.bound) : .rejected }
        let client = try cluster.client()
        #expect(try await ending(of: client) as? CredenceClient.Rejection == .init(.invalidToken))
        #expect(cluster.calls.map(\.time) == (0...10).map { .seconds($0) } && client.watcher.streamCounts == [])
    }

    @Test(
        "Without a renewal, the stream ends exactly when its acceptance lapses",
        arguments: [FakeCluster.Reply.frozen, .refused, .stale, .acceptedWhileStale, .foreign(.ok)])
    func lapse(later: FakeCluster.Reply) async throws {
        let cluster = FakeCluster(replies: .valid(for: Self.bound), later)
        #expect(try await (ending(of: cluster.client()) as? CredenceError)?.code == .unavailable)
        #expect(cluster.now == Self.bound)
    }

    @Test("The time counts from the request, and not from the response")
    func slowResponse() async throws {
        let entered = Gate()
        let released = Gate()
        let cluster = FakeCluster { call in
            entered.open()
            try await released.wait()
            return call.number == 0 ? .valid(for: Self.bound) : .refused
        }
        let client = try cluster.client()
        let stream = Task { try await ending(of: client) }
        try await entered.wait()
        cluster.advance(by: .milliseconds(900))
        released.open()
        #expect(try await stream.value is CredenceError && cluster.now == Self.bound)
    }

    @Test("A stream survives an election of four seconds, whether the old leader is frozen or partitioned")
    func election() async throws {
        for isFrozen in [true, false] {
            let cluster = FakeCluster { call in
                if call.time >= .seconds(20) { return .rejected }
                if call.member == "a", isFrozen, call.number > 0 { return .frozen }
                let hasLeader: Bool = call.member != "a" && call.time >= .seconds(4)
                return Self.confirmed(at: hasLeader ? call.time : .zero, for: call)
            }
            #expect(try await ending(of: cluster.client()) is CredenceClient.Rejection, "frozen: \(isFrozen)")
        }
    }

    @Test("A partitioned member does not delay a revocation that another member knows")
    func partition() async throws {
        let cluster = FakeCluster { $0.member == "a" ? Self.confirmed(at: .zero, for: $0) : .rejected }
        #expect(try await ending(of: cluster.client()) is CredenceClient.Rejection && cluster.now == .seconds(1))
    }

    @Test("An acceptance that ends at the token's expiry is reported as a rejection")
    func expiry() async throws {
        let last = FakeCluster.Reply.acceptance(["Credence-Valid-For": "200", "X-Auth-Claims": #"{"exp":1}"#])
        let error = try await ending(of: FakeCluster(replies: last).client())
        #expect(error as? CredenceClient.Rejection == .init(.expired))
    }

    @Test(
        "The body does not start without an acceptance that can be relied on",
        arguments: [FakeCluster.Reply.rejected, .refused, .acceptedWhileStale, .accepted, .valid(for: .zero)])
    func noStart(reply: FakeCluster.Reply) async throws {
        await #expect(throws: (any Error).self) {
            try await FakeCluster(replies: reply).client().whileValid("key", audience: "app") {
                _ = Issue.record("the body started")
            }
        }
    }

    @Test("Streams with the same token and requirements share a check, which outlives the first of them")
    func sharing() async throws {
        let renewing = Gate()
        let released = Gate()
        let firstEnds = Gate()
        let started: [Gate] = [Gate(), Gate()]
        let cluster = FakeCluster { call in
            guard call.number == 1 else { return .valid(for: Self.bound) }
            renewing.open()
            try await released.wait()
            return .rejected
        }
        let client = try cluster.client()
        let first = Task {
            try await client.whileValid("key", audience: "app") { caller in
                try await firstEnds.wait()
                return caller.subject
            }
        }
        try await renewing.wait()
        let others: [Task<Void, any Error>] = started.map { gate in
            Task {
                try await client.whileValid("key", audience: "app") {
                    gate.open()
                    try await Gate().wait()
                }
            }
        }
        for gate in started { try await gate.wait() }
        #expect(client.watcher.streamCounts == [3])
        firstEnds.open()
        #expect(try await first.value == "alice" && client.watcher.streamCounts == [2])
        released.open()
        for other in others { await #expect(throws: CredenceClient.Rejection.self) { try await other.value } }
        #expect(cluster.calls.count == 4)
    }

    @Test("Cancelling the last stream cancels its check")
    func cancellation() async throws {
        let renewing = Gate()
        let cancelled = Gate()
        let cluster = FakeCluster { call in
            guard call.number > 0 else { return .valid(for: Self.bound) }
            renewing.open()
            try? await Gate().wait()
            cancelled.open()
            return .refused
        }
        let client = try cluster.client()
        let stream = Task { try await client.whileValid("key", audience: "app") { try await Gate().wait() } }
        try await renewing.wait()
        stream.cancel()
        await #expect(throws: CancellationError.self) { try await stream.value }
        try await cancelled.wait()
        #expect(client.watcher.streamCounts == [])
    }

    @Test("A test double that implements only verify ends streams too")
    func testDouble() async throws {
        final class AcceptsOnce: CredenceVerifying {
            let calls = Atomic<Int>(0)

            func verify(_: String, audience: String?, scopes: [String], claims: [String]) -> CredenceClient.Verification
            {
                calls.add(1, ordering: .relaxed).oldValue == 0
                    ? .accepted(.init(subject: "alice")) : .rejected(.init(.invalidToken))
            }
        }
        let error: any Error = try await ending(of: AcceptsOnce())
        // On a busy machine, the first acceptance can lapse before the second check.
        #expect(error is CredenceClient.Rejection || (error as? CredenceError)?.code == .unavailable)
    }

    @Test("Only a plain number of milliseconds counts as a time, up to the largest bound")
    func parsing() {
        func validity(_ values: [String]) -> Duration {
            let stated: [HTTPField] = values.map { HTTPField(name: .credenceValidFor, value: $0) }
            return Decision.validity(in: HTTPFields(stated))
        }
        #expect(validity(["4900"]) == .milliseconds(4_900) && validity(["600001"]) == Decision.boundMax)
        #expect(validity(["1", "2"]) == .zero && validity([]) == .zero)
        let alphabet: [Character] = Array("0123456789999+-.,ex")
        var seed: UInt64 = 1
        for length in 0..<2_000 {
            let characters: [Character] = (0..<length % 24).map { _ in
                seed = seed &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
                return alphabet[Int(seed >> 33) % alphabet.count]
            }
            let found: Duration = validity([String(characters)])
            #expect(found >= .zero && found <= (characters.allSatisfy(\.isNumber) ? Decision.boundMax : .zero))
        }
    }
}
