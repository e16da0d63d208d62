internal import Glibc

/// The new content of a credential file, written beside it. `commit` replaces the file atomically.
///
/// The temporary name is fixed, so the caller must hold a `RenewalLock`. The next run removes what a crash leaves.
struct StagedFile {
    private let path: String
    private let temporary: String

    /// - Parameter model: the file whose owner and mode the new one gets, so that the application can still read it.
    ///   If it does not exist, only the current user can read the new file.
    init(_ text: String, for path: String, like model: String) throws(CommandFailure) {
        self.path = path
        temporary = path + ".staged"
        Terminal.remove(temporary)
        guard let file = Terminal.create(temporary) else { throw Self.failure("create", temporary) }
        var information = stat()
        var failure: CommandFailure?
        if unsafe stat(model, &information) == 0,
            fchown(file, information.st_uid, information.st_gid) != 0 || fchmod(file, information.st_mode & 0o777) != 0
        {
            failure = Self.failure("keep the owner and mode of", model)
        }
        if failure == nil, !Terminal.writeWhole(text, to: file) { failure = Self.failure("write", temporary) }
        if !Terminal.finish(file), failure == nil { failure = Self.failure("write", temporary) }
        if let failure {
            Terminal.remove(temporary)
            throw failure
        }
    }

    /// Renames the files in order before it waits for the disk, so that readers rarely see only some of them replaced.
    static func commit(_ files: [StagedFile]) throws(CommandFailure) {
        for file in files.dropLast() {
            guard unsafe rename(file.temporary, file.path) == 0 else { throw failure("replace", file.path) }
        }
        guard let last = files.last else { return }
        guard Terminal.name(last.temporary, as: last.path, replacing: true) else { throw failure("replace", last.path) }
        // The other files may be in other directories.
        for file in files.dropLast() where !Terminal.name(file.path, as: file.path, replacing: true) {
            throw failure("replace", file.path)
        }
    }

    private static func failure(_ action: String, _ path: String) -> CommandFailure {
        let reason = unsafe String(cString: strerror(errno))
        return .refused("cannot \(action) \(path): \(reason)")
    }
}
