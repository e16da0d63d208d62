import EventLoop
import Glibc
import HTTPTypes
import Synchronization
import TLS
import Testing

@testable import HTTP

@Suite("A storm of TLS handshakes", .timeLimit(.minutes(30)))
struct HandshakeStormTests {
    /// What the server has worked on, in order. Every handshake of the test fails, so that the server reports it.
    private final class Journal: RequestHandler {
        let events = Mutex<[String]>([])

        func add(_ event: String) { events.withLock { $0.append(event) } }

        func handle(_ request: IncomingRequest) -> Reply {
            add("request")
            return .now(OutgoingResponse(status: .ok, contentType: "text/plain", text: "ok"))
        }

        func refusal(_ error: HTTPParseError) -> OutgoingResponse {
            OutgoingResponse(status: error.status, contentType: "text/plain", text: "")
        }
    }

    /// A record that TLS rejects. The journal calls its handshake "storm".
    private static let invalidHello: [UInt8] = [22, 3, 1, 0, 4, 99, 0, 0, 0]
    /// The journal calls this handshake "marked".
    private static let markedHello = [UInt8](repeating: 0xFF, count: 9)

    /// The clients share the server's loop, so the input of one job has arrived before the server reads any of it.
    private struct Storm {
        let loop: EventLoop
        let journal = Journal()
        let server: HTTPServer
        let address: SocketAddress
        let open: RawClient
        var clients: [RawClient] = []

        init(settings: HTTPServerSettings = .patient, onEvent: @escaping @Sendable () -> Void = {}) async throws {
            let journal = journal
            loop = try EventLoop(name: "storm")
            server = HTTPServer(
                loops: [loop], settings: settings,
                onHandshakeFailure: { failure in
                    let names: [HandshakeFailure.Cause: String] = [
                        .notTLS: "marked", .timeout: "timeout", .overloaded: "overloaded", .closed: "closed",
                    ]
                    journal.add(names[failure.cause] ?? "storm")
                    onEvent()
                }, handler: { _ in journal })
            let context = try TLSContext.server(
                identity: TestServer.makeIdentity("server"), peerIdentity: nil, alpn: ["http/1.1"])
            address = try await server.listen(.tls(.loopback(port: 0), context))
            open = try await RawClient.connect(to: server.listen(.clear(.loopback(port: 0))), on: loop)
            for _ in 0..<100 { clients.append(try await RawClient.connect(to: address, on: loop)) }
            while await server.connectionCount < 101 { try await Task.sleep(for: .milliseconds(1)) }
        }

        func events(count: Int) async throws -> [String] {
            while journal.events.withLock(\.count) < count { try await Task.sleep(for: .milliseconds(1)) }
            await server.stop(grace: .zero)
            loop.shutdown()
            return journal.events.withLock { $0 }
        }
    }

    private static let request = "GET / HTTP/1.1\r\nHost: a\r\n\r\n"

    private static func storm(_ count: Int) -> [String] { Array(repeating: "storm", count: count) }

    @Test("delays neither a request on an open connection nor a later handshake, and every handshake runs")
    func order() async throws {
        let storm = try await Storm()
        storm.loop.execute {
            for client in storm.clients.dropLast() { client.send(Self.invalidHello) }
            storm.clients.last?.send(Self.markedHello)
            storm.open.send(Self.request)
        }
        #expect(try await storm.events(count: 101) == ["request"] + Self.storm(1) + ["marked"] + Self.storm(98))
    }

    @Test("does not starve the oldest handshake")
    func oldest() async throws {
        let storm = try await Storm()
        storm.loop.execute {
            storm.clients[0].send(Self.markedHello)
            for client in storm.clients.dropFirst() { client.send(Self.invalidHello) }
        }
        #expect(try await storm.events(count: 100) == ["marked"] + Self.storm(99))
    }

    @Test("costs no work for clients that have left")
    func abandoned() async throws {
        let storm = try await Storm()
        storm.loop.execute {
            for client in storm.clients.dropLast() {
                client.send(Self.invalidHello)
                client.close()
            }
            storm.clients.last?.send(Self.markedHello)
        }
        #expect(try await storm.events(count: 100).sorted() == Array(repeating: "closed", count: 99) + ["marked"])
    }

    @Test("takes the places of its own handshakes, and not that of an open connection")
    func room() async throws {
        var settings = HTTPServerSettings.patient
        settings.connectionsMax = 101
        let storm = try await Storm(settings: settings)
        let late = try await RawClient.connect(to: storm.address, on: storm.loop)
        late.send(Self.markedHello)
        while storm.journal.events.withLock(\.isEmpty) { try await Task.sleep(for: .milliseconds(1)) }
        storm.open.send(Self.request)
        #expect(await storm.open.received { $0.hasSuffix("ok") }.hasSuffix("ok"))
        #expect(try await storm.events(count: 2) == ["marked", "request"])
    }

    @Test("does not delay a request if each first message arrives in two parts")
    func dividedMessages() async throws {
        let storm = try await Storm()
        storm.loop.execute {
            for client in storm.clients { client.send(Array(Self.invalidHello.prefix(3))) }
        }
        // Each request takes a turn of the loop, in which at least one first part is read.
        for count in 1...100 {
            storm.open.send(Self.request)
            while storm.journal.events.withLock(\.count) < count { try await Task.sleep(for: .milliseconds(1)) }
        }
        storm.loop.execute {
            for client in storm.clients { client.send(Array(Self.invalidHello.dropFirst(3))) }
            storm.open.send(Self.request)
        }
        #expect(try await storm.events(count: 201).dropFirst(100) == ["request"] + Self.storm(100))
    }

    @Test("closes a handshake that has waited too long, and reports the overload")
    func overload() async throws {
        var settings = HTTPServerSettings.patient
        settings.timeouts.handshakeQueue = .zero
        // The storm then lasts for several ticks of the server's clock.
        let storm = try await Storm(settings: settings) { usleep(15_000) }
        storm.loop.execute { for client in storm.clients { client.send(Self.invalidHello) } }
        #expect(Set(try await storm.events(count: 100)).subtracting(["storm"]) == ["overloaded"])
    }

    @Test("does not count the time in the queue toward a handshake's timeout")
    func deadline() {
        func second(_ number: Int) -> MonotonicInstant { MonotonicInstant(nanoseconds: 0) + .seconds(number) }
        var deadline = HandshakeDeadline(second(10), waitMax: .seconds(60))
        deadline.beginWaiting(at: second(1))
        #expect([60, 61].map { deadline.failure(at: second($0)) } == [nil, .overloaded])
        deadline.endWaiting(at: second(31))
        #expect([39, 40].map { deadline.failure(at: second($0)) } == [nil, .timeout])
    }
}
