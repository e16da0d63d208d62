import Glibc
import Testing

@testable import EventLoop

/// Only libuv 1.45 to 1.48 can leave an entry behind, and only where the kernel allows io_uring.
@Suite("The epoll set after a stream has moved to another loop", .timeLimit(.minutes(30)))
struct DetachEpollTests {
    @Test("a stream that is detached inside onBytes no longer wakes its loop", arguments: Family.allCases)
    func noEntryRemains(family: Family) async throws {
        try await onLoop { loop in
            let pair = try await connection(family, on: loop)
            let server: ByteStream = pair.server
            let entry: String = "ino:\(String(try inode(of: #require(server.descriptor)), radix: 16)) "
            let detached = Events<DetachedDescriptor?>()
            server.onBytes = { _ in
                #expect(isInEpoll(entry) == true)
                detached.send(try? server.detachDescriptor())
            }
            server.resumeReading()
            pair.client.write([1])
            let descriptor: DetachedDescriptor = try #require(await detached.next())
            withExtendedLifetime(descriptor) { #expect(isInEpoll(entry) == false) }
        }
    }

    /// Searches every epoll instance of this process. Nil if they cannot be listed.
    private func isInEpoll(_ entry: String) -> Bool? {
        let names = try? SharedDirectory.fileNames(in: "/proc/self/fdinfo")
        return names?.contains { KernelFile.text("/proc/self/fdinfo/\($0)")?.contains(entry) == true }
    }

    private func inode(of descriptor: Int32) throws -> UInt {
        var status = stat()
        try #require(unsafe fstat(descriptor, &status) == 0)
        return status.st_ino
    }
}
