import Bodies
import EventLoop
package import Intake
import JOSE
import Notation

/// Parses a time on the command line into Unix seconds. The cluster timestamps tokens, so relative times use the
/// cluster's time. With a local clock that is behind, `now` would miss the newest tokens.
package enum Moment {
    static let unknownClusterTime: CommandFailure = .refused(
        "this member cannot determine the cluster time; use another member, and run `credence doctor`")

    /// For a date, returns the first second of the day.
    package static func start(of text: String, option: String, _ direction: TimeText.Direction, now: Int64)
        throws(CommandFailure) -> Int64
    {
        try range(text, option, direction, now).lowerBound
    }

    /// The upper bound for an issue time. For a day that has not ended yet, returns `now`.
    package static func passed(_ text: String, option: String, now: Int64) throws(CommandFailure) -> Int64 {
        let range = try range(text, option, .past, now)
        return range.contains(now) ? now : range.upperBound
    }

    /// For a date, returns the last second of the day.
    package static func end(of text: String, option: String, _ direction: TimeText.Direction, now: Int64)
        throws(CommandFailure)
        -> Int64
    {
        try range(text, option, direction, now).upperBound
    }

    /// Parses `--before`. The current time is extended by one second, because another member's clock may already be
    /// there.
    static func issuedUntil(_ text: String, at connection: ConnectionOptions) async throws(CommandFailure) -> Int64 {
        let now = try await now(for: text, at: connection)
        let seconds = try passed(text, option: "--before", now: now)
        let meansNow = seconds == now && needsClock(text)
        return meansNow ? now + 1 : seconds
    }

    /// Returns the cluster's time if the meaning of `text` depends on it, and the local time otherwise.
    static func now(for text: String?, at connection: ConnectionOptions) async throws(CommandFailure) -> Int64 {
        guard let text, needsClock(text) else { return WallClock.nowSeconds() }
        guard let seconds: Int64 = try await connection.remote().clusterTime().time else { throw unknownClusterTime }
        return seconds
    }

    /// False for text that names one absolute second, and for text that is not a valid time.
    package static func needsClock(_ text: String) -> Bool {
        // Relative text means different times at these two arbitrary clock readings. A date has a range of seconds.
        let meanings = [4_000_000_000, 8_000_000_000].compactMap { try? TimeText.seconds(text, now: $0, .past) }
        return meanings.first?.lowerBound != meanings.last?.upperBound
    }

    private static func range(_ text: String, _ option: String, _ direction: TimeText.Direction, _ now: Int64)
        throws(CommandFailure) -> ClosedRange<Int64>
    {
        do throws(TimeText.Flaw) {
            let range = try TimeText.seconds(text, now: now, direction)
            if let notice = UnitNotice.time(text, option: option) { Terminal.error(notice) }
            return range
        } catch {
            throw .usage(error == .unreadable ? "\(option) \(error)" : "\(option): \(error)")
        }
    }
}
