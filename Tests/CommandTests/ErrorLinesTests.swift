import Glibc
import Testing

@testable import credence

@Suite("The lines that a member writes to standard error", .timeLimit(.minutes(5)))
struct ErrorLinesTests {
    /// With a pipe in place of standard error.
    private func withPipe(_ body: (_ lines: ErrorLines, _ reader: Int32) async throws -> Void) async throws {
        var ends: [Int32] = [-1, -1]
        let status = unsafe pipe(&ends)
        try #require(status == 0)
        let (reader, writer) = (ends[0], ends[1])
        // Not the writer: the log's thread may still be at it.
        defer { _ = close(reader) }
        let lines = try ErrorLines(
            bytesMax: 100_000, write: { Terminal.write($0, to: writer) }, notice: { "missing: \($0)" })
        try await body(lines, reader)
    }

    /// Without its end.
    private func line(_ reader: Int32) -> String {
        var bytes: [UInt8] = []
        var byte: [UInt8] = [0]
        while unsafe read(reader, &byte, 1) == 1, byte[0] != UInt8(ascii: "\n") { bytes.append(byte[0]) }
        return String(decoding: bytes, as: UTF8.self)
    }

    @Test(
        "whoever logs does not wait for a reader; what comes is whole and in order, and where lines are missing stands how many"
    )
    func unread() async throws {
        try await withPipe { lines, reader in
            let count = 40_000
            for number in 0..<count { lines.add("line \(number)") }
            // Returns although most is not written.
            await lines.finish(within: .milliseconds(1))
            var (next, missing) = (0, 0)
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

    @Test("nothing is missing for a reader who keeps up, and the end waits for the last line")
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

    @Test("a line that is too long is missing, and those after it are not")
    func tooLong() async throws {
        try await withPipe { lines, reader in
            lines.add(String(repeating: "x", count: 100_001))
            #expect(line(reader) == "missing: 1")
            lines.add("after")
            #expect(line(reader) == "after")
        }
    }
}
