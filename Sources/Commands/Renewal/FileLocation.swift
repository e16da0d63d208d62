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
    init(_ given: String) throws(CommandFailure) {
        var location = FileLocation(path: given, parent: try Directory(containing: given))
        var linkOwners: [uid_t] = []
        while let status = location.status, status.st_mode & S_IFMT == S_IFLNK {
            guard linkOwners.count < Self.linksMax else {
                throw .refused("\(given) leads through more than \(Self.linksMax) symbolic links")
            }
            let link: (target: String, owner: uid_t) = try location.link()
            linkOwners.append(link.owner)
            let path: String =
                link.target.utf8.first == Self.slash ? link.target : Self.split(location.path).directory + link.target
            location = FileLocation(path: path, parent: try Directory(containing: path))
        }
        let status: stat? = location.status
        guard !location.name.isEmpty, status.map({ $0.st_mode & S_IFMT == S_IFREG }) ?? true else {
            throw .refused("\(given) is not a regular file, so a renewal cannot replace it")
        }
        let owner: uid_t = (status ?? location.directoryStatus).st_uid
        guard linkOwners.allSatisfy({ [0, geteuid(), owner].contains($0) }) else {
            throw .refused(
                "\(given) is another user's symbolic link to a file that is not theirs; if you trust the link, pass the path of its target"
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
    private func link() throws(CommandFailure) -> (target: String, owner: uid_t) {
        let descriptor: Int32 = open(clinux_open_path_only)
        guard descriptor >= 0 else { throw .system("follow", path) }
        defer { close(descriptor) }
        var status = stat()
        var target = [CChar](repeating: 0, count: Int(PATH_MAX))
        let count: Int = unsafe readlinkat(descriptor, "", &target, Int(PATH_MAX))
        guard count > 0, unsafe fstat(descriptor, &status) == 0 else { throw .system("follow", path) }
        return (String(decoding: target.prefix(count).map(UInt8.init(bitPattern:)), as: UTF8.self), status.st_uid)
    }

    private static let slash = UInt8(ascii: "/")

    /// The directory is empty or ends with a slash.
    private static func split(_ path: String) -> (directory: String, name: String) {
        let bytes: [UInt8] = Array(path.utf8)
        let start: Int = bytes.lastIndex(of: slash).map { $0 + 1 } ?? 0
        return (String(decoding: bytes[..<start], as: UTF8.self), String(decoding: bytes[start...], as: UTF8.self))
    }
}

extension CommandFailure {
    /// Describes the system call that has just failed.
    static func system(_ action: String, _ path: String, advice: String? = nil) -> CommandFailure {
        let reason: String = unsafe String(cString: strerror(errno))
        return .refused("cannot \(action) \(path): \(reason)\(advice.map { "; " + $0 } ?? "")")
    }
}
