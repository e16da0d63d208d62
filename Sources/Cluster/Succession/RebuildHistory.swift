import HashTreeCollections
import Raft
package import TrustStore

/// The restores and recoveries that led to a cluster. Two logs of one cluster are equal up to the first rebuild that only
/// one of them has.
package struct RebuildHistory: Hashable, Sendable {
    static let countMax: Int = 64
    static let textBytesMax: Int = 40
    /// An older rebuild is not compared, because one side may have deleted its records.
    private static let comparedSeconds: Int64 = 330 * 86_400

    /// In the order of the log.
    private(set) var rebuilds: [Generation] = []

    /// The history of a cluster that was never rebuilt.
    package init() {}

    /// A rebuild marks each member that it removes as left behind, so those records give its time and index.
    package init(of state: TrustState) {
        self.init(state.removedMembers.values.filter(\.isLeftBehind).map(Generation.init(of:)))
    }

    private init(_ generations: [Generation]) {
        let sorted: [Generation] = Set(generations).sorted { ($0.index, $0.rebuiltAt) < ($1.index, $1.rebuiltAt) }
        rebuilds = sorted.suffix(Self.countMax)
    }

    /// Reads the form of `texts`. Nil if an element has another form.
    package init?(texts: [String]) {
        var generations: [Generation] = []
        for text in texts {
            let numbers: [Int64?] = text.split(separator: ".", omittingEmptySubsequences: false).map { Int64($0) }
            guard numbers.count == 2, let time = numbers[0], let index = numbers[1], time >= 0, index >= 0
            else { return nil }
            generations.append(Generation(rebuiltAt: time, index: index))
        }
        self.init(generations)
    }

    /// `SECONDS.INDEX` for each rebuild.
    package var texts: [String] { rebuilds.map { "\($0.rebuiltAt).\($0.index)" } }

    /// The time of the latest rebuild in Unix seconds.
    package var rebuiltAt: Int64? { rebuilds.map(\.rebuiltAt).max() }

    package func adding(_ generations: [Generation]) -> RebuildHistory { RebuildHistory(rebuilds + generations) }

    func before(_ index: LogIndex) -> RebuildHistory { RebuildHistory(rebuilds.filter { $0.index < index.rawValue }) }

    /// The last entry that both logs can have. Nil if they have the same history.
    func commonIndex(with other: RebuildHistory) -> LogIndex? {
        [firstRebuild(notIn: other), other.firstRebuild(notIn: self)].compactMap { $0?.lastKeptIndex }.min()
    }

    /// The same for the layers that do not import Raft.
    package func commonIndexValue(with other: RebuildHistory) -> UInt64? { commonIndex(with: other)?.rawValue }

    func firstRebuild(notIn other: RebuildHistory) -> Generation? {
        let comparedFrom: Int64 = max(rebuiltAt ?? 0, other.rebuiltAt ?? 0) - Self.comparedSeconds
        return rebuilds.first { $0.rebuiltAt >= comparedFrom && !other.rebuilds.contains($0) }
    }

    /// Whether this cluster has all rebuilds of the other one, and at least one more.
    func descends(from other: RebuildHistory) -> Bool {
        firstRebuild(notIn: other) != nil && other.firstRebuild(notIn: self) == nil
    }

    /// Whether this cluster was rebuilt after the other one.
    package func isLater(than other: RebuildHistory) -> Bool {
        guard let own = rebuilds.max() else { return false }
        return other.rebuilds.allSatisfy { $0 < own }
    }
}
