import HashTreeCollections
import Instants
import Raft
import TrustStore

/// The leader's record of which leaving members may still have uses that are not in the log.
///
/// A removed member can no longer report, so its removal waits until it reports that it has nothing left.
struct Departures {
    private struct Departure {
        let since: MonotonicInstant
        var lastReportAt: MonotonicInstant
        var hasNothingLeft: Bool = false

        func isAwaited(now: MonotonicInstant) -> Bool {
            let isSilent = now - lastReportAt >= Departures.silenceMax
            let isOverdue = now - since >= Departures.waitMax
            return !hasNothingLeft && !isSilent && !isOverdue
        }
    }

    /// A removal waits this long for a member that is offline, or whose version does not report when it leaves.
    static let silenceMax: Duration = .seconds(2)
    /// A removal waits this long for a member that keeps reporting new uses.
    static let waitMax: Duration = .seconds(5)

    private var departures: [MemberID: Departure] = [:]
    /// Whether the latest report of each member was empty, for the reports since the last call of `awaited`.
    private var reports: [MemberID: Bool] = [:]

    mutating func noteReport(of member: MemberID, isEmpty: Bool) { reports[member] = isEmpty }

    /// Returns the leaving members that must not be removed yet.
    mutating func awaited(in state: TrustState, now: MonotonicInstant) -> Set<MemberID> {
        var current: [MemberID: Departure] = [:]
        for member in state.members.values where member.isLeaving {
            var departure: Departure = departures[member.id] ?? Departure(since: now, lastReportAt: now)
            if let isEmpty: Bool = reports[member.id] {
                departure.lastReportAt = now
                departure.hasNothingLeft = isEmpty
            }
            current[member.id] = departure
        }
        departures = current
        reports = [:]
        return Set(current.filter { $0.value.isAwaited(now: now) }.keys)
    }
}
