import HashTreeCollections
import Instants
import Raft
import TrustStore

/// Records when this member learned of each removal. A removed member may continue to accept tokens until it is stale.
struct RemovedMembers {
    private struct Removal {
        let seenAt: MonotonicInstant
        /// The index that the removed member had reported as applied, or zero if that is unknown.
        var appliedIndex: LogIndex
    }

    private var removals: [MemberID: Removal] = [:]

    /// After a restart, every removal counts as new, because the monotonic clock cannot show when it was applied.
    mutating func update(_ state: TrustState, _ reports: ReportTable, now: MonotonicInstant) {
        removals = removals.filter { state.removedMembers[$0.key] != nil }
        for id in state.removedMembers.keys where removals[id] == nil {
            removals[id] = Removal(seenAt: now, appliedIndex: reports.latest(of: id)?.report.appliedIndex ?? .zero)
        }
    }

    /// Returns a report for each removed member that contains only its applied index.
    func reports(now: MonotonicInstant) -> [RelayedReport] {
        removals.sorted { $0.key < $1.key }.map { member, removal in
            let report = PeerReport(
                appliedIndex: removal.appliedIndex, commitIndex: .zero, term: .zero, isLeader: false,
                ageMilliseconds: nil,
                wallClockMilliseconds: 0, version: "", featureLevel: 0, lineageCounter: 0, digest: nil)
            return RelayedReport(member: member, age: now - removal.seenAt, report: report, connectivity: nil)
        }
    }

    /// Takes the applied indexes of removed members from the reports that a voter relayed.
    mutating func received(_ reports: [RelayedReport]) {
        for relayed in reports {
            guard let known = removals[relayed.member]?.appliedIndex else { continue }
            removals[relayed.member]?.appliedIndex = max(known, relayed.report.appliedIndex)
        }
    }

    /// Returns the removed members that `wait=everywhere` must still account for.
    ///
    /// Under the policy `refuse`, a member counts until it is stale, because its notification may have been lost. If it
    /// may use an older bound or policy, the longest possible bound applies. Under the policy `serve`, a member always
    /// counts, because it never becomes stale and does not acknowledge the notification.
    func thatMayAcceptTokens(_ state: TrustState, now: MonotonicInstant) -> [Propagation.Progress] {
        let settingsIndex = state.cluster?.freshnessSince ?? .zero
        return state.removedMembers.values.sorted { ($0.index, $0.id) < ($1.index, $1.id) }.compactMap { removed in
            guard state.settings.stalenessPolicy == .refuse else {
                // A member that a recovery left behind is no longer part of this cluster.
                if removed.isLeftBehind { return nil }
                return Propagation.Progress(member: removed.name, index: .zero, refusesWhenStale: false)
            }
            let removal = removals[removed.id] ?? Removal(seenAt: now, appliedIndex: .zero)
            let hasCurrentSettings = removal.appliedIndex >= settingsIndex
            let longest = ClusterSettings.maxStalenessRange.upperBound
            let bound = hasCurrentSettings ? state.settings.maxStalenessMilliseconds : longest
            guard now - removal.seenAt <= Propagation.certainlyStale(after: bound) else { return nil }
            return Propagation.Progress(member: removed.name, index: .zero, refusesWhenStale: hasCurrentSettings)
        }
    }
}
