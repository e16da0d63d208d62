package import EventLoop
internal import Glibc

/// A file argument that can be read or written only once, in order: `-`, an inherited descriptor or a named pipe.
package enum StreamArgument {
    package static func isStandardInput(_ path: String) -> Bool {
        ["-", "/dev/stdin", "/dev/fd/0", "/proc/self/fd/0"].contains(path)
    }

    package static func isStandardOutput(_ path: String) -> Bool {
        ["-", "/dev/stdout", "/dev/fd/1", "/proc/self/fd/1"].contains(path)
    }

    /// Whether the path has a meaning only in this process, like the one that a shell passes for `<(command)`.
    package static func isInherited(_ path: String) -> Bool {
        ["-", "/dev/stdin", "/dev/stdout", "/dev/stderr"].contains(path) || path.hasPrefix("/dev/fd/")
            || path.hasPrefix("/proc/self/fd/")
    }

    package static func isInput(_ path: String) -> Bool { isStandardInput(path) || type(of: path) == S_IFIFO }

    package static func isOutput(_ path: String) -> Bool {
        isInherited(path) || [S_IFIFO, S_IFCHR].contains(type(of: path))
    }

    /// Whether something other than a regular file has this name.
    package static func isSpecial(_ path: String) -> Bool {
        guard let fileType = type(of: path) else { return false }
        return fileType != S_IFREG
    }

    /// Passes everything in the stream to `receive`, piece by piece. A named pipe waits for its writer.
    package static func read(_ path: String, receive: ([UInt8]) throws(CommandFailure) -> Void) throws(CommandFailure) {
        if isStandardInput(path) { try StandardInput.claimForData() }
        let descriptor = isStandardInput(path) ? dup(STDIN_FILENO) : unsafe open(path, O_RDONLY | O_CLOEXEC)
        guard descriptor >= 0 else { throw .usage("cannot read \(name(ofInput: path)): \(reason)") }
        let stream = FileDescriptor(owning: descriptor)
        while true {
            let piece: [UInt8]
            do throws(FileError) {
                piece = try stream.readNext(path: path)
            } catch {
                throw .usage("cannot read \(name(ofInput: path)): \(error.reason)")
            }
            if piece.isEmpty { return }
            try receive(piece)
        }
    }

    /// A named pipe waits for its reader.
    package static func openForWriting(_ path: String) throws(CommandFailure) -> FileDescriptor {
        let descriptor =
            isStandardOutput(path) ? dup(STDOUT_FILENO) : unsafe open(path, O_WRONLY | O_APPEND | O_CLOEXEC)
        guard descriptor >= 0 else { throw .refused("cannot write to \(name(ofOutput: path)): \(reason)") }
        guard isatty(descriptor) == 0 else {
            close(descriptor)
            throw .usage("\(name(ofOutput: path)) is a terminal; redirect the output to a file or a pipe")
        }
        return FileDescriptor(owning: descriptor)
    }

    package static func name(ofInput path: String) -> String { path == "-" ? "standard input" : path }

    package static func name(ofOutput path: String) -> String { path == "-" ? "standard output" : path }

    /// Why the last system call failed.
    private static var reason: String { unsafe String(cString: strerror(errno)) }

    private static func type(of path: String) -> mode_t? {
        var information = stat()
        return unsafe stat(path, &information) == 0 ? information.st_mode & S_IFMT : nil
    }
}
