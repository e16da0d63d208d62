import Glibc
import Testing

@testable import EventLoop

@Suite("Responses held until the loop has finished reading", .timeLimit(.minutes(30)))
struct HeldAnswerTests {
    /// Returns a connection on which the client has sent a request that the server has not read yet.
    private func asked(on loop: EventLoop, holding: Bool = true) async throws -> Connection {
        let pair = try await connection(.unix, on: loop)
        pair.server.holdsAnswers = holding
        pair.client.write([0])
        return pair
    }

    /// Returns true if the client's socket has data to read.
    private func isAnswered(_ pair: Connection) -> Bool {
        var wanted = pollfd(fd: pair.client.descriptor ?? -1, events: Int16(POLLIN), revents: 0)
        return unsafe poll(&wanted, 1, 0) == 1
    }

    @Test(
        "only a short response on a stream that opted in is held, and it is sent without any further event",
        arguments: [
            (HeldAnswers.answerBytesMax, true, true), (HeldAnswers.answerBytesMax + 1, true, false), (1, false, false),
        ])
    func waits(byteCount: Int, isAskedFor: Bool, isHeld: Bool) async throws {
        try await onLoop { loop in
            let pair = try await asked(on: loop, holding: isAskedFor)
            let answered = Events<Bool>()
            pair.server.onBytes = { _ in
                pair.server.write(pattern(byteCount))
                answered.send(isAnswered(pair))
            }
            pair.server.resumeReading()
            #expect(await answered.next() == !isHeld)
            try #require(isAnswered(pair))
            #expect(await pair.client.read(byteCount) == pattern(byteCount))
        }
    }

    @Test("a write that does not respond to a read is not held")
    func unasked() async throws {
        try await onLoop { loop in
            let pair = try await asked(on: loop)
            pair.server.write([1])
            #expect(isAnswered(pair))
        }
    }

    enum Sequel: CaseIterable { case write, close, closeAfterFlush, shutdownWrite, detach }

    @Test("a held response is sent before a later write, close or detach", arguments: Sequel.allCases)
    func order(sequel: Sequel) async throws {
        try await onLoop { loop in
            let pair = try await asked(on: loop)
            let server = pair.server
            server.onBytes = { _ in
                server.write([1, 2])
                switch sequel {
                case .write:
                    server.write([3])
                    server.close()
                case .close: server.close()
                case .closeAfterFlush: server.closeAfterFlush()
                case .shutdownWrite: server.shutdownWrite()
                case .detach: #expect((try? server.detachDescriptor()) != nil)
                }
                #expect(!server.hasHeldAnswer)
            }
            server.resumeReading()
            #expect(await pair.client.readToEnd() == (sequel == .write ? [1, 2, 3] : [1, 2]))
        }
    }

    @Test("concurrent clients each get their own response, and no more than the limit are held")
    func many() async throws {
        try await onLoop { loop in
            var pairs: [Connection] = []
            for _ in 0..<3 * HeldAnswers.countMax + 1 { pairs.append(try await asked(on: loop)) }
            for (number, pair) in pairs.enumerated() {
                loop.heldAnswers.hold(pattern(number + 1).span, of: pair.server)
            }
            #expect(pairs.map(isAnswered) == Array(repeating: true, count: pairs.count - 1) + [false])
            for (number, pair) in pairs.enumerated() {
                #expect(await pair.client.read(number + 1) == pattern(number + 1))
            }
        }
    }

    @Test("a response held for the maximum time is sent before the next request is read")
    func due() async throws {
        try await onLoop { loop in
            let pair = try await asked(on: loop)
            let before = MonotonicInstant.now()
            loop.heldAnswers.hold(pattern(1).span, of: pair.server)
            loop.heldAnswers.sendIfDue(at: before + HeldAnswers.waitMax)
            #expect(!isAnswered(pair))
            loop.heldAnswers.sendIfDue(at: .now() + HeldAnswers.waitMax * 2)
            #expect(isAnswered(pair))
        }
    }

    @Test("held responses are sent before reading from a stream that did not opt in, such as a handshake")
    func otherStreams() async throws {
        try await onLoop { loop in
            let first = try await asked(on: loop)
            let other = try await asked(on: loop, holding: false)
            let answered = Events<Bool>()
            first.server.onBytes = { _ in first.server.write([1]) }
            other.server.onBytes = { _ in answered.send(isAnswered(first)) }
            // Both streams are readable. They are reported in the order in which reading was resumed.
            first.server.resumeReading()
            other.server.resumeReading()
            #expect(await answered.next())
        }
    }
}
