import FoundationEssentials
import Glibc

/// Simulates a disk failure for an open file by redirecting its descriptor to a device with the required fault. `heal`
/// restores the descriptor.
struct DescriptorFault {
    /// Writes fail with ENOSPC.
    static let full = "/dev/full"
    /// Writes succeed but are discarded. fsync fails with EINVAL.
    static let failingSync = "/dev/null"

    private let descriptor: Int32
    private let original: Int32

    /// - Returns: nil if this process does not have the file open.
    init?(_ device: String, under path: String) {
        guard let found = Self.descriptor(of: path) else { return nil }
        descriptor = found
        original = dup(found)
        let faulty = unsafe open(device, O_RDWR | O_CLOEXEC)
        precondition(original >= 0 && faulty >= 0 && dup2(faulty, found) == found)
        close(faulty)
    }

    func heal() {
        precondition(dup2(original, descriptor) == descriptor)
        close(original)
    }

    private static func descriptor(of path: String) -> Int32? {
        // Concurrent tests may have thousands of descriptors open.
        let open = (try? FileManager.default.contentsOfDirectory(atPath: "/proc/self/fd")) ?? []
        for candidate in open.compactMap({ Int32($0) }).sorted() {
            var target = [CChar](repeating: 0, count: 4_096)
            let count = unsafe readlink("/proc/self/fd/\(candidate)", &target, target.count)
            guard count > 0 else { continue }
            let opened = String(decoding: target[..<count].map(UInt8.init(bitPattern:)), as: UTF8.self)
            if opened == path { return candidate }
        }
        return nil
    }
}
