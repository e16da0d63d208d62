import EventLoop
import Testing

@testable import HTTP

@Suite("The limit on what all connections of a loop buffer", .timeLimit(.minutes(30)))
struct BufferBudgetTests {
    @Test("one byte above the limit evicts the connection that has buffered for longest")
    func oldestFirst() {
        var budget = BufferBudget<String>(bytesMax: 300_000)
        #expect(budget.record(20_000, for: "old").isEmpty)
        #expect(budget.record(200_000, for: "new").isEmpty)
        #expect(budget.record(100_000, for: "old").isEmpty)
        #expect(budget.record(200_001, for: "new") == ["old"])
        #expect(budget.record(300_000, for: "new").isEmpty)
    }

    @Test("small, finished and closed requests do not count")
    func released() {
        var budget = BufferBudget<Int>(bytesMax: 100_000)
        for small in 10..<100 { #expect(budget.record(16 << 10, for: small).isEmpty) }
        #expect(budget.record(100_000, for: 1).isEmpty && budget.record(0, for: 1).isEmpty)
        #expect(budget.record(100_000, for: 2).isEmpty)
        budget.forget(2)
        #expect(budget.record(100_000, for: 3).isEmpty)
    }

    @Test("the loops share one total, but each has room for large requests", arguments: [(1, 256), (4, 64), (64, 32)])
    func shares(loops: Int, mebibytes: Int) {
        var settings = HTTPServerSettings()
        settings.fit(openFilesMax: 1_024, loops: loops)
        #expect(settings.bufferedBytesMax == mebibytes << 20)
    }

    @Test("an unfinished upload evicts a waiting one, and is then served like an idle client")
    func uploads() async throws {
        var settings = HTTPServerSettings.patient
        settings.bufferedBytesMax = 150_000
        func upload(_ path: String) -> String {
            "POST \(path) HTTP/1.1\r\nHost: a\r\nContent-Length: 100001\r\n\r\n"
                + String(repeating: "x", count: 100_000)
        }
        try await TestServer.run { test in
            let server = HTTPServer(loops: [test.loops[0]], settings: settings) {
                EchoHandler(loop: $0, gate: test.gate)
            }
            let address = try await server.listen(.clear(.loopback(port: 0)))
            let idle = try await RawClient.connect(to: address, on: test.loops[1])
            let waiting = try await RawClient.connect(to: address, on: test.loops[1])
            waiting.send(upload("/wait") + "!")
            await test.gate.isReached()
            let unfinished = try await RawClient.connect(to: address, on: test.loops[1])
            unfinished.send(upload("/"))
            #expect(await waiting.receivedUntilEnd() == "")
            unfinished.send("!")
            #expect(await unfinished.received { $0.hasSuffix("x!") }.hasSuffix("x!"))
            idle.send(upload("/") + "?")
            #expect(await idle.received { $0.hasSuffix("x?") }.hasSuffix("x?"))
            #expect(await server.connectionCount == 2)
            await server.stop(grace: .zero)
        }
    }
}
