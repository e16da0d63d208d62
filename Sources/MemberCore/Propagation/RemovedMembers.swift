import HashTreeCollections
import Instants
import Raft
import TrustStore

/// Records when this member learned of each removal. A removed member may continue to accept tokens until it is stale.
struct RemovedMembers {
    private struct Removal {
        /// In this run, because the monotonic clock does not continue across a restart.
        let seenAt: MonotonicInstant
        var note: RemovalNote

        /// Returns a lower bound of the time since the removal.
        func age(at now: MonotonicInstant) -> Duration { max(now - seenAt, note.hasExpired ? expiryAge : .zero) }
    }

    /// At this age, a removed member is stale by every possible bound.
    private static let expiryAge: Duration =
        Propagation.certainlyStale(after: ClusterSettings.maxStalenessRange.upperBound) + .milliseconds(1)

    private var removals: [MemberID: Removal] = [:]
    /// Whether members from before a restore may be running, and when that ended.
    private var mayPreviousRun: Bool = false
    private var previousStoppedAt: MonotonicInstant?

    init(_ saved: [RemovalNote], now: MonotonicInstant) {
        for note in saved { removals[note.member] = Removal(seenAt: now, note: note) }
    }

    mutating func update(_ context: MemberContext) {
        let records: TreeDictionary<MemberID, RemovedMemberRecord> = context.state.removedMembers
        if mayPreviousRun { previousStoppedAt = context.now }
        mayPreviousRun = records.values.contains(where: \.mayBeRunning)
        // The state that was loaded from disk may be older than the saved notes.
        removals = removals.filter { id, removal in
            records[id].map { $0.index == removal.note.index } ?? (removal.note.index > context.appliedIndex)
        }
        let expiredThrough: LogIndex? = records.values.filter { removals[$0.id]?.note.hasExpired == true }.map(\.index)
            .max()
        for record in records.values where removals[record.id] == nil {
            let note = RemovalNote(
                member: record.id, index: record.index, hasExpired: record.index <= expiredThrough ?? .zero)
            removals[record.id] = Removal(seenAt: context.now, note: note)
        }
    }

    mutating func record(_ index: LogIndex, appliedBy member: MemberID) {
        guard let known: LogIndex = removals[member]?.note.appliedIndex else { return }
        removals[member]?.note.appliedIndex = max(known, index)
    }

    /// Returns the notes of the newest removals. An expired one implies that all earlier ones have expired.
    func notes(now: MonotonicInstant) -> [RemovalNote] {
        let sorted: [Removal] = removals.values.sorted {
            ($0.note.index, $0.note.member) < ($1.note.index, $1.note.member)
        }
        return sorted.suffix(RemovalNote.countMax).map { removal in
            var note: RemovalNote = removal.note
            note.hasExpired = removal.age(at: now) >= Self.expiryAge
            return note
        }
    }

    /// Returns a report for each removed member that contains only its applied index and the age of its removal.
    func reports(now: MonotonicInstant) -> [RelayedReport] {
        removals.sorted { $0.key < $1.key }.map { member, removal in
            let report = PeerReport(
                appliedIndex: removal.note.appliedIndex, commitIndex: .zero, term: .zero, isLeader: false,
                ageMilliseconds: nil,
                wallClockMilliseconds: 0, version: "", featureLevel: 0, lineageCounter: 0, digest: nil)
            return RelayedReport(member: member, age: removal.age(at: now), report: report, connectivity: nil)
        }
    }

    /// Adopts what a voter knows about the removed members.
    mutating func received(_ reports: [RelayedReport]) {
        for relayed in reports {
            record(relayed.report.appliedIndex, appliedBy: relayed.member)
            // A report with a version is the member's own. Its age says nothing about the removal.
            if relayed.report.version.isEmpty, relayed.ageMilliseconds >= Self.expiryAge.wholeMilliseconds {
                removals[relayed.member]?.note.hasExpired = true
            }
        }
    }

    /// Returns the removed members that `wait=everywhere` must still account for.
    ///
    /// Under the policy `refuse`, a member counts until it is stale, because its notification may have been lost. If it
    /// may use an older bound or policy, the longest possible bound applies. Under the policy `serve`, a member always
    /// counts, because it never becomes stale and does not acknowledge the notification.
    func thatMayAcceptTokens(_ state: TrustState, now: MonotonicInstant) -> [Propagation.Progress] {
        let removed: [Propagation.Progress] = state.removedMembers.values.sorted {
            ($0.index, $0.id) < ($1.index, $1.id)
        }
        .compactMap { progress(of: $0, state, now: now) }
        // The previous voters may have had ephemeral verifiers that no backup knows.
        guard let previousStoppedAt, state.hasEphemeralToken,
            now - previousStoppedAt <= Propagation.certainlyStale(after: state.settings.maxStalenessMilliseconds)
        else { return removed }
        return removed + [Propagation.Progress(member: "previous verifiers", index: .zero, refusesWhenStale: true)]
    }

    func staleVerifiers(_ state: TrustState, now: MonotonicInstant) -> [MemberID] {
        state.removedMembers.values.filter { $0.isEphemeral && progress(of: $0, state, now: now) == nil }.map(\.id)
    }

    private func progress(of removed: RemovedMemberRecord, _ state: TrustState, now: MonotonicInstant) -> Propagation
        .Progress?
    {
        let settingsIndex = state.cluster?.freshnessSince ?? .zero
        if removed.mayBeRunning {
            return Propagation.Progress(member: removed.name, index: .zero, refusesWhenStale: false)
        }
        guard state.stalenessPolicy(of: removed.id) == .refuse else {
            // A member that a recovery left behind is no longer part of this cluster.
            if removed.isLeftBehind { return nil }
            return Propagation.Progress(member: removed.name, index: .zero, refusesWhenStale: false)
        }
        let removal: Removal? = removals[removed.id]
        let hasCurrentSettings = max(removal?.note.appliedIndex ?? .zero, removed.joinedIndex) >= settingsIndex
        let longest = ClusterSettings.maxStalenessRange.upperBound
        let bound = hasCurrentSettings ? state.settings.maxStalenessMilliseconds : longest
        guard removal?.age(at: now) ?? .zero <= Propagation.certainlyStale(after: bound) else { return nil }
        return Propagation.Progress(member: removed.name, index: .zero, refusesWhenStale: hasCurrentSettings)
    }
}
