internal import Glibc

/// Keeps two runs from renewing the same file. With two different keys, they would look like a stolen certificate.
/// The kernel releases the lock when the process ends, so the lock file can stay.
struct RenewalLock {
    private let descriptor: Int32

    init(for path: String) throws(CommandFailure) {
        let lockPath = path + ".lock"
        descriptor = unsafe open(lockPath, O_RDWR | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0o600)
        guard descriptor >= 0 else {
            let reason = unsafe String(cString: strerror(errno))
            throw .refused("cannot create \(lockPath): \(reason); the command needs write access to the directory")
        }
        guard flock(descriptor, LOCK_EX | LOCK_NB) == 0 else {
            close(descriptor)
            throw .refused("another process is renewing \(path); nothing was changed")
        }
    }

    func release() { close(descriptor) }
}
