import Instants
import Raft

/// Decides when this member sends its status report, and to whom.
///
/// Voters report to each other often. Voters and replicas report to each other less often, because there may be hundreds
/// of replicas.
struct ReportSchedule {
    /// One series of periodic reports.
    private struct Series {
        private var lastSentAt: MonotonicInstant?
        private var lastSentIndex = LogIndex.zero

        /// Starts the next period when it returns true.
        ///
        /// - Parameter afterApplying: The period if this member has applied entries since the last report.
        mutating func isDue(period: Duration, afterApplying: Duration, _ context: MemberContext) -> Bool {
            let interval = lastSentIndex < context.appliedIndex ? afterApplying : period
            if let lastSentAt, context.now - lastSentAt < interval { return false }
            lastSentAt = context.now
            lastSentIndex = context.appliedIndex
            return true
        }
    }

    static let voterPeriod: Duration = .milliseconds(200)
    /// A report is due sooner after an entry was applied, because a caller may be waiting for its propagation.
    static let voterPeriodAfterApplying: Duration = .milliseconds(20)
    /// This is slightly less than four turns of a replica's timer, because a timer may fire early.
    static let replicaPeriod: Duration = .milliseconds(750)
    static let replicaPeriodAfterApplying: Duration = .milliseconds(300)

    private var amongVoters = Series()
    private var withReplicas = Series()
    /// The replicas that have received a report with a ReadIndex response in the current period, and when.
    private var piggybacked: [MemberID: MonotonicInstant] = [:]
    private var connectivity = Throttle(replicaPeriod)

    /// Returns the peers that are due for a periodic report.
    mutating func takeDuePeers(_ context: MemberContext) -> [MemberID] {
        var due: [MemberID] = []
        if amongVoters.isDue(period: Self.voterPeriod, afterApplying: Self.voterPeriodAfterApplying, context) {
            due = Self.frequentPeers(context)
        }
        // A replica does not need to know early what a voter has applied.
        let afterApplying = context.isReplica ? Self.replicaPeriodAfterApplying : Self.replicaPeriod
        if withReplicas.isDue(period: Self.replicaPeriod, afterApplying: afterApplying, context) {
            let frequent = Self.frequentPeers(context)
            due += context.connectedPeers.filter { piggybacked[$0] == nil && !frequent.contains($0) }
            piggybacked.removeAll(keepingCapacity: true)
        }
        return due
    }

    mutating func isConnectivityDue(now: MonotonicInstant) -> Bool { connectivity.admits(now) }

    /// Returns true if a report should share the write of a ReadIndex response to this replica.
    mutating func piggybacks(onResponseTo replica: MemberID, now: MonotonicInstant) -> Bool {
        if let last = piggybacked[replica], now - last < Self.voterPeriod { return false }
        piggybacked[replica] = now
        return true
    }

    /// Makes a replica's report due now, so that it shares the write of its freshness request.
    mutating func piggybackOnRequest() {
        withReplicas = Series()
        connectivity.reset()
    }

    /// Returns the peers that receive reports at the voters' rate.
    private static func frequentPeers(_ context: MemberContext) -> [MemberID] {
        context.isReplica ? [] : context.otherVoters
    }
}
