internal import CLinux
import EventLoop
internal import Glibc

/// The place of a file that a renewal replaces, after symbolic links are followed. The file may not exist yet.
///
/// root often renews files in another user's directory. The directory stays open, so that this user cannot redirect a
/// write after the checks.
struct FileLocation: Equatable {
    /// The kernel has the same limit.
    static let linksMax: Int = 40

    private struct Link {
        let target: String
        let owner: uid_t
    }

    /// A path, split after its last slash.
    private struct PathParts {
        /// It is empty or ends with a slash.
        let directory: String
        let name: String
    }

    /// An open directory, and its metadata at the time when it was opened.
    private final class Directory {
        let descriptor: Int32
        let status: stat

        init(containing path: String) throws(CommandFailure) {
            let prefix: String = FileLocation.split(path).directory
            let opened: Int32 = unsafe Glibc.open(prefix + ".", clinux_open_path_only | O_DIRECTORY | O_CLOEXEC)
            guard opened >= 0 else { throw .system("open the directory of", path) }
            var found = stat()
            unsafe fstat(opened, &found)
            descriptor = opened
            status = found
        }

        deinit { close(descriptor) }
    }

    let path: String
    private let parent: Directory

    var name: String { Self.split(path).name }
    var directory: Int32 { parent.descriptor }
    var directoryStatus: stat { parent.status }

    /// Nil if the file does not exist.
    var status: stat? {
        var found = stat()
        return unsafe fstatat(directory, name, &found, AT_SYMLINK_NOFOLLOW) == 0 ? found : nil
    }

    private init(path: String, parent: Directory) {
        self.path = path
        self.parent = parent
    }

    /// A link that belongs to another user must lead to a file of that user. Otherwise the user could make this process
    /// overwrite any file.
    init(_ path: String) throws(CommandFailure) {
        var location = FileLocation(path: path, parent: try Directory(containing: path))
        var linkOwners: [uid_t] = []
        while let status = location.status, status.st_mode & S_IFMT == S_IFLNK {
            guard linkOwners.count < Self.linksMax else {
                throw .refused("\(path) leads through more than \(Self.linksMax) symbolic links")
            }
            let link = try location.link()
            linkOwners.append(link.owner)
            let isAbsolute = link.target.utf8.first == Self.slash
            let target = isAbsolute ? link.target : Self.split(location.path).directory + link.target
            location = FileLocation(path: target, parent: try Directory(containing: target))
        }
        let status: stat? = location.status
        let isRegularOrMissing = status.map { $0.st_mode & S_IFMT == S_IFREG } ?? true
        guard !location.name.isEmpty, isRegularOrMissing else {
            throw .refused("\(path) is not a regular file, so a renewal cannot replace it")
        }
        let root: uid_t = 0
        let owner: uid_t = (status ?? location.directoryStatus).st_uid
        let trustedUsers = [root, geteuid(), owner]
        guard linkOwners.allSatisfy(trustedUsers.contains) else {
            throw .refused(
                "\(path) is another user's symbolic link to a file that is not theirs; if you trust the link, pass the path of its target"
            )
        }
        self = location
    }

    static func == (first: FileLocation, second: FileLocation) -> Bool {
        first.directoryStatus.st_dev == second.directoryStatus.st_dev
            && first.directoryStatus.st_ino == second.directoryStatus.st_ino && first.name == second.name
    }

    /// A file in the same directory. It is never reached through a symbolic link.
    func appending(_ suffix: String) -> FileLocation { FileLocation(path: path + suffix, parent: parent) }

    /// Returns a negative number and sets `errno` if the file cannot be opened. A new file is private.
    func open(_ flags: Int32) -> Int32 {
        unsafe openat(directory, name, flags | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC, 0o600)
    }

    /// Returns no bytes if the file does not exist.
    func read() throws(CommandFailure) -> [UInt8] {
        let descriptor: Int32 = open(O_RDONLY)
        if descriptor < 0, errno == ENOENT { return [] }
        guard descriptor >= 0 else { throw .system("read", path) }
        let file = FileDescriptor(owning: descriptor)
        var bytes: [UInt8] = []
        while bytes.count <= FileArgument.bytesMax {
            let chunk: [UInt8]
            do throws(FileError) {
                chunk = try file.readNext(path: path)
            } catch {
                throw .cannot("read \(path)", because: error)
            }
            if chunk.isEmpty { return bytes }
            bytes += chunk
        }
        throw .refused("\(path) is larger than the limit of \(FileArgument.bytesMax) bytes")
    }

    func remove() { unsafe unlinkat(directory, name, 0) }

    /// Reads both values from one descriptor, so that they describe the same link.
    private func link() throws(CommandFailure) -> Link {
        let descriptor: Int32 = open(clinux_open_path_only)
        guard descriptor >= 0 else { throw .system("follow", path) }
        defer { close(descriptor) }
        var status = stat()
        var target = [CChar](repeating: 0, count: Int(PATH_MAX))
        let count: Int = unsafe readlinkat(descriptor, "", &target, Int(PATH_MAX))
        guard count > 0, unsafe fstat(descriptor, &status) == 0 else { throw .system("follow", path) }
        let bytes = target.prefix(count).map(UInt8.init(bitPattern:))
        return Link(target: String(decoding: bytes, as: UTF8.self), owner: status.st_uid)
    }

    private static let slash = UInt8(ascii: "/")

    private static func split(_ path: String) -> PathParts {
        let bytes: [UInt8] = Array(path.utf8)
        let start: Int = bytes.lastIndex(of: slash).map { $0 + 1 } ?? 0
        return PathParts(
            directory: String(decoding: bytes[..<start], as: UTF8.self),
            name: String(decoding: bytes[start...], as: UTF8.self))
    }
}

extension CommandFailure {
    /// Describes the system call that has just failed.
    static func system(_ action: String, _ path: String, advice: String? = nil) -> CommandFailure {
        let reason: String = unsafe String(cString: strerror(errno))
        var message = "cannot \(action) \(path): \(reason)"
        if let advice { message += "; " + advice }
        return .refused(message)
    }
}
