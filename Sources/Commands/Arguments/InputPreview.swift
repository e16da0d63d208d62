internal import CLinux
internal import Glibc

/// Reads the start of standard input without consuming it. The input may be the rest of the script that runs this command.
package enum InputPreview {
    /// The writer of a pipe may first have to connect to another machine. A pipe from `ssh` can also stay empty forever.
    private static let pipeWaitMilliseconds: Int32 = 3_000

    /// Nil unless the input is a file or a pipe.
    package static func bytes(atMost bytesMax: Int) -> [UInt8]? {
        var information = stat()
        guard unsafe fstat(STDIN_FILENO, &information) == 0 else { return nil }
        var bytes = [UInt8](repeating: 0, count: bytesMax)
        let count: Int
        switch information.st_mode & S_IFMT {
        case S_IFREG: count = unsafe pread(STDIN_FILENO, &bytes, bytesMax, 0)
        case S_IFIFO: count = copyFromPipe(to: &bytes)
        default: return nil
        }
        return count < 0 ? nil : Array(bytes.prefix(count))
    }

    private static func copyFromPipe(to bytes: inout [UInt8]) -> Int {
        var wanted = pollfd(fd: STDIN_FILENO, events: Int16(POLLIN), revents: 0)
        var ends: [Int32] = [0, 0]
        guard unsafe poll(&wanted, 1, pipeWaitMilliseconds) > 0, unsafe pipe(&ends) == 0 else { return 0 }
        defer { for end in ends { close(end) } }
        let count: Int = clinux_tee(STDIN_FILENO, ends[1], UInt(bytes.count))
        return count > 0 ? unsafe read(ends[0], &bytes, count) : 0
    }
}
