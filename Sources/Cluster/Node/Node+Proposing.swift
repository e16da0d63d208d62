import HashTreeCollections
import Logging
import EventLoop
import Raft
import Storage
import TrustStore

extension Node {
    /// Changes that may wait on one member at a time.
    static let pendingMax = 8_192

    /// Carries a change to the leader and waits until this member's view contains it.
    ///
    /// The caller's task stays where it is, and writes the proposal down there: as a call of this actor, it would change threads
    /// twice more on its way back.
    nonisolated func propose(
        _ body: any Change, by actor: TrustStore.Actor, requestID: RequestID, timeout: Duration
    ) async throws(ProposeError) -> Committed {
        let proposal = TrustStore.Proposal(requestID: requestID, proposedAfter: box.view.index, actor: actor, change: body)
        let encoded = proposal.encode()
        if let refusal = proposal.refusal(ifUndecodable: encoded) { throw .refused(refusal) }
        let answer: PendingProposal.Answer = await withCheckedContinuation { continuation in
            let isQueued = loop.execute { [self] in
                assumeIsolated { $0.carry(proposal, encoded, timeout: timeout) { continuation.resume(returning: $0) } }
            }
            if !isQueued { continuation.resume(returning: .failure(.stopping)) }
        }
        return try answer.get()
    }

    private func carry(
        _ proposal: TrustStore.Proposal, _ encoded: [UInt8], timeout: Duration, _ waiter: @escaping PendingProposal.Waiter
    ) {
        if let answer = answerAtOnce(to: proposal) { return waiter(answer) }
        func goOn() {
            do throws(ProposeError) {
                try checkRunning()
                try checkLevel(of: proposal.change)
                guard encoded.count <= TrustStore.Proposal.encodedBytesMax else { throw .tooLarge }
            } catch {
                return waiter(.failure(error))
            }
            wait(for: proposal.requestID, kind: proposal.kind, encoded: encoded, deadline: .now() + timeout, waiter)
        }
        // Whom a refusal names must be told from the others.
        if proposal.change.isKnown(at: state.featureLevel) { goOn() } else { learnOfOthers(then: goOn) }
    }

    /// Nil for a proposal that has to go through the log.
    private func answerAtOnce(to proposal: TrustStore.Proposal) -> PendingProposal.Answer? {
        do throws(ProposeError) { try checkRunning() } catch { return .failure(error) }
        if let outcome = Self.outcome(of: proposal, in: &state) { return Self.answer(outcome) }
        if let underWay = pending[proposal.requestID], underWay.kind != proposal.kind {
            let message = "this request id is in use by a pending \(underWay.kind.name) request; use a new one"
            return .failure(.refused(CommandRefusal(.requestReused, message)))
        }
        return storage.trouble.map { .failure(.storageUnavailable($0)) }
    }

    /// - Parameter state: only read; passed any other way, it is copied.
    @inline(never)
    private static func outcome(of proposal: TrustStore.Proposal, in state: inout TrustState) -> CommandOutcome? {
        state.answer(to: proposal.requestID, kind: proposal.kind)
    }

    func checkRunning() throws(ProposeError) {
        switch run {
        case .running: if let quarantine { throw .halted(quarantine) }
        case .halted(let reason): throw .halted(reason)
        case .stopped: throw .stopping
        }
    }

    private func wait(
        for id: RequestID, kind: ChangeKind, encoded: [UInt8], deadline: MonotonicInstant,
        _ waiter: @escaping PendingProposal.Waiter
    ) {
        if pending[id] != nil {
            // The same request twice at once (a client's retry): one change, two answers.
            pending[id]?.addWaiter(waiter)
        } else if pending.count >= Self.pendingMax {
            waiter(.failure(.busy))
        } else {
            pending[id] = PendingProposal(id: id, kind: kind, encoded: encoded, deadline: deadline, waiter: waiter)
            offer(id, now: .now())
        }
    }

    /// Offers again what a new leader has not been offered, or what an old offer seems to have lost.
    func offerPending(now: MonotonicInstant) {
        guard !pending.isEmpty, let leadership else { return }
        for proposal in pending.values.filter({ $0.shouldOffer(to: leadership, now: now) }) {
            offer(proposal.id, now: now)
        }
    }

    private var leadership: PendingProposal.Leadership? {
        core.leader.map { PendingProposal.Leadership(leader: $0, term: core.term) }
    }

    private func offer(_ id: RequestID, now: MonotonicInstant) {
        guard let leadership, let encoded = pending[id]?.encoded else { return }
        if leadership.leader == identity.id {
            pending[id]?.offered(to: leadership, now: now)
            accept(encoded, from: .here)
        } else if send(.proposal(encoded), to: leadership.leader) {
            pending[id]?.offered(to: leadership, now: now)
        }
    }

    // MARK: - On the leader

