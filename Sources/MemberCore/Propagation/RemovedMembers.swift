import HashTreeCollections
import Instants
import Raft
import TrustStore

/// Records when this member learned of each removal. A removed member may continue to accept tokens until it is stale.
struct RemovedMembers {
    private struct Removal {
        /// When this run first saw the removal. It is not saved, because the monotonic clock does not continue
        /// across a restart.
        let seenAt: MonotonicInstant
        var note: RemovalNote

        /// Returns a lower bound of the time since the removal.
        func age(at now: MonotonicInstant) -> Duration { max(now - seenAt, note.hasExpired ? expiryAge : .zero) }
    }

    /// At this age, a removed member is stale by every possible bound.
    private static let expiryAge: Duration =
        Propagation.certainlyStale(after: ClusterSettings.maxStalenessRange.upperBound) + .milliseconds(1)

    private var removals: [MemberID: Removal] = [:]
    /// Whether members from before a restore may be running.
    private var mayPreviousMembersRun: Bool = false
    /// The time of the last `update` that began with `mayPreviousMembersRun` set.
    private var previousMembersStoppedAt: MonotonicInstant?

    init(_ saved: [RemovalNote], now: MonotonicInstant) {
        for note in saved { removals[note.member] = Removal(seenAt: now, note: note) }
    }

    /// Call this when the membership has changed.
    mutating func update(_ context: MemberContext) {
        let records: TreeDictionary<MemberID, RemovedMemberRecord> = context.state.removedMembers
        // The last assignment happens in the update that finds them all stopped.
        if mayPreviousMembersRun { previousMembersStoppedAt = context.now }
        mayPreviousMembersRun = records.values.contains(where: \.mayBeRunning)
        removals = removals.filter { id, removal in
            if let record = records[id] { return record.index == removal.note.index }
            // The state that was loaded from disk may be older than the saved notes.
            return removal.note.index > context.appliedIndex
        }
        // An expired removal implies that all earlier ones have expired.
        let expired = records.values.filter { removals[$0.id]?.note.hasExpired == true }
        let expiredThrough = expired.map(\.index).max() ?? .zero
        for record in records.values where removals[record.id] == nil {
            let note = RemovalNote(
                member: record.id, index: record.index, hasExpired: record.index <= expiredThrough)
            removals[record.id] = Removal(seenAt: context.now, note: note)
        }
    }

    mutating func record(_ index: LogIndex, appliedBy member: MemberID) {
        guard let previous = removals[member]?.note.appliedIndex else { return }
        removals[member]?.note.appliedIndex = max(previous, index)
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
    /// may use an older bound, the longest possible bound applies. A member that may use the policy `serve` always
    /// counts, because it never becomes stale and does not acknowledge the notification.
    func thatMayAcceptTokens(_ state: TrustState, now: MonotonicInstant) -> [Propagation.Progress] {
        let records = state.removedMembers.values.sorted { ($0.index, $0.id) < ($1.index, $1.id) }
        var members: [Propagation.Progress] = records.compactMap { record in
            var member: Propagation.Progress? = progress(of: record, state, now: now)
            member?.id = record.id
            return member
        }
        // Such a member has a quorum of its own, so it never becomes stale. It may have the name of a member here.
        members += state.secondClusterMembers.map {
            Propagation.Progress(member: "\($0.name) (second cluster)", index: .zero, refusesWhenStale: false)
        }
        if mayPreviousVerifiersAcceptTokens(state, now: now) {
            members.append(Propagation.Progress(member: "previous verifiers", index: .zero, refusesWhenStale: true))
        }
        return members
    }

    /// The voters from before a restore may have had ephemeral verifiers that no backup knows.
    private func mayPreviousVerifiersAcceptTokens(_ state: TrustState, now: MonotonicInstant) -> Bool {
        guard let previousMembersStoppedAt, state.hasEphemeralToken else { return false }
        let staleAfter = Propagation.certainlyStale(after: state.settings.maxStalenessMilliseconds)
        return now - previousMembersStoppedAt <= staleAfter
    }

    /// Returns the removed ephemeral verifiers that can no longer accept tokens.
    func staleVerifiers(_ state: TrustState, now: MonotonicInstant) -> [MemberID] {
        state.removedMembers.values.filter { $0.isEphemeral && progress(of: $0, state, now: now) == nil }.map(\.id)
    }

    /// Returns nil if `wait=everywhere` no longer needs to account for the removed member.
    private func progress(
        of removed: RemovedMemberRecord, _ state: TrustState, now: MonotonicInstant
    ) -> Propagation.Progress? {
        // A removed member is always reported at index zero, so no entry counts as applied on it. One that may still be
        // running after a restore can be part of another quorum, so it need not become stale.
        if removed.mayBeRunning {
            return Propagation.Progress(member: removed.name, index: .zero, refusesWhenStale: false)
        }
        guard state.stalenessPolicy(of: removed.id) == .refuse else {
            // A member that a recovery left behind is no longer part of this cluster.
            if removed.isLeftBehind { return nil }
            return Propagation.Progress(member: removed.name, index: .zero, refusesWhenStale: false)
        }
        let removal: Removal? = removals[removed.id]
        let appliedIndex = max(removal?.note.appliedIndex ?? .zero, removed.joinedIndex)
        let settingsIndex = state.cluster?.freshnessSince ?? .zero
        let hasCurrentSettings = appliedIndex >= settingsIndex
        if removed.mayServe, !hasCurrentSettings {
            return Propagation.Progress(member: removed.name, index: .zero, refusesWhenStale: false)
        }
        let longest = ClusterSettings.maxStalenessRange.upperBound
        let bound = hasCurrentSettings ? state.settings.maxStalenessMilliseconds : longest
        let age = removal?.age(at: now) ?? .zero
        guard age <= Propagation.certainlyStale(after: bound) else { return nil }
        return Propagation.Progress(member: removed.name, index: .zero, refusesWhenStale: hasCurrentSettings)
    }
}
