import API
import Glibc
import Testing

@testable import Commands

@Suite("A member's log lines on standard error", .timeLimit(.minutes(30)))
struct ErrorLinesTests {
    /// Runs `body` with a pipe in place of standard error.
    private func withPipe(_ body: (_ lines: ErrorLines, _ reader: Int32) async throws -> Void) async throws {
        var ends: [Int32] = [-1, -1]
        let status = unsafe pipe(&ends)
        try #require(status == 0)
        let reader = ends[0]
        let writer = ends[1]
        // The write end stays open, because the logging thread may still be using it.
        defer { _ = close(reader) }
        let lines = try ErrorLines(
            bytesMax: 100_000, write: { Terminal.write($0, to: writer) }, notice: { "missing: \($0)" })
        try await body(lines, reader)
    }

    /// Reads one line and returns it without the newline.
    private func line(_ reader: Int32) -> String {
        var bytes: [UInt8] = []
        var byte: [UInt8] = [0]
        while unsafe read(reader, &byte, 1) == 1, byte[0] != UInt8(ascii: "\n") { bytes.append(byte[0]) }
        return String(decoding: bytes, as: UTF8.self)
    }

    @Test("logging never blocks on the reader, lines arrive intact and in order, and each gap reports its size")
    func unread() async throws {
        try await withPipe { lines, reader in
            let count = 40_000
            for number in 0..<count { lines.add("line \(number)") }
            // This returns although most lines have not been written.
            await lines.finish(within: .milliseconds(1))
            var next = 0
            var missing = 0
            while next < count {
                let line = self.line(reader)
                if line.hasPrefix("missing: "), let more = Int(line.dropFirst(9)) {
                    missing += more
                    next += more
                } else {
                    guard line == "line \(next)" else { throw UnexpectedLine(line: line, place: next) }
                    next += 1
                }
            }
            #expect(next == count && missing > 0)
            lines.add("after")
            #expect(line(reader) == "after")
        }
    }

    private struct UnexpectedLine: Error {
        let line: String
        let place: Int
    }

    @Test("no line is dropped if the reader keeps up, and finish waits for the last line")
    func readAll() async throws {
        try await withPipe { lines, reader in
            for round in 0..<50 {
                for number in 0..<100 { lines.add("line \(round) \(number)") }
                for number in 0..<100 { #expect(line(reader) == "line \(round) \(number)") }
            }
            lines.add("the last one")
            await lines.finish(within: .seconds(240))
            var wanted = pollfd(fd: reader, events: Int16(POLLIN), revents: 0)
            let isThere = unsafe poll(&wanted, 1, 0) == 1
            #expect(isThere)
        }
    }

    @Test("a line that is too long is dropped, and later lines are written")
    func tooLong() async throws {
        try await withPipe { lines, reader in
            lines.add(String(repeating: "x", count: 100_001))
            #expect(line(reader) == "missing: 1")
            lines.add("after")
            #expect(line(reader) == "after")
        }
    }
}
