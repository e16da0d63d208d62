internal import Glibc

/// Repairs what a parent process can leave in an unusual state.
enum InheritedState {
    static func normalize() {
        occupyStandardDescriptors()
        // With a blocked SIGTERM, a member could only be killed.
        var signals = sigset_t()
        unsafe sigemptyset(&signals)
        unsafe sigprocmask(SIG_SETMASK, &signals, nil)
        // The owner must be able to use the files and directories that it creates.
        let groupAndOthers: mode_t = 0o077
        let inheritedMask = umask(groupAndOthers)
        umask(inheritedMask & groupAndOthers)
    }

    /// If standard error is closed, the next file that is opened takes its number, and log lines would overwrite that file.
    ///
    /// /dev/null is opened in the wrong direction, so that using the stream still fails.
    private static func occupyStandardDescriptors() {
        for descriptor in [STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO] where fcntl(descriptor, F_GETFD) < 0 {
            _ = unsafe open("/dev/null", descriptor == STDIN_FILENO ? O_WRONLY : O_RDONLY)
        }
    }
}
