internal import Glibc

/// Runs a command with `/bin/sh`. Its output goes to standard error, so that it does not mix with a result.
package enum ShellCommand {
    package enum Outcome: Equatable {
        case succeeded
        /// The text gives the exit code or the signal.
        case failed(String)
        case notStarted
    }

    package static func run(_ command: String) -> Outcome {
        guard let process = spawn(command) else { return .notStarted }
        var status: Int32 = 0
        var waited: pid_t
        repeat { waited = unsafe waitpid(process, &status, 0) } while waited < 0 && errno == EINTR
        if waited == process, status == 0 { return .succeeded }
        // The macros WTERMSIG and WEXITSTATUS are not available in Swift.
        let signal = status & 0x7F
        let exitCode = (status >> 8) & 0xFF
        return .failed(signal == 0 ? "exit code \(exitCode)" : "signal \(signal)")
    }

    /// What a command prints. Nil if the command fails.
    package static func output(of command: String) -> [UInt8]? {
        guard let pipe = unsafe popen(command, "r") else { return nil }
        var bytes: [UInt8] = []
        while let byte = unsafe UInt8(exactly: fgetc(pipe)) { bytes.append(byte) }
        return unsafe pclose(pipe) == 0 ? bytes : nil
    }

    private static func spawn(_ command: String) -> pid_t? {
        var actions = unsafe posix_spawn_file_actions_t()
        guard unsafe posix_spawn_file_actions_init(&actions) == 0 else { return nil }
        defer { unsafe posix_spawn_file_actions_destroy(&actions) }
        var attributes = posix_spawnattr_t()
        guard unsafe posix_spawnattr_init(&attributes) == 0 else { return nil }
        defer { unsafe posix_spawnattr_destroy(&attributes) }
        guard resetSignals(in: &attributes) else { return nil }
        guard unsafe posix_spawn_file_actions_adddup2(&actions, STDERR_FILENO, STDOUT_FILENO) == 0 else { return nil }
        var arguments: [UnsafeMutablePointer<CChar>?] = unsafe [strdup("sh"), strdup("-c"), strdup(command), nil]
        defer { for position in unsafe arguments.indices { unsafe free(arguments[position]) } }
        var process = pid_t()
        guard unsafe posix_spawn(&process, "/bin/sh", &actions, &attributes, &arguments, environ) == 0 else {
            return nil
        }
        return process
    }

    /// A child inherits blocked and ignored signals, and this process has both. Returns false on failure.
    private static func resetSignals(in attributes: inout posix_spawnattr_t) -> Bool {
        var blocked = sigset_t()
        unsafe sigemptyset(&blocked)
        guard unsafe posix_spawnattr_setsigmask(&attributes, &blocked) == 0 else { return false }

        var restored = sigset_t()
        unsafe sigemptyset(&restored)
        unsafe sigaddset(&restored, SIGPIPE)
        guard unsafe posix_spawnattr_setsigdefault(&attributes, &restored) == 0 else { return false }

        let flags = Int16(POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF)
        return unsafe posix_spawnattr_setflags(&attributes, flags) == 0
    }
}
