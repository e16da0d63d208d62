import HashTreeCollections
import Instants
import Raft
import TrustStore

/// Detects a log or state that differs from the leader's, a damaged state file, and a data directory that was restored
/// from an old copy or runs twice (docs/consensus.md §10). It returns its findings, and `MemberCore` acts on them.
///
/// A digest holds the hashes of the log and of its effects up to one index. A lineage holds a data directory's run
/// counter and a random value for the current run. Peers exchange lineages in their hellos, which reveals a copy.
struct Integrity {
    /// The result of checking a peer's hello.
    enum HelloVerdict: Equatable {
        case accepted
        case rejected(PeerObjection)
        /// The peer has seen a later or different run of this member, so this member is the copy.
        case ownCopyDetected(reason: String)
    }

    private var history = DigestHistory()
    private var lineage: LineageKeeper
    /// The state file was read completely at startup, so the first scrub is due one period later.
    private var scrubs: Throttle
    private var repairs = Throttle(.milliseconds(500))

    init(applied: AppliedPosition, lineage: LineageRecord, nonce: UInt64, scrubPeriod: Duration) {
        self.lineage = LineageKeeper(lineage, nonce: nonce)
        scrubs = Throttle(scrubPeriod, waitsFirst: true)
        installed(applied)
    }

    /// Call this at each tick.
    mutating func tick(now: MonotonicInstant, _ effects: inout Effects) {
        if lineage.grow(now: now) { saveLineage(&effects) }
        if scrubs.admits(now) { effects.append(.scrub) }
    }

    // MARK: - Divergence

    /// Records the digests of consecutive entries. Returns a description if one of them differs from the leader's.
    mutating func applied(_ digests: [AppliedDigest], from first: LogIndex, _ context: MemberContext) -> String? {
        var firstDifference: DigestHistory.Finding?
        var index = first
        for digest in digests {
            let difference = history.applied(digest, at: index)
            if firstDifference == nil { firstDifference = difference }
            index = index.next
        }
        return firstDifference.map { Self.describe($0, context) }
    }

    mutating func installed(_ applied: AppliedPosition) { history.begin(with: applied.digest, at: applied.index) }

    /// Returns a description if the report is the leader's and its digest differs from this member's.
    mutating func compare(with report: PeerReport, of peer: MemberID, _ context: MemberContext) -> String? {
        guard !context.lifecycle.isQuarantined, report.isLeader, peer == context.raft.leader, let digest = report.digest
        else { return nil }
        return history.leaderSays(digest, at: report.appliedIndex).map { Self.describe($0, context) }
    }

    mutating func leaderChanged() { history.leaderChanged() }

    private static func describe(_ finding: DigestHistory.Finding, _ context: MemberContext) -> String {
        let leader = context.raft.leader.map(context.name(of:)) ?? "its leader"
        return switch finding {
        case .logsDiffer(let index): "its log differs from the log of \(leader) at or before entry \(index)"
        case .statesDiffer(let index): "its state at entry \(index) differs from the state of \(leader)"
        }
    }

    // MARK: - Repair

    /// Returns the next Raft input for a quarantined member, if one is due.
    ///
    /// The member requests a snapshot once a majority of the voters agree on a state. Without such a majority, it is
    /// unknown which member is right, and an operator must decide. A quarantined member can still be elected if no other
    /// voter can, and then transfers leadership as soon as possible.
    mutating func nextRepairStep(_ reports: ReportTable, _ context: MemberContext) -> RaftInput? {
        guard context.lifecycle.isQuarantined, repairs.admits(context.now) else { return nil }
        if Self.majorityAgrees(reports, context) { return .heal }
        return context.raft.isLeader ? .unawaitedTransfer(to: nil) : nil
    }

    /// Returns the reason why an operator's heal request cannot be carried out, or nil if it can.
    static func obstacleToHealing(_ context: MemberContext) -> HealError? {
        guard context.lifecycle.isRunning else { return .notRunning }
        guard !context.otherVoters.isEmpty else { return .nobodyToHealFrom }
        return context.raft.isLeader ? .leads : nil
    }

