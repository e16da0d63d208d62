import EventLoop
import Intake
import JOSE
import Notation

/// A time on the command line, in Unix seconds. Tokens are dated by the cluster, so what is said of them counts from the
/// cluster's time: by a laptop whose clock is behind, `now` would spare the newest.
enum Moment {
    /// Of a day its first second.
    static func start(of text: String, option: String, _ direction: TimeText.Direction, now: Int64)
        throws(CommandFailure) -> Int64
    {
        try range(text, option, direction, now).lowerBound
    }

    /// Up to when something was issued: of a day that is not over until now.
    static func passed(_ text: String, option: String, now: Int64) throws(CommandFailure) -> Int64 {
        let range = try range(text, option, .past, now)
        return range.contains(now) ? now : range.upperBound
    }

    /// Of a day its last second.
    static func end(of text: String, option: String, _ direction: TimeText.Direction, now: Int64) throws(CommandFailure)
        -> Int64
    {
        try range(text, option, direction, now).upperBound
    }

    /// For `--before`. The present reaches into the next second, where another member may be already.
    static func issuedUntil(_ text: String, at connection: ConnectionOptions) async throws(CommandFailure) -> Int64 {
        let now = try await now(for: text, at: connection)
        let seconds = try passed(text, option: "--before", now: now)
        return seconds == now && needsClock(text) ? now + 1 : seconds
    }

    /// The cluster's time, which is asked for only where the text's meaning hangs on it.
    static func now(for text: String?, at connection: ConnectionOptions) async throws(CommandFailure) -> Int64 {
        // Members of the first version tell none.
        guard let text, needsClock(text), let time = try await clusterTime(at: connection)
        else {
            return WallClock.nowSeconds()
        }
        guard let seconds = time.stringValue.flatMap({ RFC3339.seconds($0) }) else {
            throw .refused(
                "this member cannot determine the cluster time; use another member, and run `credence doctor`")
        }
        return seconds
    }

    /// Nil for a caller that holds only a role, and cannot read the cluster's status.
    private static func clusterTime(at connection: ConnectionOptions) async throws(CommandFailure) -> JSON? {
        do throws(CommandFailure) {
            return try await connection.remote().get("/1.0/cluster/status")["time"]
        } catch {
            guard error.isMissingScope else { throw error }
            return nil
        }
    }

    /// False for one certain second, and for what is no time at all.
    static func needsClock(_ text: String) -> Bool {
        let meanings = [4_000_000_000, 8_000_000_000].compactMap { try? TimeText.seconds(text, now: $0, .past) }
        return meanings.first?.lowerBound != meanings.last?.upperBound
    }

    private static func range(_ text: String, _ option: String, _ direction: TimeText.Direction, _ now: Int64)
        throws(CommandFailure) -> ClosedRange<Int64>
    {
        do throws(TimeText.Flaw) {
            return try TimeText.seconds(text, now: now, direction)
        } catch {
            throw .usage(error == .unreadable ? "\(option) \(error)" : "\(option): \(error)")
        }
    }
}
