import Glibc
import Synchronization

/// Ports that nothing on this machine listens on and that no other test was given, in whichever process. They lie
/// below the range that the system hands out by itself, so no connection of another test lands on one by chance.
enum FreePorts {
    private static let range = 20_000..<28_000
    /// A process has so many for itself by listening on the first of them, until it ends.
    private static let blockCount = 100
    private static let next = Mutex(range.lowerBound)

    static func take() async throws -> Int {
        try next.withLock { next in
            while range.contains(next) {
                let port = next
                let isFirst = port.isMultiple(of: blockCount)
                let descriptor = listening(on: port)
                next += isFirst && descriptor == nil ? blockCount : 1
                guard !isFirst, let descriptor else { continue }
                // A child that is being started has a copy of the descriptor.
                shutdown(descriptor, Int32(SHUT_RDWR))
                close(descriptor)
                return port
            }
            throw TestFailure("no free port in \(range)")
        }
    }

    private static func listening(on port: Int) -> Int32? {
        let descriptor = socket(AF_INET, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
        var address = sockaddr_in()
        var isOn = Int32(1)
        address.sin_family = sa_family_t(AF_INET)
        address.sin_port = UInt16(port).bigEndian
        address.sin_addr.s_addr = INADDR_LOOPBACK.bigEndian
        unsafe setsockopt(descriptor, SOL_SOCKET, SO_REUSEADDR, &isOn, socklen_t(MemoryLayout<Int32>.size))
        let bound = unsafe withUnsafeBytes(of: address) {
            unsafe bind(descriptor, $0.baseAddress?.assumingMemoryBound(to: sockaddr.self), socklen_t($0.count))
        }
        if bound == 0, listen(descriptor, 1) == 0 { return descriptor }
        close(descriptor)
        return nil
    }
}
