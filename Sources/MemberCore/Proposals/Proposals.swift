import Instants
import Raft
import TrustStore

/// Carries changes to the leader, and answers their callers once this member has applied them. On the leader, it also
/// timestamps changes and collects them into batches.
struct Proposals {
    /// The arguments of one `MemberCall.propose`.
    struct Request {
        let call: CallID
        let encoded: EncodedProposal
        let timeout: Duration

        var proposal: TrustStore.Proposal { encoded.proposal }
    }

    /// What a leader needs in order to accept a proposal.
    struct Ledger {
        /// The full state, which remembers the outcomes of recent requests.
        let state: TrustState
        let appliedTerm: Term
        let clock: ClusterClock
    }

    /// The number of changes that may wait on one member.
    static let pendingMax = 8_192
    /// Changes that arrive while the leader's disk is busy wait for it and leave as one batch, because a sync, a message
    /// and a view cost the same for one change as for many. The wait is limited, because the other voters can commit
    /// without that disk.
    static let batchDelayMax: Duration = .milliseconds(20)

    private var pending: [RequestID: PendingProposal] = [:]
    /// Requests that wait for the other members' reports before their feature level is checked.
    private var parked: [CallID: Request] = [:]
    private var inFlight = InFlightProposals()
    private var isBatchTimerSet = false
    private var stamps = LogStamps()
    private var importPace = ImportPace()

    var hasCallers: Bool { !pending.isEmpty }

    // MARK: - Callers on this member

    /// Returns the result for a proposal that does not need the log, and otherwise nil.
    func immediateResult(for proposal: TrustStore.Proposal, in state: TrustState, _ context: MemberContext)
        -> CallResult?
    {
        if let error = context.lifecycle.callError { return .failed(error) }
        if let outcome = state.answer(to: proposal.requestID, kind: proposal.kind) { return CallResult(outcome) }
        if let earlier = pending[proposal.requestID], earlier.kind != proposal.kind {
            let message = "this request id is in use by a pending \(earlier.kind.name) request; use a new one"
            return .failed(.refused(CommandRefusal(.requestReused, message)))
        }
        if let reason = context.disablingStorageTrouble { return .failed(.storageUnavailable(reason)) }
        return nil
    }

    mutating func park(_ request: Request) { parked[request.call] = request }

    mutating func unpark(_ call: CallID) -> Request? { parked.removeValue(forKey: call) }

    /// Registers the caller, and offers its change to the leader.
    mutating func begin(_ request: Request, _ ledger: Ledger, _ context: MemberContext, _ effects: inout Effects) {
        let id = request.proposal.requestID
        if pending[id] != nil {
            // A client has retried a request that is still pending. Both calls get the result of one change.
            pending[id]?.add(request.call)
            return
        }
        guard pending.count < Self.pendingMax else { return effects.fail(request.call, .busy) }
        pending[id] = PendingProposal(request.encoded, deadline: context.now + request.timeout, call: request.call)
        offer(id, ledger, context, &effects)
    }

    /// Offers each pending change that the current leader has not received, or whose offer seems to be lost.
    mutating func retry(_ ledger: Ledger, _ context: MemberContext, _ effects: inout Effects) {
        guard let leadership = Self.leadership(context) else { return }
        for proposal in pendingProposals(where: { $0.shouldOffer(to: leadership, now: context.now) }) {
            offer(proposal.id, ledger, context, &effects)
        }
    }

    /// Handles a rejection by `leader`. The caller sees it only if no earlier offer can still be in a log, and never
    /// sees `notLeader`. Otherwise, the change is offered again until its deadline.
    mutating func rejected(_ id: RequestID, _ obstacle: ProposalObstacle, by leader: MemberID, _ effects: inout Effects)
    {
        guard let proposal = pending[id], proposal.offeredTo?.leader == leader else { return }
        guard obstacle != .notLeader, proposal.wasOfferedOnce else {
            pending[id]?.rejected()
            return
        }
        finish(id, .failed(obstacle.error), &effects)
    }

    /// Answers the callers of applied commands. The view must already contain the commands.
    mutating func applied(_ commands: [AppliedCommand], _ effects: inout Effects) {
        for applied in commands {
            inFlight.ended(applied.command.requestID)
            finish(applied.command.requestID, CallResult(applied.outcome), &effects)
        }
    }

