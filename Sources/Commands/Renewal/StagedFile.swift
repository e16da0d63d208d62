internal import CLinux
import EventLoop
internal import Glibc

/// The new content of a credential file, written beside it. `commit` replaces the file atomically. Creating a staged
/// file checks everything that could prevent that, and one that is not committed removes itself.
///
/// The temporary name is fixed, so the caller must hold a `RenewalLock` for the file. The next run removes what a crash
/// leaves.
final class StagedFile {
    private let location: FileLocation
    private let temporary: FileLocation
    private var isCommitted: Bool = false

    /// - Parameter model: The file whose owner, mode and ACL the new one gets, so that the same users can read it. If it
    ///   does not exist, the new file is private.
    init(_ bytes: [UInt8], for location: FileLocation, like model: FileLocation) throws(CommandFailure) {
        try Self.requireReplaceable(location)
        let temporary: FileLocation = location.appending(".staged")
        try Self.write(bytes, to: temporary, like: model)
        self.location = location
        self.temporary = temporary
    }

    /// Follows symbolic links in both paths.
    convenience init(_ text: String, for path: String, like model: String) throws(CommandFailure) {
        try self.init(Array(text.utf8), for: try FileLocation(path), like: try FileLocation(model))
    }

    deinit { if !isCommitted { temporary.remove() } }

    /// Renames the files in order before it waits for the disk, so that readers rarely see only some of them replaced.
    static func commit(_ files: [StagedFile]) throws(CommandFailure) {
        for file in files {
            let directory: Int32 = file.location.directory
            let hadOtherLinks: Bool = (file.location.status?.st_nlink ?? 1) > 1
            guard unsafe renameat(directory, file.temporary.name, directory, file.location.name) == 0 else {
                throw .system("replace", file.location.path)
            }
            file.isCommitted = true
            if hadOtherLinks {
                Terminal.error("WARNING: the other hard links of \(file.location.path) keep the old content.")
            }
        }
        for file in files {
            do throws(FileError) {
                try PrivateFile.synchronizeDirectoryIfReadable(".", relativeTo: file.location.directory)
            } catch {
                throw .cannot("replace \(file.location.path)", because: error)
            }
        }
    }

    private static func write(_ bytes: [UInt8], to temporary: FileLocation, like model: FileLocation)
        throws(CommandFailure)
    {
        temporary.remove()
        let descriptor = temporary.open(O_WRONLY | O_CREAT | O_EXCL)
        guard descriptor >= 0 else {
            throw .system("create", temporary.path, advice: "the command needs write access to the directory")
        }
        do throws(CommandFailure) {
            try fill(FileDescriptor(owning: descriptor), at: temporary.path, with: bytes, like: model)
        } catch {
            temporary.remove()
            throw error
        }
    }

    private static func fill(
        _ file: consuming FileDescriptor, at path: String, with bytes: [UInt8], like model: FileLocation
    ) throws(CommandFailure) {
        do throws(FileError) {
            try file.writeNext(bytes, path: path)
        } catch {
            throw .cannot("write \(path)", because: error)
        }
        try FileAccess.copy(from: model, to: file.number)
        do throws(FileError) {
            try file.finish(path: path)
        } catch {
            throw .cannot("write \(path)", because: error)
        }
    }

    /// These files could only be overwritten in place, where a crash or a full disk would leave half a credential.
    private static func requireReplaceable(_ location: FileLocation) throws(CommandFailure) {
        func refusal(_ reason: String) -> CommandFailure {
            .refused("cannot replace \(location.path), because \(reason)")
        }
        let attributes: UInt64 = Self.attributes(of: location.name, in: location.directory)
        guard attributes & UInt64(STATX_ATTR_MOUNT_ROOT) == 0 else {
            throw refusal("it is a mount point; mount its directory instead of the file")
        }
        let protection = UInt64(STATX_ATTR_IMMUTABLE | STATX_ATTR_APPEND)
        guard (attributes | Self.attributes(of: ".", in: location.directory)) & protection == 0 else {
            throw refusal("it or its directory is immutable or append-only; change that with chattr")
        }
    }

    private static func attributes(of name: String, in directory: Int32) -> UInt64 {
        var result = statx()
        return unsafe clinux_statx(directory, name, AT_SYMLINK_NOFOLLOW, &result) == 0 ? result.stx_attributes : 0
    }
}
