import EventLoop
import HTTP
import HTTPTypes
import JOSE
import Synchronization
import Testing

@testable import API

@Suite("Fetching an issuer's keys again", .timeLimit(.minutes(30)))
struct IssuerKeyRefetchTests {
    private final class KeyServer: RequestHandler {
        let state: Mutex<(key: JSON, requests: Int)> = Mutex((.null, 0))

        func handle(_ request: IncomingRequest) -> Reply {
            let body: JSON = state.withLock { state in
                state.requests += 1
                return ["keys": [state.key]]
            }
            return .now(OutgoingResponse(status: .ok, contentType: "application/json", text: body.encodedString))
        }

        func refusal(_ error: HTTPParseError) -> OutgoingResponse {
            OutgoingResponse(status: error.status, contentType: "text/plain", text: "")
        }
    }

    @Test("A new key under a known kid is fetched, and the old key stops working")
    func reusedKeyID() async throws {
        let old = try MockTokenIssuer()
        let new = try MockTokenIssuer()
        let keys = KeyServer()
        let oldKey = try old.jwk()
        let newKey = try new.jwk()
        keys.state.withLock { $0.key = oldKey }
        let loop = try EventLoop(name: "keys")
        defer { loop.shutdown() }
        let server = HTTPServer(loops: [loop]) { _ in keys }
        let url: String = "http://\(try await server.listen(.clear(.loopback(port: 0))))/keys"
        await #expect(throws: Never.self) {
            try await ServedMember.with { served async throws in
                try await old.add(
                    to: served,
                    [
                        "keys": .null, "keys_url": .string(url), "refresh_seconds": 86_400,
                        "client_id": "credence.example",
                    ],
                    match: ["sub": "app"])
                #expect(try await MockTokenIssuer.exchange(try old.token(), served).status == 200)
                keys.state.withLock { $0.key = newKey }
                #expect(try await MockTokenIssuer.exchange(try new.token(), served).status == 200)
                #expect(keys.state.withLock { $0.requests } >= 2)
                #expect(try await MockTokenIssuer.exchange(try old.token(), served).status == 400)
            }
        }
        await server.stop(grace: .zero)
    }
}