    /// Answers the callers whose changes are part of an installed snapshot.
    mutating func installed(_ state: TrustState, _ effects: inout Effects) {
        for proposal in pendingProposals() {
            guard let outcome = state.answer(to: proposal.id, kind: proposal.kind) else { continue }
            finish(proposal.id, CallResult(outcome), &effects)
        }
    }

    mutating func expire(isTimeKnown: Bool, _ context: MemberContext, _ effects: inout Effects) {
        for proposal in pendingProposals(where: { $0.deadline <= context.now }) {
            let error = proposal.ending(isTimeKnown ? .noLeader : .clockUnsure, storageTrouble: context.storageTrouble)
            finish(proposal.id, .failed(error), &effects)
        }
    }

    /// Fails all pending changes. A caller whose change may have reached a leader is told that the outcome is unknown.
    mutating func failAll(with error: ProposeError, _ effects: inout Effects) {
        for proposal in pendingProposals() {
            finish(proposal.id, .failed(proposal.ending(error)), &effects)
        }
    }

    private mutating func finish(_ id: RequestID, _ result: CallResult, _ effects: inout Effects) {
        pending.removeValue(forKey: id)?.answer(result, &effects)
    }

    /// Returns the matching proposals in order of arrival.
    private func pendingProposals(where isIncluded: (PendingProposal) -> Bool = { _ in true }) -> [PendingProposal] {
        pending.values.filter(isIncluded).sorted { $0.calls[0] < $1.calls[0] }
    }

    private static func leadership(_ context: MemberContext) -> PendingProposal.Leadership? {
        context.raft.leader.map { PendingProposal.Leadership(leader: $0, term: context.raft.term) }
    }

    /// Hands a pending change to the leader. It does nothing without a connection to one, or below the floor.
    private mutating func offer(_ id: RequestID, _ ledger: Ledger, _ context: MemberContext, _ effects: inout Effects) {
        guard !ledger.state.isBelowFloor else { return }
        guard let leadership = Self.leadership(context), let encoded = pending[id]?.encoded else { return }
        if leadership.leader == context.id {
            pending[id]?.offered(to: leadership, now: context.now)
            accept(encoded.proposal, from: .here, ledger, context, &effects)
        } else if context.canSend(to: leadership.leader) {
            pending[id]?.offered(to: leadership, now: context.now)
            effects.append(.forward(id, encoded.bytes, to: leadership.leader))
        }
    }

    // MARK: - On the leader

    /// Decodes a proposal, timestamps it and adds it to the next batch.
    mutating func accept(
        _ encoded: [UInt8], from origin: InFlightProposals.Origin, _ ledger: Ledger, _ context: MemberContext,
        _ effects: inout Effects
    ) {
        let proposal: TrustStore.Proposal
        do throws(CommandError) {
            proposal = try TrustStore.Proposal(decoding: encoded)
        } catch {
            // The request ID is part of the undecodable bytes, so the sender cannot be notified.
            return effects.logWarning("cannot decode a proposal", ["reason": "\(error)"])
        }
        accept(proposal, from: origin, ledger, context, &effects)
    }

    /// - Parameter proposal: Must have been decoded, which shows that the other members can read it.
    private mutating func accept(
        _ proposal: TrustStore.Proposal, from origin: InFlightProposals.Origin, _ ledger: Ledger,
        _ context: MemberContext, _ effects: inout Effects
    ) {
        let id = proposal.requestID
        guard context.raft.isLeader else { return reject(id, origin, .notLeader, context, &effects) }
        // A member that waits for a slow disk, or is behind, repeats its offer. The existing entry answers it. A second
        // entry would only add to the load on the disk.
        guard !inFlight.underWay.contains(id), ledger.state.answer(to: id, kind: proposal.kind) == nil else { return }
        // The sender may have applied a feature level that this leader has not applied yet.
        guard proposal.change.isKnown(at: ledger.state.featureLevel) else {
            // The sender repeats its offer after `notLeader`, and the floor is reached within moments.
            return reject(id, origin, ledger.state.isBelowFloor ? .notLeader : .notUnderstood, context, &effects)
        }
        guard let command = stamp(proposal, ledger, context) else {
            return reject(id, origin, .notLeader, context, &effects)
        }
        let offer = inFlight.add(command.encode(), requestID: id, origin: origin)
        scheduleBatch(isFirst: offer.isFirst, context, &effects)
    }

