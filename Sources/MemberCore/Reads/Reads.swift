import Instants
import Raft
import TrustStore

/// Confirms that this member's state is up to date, and holds the callers that wait for a newer state.
///
/// Both use Raft's ReadIndex (thesis §6.4). All read barriers that arrive while a request is in flight share the next
/// request. Freshness has its own requests, which barriers cannot crowd out.
struct Reads {
    /// A ReadIndex request for freshness that is due.
    struct FreshnessRequest {
        let id: UInt64
        /// The current interval between two such requests.
        let period: Duration
    }

    /// A ReadIndex request for barriers that is in flight.
    private struct BarrierRequest {
        let id: UInt64
        let sentAt: MonotonicInstant
    }

    /// A read index that was confirmed, and that this member has not applied.
    private struct UnappliedIndex {
        let index: LogIndex
        let confirmedAt: MonotonicInstant
    }

    private enum BarrierStage: Equatable {
        case queued
        /// The response to this request or to any later one confirms the barrier.
        case requested(UInt64)
        /// The barrier ends when this member has applied the index.
        case confirmed(LogIndex)

        var confirmedIndex: LogIndex? {
            guard case .confirmed(let index) = self else { return nil }
            return index
        }
    }

    static let indexWaitsMax = 16_384
    static let barriersMax = 8_192
    /// A barrier request without a response is repeated after this time. A late response still counts.
    static let requestTimeout: Duration = .milliseconds(500)

    private var indexWaits = WaitList<LogIndex>(limit: indexWaitsMax)
    private var barriers = WaitList<BarrierStage>(limit: barriersMax)
    private var barrierRequest: BarrierRequest?
    /// Matches each ReadIndex response with the time at which its freshness request was sent.
    private var tracker = FreshnessTracker()
    /// The latest instant at which the published state is known to have been up to date.
    private var confirmedAt: MonotonicInstant?
    /// True from a possible pause of this machine until the next confirmation.
    private var isAgeInDoubt: Bool = false
    private var oldestUnapplied: UnappliedIndex?
    private var lastRequestID: UInt64 = 0

    // MARK: - Callers

    mutating func wait(
        _ call: CallID, for index: LogIndex, timeout: Duration, _ context: MemberContext, _ effects: inout Effects
    ) {
        guard context.appliedIndex < index else { return effects.answer(call, .applied(context.appliedIndex)) }
        if !indexWaits.add(call, index, deadline: context.now + timeout) { effects.fail(call, .busy) }
    }

    mutating func addBarrier(_ call: CallID, timeout: Duration, _ context: MemberContext, _ effects: inout Effects) {
        if !barriers.add(call, .queued, deadline: context.now + timeout) { effects.fail(call, .busy) }
    }

    mutating func cancel(_ call: CallID, _ effects: inout Effects) {
        indexWaits.cancel(call, &effects)
        barriers.cancel(call, &effects)
    }

    mutating func expire(_ context: MemberContext, _ effects: inout Effects) {
        for wait in indexWaits.removeExpired(at: context.now) {
            effects.fail(wait.call, .notApplied(waitedFor: wait.value, applied: context.appliedIndex))
        }
        tracker.expire(at: context.now.nanoseconds)
        for wait in barriers.removeExpired(at: context.now) { effects.fail(wait.call, .noLeader) }
    }

    mutating func failAll(with error: ProposeError, _ effects: inout Effects) {
        indexWaits.failAll(with: error, &effects)
        barriers.failAll(with: error, &effects)
    }

    // MARK: - ReadIndex requests

    /// Returns the ID of the ReadIndex request to send for the queued barriers, if one is due.
    mutating func takeBarrierRequest(_ context: MemberContext) -> UInt64? {
        guard context.raft.leader != nil, !isBehindByBound(context) else { return nil }
        if let request = barrierRequest, context.now - request.sentAt < Self.requestTimeout { return nil }
        guard barriers.waits.contains(where: { $0.value.confirmedIndex == nil }) else { return nil }
        lastRequestID += 1
        let id = lastRequestID
        barriers.updateValues { stage in
            if stage == .queued { stage = .requested(id) }
        }
        barrierRequest = BarrierRequest(id: id, sentAt: context.now)
        return id
    }

    /// Returns the request to send for freshness, if one is due. The response will confirm the state as of now.
    mutating func takeFreshnessRequest(_ context: MemberContext) -> FreshnessRequest? {
        let period = Self.freshnessPeriod(
            bound: context.settings.maxStalenessMilliseconds, age: freshness(context).ageMilliseconds,
            isReplica: context.isReplica)
        if let last = tracker.lastAskedAt, context.now - MonotonicInstant(nanoseconds: last) < period { return nil }
        guard context.raft.leader != nil, !context.lifecycle.isQuarantined, !isBehindByBound(context) else {
            return nil
        }
        lastRequestID += 1
        tracker.asked(lastRequestID, at: context.now.nanoseconds)
        return FreshnessRequest(id: lastRequestID, period: period)
    }

