import EventLoop

/// A lock file in the configuration directory, which all of this user's commands share.
struct CommandLock {
    /// How long a command waits for another command that holds the lock.
    private static let timeout: Duration = .seconds(30)
    private static let pause: Duration = .milliseconds(20)

    let directory: String
    let name: String

    func locked<Value>(_ body: () async throws(CommandFailure) -> Value) async throws(CommandFailure) -> Value {
        let lock: ProcessLock = try await acquire()
        defer { lock.release() }
        return try await body()
    }

    private func acquire() async throws(CommandFailure) -> ProcessLock {
        let deadline: MonotonicInstant = .now() + Self.timeout
        while true {
            do throws(ProcessLockError) {
                do throws(FileError) { try PrivateFile.makeDirectory(directory) } catch { throw .file(error) }
                return try ProcessLock.acquire(file: "\(directory)/\(name)")
            } catch .held where deadline > .now() {
                try? await Task.sleep(for: Self.pause)
            } catch {
                throw .refused("\(error)")
            }
        }
    }
}
