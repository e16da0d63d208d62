import Commands

/// The value of `serve --shutdown-delay`.
enum ShutdownDelayOption {
    static let secondsMax: Int64 = 600

    static func duration(_ text: String?) throws(CommandFailure) -> Duration {
        guard let text, !["0", "0s"].contains(text) else { return .zero }
        let seconds = try Lifetime.seconds(text, option: "--shutdown-delay")
        guard (0...secondsMax).contains(seconds) else {
            throw .usage("--shutdown-delay must be from 0 to \(secondsMax) seconds")
        }
        return .seconds(seconds)
    }
}
