import EventLoop
internal import Glibc

/// Runs a program from the `PATH`, and reads its standard output.
package enum ProgramOutput {
    /// Returns false unless the program starts, its whole output is consumed, and it exits with code 0.
    ///
    /// - Parameters:
    ///   - input: The file for its standard input.
    ///   - consume: Returns false to stop reading.
    package static func read(
        of command: [String], input: String = "/dev/null", into consume: ([UInt8]) -> Bool
    ) -> Bool {
        var ends: [Int32] = [-1, -1]
        guard unsafe pipe(&ends) == 0 else { return false }
        let process: pid_t? = spawn(command, input: input, pipe: ends)
        close(ends[1])
        // This also closes the pipe, which ends a program that is still writing.
        let isWhole: Bool = FileDescriptor(owning: ends[0]).readAll(path: command[0], into: consume)
        guard let process else { return false }

        var status: Int32 = 0
        var waited: pid_t
        repeat { waited = unsafe waitpid(process, &status, 0) } while waited < 0 && errno == EINTR
        return isWhole && waited == process && status == 0
    }

    private static func spawn(_ command: [String], input: String, pipe ends: [Int32]) -> pid_t? {
        var actions = unsafe posix_spawn_file_actions_t()
        guard unsafe posix_spawn_file_actions_init(&actions) == 0 else { return nil }
        defer { unsafe posix_spawn_file_actions_destroy(&actions) }
        guard unsafe posix_spawn_file_actions_addclose(&actions, ends[0]) == 0,
            unsafe posix_spawn_file_actions_adddup2(&actions, ends[1], STDOUT_FILENO) == 0,
            unsafe posix_spawn_file_actions_addopen(&actions, STDIN_FILENO, input, O_RDONLY, 0) == 0,
            unsafe posix_spawn_file_actions_addopen(&actions, STDERR_FILENO, "/dev/null", O_WRONLY, 0) == 0
        else { return nil }
        var arguments: [UnsafeMutablePointer<CChar>?] = unsafe command.map { unsafe strdup($0) } + [nil]
        defer { for position in unsafe arguments.indices { unsafe free(arguments[position]) } }
        var process = pid_t()
        guard unsafe posix_spawnp(&process, command[0], &actions, nil, &arguments, environ) == 0 else { return nil }
        return process
    }
}
