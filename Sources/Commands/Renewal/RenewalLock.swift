internal import Glibc

/// Keeps two runs from renewing the same file. With two different keys, they would look like a stolen certificate.
/// The kernel releases the lock when the process ends, so the lock file can stay.
struct RenewalLock {
    private let descriptor: Int32

    /// All paths that lead to one file share its lock.
    init(for path: String) throws(CommandFailure) {
        let file = try FileLocation(path)
        let lock: FileLocation = file.appending(".lock")
        let descriptor: Int32 = Self.open(lock, for: file)
        guard descriptor >= 0 else {
            throw .system("create", lock.path, advice: "the command needs write access to the directory")
        }
        var opened = stat()
        // Another run may have replaced the lock file since this one opened it.
        guard flock(descriptor, LOCK_EX | LOCK_NB) == 0, unsafe fstat(descriptor, &opened) == 0,
            opened.st_ino == lock.status?.st_ino
        else {
            close(descriptor)
            throw .refused("another process is renewing \(path); nothing was changed")
        }
        self.descriptor = descriptor
    }

    func release() { close(descriptor) }

    /// Returns a negative number and sets `errno` on failure. The lock file belongs to the owner of `file`, even if root
    /// creates it.
    private static func open(_ lock: FileLocation, for file: FileLocation) -> Int32 {
        let existing: Int32 = lock.open(O_RDWR)
        if existing >= 0 { return existing }
        // The file got a new owner, or an earlier version left a lock file that belongs to root.
        if errno == EACCES, isForeign(lock, besideOwn: file) {
            lock.remove()
        }
        let created: Int32 = lock.open(O_RDWR | O_CREAT | O_EXCL)
        if created < 0, errno == EEXIST { return lock.open(O_RDWR) }
        guard created >= 0 else { return created }
        let owner: stat = file.status ?? file.directoryStatus
        _ = fchown(created, owner.st_uid, owner.st_gid)
        return created
    }

    /// Whether the current user owns the file, but not its lock file.
    private static func isForeign(_ lock: FileLocation, besideOwn file: FileLocation) -> Bool {
        lock.status?.st_uid != geteuid() && (file.status ?? file.directoryStatus).st_uid == geteuid()
    }
}
