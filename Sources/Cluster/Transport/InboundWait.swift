import EventLoop
import Raft

/// Keeps a restarted voter unready until the other running voters have connected to it. A pure value.
///
/// A member with a new address works at once, because it opens connections itself. If a rollout then moved a second member
/// while DNS still had the first one's old address, neither could find the other.
struct InboundWait {
    /// Twice the time for which Kubernetes caches a DNS record. A voter behind a one-way firewall is ready after this.
    static let durationMax: Duration = .seconds(60)

    enum Outcome: Equatable {
        case waiting
        case reached
        /// `missing` lists the running voters that have not connected. It is empty if this member is not fresh yet and
        /// knows of no such voter.
        case timedOut(missing: [MemberID])
    }

    private let startedAt: MonotonicInstant
    private var connected: Set<MemberID> = []

    init(startedAt: MonotonicInstant) { self.startedAt = startedAt }

    mutating func acceptedConnection(from member: MemberID) { connected.insert(member) }

    /// - Parameter isFresh: Until this member is fresh, it does not know which voters are running.
    func outcome(runningVoters: Set<MemberID>, isFresh: Bool, now: MonotonicInstant) -> Outcome {
        let missing: [MemberID] = runningVoters.subtracting(connected).sorted()
        if isFresh, missing.isEmpty { return .reached }
        return now - startedAt < Self.durationMax ? .waiting : .timedOut(missing: missing)
    }
}
