import Cluster
import Notation

/// The files in a backup directory that come from one cluster, between two restores or recoveries.
struct BackupHistory {
    /// What tells one history from another.
    struct Origin: Equatable {
        let clusterID: String
        var rebuilds: RebuildHistory = RebuildHistory()
        var testCopyID: String?

        /// A test copy counts as another cluster.
        func isOfSameCluster(as other: Origin) -> Bool {
            clusterID == other.clusterID && testCopyID == other.testCopyID
        }

        /// The origin of the same log after these entries.
        func after(_ events: [EntrySignificance]) -> Origin {
            var origin: Origin = self
            for event in events {
                switch event {
                case .rebuild(let generation, _): origin.rebuilds = origin.rebuilds.adding([generation])
                case .testCopy(let id): origin.testCopyID = id
                case .routine, .change: break
                }
            }
            return origin
        }
    }

    let origin: Origin
    /// There are several if exports are missing between them. The newest comes first.
    private(set) var routes: [RestoreRoute]

    /// Groups routes by their origins.
    static func all(_ routes: [(route: RestoreRoute, origin: Origin)]) -> [BackupHistory] {
        var histories: [BackupHistory] = []
        for (route, origin) in routes.sorted(by: { $0.route.rank > $1.route.rank }) {
            if let position = histories.firstIndex(where: { $0.origin == origin }) {
                histories[position].routes.append(route)
            } else {
                histories.append(BackupHistory(origin: origin, routes: [route]))
            }
        }
        return histories.sorted { $1.origin.rebuilds.isLater(than: $0.origin.rebuilds) }
    }

    /// Leaves out each history whose changes are all in a later one.
    static func distinct(_ histories: [BackupHistory]) -> [BackupHistory] {
        histories.filter { history in !histories.contains { $0.includes(history) } }
    }

    /// The routes of this history, and then those of its predecessors that end before it branches off.
    func routes(among histories: [BackupHistory]) -> [RestoreRoute] {
        let earlier: [RestoreRoute] = histories.flatMap { other -> [RestoreRoute] in
            guard let common = commonIndex(withEarlier: other) else { return [] }
            return other.routes.filter { $0.end.index <= common }
        }
        return routes + earlier.sorted { $0.end.index > $1.end.index }
    }

    private func includes(_ other: BackupHistory) -> Bool {
        guard let common = commonIndex(withEarlier: other) else { return false }
        return !other.routes.contains { $0.mayHaveChanges(after: common) }
    }

    private func commonIndex(withEarlier other: BackupHistory) -> UInt64? {
        guard origin.isOfSameCluster(as: other.origin) else { return nil }
        guard origin.rebuilds.isLater(than: other.origin.rebuilds) else { return nil }
        return origin.rebuilds.commonIndexValue(with: other.origin.rebuilds)
    }

    /// For example: `restored or recovered at 2026-01-31T12:00:00Z, up to entry 40`.
    var description: String {
        var facts: [String] = ["cluster \(origin.clusterID)"]
        if origin.testCopyID != nil { facts.append("a test copy") }
        facts.append(origin.rebuilds.rebuiltAt.map { "restored or recovered at \(RFC3339.text($0))" } ?? "the original")
        facts.append("up to entry \(routes[0].end.index)")
        if let time = routes[0].parts.last?.span.changedAt {
            facts.append("last changed at \(RFC3339.text(time))")
        } else if let time = routes[0].backups.first?.backup.madeAt {
            facts.append("last backup at \(RFC3339.text(time))")
        }
        return facts.joined(separator: ", ")
    }
}
