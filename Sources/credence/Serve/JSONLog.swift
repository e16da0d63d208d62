import API
import Commands
import EventLoop
import Logging
import Synchronization

/// Turns everything that `serve` writes to standard error into JSON lines when its log format is json. This includes
/// errors from before the logger exists.
enum JSONLog {
    private static let isEnabled = Atomic(false)

    static func use(_ format: LogFormat) { isEnabled.store(format == .json, ordering: .relaxed) }

    /// Nil unless the log format is json.
    static func line(_ message: String, _ level: Logger.Level) -> String? {
        guard isEnabled.load(ordering: .relaxed) else { return nil }
        return LineLogHandler.line(.json, at: WallClock.nowMilliseconds(), level, message, [])
    }

    /// The log format of a `serve` command whose other options may be invalid.
    static func format(ofServe arguments: [String], environment: @escaping (String) -> String? = Terminal.environment)
        -> LogFormat
    {
        var file = value(of: "--config", in: arguments)
        // A pipe can be read only once, and the settings need it.
        if let path = file, StreamArgument.isInput(path) { file = nil }
        let sources =
            (try? OptionSources(file: file, environment: environment))
            ?? (try? OptionSources(file: nil, environment: environment))
        let flag = value(of: "--log-format", in: arguments)
        guard let name = try? sources?.value("log-format", flag) else { return .text }
        return LogFormat(rawValue: name.lowercased()) ?? .text
    }

    /// The last value of an option, written as `--name VALUE` or `--name=VALUE`.
    private static func value(of option: String, in arguments: [String]) -> String? {
        var value: String?
        for (previous, argument) in zip([""] + arguments, arguments) {
            if previous == option { value = argument }
            if argument.hasPrefix(option + "=") { value = String(argument.dropFirst(option.count + 1)) }
        }
        return value
    }
}