    /// Returns nil while this leader does not know the time, or must first apply the entries of earlier terms. The
    /// proposer then offers the change again.
    private mutating func stamp(_ proposal: TrustStore.Proposal, _ ledger: Ledger, _ context: MemberContext) -> Command?
    {
        let applied = (stamp: ledger.state.appliedAtMilliseconds, term: ledger.appliedTerm)
        guard let time = ledger.clock.now(at: context.now),
            let stamp = stamps.next(now: time, term: context.raft.term, applied: applied)
        else { return nil }
        var proposal = proposal
        // A revocation of all tokens issued so far must cover the latest time that any member can have used.
        if let revocation = proposal.change(Revoke.self) {
            guard let latest = ledger.clock.latestIssueSeconds(at: context.now) else { return nil }
            proposal = proposal.revoking(
                upTo: latest + IssuerClock.extraSeconds(for: revocation.target, in: ledger.state))
        }
        if let setting = proposal.change(SetTime.self) { stamps.proposed(setting, in: context.raft.term) }
        return Command(proposal, stampedAtMilliseconds: stamp)
    }

    /// Call this for each applied `SetTime` command that took effect.
    mutating func timeWasReset() { stamps.appliedSetting() }

    /// Returns the Raft input that changes the set of voters.
    mutating func proposeVoters(_ voters: [MemberID]) -> RaftInput {
        // No caller waits for this change, so its request ID is a placeholder.
        let id = inFlight.reserve(requestID: RequestID(high: 0, low: 0), origin: .configuration)
        return .proposeConfiguration(id: id, Configuration(voters: voters))
    }

    /// Handles Raft's decision about one proposal.
    mutating func received(_ result: ProposalResult, _ context: MemberContext, _ effects: inout Effects) {
        guard let offer = inFlight.take(result.id), case .rejected(let rejection) = result.outcome else { return }
        inFlight.ended(offer.requestID)
        let obstacle: ProposalObstacle =
            switch rejection {
            case .busy: .busy
            case .tooLarge: .tooLarge
            case .majorityCannotWrite: .notWritten
            default: .notLeader
            }
        reject(offer.requestID, offer.origin, obstacle, context, &effects)
    }

    /// Another leader may replace the entries that this member accepted, so a repeated offer counts again.
    mutating func roleChanged() { inFlight.leadershipEnded() }

    private mutating func reject(
        _ id: RequestID, _ origin: InFlightProposals.Origin, _ obstacle: ProposalObstacle, _ context: MemberContext,
        _ effects: inout Effects
    ) {
        switch origin {
        case .here: rejected(id, obstacle, by: context.id, &effects)
        case .member(let member): effects.send(.proposalRejected(id, obstacle), to: member)
        case .configuration: break
        }
    }

    // MARK: - Batches

    /// True if a batch was waiting for the disk, and the disk is now idle.
    func isBatchDue(_ context: MemberContext) -> Bool { isBatchTimerSet && !Self.isDiskBusy(context) }

    /// Returns the Raft input for the collected proposals, or nil if there are none.
    mutating func takeBatch(_ effects: inout Effects) -> RaftInput? {
        cancelBatchTimer(&effects)
        let batch = inFlight.takeBatch()
        return batch.isEmpty ? nil : .proposeBatch(batch)
    }

    private mutating func scheduleBatch(isFirst: Bool, _ context: MemberContext, _ effects: inout Effects) {
        if Self.isDiskBusy(context) {
            guard isFirst else { return }
            isBatchTimerSet = true
            effects.append(.setBatchTimer(Self.batchDelayMax))
        } else if isFirst || isBatchTimerSet {
            cancelBatchTimer(&effects)
            effects.append(.later(.proposeBatch))
        }
    }

    private mutating func cancelBatchTimer(_ effects: inout Effects) {
        guard isBatchTimerSet else { return }
        isBatchTimerSet = false
        effects.append(.setBatchTimer(nil))
    }

    private static func isDiskBusy(_ context: MemberContext) -> Bool {
        context.raft.isLeader && context.raft.hasUnwrittenEntries
    }

    // MARK: - Long imports

    /// - Parameter replicas: The applied index of each replica that currently accepts tokens.
    mutating func hasRoomForImportPart(replicas: [LogIndex], now: MonotonicInstant) -> Bool {
        importPace.hasRoom(applied: replicas, now: now)
    }

    mutating func importPartCommitted(at index: LogIndex) { importPace.committed(index) }
}
