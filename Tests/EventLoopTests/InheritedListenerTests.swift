import Glibc
import Testing

@testable import EventLoop

@Suite("A listener inherited by a child process between fork and exec", .timeLimit(.minutes(30)))
struct InheritedListenerTests {
    @Test("closing the listener also stops the inherited descriptor from listening")
    func closed() async throws {
        try await onLoop { loop in
            let listener = try StreamListener.listen(on: .loopback(port: 0), loop: loop) { $0.close() }
            let own = try #require((0..<65_536).first { Self.listens($0, at: listener.localAddress) })
            let copy = fcntl(own, F_DUPFD_CLOEXEC, 0)
            defer { _ = close(copy) }
            #expect(Self.listens(copy, at: listener.localAddress))
            listener.close()
            #expect(!Self.listens(copy, at: listener.localAddress))
        }
    }

    private static func listens(_ descriptor: Int32, at address: SocketAddress) -> Bool {
        var accepts = Int32(0)
        var size = socklen_t(MemoryLayout<Int32>.size)
        let status = unsafe getsockopt(descriptor, SOL_SOCKET, SO_ACCEPTCONN, &accepts, &size)
        return status == 0 && accepts == 1 && SocketAddress.ofSelf(descriptor) == address
    }
}
