internal import Glibc

/// A file that has its full length, kept open to be written over.
package final class OverwrittenFile {
    private let path: String
    private let file: FileDescriptor

    package init(_ path: String) throws(FileError) {
        self.path = path
        file = try FileDescriptor.open(path, O_RDWR)
    }

    /// On disk when this returns.
    package func write(_ bytes: [UInt8], at offset: UInt64) throws(FileError) {
        try file.writeAll(bytes.span, at: offset, path: path)
        try FileError.check("sync", path, fdatasync(file.number))
    }
}
