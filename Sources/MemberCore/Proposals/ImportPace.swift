import Instants
import Raft

/// Paces a large import so that replicas keep up. Only voters are needed to commit, and a replica that lags by more
/// than `max_staleness` rejects every token.
///
/// The number of parts in flight is limited to the number that the replicas applied in the last second. They therefore
/// lag by about one second, whatever their network and CPU speed. A pure value.
struct ImportPace {
    private static let span: Duration = .seconds(1)
    static let partsMax = 1_024

    private var underWay: [LogIndex] = []
    private var arrivals: [MonotonicInstant] = []

    mutating func committed(_ part: LogIndex) { underWay = underWay.suffix(Self.partsMax - 1) + [part] }

    /// - Parameter applied: The applied index of each replica that is worth waiting for. The slowest tenth is ignored.
    mutating func hasRoom(applied: [LogIndex], now: MonotonicInstant) -> Bool {
        let reached = applied.isEmpty ? .max : applied.sorted()[applied.count / 10]
        arrivals = arrivals.filter { now - $0 < Self.span } + underWay.filter { $0 <= reached }.map { _ in now }
        underWay.removeAll { $0 <= reached }
        return underWay.count < max(1, arrivals.count)
    }
}
