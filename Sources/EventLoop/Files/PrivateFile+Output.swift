internal import Glibc

/// Operations for the output of commands. A user chooses its place, which may be a network share or a drop directory.
extension PrivateFile {
    /// Gives a finished file its final name, which is durable when this returns.
    ///
    /// - Parameter replacing: If false, an existing `destination` stays, and the error's `isTaken` is true.
    package static func publish(_ path: String, as destination: String, replacing: Bool) throws(FileError) {
        if replacing {
            try FileError.check("move", destination, unsafe rename(path, destination))
        } else {
            try moveWithoutReplacing(path, to: destination)
        }
        try synchronizeDirectoryIfReadable(parentDirectory(of: destination), relativeTo: AT_FDCWD)
    }

    /// Makes the names in a directory durable. Skips a drop directory, which is writable but not readable.
    ///
    /// - Parameter base: The descriptor of the directory at which a relative `path` starts.
    package static func synchronizeDirectoryIfReadable(_ path: String, relativeTo base: Int32) throws(FileError) {
        let number = unsafe openat(base, path, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
        if number < 0, errno == EACCES { return }
        try FileError.check("open", path, number)
        try FileDescriptor(owning: number).finish(path: path)
    }

    /// Creates a directory that only its owner can access. Fails if the name is taken or the parent is missing.
    package static func createNewDirectory(_ path: String) throws(FileError) {
        try FileError.check("create directory", path, unsafe mkdir(path, 0o700))
    }

    private static func moveWithoutReplacing(_ path: String, to destination: String) throws(FileError) {
        // Unlike `rename`, `link` never takes the name from another file.
        if unsafe link(path, destination) == 0 {
            try? discard(path)
            return
        }
        if errno == EEXIST || exists(destination) {
            throw .system(operation: "move", path: destination, code: EEXIST)
        }
        // SMB shares and mounted object stores have no hard links.
        try FileError.check("move", destination, unsafe rename(path, destination))
    }
}
