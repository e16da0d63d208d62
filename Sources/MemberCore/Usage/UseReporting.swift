import HashTreeCollections
package import Instants
package import Raft
package import TrustStore

/// Carries the uses of credentials from a member to the log.
///
/// Once in each interval, a follower sends its pending uses to the leader, and the leader proposes its own together with those
/// that it received. A use stays pending on every member that knows of it until that member's state has the day. A lost
/// message, a failed proposal or a change of leader therefore only delays it.
///
/// A member that is leaving the cluster does not wait for the interval, and the leader does not delay its reports.
package struct UseReporting {
    package enum Output: Equatable {
        case send(UseMessage, to: MemberID)
        case propose(NoteUse)
    }

    /// Spreads a long list over time, so that it fills neither a connection nor the cluster loop.
    package static let credentialsPerStepMax: Int = 2 * NoteUse.credentialsMax
    /// What a stopping member still sends.
    package static let credentialsAtStopMax: Int = 16 * NoteUse.credentialsMax
    /// The leader rounds older days up to this age, because each distinct day costs a log entry.
    package static let reportedDaysMax: Int64 = 7

    /// The leader's interval while it has uses from a leaving member.
    package static let urgentInterval: Duration = .seconds(1)

    private let own: MemberID
    /// The latest day of use of each credential, until the state has that day. It has at most one entry for each
    /// credential that was stored when it was added.
    private var pending: [UsedCredential: UTCDay] = [:]
    /// The pending credentials that the current round has not handled yet.
    private var round = UseRound([])
    private var leader: MemberID?
    /// Nil until the current leader has received a report.
    private var lastReportAt: MonotonicInstant?
    private var lastProposalAt: MonotonicInstant
    /// When this leader last sent `reportedAt` to other members.
    private var lastTimesAt: MonotonicInstant?
    /// True if a leaving member has reported uses since the last round began.
    private var hasUrgentUses: Bool = false
    private var departures = Departures()
    /// Members that should receive `reportedAt`.
    private var awaitingTimes: Set<MemberID> = []
    /// When each member last reported to a leader, in Unix seconds.
    package private(set) var reportedAt: [MemberID: Int64] = [:]

    package init(own: MemberID, now: MonotonicInstant) {
        self.own = own
        lastProposalAt = now
    }

    package var pendingCount: Int { pending.count }

    package mutating func add(_ uses: [UsedCredential: UTCDay]) { pending.merge(uses, uniquingKeysWith: max) }

    /// The uses that this member knows of and that the state does not have.
    package func unrecorded(in state: TrustState) -> [UsedCredential: UTCDay] {
        pending.filter { $0.key.isNews(on: $0.value, in: state) }
    }

    /// On the leader, returns the leaving members whose removal must wait for their last uses.
    package mutating func awaitedMembers(in state: TrustState, now: MonotonicInstant) -> Set<MemberID> {
        state.tracksUse ? departures.awaited(in: state, now: now) : []
    }

    /// - Parameter time: the cluster's time in Unix seconds.
    package mutating func receive(_ message: UseMessage, from member: MemberID, in state: TrustState, time: Int64) {
        guard state.tracksUse, let sender: MemberRecord = state.members[member] else { return }
        switch message {
        case .report(let note):
            noteReport(of: sender, in: state, time: time)
            if sender.isLeaving { departures.noteReport(of: member, isEmpty: note.credentials.isEmpty) }
            guard note.day <= UTCDay(containing: time) else { return }
            let day: UTCDay = max(note.day, UTCDay(containing: time - Self.reportedDaysMax * UTCDay.seconds))
            // A use is news if the credential is stored and the state has no use on that day or later.
            for credential in note.credentials where credential.isNews(on: note.day, in: state) {
                pending[credential] = max(day, pending[credential] ?? day)
                if sender.isLeaving { hasUrgentUses = true }
            }
        case .reportTimes(let times):
            guard !sender.isVerifier else { return }
            reportedAt.merge(times.mapValues { min($0, time) }, uniquingKeysWith: max)
            forgetRemovedMembers(state)
        }
    }

    /// Call this periodically. It returns the messages and proposals that are due.
    ///
    /// - Parameter leader: nil if there is none, or if this member cannot send to it now.
    package mutating func step(leader: MemberID?, in state: TrustState, now: MonotonicInstant, time: Int64) -> [Output]
    {
        if leader != self.leader {
            self.leader = leader
            round = UseRound([])
            lastReportAt = nil
            departures = Departures()
        }
        guard state.tracksUse, let leader else { return [] }
        if leader == own { return stepAsLeader(in: state, now: now, time: time) }
        return stepAsFollower(of: leader, in: state, now: now, time: time)
    }

    private mutating func stepAsLeader(in state: TrustState, now: MonotonicInstant, time: Int64) -> [Output] {
        reportedAt[own] = time
        let interval: Duration = hasUrgentUses ? Self.urgentInterval : .seconds(state.settings.useReportSeconds)
        if round.isEmpty, now - lastProposalAt >= interval {
            round = UseRound(pending.keys)
            hasUrgentUses = false
        }
        let notes = takeNotes(Self.credentialsPerStepMax, in: state, time: time)
        if !notes.isEmpty { lastProposalAt = now }
        return notes.map(Output.propose) + sendTimes(in: state, now: now)
    }

    private mutating func stepAsFollower(
        of leader: MemberID, in state: TrustState, now: MonotonicInstant, time: Int64
    ) -> [Output] {
        let isLeaving = state.members[own]?.isLeaving == true
        let interval: Duration = .seconds(state.settings.useReportSeconds)
        let hasReportedRecently = if let lastReportAt { now - lastReportAt < interval } else { false }
        let startsRound = round.isEmpty && (isLeaving || !hasReportedRecently)
        if startsRound {
            round = UseRound(pending.keys)
            lastReportAt = now
        }
        var notes = takeNotes(Self.credentialsPerStepMax, in: state, time: time)
        // An empty report from a leaving member tells the leader that it has nothing left.
        let maySendEmptyReport = !isLeaving || pending.isEmpty
        if startsRound, notes.isEmpty, maySendEmptyReport { notes = [NoteUse([], on: UTCDay(containing: time))] }
        return notes.map { .send(.report($0), to: leader) }
    }

    /// The uses that a stopping member sends to the leader, or proposes if it leads.
    package mutating func finalNotes(in state: TrustState, time: Int64) -> [NoteUse] {
        guard state.tracksUse else { return [] }
        round = UseRound(unrecorded(in: state).keys)
        return takeNotes(Self.credentialsAtStopMax, in: state, time: time)
    }

    /// Handles the next part of the round, and forgets the uses that the state already has.
    private mutating func takeNotes(_ countMax: Int, in state: TrustState, time: Int64) -> [NoteUse] {
        var byDay: [UTCDay: [UsedCredential]] = [:]
        for _ in 0..<countMax {
            guard let credential: UsedCredential = round.next() else { break }
            guard let usedOn = pending[credential] else { continue }
            // The cluster's time may have been set back since the use.
            let day = min(usedOn, UTCDay(containing: time))
            if credential.isNews(on: day, in: state) {
                byDay[day, default: []].append(credential)
            } else {
                pending[credential] = nil
            }
        }
        return byDay.sorted { $0.key < $1.key }.flatMap { day, credentials in
            stride(from: 0, to: credentials.count, by: NoteUse.credentialsMax).map { start in
                NoteUse(Array(credentials[start...].prefix(NoteUse.credentialsMax)), on: day)
            }
        }
    }

    /// The sender gets the times in return. All members get them when one that was missing or overdue reports.
    private mutating func noteReport(of sender: MemberRecord, in state: TrustState, time: Int64) {
        let overdueSeconds = 2 * state.settings.useReportSeconds
        let wasOverdue = if let previous = reportedAt[sender.id] { time - previous > overdueSeconds } else { true }
        reportedAt[sender.id] = time
        awaitingTimes.formUnion(wasOverdue ? Array(reportedAt.keys) : [sender.id])
    }

    /// Verifiers do not serve the cluster's status, so they need no times. A large cluster sends them less often.
    private mutating func sendTimes(in state: TrustState, now: MonotonicInstant) -> [Output] {
        let pause: Duration = .milliseconds(10 * reportedAt.count)
        guard !awaitingTimes.isEmpty else { return [] }
        if let lastTimesAt, now - lastTimesAt < pause { return [] }
        forgetRemovedMembers(state)
        let receivers: [MemberID] = awaitingTimes.filter { $0 != own && state.members[$0]?.isVerifier == false }
            .sorted()
        awaitingTimes = []
        lastTimesAt = now
        return receivers.map { .send(.reportTimes(reportedAt), to: $0) }
    }

    private mutating func forgetRemovedMembers(_ state: TrustState) {
        reportedAt = reportedAt.filter { state.members.keys.contains($0.key) }
    }
}
