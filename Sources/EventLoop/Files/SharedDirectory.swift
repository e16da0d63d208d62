internal import Glibc

/// A directory that a user has chosen, and that several commands may use at the same time.
package enum SharedDirectory {
    /// Holds the lock of a directory until it is dropped.
    package final class Lock: Sendable {
        private let directory: FileDescriptor

        fileprivate init(_ directory: consuming FileDescriptor) { self.directory = directory }
    }

    package static func exists(_ path: String) -> Bool { (try? FileFacts(of: path))?.isDirectory == true }

    /// Waits for the lock that flock(1) takes. Some network file systems cannot lock a directory, and are used unlocked.
    package static func lock(_ path: String) throws(FileError) -> Lock {
        let directory = try FileDescriptor.open(path, O_RDONLY | O_DIRECTORY)
        while flock(directory.number, LOCK_EX) != 0, errno == EINTR {}
        return Lock(directory)
    }

    /// The sorted names of the regular files in a directory.
    package static func fileNames(in path: String) throws(FileError) -> [String] {
        try names(in: path).filter { (try? FileFacts(of: "\(path)/\($0)"))?.isRegularFile == true }
    }

    /// The sorted names of the subdirectories, including symbolic links to directories.
    package static func directoryNames(in path: String) throws(FileError) -> [String] {
        try names(in: path).filter { exists("\(path)/\($0)") }
    }

    /// For a path that `names` has returned.
    package static func isBrokenLink(_ path: String) -> Bool { (try? FileFacts(of: path)) == nil }

    /// The sorted names of everything in a directory.
    package static func names(in path: String) throws(FileError) -> [String] {
        guard let handle = unsafe opendir(path) else { throw .from(errno: errno, operation: "list", path: path) }
        defer { unsafe closedir(handle) }
        var names: [String] = []
        while let entry = unsafe readdir(handle) {
            let name: String = unsafe withUnsafePointer(to: &entry.pointee.d_name) {
                unsafe $0.withMemoryRebound(to: CChar.self, capacity: 256) { unsafe String(cString: $0) }
            }
            if name != ".", name != ".." { names.append(name) }
        }
        return names.sorted()
    }
}
