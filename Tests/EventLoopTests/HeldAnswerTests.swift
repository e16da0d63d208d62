import Glibc
import Testing

@testable import EventLoop

@Suite("Answers that wait for the end of a loop's reading", .timeLimit(.minutes(5)))
struct HeldAnswerTests {
    /// Of which the client has asked, and the server has not read yet.
    private func asked(on loop: EventLoop, holding: Bool = true) async throws -> Connection {
        let pair = try await connection(.unix, on: loop)
        pair.server.holdsAnswers = holding
        pair.client.write([0])
        return pair
    }

    /// Whether the kernel has anything for the client.
    private func isAnswered(_ pair: Connection) -> Bool {
        var wanted = pollfd(fd: pair.client.descriptor ?? -1, events: Int16(POLLIN), revents: 0)
        return unsafe poll(&wanted, 1, 0) == 1
    }

    @Test(
        "only a short answer waits, only where that was asked for, and it arrives without anything else happening",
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

    @Test("what is written of a stream's own accord does not wait")
    func unasked() async throws {
        try await onLoop { loop in
            let pair = try await asked(on: loop)
            pair.server.write([1])
            #expect(isAnswered(pair))
        }
    }

    enum Sequel: CaseIterable { case write, close, closeAfterFlush, shutdownWrite, detach }

    @Test("an answer comes before whatever follows it, and is not lost by it", arguments: Sequel.allCases)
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

    @Test("of many who ask at once each gets his own answer, and no more wait than the limit")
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

    @Test("an answer that has waited its time leaves before another request is read")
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

    @Test("no answer waits for what a stream of another kind reads, a handshake say")
    func otherStreams() async throws {
        try await onLoop { loop in
            let first = try await asked(on: loop)
            let other = try await asked(on: loop, holding: false)
            let answered = Events<Bool>()
            first.server.onBytes = { _ in first.server.write([1]) }
            other.server.onBytes = { _ in answered.send(isAnswered(first)) }
            // Both are readable, and are reported in the order in which they were asked about.
            first.server.resumeReading()
            other.server.resumeReading()
            #expect(await answered.next())
        }
    }
}
