import Instants
import Raft

/// Keeps a long list from running away from the replicas. Voters alone commit, and a replica that is more than
/// `max_staleness` behind them refuses every token.
///
/// No more parts are under way than the replicas have applied in the last second: so they are about a second behind,
/// whatever the network and their processors can do. A pure value.
struct ImportPace {
    private static let span: Duration = .seconds(1)
    static let partsMax = 1_024

    private var underWay: [LogIndex] = []
    private var arrivals: [MonotonicInstant] = []

    mutating func committed(_ part: LogIndex) { underWay = underWay.suffix(Self.partsMax - 1) + [part] }

    /// - Parameter applied: of each replica that is worth waiting for. The slowest tenth is not.
    mutating func hasRoom(applied: [LogIndex], now: MonotonicInstant) -> Bool {
        let reached = applied.isEmpty ? .max : applied.sorted()[applied.count / 10]
        arrivals = arrivals.filter { now - $0 < Self.span } + underWay.filter { $0 <= reached }.map { _ in now }
        underWay.removeAll { $0 <= reached }
        return underWay.count < max(1, arrivals.count)
    }
}
