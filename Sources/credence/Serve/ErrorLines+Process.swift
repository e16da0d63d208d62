import API
import Commands
import EventLoop
import Logging
import Synchronization

/// The instance that writes to this process's standard error.
extension ErrorLines {
    private static let ofProcess = Mutex<ErrorLines?>(nil)

    /// Set once a member starts in this process. Nil for other commands, which may block on their reader.
    static var current: ErrorLines? { ofProcess.withLock { $0 } }

    /// Creates the instance, makes it `current`, and sets the format of `JSONLog`.
    static func start(_ format: LogFormat) throws(CommandFailure) -> ErrorLines {
        do throws(EventLoopError) {
            let lines = try ErrorLines(
                write: { Terminal.writeError($0) },
                notice: { count in
                    let message = "log lines were dropped because standard error was not being read"
                    return LineLogHandler.line(
                        format, at: WallClock.nowMilliseconds(), .warning, message, [("count", "\(count)")])
                })
            ofProcess.withLock { $0 = lines }
            JSONLog.use(format)
            return lines
        } catch {
            throw .refused("cannot start logging: \(error)")
        }
    }
}
