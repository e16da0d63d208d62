import EventLoop
import Synchronization

/// Limits how often failures to accept a connection are logged. Every event loop retries many times, but the operator
/// needs only one message.
final class AcceptFailures: Sendable {
    /// After this long without a failure, the next failure is logged again.
    static let quietPeriod: Duration = .seconds(60)

    private let last = Mutex<MonotonicInstant?>(nil)

    /// Returns whether to log this failure. Must be called for every failure.
    func isNews(at now: MonotonicInstant) -> Bool {
        last.withLock { last in
            defer { last = now }
            return last.map { now - $0 > Self.quietPeriod } ?? true
        }
    }
}