    /// Whether this member has failed to apply a read index for the whole bound, for example because its disk hangs.
    ///
    /// Such a member is stale, and requests nothing until it has applied that index. A further request could not help it,
    /// and would keep the leader from proving that it is stale (`StalenessProof`).
    private func isBehindByBound(_ context: MemberContext) -> Bool {
        guard let oldestUnapplied, context.appliedIndex < oldestUnapplied.index else { return false }
        return context.now - oldestUnapplied.confirmedAt >= .milliseconds(context.settings.maxStalenessMilliseconds)
    }

    /// Returns the interval between two freshness requests.
    ///
    /// A voter uses a tenth of the bound, so that a lost request has no effect. A replica asks less often, because there
    /// may be hundreds of them. After two missed responses, it asks at every turn in order to recover quickly.
    ///
    /// - Parameters:
    ///   - bound: The staleness bound in milliseconds.
    ///   - age: The age of the state in milliseconds, or nil if it was never confirmed.
    static func freshnessPeriod(bound: Int64, age: Int64?, isReplica: Bool) -> Duration {
        guard isReplica else { return .milliseconds(bound / 10) }
        let usual = min(.milliseconds(bound / 6), ReportSchedule.replicaPeriod)
        let hurried = usual / 5
        guard let age else { return hurried }
        // The state is older than two and a half periods.
        let hasMissedTwoResponses = .milliseconds(age) * 2 > usual * 5
        return hasMissedTwoResponses ? hurried : usual
    }

    mutating func confirmed(_ read: ConfirmedRead, _ context: MemberContext, _ effects: inout Effects) {
        _ = tracker.confirmed(read.id, at: read.index)
        if oldestUnapplied?.index ?? .zero <= context.appliedIndex {
            oldestUnapplied = UnappliedIndex(index: read.index, confirmedAt: context.now)
        }
        if barrierRequest?.id == read.id { barrierRequest = nil }
        barriers.updateValues { stage in
            if case .requested(let id) = stage, id <= read.id { stage = .confirmed(read.index) }
        }
        settleConfirmedReads(context, &effects)
    }

    mutating func failed(_ id: UInt64) {
        tracker.failed(id)
        if barrierRequest?.id == id { barrierRequest = nil }
    }

    mutating func leaderChanged() { tracker.askSoon() }

    // MARK: - Progress

    /// Call this after a new view is published.
    mutating func published(_ context: MemberContext, _ effects: inout Effects) {
        let applied = context.appliedIndex
        for wait in indexWaits.remove(where: { $0.value <= applied }) { effects.answer(wait.call, .applied(applied)) }
        settleConfirmedReads(context, &effects)
    }

    /// Whether the state was up to date, although that could not make the member fresh.
    func hasUnusedConfirmation(_ context: MemberContext) -> Bool { tracker.hasProof(applied: context.appliedIndex) }

    /// Confirms freshness and ends barriers for the ReadIndex responses whose index this member has applied.
    private mutating func settleConfirmedReads(_ context: MemberContext, _ effects: inout Effects) {
        // Verdicts assume the rules of the floor. The responses stay valid, and count once the state has reached it.
        guard !context.state.isBelowFloor else { return }
        let applied = context.appliedIndex
        // The proof is the time at which the newest such freshness request was sent.
        if let proof = tracker.takeProof(applied: applied), !context.lifecycle.isQuarantined {
            let instant = MonotonicInstant(nanoseconds: proof)
            confirmedAt = max(confirmedAt ?? instant, instant)
            isAgeInDoubt = false
            effects.append(.confirmFreshness(instant))
        }
        let ready = barriers.remove { barrier in
            guard let index = barrier.value.confirmedIndex else { return false }
            return index <= applied
        }
        for wait in ready { effects.answer(wait.call, .applied(applied)) }
    }

    // MARK: - Freshness

    func freshness(_ context: MemberContext) -> Freshness {
        FreshnessRule(context).judge(point: confirmedAt, isAgeInDoubt: isAgeInDoubt, now: context.now)
    }

    /// Makes this member stale until the next confirmation, because its clock may have missed a pause.
    mutating func doubtAge(_ effects: inout Effects) {
        isAgeInDoubt = true
        discardFreshnessRequests()
        effects.append(.doubtAge)
    }

    /// Makes this member reject tokens under every policy until the next confirmation.
    mutating func withdrawFreshness(_ effects: inout Effects) {
        confirmedAt = nil
        effects.append(.withdrawFreshness)
    }

    /// Ignores the responses to all freshness requests that were sent so far.
    mutating func discardFreshnessRequests() { tracker.distrustClock() }
}
