import Instants
import Raft

/// Paces a large import so that replicas keep up. Only voters are needed to commit, and a replica that lags by more
/// than `max_staleness` rejects every token.
///
/// The number of parts in flight is limited to the number that the replicas applied in the last second. They therefore
/// lag by about one second, whatever their network and CPU speed. A pure value.
struct ImportPace {
    private static let window: Duration = .seconds(1)
    static let partsMax = 1_024

    /// The committed parts that the replicas have not applied yet.
    private var partsInFlight: [LogIndex] = []
    /// When each part of the last window was found to be applied.
    private var completions: [MonotonicInstant] = []

    mutating func committed(_ part: LogIndex) { partsInFlight = partsInFlight.suffix(Self.partsMax - 1) + [part] }

    /// Returns true if the next part may be proposed.
    ///
    /// - Parameter applied: The applied index of each replica that is worth waiting for. The slowest tenth is ignored.
    mutating func hasRoom(applied: [LogIndex], now: MonotonicInstant) -> Bool {
        let appliedByMost = applied.isEmpty ? LogIndex.max : applied.sorted()[applied.count / 10]
        completions.removeAll { now - $0 >= Self.window }
        for part in partsInFlight where part <= appliedByMost { completions.append(now) }
        partsInFlight.removeAll { $0 <= appliedByMost }
        return partsInFlight.count < max(1, completions.count)
    }
}
