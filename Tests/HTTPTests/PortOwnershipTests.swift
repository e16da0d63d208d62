import EventLoop
import HTTP
import Synchronization
import Testing

@Suite("The port of a server with several loops", .timeLimit(.minutes(30)))
struct PortOwnershipTests {
    @Test("only one of two servers that start concurrently gets the port")
    func race() async throws {
        try await TestServer.run { test in
            var ownersMax = 0
            for _ in 0..<10 {
                let address = try await TestServer.portThatWasClosed()
                let servers = (0..<2).map { _ in
                    HTTPServer(loops: test.loops) { EchoHandler(loop: $0, gate: test.gate) }
                }
                // Both start on the loop that listens first, so their steps interleave.
                let starts = await Task(executorPreference: test.loops[0]) {
                    servers.map { server in
                        Task(executorPreference: test.loops[0]) { try? await server.listen(.clear(address)) }
                    }
                }.value
                var owners = 0
                for start in starts where await start.value != nil { owners += 1 }
                ownersMax = max(ownersMax, owners)
                for server in servers { await server.stop(grace: .zero) }
            }
            #expect(ownersMax == 1)
        }
    }

    @Test("connections are distributed to every loop")
    func spread() async throws {
        try await TestServer.run { test in
            let serving = Mutex<Set<String>>([])
            let server = HTTPServer(loops: test.loops) { loop in
                serving.withLock { _ = $0.insert(loop.name) }
                return EchoHandler(loop: loop, gate: test.gate)
            }
            let address = try await server.listen(.clear(.loopback(port: 0)))
            #expect(serving.withLock { $0.isEmpty })
            // The kernel picks a loop by a hash that includes the client's port. The chance that all 64 connections go
            // to one loop is 2^-63.
            for _ in 0..<64 where serving.withLock({ $0.count < 2 }) {
                let client = try await RawClient.connect(to: address, on: test.loops[0])
                client.send("GET / HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n")
                _ = await client.receivedUntilEnd()
                client.close()
            }
            #expect(serving.withLock { $0 } == Set(test.loops.map(\.name)))
            await server.stop(grace: .zero)
        }
    }
}
