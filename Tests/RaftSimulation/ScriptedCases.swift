import Raft

/// Bugs that chance seldom shows, because another rule hides them: each has a script of its own that tells the
/// rule from its absence.
enum ScriptedCases {
    /// Both the search and a script must catch these bugs.
    static let alsoSearched: [Mutant] = [.forgetsVoteInPreVote, .countsLateVotes]

    /// Whether the rule that the mutant breaks is kept. With no mutant switched on it must be.
    static func isKept(_ rule: Mutant, with mutant: Mutant?) throws(RestoreError) -> Bool {
        switch rule {
        case .forgetsVoteInPreVote: try voteSurvivesPreVote(mutant)
        case .countsLateVotes: try voteOfAnEarlierTermElectsNobody(mutant)
        case .commitIsUncapped: try commitEndsWithTheRequest(mutant)
        case .acknowledgesWholeLog: try acknowledgementEndsWithTheRequest(mutant)
        case .countsOverwrittenWrites: try overwrittenWriteMakesNothingDurable(mutant)
        case .countsLateAcknowledgements: try acknowledgementOfAnEarlierTermCountsForNothing(mutant)
        case .newMembersAreSilent: try newMemberCountsAsHeardOf(mutant)
        case .transferTakesWrites: try leaderThatHandsOverTakesNoWrites(mutant)
        case .transfersToLaggard: try onlyWhoHoldsEverythingIsTold(mutant)
        case .campaignsDuringInstall: try logThatIsReplacedElectsNobody(mutant)
        case .keepsArrivingSnapshot: try leaderKeepsItsLog(mutant)
        case .believesLateRejections: try lateRejectionChangesNothing(mutant)
        case .acknowledgesForgotten: try forgottenEntryIsNotAcknowledged(mutant)
        case .promisesWithStuckDisk: try stuckDiskPromisesNothing(mutant)
        default: true
        }
    }

    /// The member votes, times out, and then receives another candidate's request in the same term.
    private static func voteSurvivesPreVote(_ mutant: Mutant?) throws(RestoreError) -> Bool {
        var script = try ScriptedCore(mutant)
        for candidate in 1...2 {
            script.receive(.vote(VoteRequest(round: 7, last: ScriptedCore.position(1, 1), isTransfer: true)), term: 2, from: candidate)
            script.sync()
            for _ in 0..<1000 where script.core.role != .preCandidate { script.step(.tick) }
            script.sync()
        }
        return script.sent.count { $0.body == .voteReply(VoteReply(round: 7, isGranted: true)) } == 1
    }

    /// The response to the campaign of term 2 arrives during that of term 3.
    private static func voteOfAnEarlierTermElectsNobody(_ mutant: Mutant?) throws(RestoreError) -> Bool {
        var script = try ScriptedCore(mutant)
        script.campaign()
        guard case .vote(let first)? = script.sent.last?.body else { return false }
        script.campaign()
        script.receive(.voteReply(VoteReply(round: first.round, isGranted: true)), term: 2)
        return script.core.role == .candidate && script.core.term == Term(3)
    }

    /// Its tail of term 1 may be about to go: the leader has shown entry 1 only.
    private static func commitEndsWithTheRequest(_ mutant: Mutant?) throws(RestoreError) -> Bool {
        var script = try ScriptedCore(mutant, terms: [1, 1])
        script.receive(.append(AppendRequest(previous: ScriptedCore.position(1, 1), entries: [], commit: LogIndex(3))), term: 2)
        return script.core.commitIndex == LogIndex(1)
    }

    private static func acknowledgementEndsWithTheRequest(_ mutant: Mutant?) throws(RestoreError) -> Bool {
        var script = try ScriptedCore(mutant, terms: [1, 1])
        script.receive(.append(AppendRequest(previous: ScriptedCore.position(1, 1), entries: [], commit: .zero)), term: 2)
        script.sync()
        return script.sent.last?.body == .appendReply(.accepted(through: LogIndex(1)))
    }

    /// Entry 2 of term 2 is being written when that of term 3 replaces it. The first write completes.
    private static func overwrittenWriteMakesNothingDurable(_ mutant: Mutant?) throws(RestoreError) -> Bool {
        var script = try ScriptedCore(mutant)
        script.receive(.append(AppendRequest(
            previous: ScriptedCore.position(1, 1), entries: [ScriptedCore.entry(2, 2)], commit: .zero)), term: 2)
        let first = script.lastOperation
        script.receive(.append(AppendRequest(
            previous: ScriptedCore.position(1, 1), entries: [ScriptedCore.entry(2, 3)], commit: .zero)), term: 3, from: 2)
        script.step(.persisted(upTo: first))
        return script.core.durableIndex == LogIndex(1)
    }

    private static func acknowledgementOfAnEarlierTermCountsForNothing(_ mutant: Mutant?) throws(RestoreError) -> Bool {
        var script = try ScriptedCore(mutant, terms: [1, 2])
        script.lead()
        script.receive(.appendReply(.accepted(through: LogIndex(3))), term: 2)
        return script.core.isLeader && script.match(of: 1) == .zero
    }

