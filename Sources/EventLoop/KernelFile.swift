internal import Glibc

/// A file in /proc or /sys. Its reported size says nothing about its content.
package enum KernelFile {
    private static let bytesMax: Int = 64 << 10

    package static func text(_ path: String) -> String? {
        guard let file = try? FileDescriptor.open(path, O_RDONLY),
            let bytes = try? file.readAll(bytesMax: bytesMax, path: path)
        else { return nil }
        return String(decoding: bytes, as: UTF8.self)
    }
}
