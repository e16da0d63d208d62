import API
import Glibc
import HTTP
import Testing

@testable import EventLoop

@Suite("Buffered verification responses", .timeLimit(.minutes(30)))
struct HeldVerdictTests {
    @Test(
        "a buffered response is flushed before a request that may be slow is handled",
        arguments: [("/auth/verify", true), ("/1.0/certificates", false), ("/nowhere", false)])
    func leaves(path: String, mayWait: Bool) async throws {
        try await ServedMember.with { served in
            let isHeld = try await Task(executorPreference: served.loop) {
                var ends: [Int32] = [-1, -1]
                let status = unsafe socketpair(AF_UNIX, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0, &ends)
                try #require(status == 0)
                defer { _ = close(ends[1]) }
                let stream = try ByteStream.adopt(ends[0], .pipe, on: served.loop)
                defer { stream.close() }
                let verdict: [UInt8] = [1]
                served.loop.heldAnswers.hold(verdict.span, of: stream)
                _ = served.handler.handle(try request(path))
                return stream.hasHeldAnswer
            }.value
            #expect(isHeld == mayWait)
        }
    }

    private func request(_ path: String) throws -> IncomingRequest {
        var parser = RequestParser()
        var offset = 0
        let bytes = Array("GET \(path) HTTP/1.1\r\nHost: test\r\n\r\n".utf8)
        let progress = parser.advance(bytes.span, from: &offset)
        try #require(progress == .head)
        return IncomingRequest(
            head: parser.head, body: [], connection: ServedMember.Channel.tls.info, requestStart: .now())
    }
}
