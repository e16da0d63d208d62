import EventLoop
import HTTP
import HTTPTypes
import Synchronization
import TLS
import Testing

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

    @Test("delays neither a request on an open connection nor a later handshake, and every handshake runs")
    func order() async throws {
        let loop = try EventLoop(name: "storm")
        let journal = Journal()
        let server = HTTPServer(
            loops: [loop], settings: .patient,
            onHandshakeFailure: { journal.add($0.cause == .notTLS ? "newest" : "storm") }, handler: { _ in journal })
        let context = try TLSContext.server(
            identity: TestServer.makeIdentity("server"), peerIdentity: nil, alpn: ["http/1.1"])
        let secure = try await server.listen(.tls(.loopback(port: 0), context))
        let open = try await RawClient.connect(to: server.listen(.clear(.loopback(port: 0))), on: loop)
        var clients: [RawClient] = []
        for _ in 0..<100 { clients.append(try await RawClient.connect(to: secure, on: loop)) }
        while await server.connectionCount < 101 { await Task.yield() }

        // The clients share the server's loop, so all input has arrived before the server reads any.
        loop.execute { [clients] in
            for client in clients.dropLast() { client.send([22, 3, 1, 0, 4, 99, 0, 0, 0]) }
            clients.last?.send([UInt8](repeating: 0xFF, count: 9))
            open.send("GET / HTTP/1.1\r\nHost: a\r\n\r\n")
        }
        while journal.events.withLock(\.count) < 101 { await Task.yield() }
        #expect(journal.events.withLock { $0 } == ["request", "newest"] + Array(repeating: "storm", count: 99))
        await server.stop(grace: .zero)
        loop.shutdown()
    }
}
