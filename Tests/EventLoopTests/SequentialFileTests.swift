import EventLoop
import Glibc
import Testing

@Suite("Sequential reads and writes", .timeLimit(.minutes(30)))
struct SequentialFileTests {
    private let directory: TemporaryDirectory
    private let path: String

    init() throws {
        directory = try TemporaryDirectory()
        path = directory.path + "/file"
    }

    @Test("a new file is private, and is read back in order")
    func roundTrip() throws {
        let output = try FileDescriptor.createNew(path)
        try output.writeNext([1, 2], path: path)
        try output.writeNext([3], path: path)
        try output.finish(path: path)
        #expect(try FileFacts(of: path).mode == 0o600)

        let input = try FileDescriptor.openForReading(path)
        let pieces = try (0..<3).map { _ in try input.readNext(countMax: 2, path: path) }
        #expect(pieces == [[1, 2], [3], []])
    }

    @Test("creating a file or a directory fails if the name is taken")
    func exclusiveCreation() throws {
        try PrivateFile.createNewDirectory(path)
        #expect(try FileFacts(of: path).mode == 0o700)
        let directoryError = #expect(throws: FileError.self) { try PrivateFile.createNewDirectory(path) }
        let fileError = #expect(throws: FileError.self) { _ = try FileDescriptor.createNew(path) }
        #expect(directoryError?.isTaken == true)
        #expect(fileError?.isTaken == true)
    }

    @Test("a non-blocking pipe carries more than its capacity, and can be finished")
    func nonBlockingPipe() async throws {
        var ends: [Int32] = [-1, -1]
        let status = unsafe pipe(&ends)
        try #require(status == 0)
        for end in ends {
            _ = fcntl(end, F_SETFL, O_NONBLOCK)
        }
        let writeEnd = ends[1]
        let sent = pattern(1 << 20)
        // Both sides block, so the writer needs its own thread.
        let loop = try EventLoop(name: "pipe-writer")
        defer { loop.shutdown() }
        let (outcomes, outcome) = AsyncStream<Result<Void, any Error>>.makeStream()
        loop.execute {
            let result = Result {
                let output = FileDescriptor(owning: writeEnd)
                try output.writeNext(sent, path: "pipe")
                try output.finish(path: "pipe")
            }
            outcome.yield(result)
            outcome.finish()
        }

        let input = FileDescriptor(owning: ends[0])
        var received: [UInt8] = []
        while true {
            let piece = try input.readNext(path: "pipe")
            if piece.isEmpty { break }
            received += piece
        }
        #expect(received == sent)
        for await result in outcomes { try result.get() }
    }

    @Test("publishing replaces an existing file only on request")
    func publish() throws {
        let draft = directory.path + "/draft"
        try PrivateFile.write([1], to: draft)
        try PrivateFile.publish(draft, as: path, replacing: false)
        #expect(directory.entries == ["file"])

        try PrivateFile.write([2], to: draft)
        let error = #expect(throws: FileError.self) { try PrivateFile.publish(draft, as: path, replacing: false) }
        #expect(error?.isTaken == true)
        #expect(try PrivateFile.read(path, bytesMax: 1) == [1])

        try PrivateFile.publish(draft, as: path, replacing: true)
        #expect(try PrivateFile.read(path, bytesMax: 1) == [2])
        #expect(directory.entries == ["file"])
    }
}
