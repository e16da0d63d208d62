internal import Glibc

/// The metadata of a file. Symbolic links are followed.
package struct FileFacts: Sendable {
    /// The unit of `st_blocks`, on every file system.
    private static let blockBytes: UInt64 = 512

    package let byteCount: UInt64
    /// The allocated space, which is less than `byteCount` for a sparse or compressed file.
    package let bytesOnDisk: UInt64
    /// As in chmod(1).
    package let mode: UInt32
    /// Unix seconds.
    package let modifiedAt: Int64
    package let isDirectory: Bool
    package let isRegularFile: Bool

    package init(of path: String) throws(FileError) {
        var information = stat()
        try FileError.check("inspect", path, unsafe stat(path, &information))
        byteCount = UInt64(clamping: information.st_size)
        bytesOnDisk = UInt64(clamping: information.st_blocks) * Self.blockBytes
        mode = information.st_mode & 0o7777
        modifiedAt = Int64(information.st_mtim.tv_sec)
        isDirectory = information.st_mode & S_IFMT == S_IFDIR
        isRegularFile = information.st_mode & S_IFMT == S_IFREG
    }
}

/// The capacity of the file system that contains a file's directory. Sizes are in bytes.
package struct FileSystemSpace: Sendable {
    package let total: UInt64
    /// The space available to this process, which may be less than for root.
    package let available: UInt64
    /// How many more files can be created. It is `.max` if only space limits the number, as on btrfs.
    package let availableInodes: UInt64

    package init(of path: String) throws(FileError) {
        var information = statvfs()
        let folder = PrivateFile.parentDirectory(of: path)
        try FileError.check("inspect", folder, unsafe statvfs(folder, &information))
        total = UInt64(information.f_blocks) * UInt64(information.f_frsize)
        available = UInt64(information.f_bavail) * UInt64(information.f_frsize)
        if information.f_files == 0 {
            availableInodes = .max
        } else {
            availableInodes = Self.inodes(reported: UInt64(information.f_favail), in: folder)
        }
    }

    /// Some network and FUSE file systems always report zero free inodes. For zero, this creates and deletes a test
    /// file, and returns `.max` if that works.
    static func inodes(reported count: UInt64, in folder: String) -> UInt64 {
        guard count == 0 else { return count }
        let probe = folder + "/inode.probe"
        try? PrivateFile.discard(probe)
        defer { try? PrivateFile.discard(probe) }
        do throws(FileError) {
            try PrivateFile.createEmpty(probe)
            return .max
        } catch {
            return 0
        }
    }
}

extension PrivateFile {
    /// Returns true if the path itself is a symbolic link, regardless of its target.
    package static func isLink(_ path: String) -> Bool {
        var information = stat()
        return unsafe lstat(path, &information) == 0 && information.st_mode & S_IFMT == S_IFLNK
    }

    /// Returns true if the file's directory is setgid and gives its group full access.
    package static func isInSharedFolder(_ path: String) -> Bool {
        let shared = S_ISGID | S_IRWXG
        guard let directory = try? FileFacts(of: parentDirectory(of: path)) else { return false }
        return directory.mode & shared == shared
    }

    /// Removes all access for anyone but the owner.
    package static func protect(_ path: String) throws(FileError) {
        try FileError.check("protect", path, unsafe chmod(path, 0o600))
    }
}