    private static func newMemberCountsAsHeardOf(_ mutant: Mutant?) throws(RestoreError) -> Bool {
        var script = try ScriptedCore(mutant)
        script.lead()
        // It has heard of nobody yet, and gives them time.
        script.step(.tick)
        return script.core.isLeader
    }

    private static func leaderThatHandsOverTakesNoWrites(_ mutant: Mutant?) throws(RestoreError) -> Bool {
        var script = try ScriptedCore(mutant)
        script.lead()
        script.answer(from: 1)
        script.step(.transferLeadership(id: 1, to: MemberID(slot: 1)))
        script.step(.propose(id: 2, payload: [0]))
        return script.proposals.last?.outcome == .rejected(.transferInProgress)
    }

    private static func onlyWhoHoldsEverythingIsTold(_ mutant: Mutant?) throws(RestoreError) -> Bool {
        var script = try ScriptedCore(mutant)
        script.lead()
        script.answer(from: 1)
        script.step(.transferLeadership(id: 1, to: MemberID(slot: 1)))
        return script.core.isLeader && !script.sent.contains { if case .timeoutNow = $0.body { true } else { false } }
    }

    /// No space is found for entry 2 until its leader is silent and the log is named without it. Then there is space, before the
    /// removal is written too.
    private static func forgottenEntryIsNotAcknowledged(_ mutant: Mutant?) throws(RestoreError) -> Bool {
        var script = try ScriptedCore(mutant)
        script.receive(.append(AppendRequest(
            previous: ScriptedCore.position(1, 1), entries: [ScriptedCore.entry(2, 1)], commit: .zero)), term: 1)
        let append = script.lastOperation
        script.step(.diskFull(true))
        for _ in 0..<1000 where script.core.role != .preCandidate { script.step(.tick) }
        script.step(.persisted(upTo: append))
        return script.core.lastIndex == LogIndex(1) && !script.sent.contains { $0.body == .appendReply(.accepted(through: LogIndex(2))) }
    }

    /// The write of entry 2 never ends.
    private static func stuckDiskPromisesNothing(_ mutant: Mutant?) throws(RestoreError) -> Bool {
        var script = try ScriptedCore(mutant)
        script.receive(.append(AppendRequest(
            previous: ScriptedCore.position(1, 1), entries: [ScriptedCore.entry(2, 1)], commit: .zero)), term: 1)
        for _ in 0..<script.core.settings.electionTicks { script.step(.tick) }
        script.receive(.preVote(VoteRequest(round: 1, last: ScriptedCore.position(2, 1))), term: 2, from: 2)
        return !script.sent.contains { if case .preVoteReply(let reply) = $0.body { reply.isGranted } else { false } }
    }

    /// It heals, and its leader falls silent while the snapshot, all of which is there, is verified.
    private static func logThatIsReplacedElectsNobody(_ mutant: Mutant?) throws(RestoreError) -> Bool {
        var script = try ScriptedCore(mutant, terms: [1, 1])
        let id = offerSnapshot(to: &script)
        script.step(.snapshotStaged(id, byteCount: 10))
        script.lead()
        return !script.core.isLeader
    }

    /// It heals, and is elected while the snapshot is on its way; then the rest of that arrives.
    private static func leaderKeepsItsLog(_ mutant: Mutant?) throws(RestoreError) -> Bool {
        var script = try ScriptedCore(mutant, terms: [1, 1])
        let id = offerSnapshot(to: &script)
        script.step(.snapshotStaged(id, byteCount: 5))
        script.lead()
        script.step(.snapshotStaged(id, byteCount: 10))
        script.step(.snapshotVerified(id, isSound: true))
        return script.core.isLeader && script.installs == 0
    }

    /// Told to heal, and offered a snapshot of ten bytes that covers its log.
    private static func offerSnapshot(to script: inout ScriptedCore) -> SnapshotID {
        script.receive(.heartbeat(Heartbeat(commit: .zero, round: 1)), term: 1)
        script.step(.heal)
        let id = SnapshotID(position: ScriptedCore.position(3, 1), hash: [UInt8](repeating: 1, count: SnapshotID.hashBytes))
        let voters = script.core.configuration
        script.receive(.snapshotOffer(SnapshotDescriptor(id: id, configuration: voters, byteCount: 10)), term: 1)
        return id
    }

    /// Member 1 is in step through entry 4 when its refusal of entry 2's predecessor, of long ago, arrives.
    private static func lateRejectionChangesNothing(_ mutant: Mutant?) throws(RestoreError) -> Bool {
        var script = try ScriptedCore(mutant, terms: [1, 1])
        script.lead()
        let term = script.core.term.rawValue
        script.receive(.appendReply(.accepted(through: LogIndex(4))), term: term)
        let before = script.sent.count
        script.receive(.appendReply(.rejected(previous: LogIndex(2), hint: ScriptedCore.position(1, 1))), term: term)
        let again = script.sent[before...].contains { if case .append = $0.body { true } else { false } }
        script.step(.propose(id: 1, payload: [0]))
        script.step(.propose(id: 2, payload: [0]))
        // In step, both leave at once; a peer that has to be probed gets one at a time.
        let appends = script.sent[before...].count { if case .append = $0.body, $0.to == MemberID(slot: 1) { true } else { false } }
        return !again && appends == 2
    }
}