    /// Returns true if a majority of the voters have recently reported the same digest at the same index.
    private static func majorityAgrees(_ reports: ReportTable, _ context: MemberContext) -> Bool {
        let configuration = context.raft.configuration
        let received = configuration.voters.compactMap { reports.direct[$0] }
        let recent = received.filter { $0.isRecent(now: context.now) }.map(\.report)
        return recent.contains { report in
            guard report.digest != nil else { return false }
            let agreeing = recent.count { $0.appliedIndex == report.appliedIndex && $0.digest == report.digest }
            return agreeing >= configuration.majority
        }
    }

    // MARK: - Copied data directories

    var ownLineage: Lineage { lineage.own }

    func knownLineage(of peer: MemberID) -> Lineage? { lineage.record.peers[peer] }

    /// Checks both lineages in a hello: what the peer has seen of this member, and the peer's own.
    ///
    /// An impossible claim about this member must not fence it permanently. The peer is ignored instead, which is safe
    /// even if the claim is true. A verifier's claims about this member are never used.
    mutating func check(
        _ hello: PeerHello, fromVerifier isVerifier: Bool, _ context: MemberContext, _ effects: inout Effects
    ) -> HelloVerdict {
        let claimedLineage = isVerifier ? nil : hello.known
        switch Self.objection(for: PeerLineages.verdict(on: lineage.own, knowing: claimedLineage)) {
        case nil: break
        case .fenced(let reason): return .ownCopyDetected(reason: reason)
        case .dismissed(let reason):
            effects.logWarning(
                "ignoring a member that reports an impossible history for this member",
                ["member": context.name(of: hello.member)])
            return .rejected(.dismissed(reason))
        }
        let previous = knownLineage(of: hello.member)
        let verdict = lineage.judge(hello.lineage, of: hello.member)
        if knownLineage(of: hello.member) != previous { saveLineage(&effects) }
        guard let objection = Self.objection(for: verdict) else { return .accepted }
        return .rejected(objection)
    }

    /// Records the current counter of a connected peer. Replicas do not vote and may be numerous, so their counters are
    /// saved only with this member's next own increment.
    mutating func received(
        lineageCounter: UInt64, from peer: MemberID, _ context: MemberContext, _ effects: inout Effects
    ) {
        let hasGrown = lineage.peerGrew(peer, to: lineageCounter)
        if hasGrown, context.isVoter(peer) { saveLineage(&effects) }
    }

    /// Marks the data directory as unusable. Otherwise, restarts would raise its counter above the one that the peers
    /// have seen, and they would accept it.
    mutating func fence(_ reason: String, _ effects: inout Effects) {
        lineage.fence(reason)
        saveLineage(&effects)
    }

    mutating func lineageSaved(counter: UInt64) { lineage.saved(counter: counter) }

    mutating func membershipChanged(_ context: MemberContext) {
        lineage.follow(members: Set(context.state.members.keys))
    }

    /// Saves the notes with the lineage if they have changed.
    mutating func remember(_ removals: [RemovalNote], _ effects: inout Effects) {
        if lineage.remember(removals) { saveLineage(&effects) }
    }

    /// A failed write is repeated with the next increment.
    private func saveLineage(_ effects: inout Effects) { effects.append(.saveLineage(lineage.record)) }

    private static func objection(for verdict: PeerLineages.Verdict) -> PeerObjection? {
        switch verdict {
        case .accepted: nil
        case .rollback:
            .fenced(
                "its data directory is older than the one this member last ran with (restored from a copy?), so it has "
                    + "lost votes and writes; remove this member (`credence cluster remove`), and join again with an empty directory"
            )
        case .clone:
            .fenced(
                "another process is running, or has run, from a copy of this data directory, and only one may continue; to use this "
                    + "machine, join it as a new member with an empty directory")
        case .implausible:
            .dismissed(
                "lineage.json records an impossibly long run time for a data directory; that file is damaged on one of the two members"
            )
        }
    }
}
