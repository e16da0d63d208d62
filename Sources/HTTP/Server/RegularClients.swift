internal import EventLoop
internal import Synchronization

/// Recognizes the addresses that open connections at intervals, as health checks do. All loops of a server share it.
///
/// The clients of a storm have either not connected lately, or open many connections together.
final class RegularClients: Sendable {
    private struct History {
        var latest: [String: MonotonicInstant] = [:]
        /// The addresses of the previous period.
        var earlier: [String: MonotonicInstant] = [:]
        var periodEnd: MonotonicInstant = MonotonicInstant(nanoseconds: 0)
    }

    /// The pause between two connections of a regular client.
    static let interval: ClosedRange<Duration> = .milliseconds(50)...(.seconds(60))
    /// Further new addresses of a period are not remembered.
    static let countMax: Int = 4_096

    private let history: Mutex<History> = Mutex(History())

    /// Records a connection, and returns whether its client is regular.
    func noteConnection(from host: String, at now: MonotonicInstant) -> Bool {
        history.withLock { history in
            if now >= history.periodEnd {
                history = History(earlier: history.latest, periodEnd: now + Self.interval.upperBound)
            }
            let previous: MonotonicInstant? = history.latest[host] ?? history.earlier[host]
            let isRegular: Bool = previous.map { Self.interval.contains(now - $0) } ?? false
            if previous != nil || history.latest.count < Self.countMax { history.latest[host] = now }
            return isRegular
        }
    }
}