    /// Stamps a proposal with the leader's time and puts it into the log.
    func accept(_ encoded: [UInt8], from origin: OfferTable.Origin) {
        let proposal: TrustStore.Proposal
        do throws(CommandError) {
            proposal = try TrustStore.Proposal(decoding: encoded)
        } catch {
            // The request id is inside what does not decode, so nobody can be told but the log.
            logger.warning("cannot decode a proposal", metadata: ["reason": "\(error)"])
            return
        }
        guard core.role == .leader else { return reject(proposal.requestID, origin, .notLeader) }
        // Offered again by a member that waits for a slow disk, or is behind. It is answered by the entry that there is: a second
        // one each second would add to what the disk is slow with.
        guard !offers.underWay.contains(proposal.requestID), Self.outcome(of: proposal, in: &state) == nil else { return }
        // A member that is ahead may believe in a level that this leader has not applied yet, or never will.
        guard proposal.change.isKnown(at: state.featureLevel) else {
            return reject(proposal.requestID, origin, .notUnderstood)
        }
        // Changes wait while this member does not know the time: it would date them wrongly.
        guard let stamp = stamp(), let dated = dated(proposal) else {
            return reject(proposal.requestID, origin, .notLeader)
        }
        if let new = proposal.change(SetTime.self) { stamps.proposed(new, in: core.term) }
        let command = Command(dated, stampedAtMilliseconds: stamp)
        let offer = offers.add(command.encode(), requestID: proposal.requestID, origin: origin)
        if isWriteUnderWay {
            if offer.isFirst { gatheringTimer?.schedule(after: Self.gatheringMax, proposingBatch) }
        } else if offer.isFirst || gatheringTimer?.isScheduled == true, !holdThinBatch() {
            gatheringTimer?.cancel()
            loop.execute(proposingBatch)
        }
    }

    private var proposingBatch: @Sendable () -> Void { { [weak self] in self?.assumeIsolated { $0.proposeBatch() } } }

    /// True when the batch waits for more, though the disks are free; it then leaves by the timer at the latest.
    func holdThinBatch() -> Bool {
        guard offers.batch.count < offers.filling.countWanted, pacing.isStream(at: .now()) else { return false }
        if offers.filling.beginWaiting() { gatheringTimer?.schedule(after: BatchFilling.waitMax, proposingBatch) }
        return true
    }

    /// What comes while the leader's disk is at work waits for it, as it would there, and leaves as one batch: syncs, messages
    /// and views cost the same for one change as for many. No longer than this, since the others can commit without that disk.
    private static let gatheringMax: Duration = .milliseconds(20)

    /// In a stream the disks of the majority count too.
    var isWriteUnderWay: Bool {
        guard core.isLeader else { return false }
        return core.durableIndex < core.lastIndex || (core.commitIndex < core.lastIndex && pacing.isStream(at: .now()))
    }

    /// The times of all members are looked through only for a change that goes by them.
    private func dated(_ proposal: TrustStore.Proposal) -> TrustStore.Proposal? {
        guard let revocation = proposal.change(Revoke.self) else { return proposal }
        let extra = IssuerClock.extraSeconds(for: revocation.target, in: state)
        return timekeeper.clock.latestIssueSeconds(at: .now()).map { proposal.revoking(upTo: $0 + extra) }
    }

    func proposeBatch() {
        if let batch = takeBatch() { step(batch) }
    }

    /// What was gathered, for the core; nil when there is nothing.
    func takeBatch() -> RaftInput? {
        gatheringTimer?.cancel()
        let batch = offers.takeBatch()
        guard run == .running, !batch.isEmpty else { return nil }
        pacing.proposedBatch(of: batch.count, at: .now())
        return .proposeBatch(batch)
    }

    /// Nil: not now.
    private func stamp() -> Int64? {
        guard let now = timekeeper.now(at: .now()) else { return nil }
        return stamps.next(now: now, term: core.term, applied: (state.appliedAtMilliseconds, applied.position.term))
    }

    func received(_ result: ProposalResult) {
        guard let offer = offers.take(result.id), case .rejected(let rejection) = result.outcome else { return }
        offers.ended(offer.requestID)
        switch rejection {
        case .busy: reject(offer.requestID, offer.origin, .busy)
        case .tooLarge: reject(offer.requestID, offer.origin, .tooLarge)
        case .majorityCannotWrite: reject(offer.requestID, offer.origin, .notWritten)
        default: reject(offer.requestID, offer.origin, .notLeader)
        }
    }

    private func reject(_ id: RequestID, _ origin: OfferTable.Origin, _ obstacle: ProposalObstacle) {
        switch origin {
        case .here: rejected(id, obstacle, by: identity.id)
        case .member(let member):
            let knowsAll = news.reports[member]?.report.featureLevel ?? 0 >= ProposalObstacle.completeSince
            send(.proposalRejected(id, knowsAll || obstacle != .notWritten ? obstacle : .busy), to: member)
        case .configuration: break
        }
    }

    /// What the leader did not take is offered again at the next tick that knows a leader, until its
    /// deadline. A final refusal is passed on only when no earlier offer may still be in somebody's log.
    func rejected(_ id: RequestID, _ obstacle: ProposalObstacle, by member: MemberID) {
        guard let proposal = pending[id], proposal.offeredTo?.leader == member else { return }
        guard obstacle != .notLeader, proposal.wasOfferedOnce else {
            pending[id]?.rejected()
            return
        }
        pending[id] = nil
        proposal.answer(.failure(obstacle.error))
    }
}
