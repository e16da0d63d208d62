internal import CUV
internal import Glibc

/// A failed file operation.
package enum FileError: Error, Equatable, Sendable {
    case notFound(path: String)
    case permissionDenied(path: String)
    /// The file holds more than its reader accepts.
    case tooLarge(path: String, bytesMax: Int)
    /// Users other than its owner may read or write a file that holds a secret. `mode` is as in chmod(1).
    case tooOpen(path: String, mode: UInt32)
    /// The path names a directory, a device or a socket.
    case notAFile(path: String)
    case diskFull(path: String)
    /// Any other error of a system call. `code` is a positive `errno`.
    case system(operation: String, path: String, code: Int32)

    package var isMissing: Bool { if case .notFound = self { true } else { false } }
    package var isDiskFull: Bool { if case .diskFull = self { true } else { false } }
    /// The device failed, for example at a bad sector.
    package var isDeviceError: Bool { if case .system(_, _, EIO) = self { true } else { false } }
    /// Another file has the name.
    package var isTaken: Bool { if case .system(_, _, EEXIST) = self { true } else { false } }
    /// The reader of a pipe has closed it.
    package var isBrokenPipe: Bool { if case .system(_, _, EPIPE) = self { true } else { false } }

    /// A short cause without the path, for a message that names the file itself. Only `system` calls strerror(3). The
    /// other cases have fixed texts, and some cover several errors: `ENOTDIR` reads as `ENOENT`, `EPERM` reads as
    /// `EACCES`, and `ENOSPC` and `EDQUOT` share one text. `notAFile` reads "Is a directory" even for a device or a
    /// socket.
    package var reason: String {
        switch self {
        case .notFound: "No such file or directory"
        case .permissionDenied: "Permission denied"
        case .tooLarge: "File too large"
        case .tooOpen: "Other users have access"
        case .notAFile: "Is a directory"
        case .diskFull: "No space left on device, or disk quota exceeded"
        case .system(_, _, let code): unsafe String(cString: strerror(code))
        }
    }

    /// Throws if `result` is negative, unless `allowing` contains the error. It reads `errno`, so call it directly
    /// after the system call.
    static func check(_ operation: String, _ path: @autoclosure () -> String, _ result: Int32, allowing: @autoclosure () -> [Int32] = []) throws(FileError) {
        let code = errno
        if result < 0, !allowing().contains(code) { throw .from(errno: code, operation: operation, path: path()) }
    }

    static func from(errno code: Int32, operation: String, path: String) -> FileError {
        switch code {
        case ENOENT, ENOTDIR: .notFound(path: path)
        case EACCES, EPERM: .permissionDenied(path: path)
        case ENOSPC, EDQUOT: .diskFull(path: path)
        case EISDIR: .notAFile(path: path)
        default: .system(operation: operation, path: path, code: code)
        }
    }
}

extension FileError: CustomStringConvertible {
    package var description: String {
        switch self {
        case .notFound(let path):
            "\(path) does not exist"
        case .permissionDenied(let path):
            "permission denied for \(path); check its owner and mode, and which user runs this process"
        case .tooLarge(let path, let bytesMax):
            "\(path) is larger than the limit of \(bytesMax) bytes; check that it is the right file"
        case .tooOpen(let path, let mode):
            "\(path) contains a secret but has mode \(String(mode, radix: 8)); change its mode with chmod 600"
        case .notAFile(let path):
            "\(path) is not a regular file"
        case .diskFull(let path):
            "no space left to write \(path); free disk space and try again"
        case .system(let operation, let path, let code):
            "cannot \(operation) \(path): \(systemErrorText(code))"
        }
    }
}
