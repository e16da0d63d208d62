import Instants
import MemberCore
import Raft
import TrustStore

/// Checks the safety invariants of Tests/README.md, and keeps the first violation.
final class Checker {
    /// What is known about one change that a caller has proposed.
    private struct Request {
        let slot: Int
        var offers = 0
        var error: ProposeError?
        var isApplied = false
    }

    private(set) var violation: Violation?
    /// True once a fault has been injected that justifies a quarantine.
    var expectsQuarantine = false

    private unowned let cluster: SimulatedCluster
    let tokens: SimulatedTokens
    private var requests: [RequestID: Request] = [:]
    /// The acknowledgements that raised the highest acknowledged index, oldest first.
    private var acknowledgements: [(time: TrueTime, index: LogIndex)] = []
    /// The tokens whose revocation was answered with `effective_everywhere: true`.
    private var revokedEverywhere: [String] = []

    init(of cluster: SimulatedCluster, tokens: SimulatedTokens) {
        self.cluster = cluster
        self.tokens = tokens
    }

    var acknowledgedIndex: LogIndex { acknowledgements.last?.index ?? .zero }

    func fail(_ invariant: Invariant, _ detail: String) {
        violation = violation ?? Violation(invariant: invariant, time: cluster.now, detail: detail)
    }

    // MARK: - Accepting tokens

    func accepts(_ tokenID: String, on process: MemberProcess) -> Bool {
        process.view.accepts(tokenID, at: process.now)
    }

    /// Checks which tokens a member would accept now. Call this at every event and after every change of its view.
    func checkAcceptance(on process: MemberProcess) {
        let view = process.view
        guard view.vouches(at: process.now) else { return }
        while view.checkedTokenCount < revokedEverywhere.count {
            let tokenID = revokedEverywhere[view.checkedTokenCount]
            view.checkedTokenCount += 1
            guard view.accepts(tokenID, at: process.now) else { continue }
            fail(
                .effectiveEverywhere,
                "\(process.machine.name) accepts \(tokenID) after its revocation was reported as effective everywhere")
        }
        if view.isQuarantined { fail(.outOfService, "\(process.machine.name) accepts tokens while it is quarantined") }
        // A member that breaks both bounds is reported for its own.
        defer { checkValidity(on: process) }
        guard view.refusesWhenStale else { return }
        if let haltedAt = view.haltedAt, isOlderThanBound(haltedAt, on: process) {
            fail(.outOfService, "\(process.machine.name) has halted, and accepts tokens after the staleness bound")
        }
        if let missing = oldestAcknowledgement(after: view.index), isOlderThanBound(missing.time, on: process) {
            fail(
                .boundedStaleness,
                "\(process.machine.name) accepts tokens without entry \(missing.index) after the staleness bound")
        }
    }

    /// An acceptance must end within the bound after the oldest acknowledged change that the view lacks. If the view
    /// lacks none, a revocation could be acknowledged right after the response.
    private func checkValidity(on process: MemberProcess) {
        let view: PublishedView = process.view
        let period: Int64 = view.validMilliseconds(at: process.now)
        guard period > 0 else { return }
        let acknowledgedAt: TrueTime = oldestAcknowledgement(after: view.index)?.time ?? cluster.now
        let length: Int = process.machine.clock.trueLength(of: .milliseconds(period))
        guard isOlderThanBound(acknowledgedAt - length, on: process) else { return }
        fail(
            .boundedValidity,
            "\(process.machine.name) accepts tokens for \(period) ms, which ends after the bound of a change that it lacks"
        )
    }

    func confirmedFreshness(as instant: MonotonicInstant, on process: MemberProcess) {
        guard let missing = oldestAcknowledgement(after: process.view.index),
            missing.time < process.machine.clock.trueTime(of: instant)
        else { return }
        fail(
            .boundedStaleness,
            "\(process.machine.name) claims to have been up to date at a time when it lacked entry \(missing.index)")
    }

    func revoked(_ tokenID: String, at index: LogIndex, on process: MemberProcess) {
        if tokens.isValid(tokenID, in: process.view) {
            fail(
                .visibleBeforeAnswer,
                "\(process.machine.name) acknowledges the revocation of \(tokenID), which is valid in its view")
        }
        if cluster.liveProcesses.contains(where: { $0.view.index < index && accepts(tokenID, on: $0) }) {
            cluster.coverage.note(.acceptedWithinBound)
        }
    }

    /// Checks a member's statement on where a revocation is enforced.
    func answered(_ tokenID: String, _ members: [MemberEffect], on process: MemberProcess) {
        for member in members where member.standing == .unknown {
            guard let id: MemberID = cluster.machines.first(where: { $0.name == member.member })?.id,
                process.evidence.provesStaleness(of: id, in: process.view.state)
            else { continue }
            fail(
                .justifiedUnknown,
                "\(process.machine.name) reports \(member.member) as unknown, although it must be stale")
        }
        guard members.allSatisfy(\.isCertain), !revokedEverywhere.contains(tokenID) else { return }
        revokedEverywhere.append(tokenID)
        for other in cluster.liveProcesses { checkAcceptance(on: other) }
    }

    /// Handles the response of `wait=everywhere`.
    func propagated(_ tokenID: String, to members: [MemberEffect], since start: TrueTime, on process: MemberProcess) {
        answered(tokenID, members, on: process)
        guard members.allSatisfy(\.isCertain) else { return cluster.coverage.note(.everywhereUncertain) }
        cluster.coverage.note(
            members.contains { $0.standing == .stale } ? .everywhereWithStaleMember : .everywhereWithAllApplied)
        if members.contains(where: { $0.standing == .stale }), !isOlderThanBound(start, on: process) {
            cluster.coverage.note(.everywhereWithoutWaitingForStaleMember)
        }
        if cluster.liveProcesses.contains(where: { tokens.isValid(tokenID, in: $0.view) }) {
            cluster.coverage.note(.everywhereWithUninformedMember)
        }
        if members.contains(where: { process.view.state.member(named: $0.member) == nil }) {
            cluster.coverage.note(.everywhereWithRemovedMember)
        }
        if !process.core.voters.contains(process.machine.id) { cluster.coverage.note(.everywhereThroughReplica) }
    }

    private func oldestAcknowledgement(after index: LogIndex) -> (time: TrueTime, index: LogIndex)? {
        index < acknowledgedIndex ? acknowledgements.first { $0.index > index } : nil
    }

    /// A member can only measure the bound on its own clock.
    private func isOlderThanBound(_ time: TrueTime, on process: MemberProcess) -> Bool {
        cluster.now - time
            > process.machine.clock.trueLength(of: .milliseconds(process.view.rule.maxStalenessMilliseconds))
    }

    // MARK: - Calls

    func proposed(_ id: RequestID, on process: MemberProcess) { requests[id] = Request(slot: process.machine.slot) }

    func answered(_ open: CallTable.OpenCall, with result: CallResult) {
        switch (open.call, result) {
        case (.propose, .committed(let committed)):
            requireVisible(committed.index, open)
            if committed.index > acknowledgedIndex { acknowledgements.append((cluster.now, committed.index)) }
        case (.propose(let encoded, _), .failed(let error)):
            if error == .noLeader { cluster.coverage.note(.changeFailedWithNoLeader) }
            if error == .busy { cluster.coverage.note(.changeFailedAsBusy) }
            requests[encoded.proposal.requestID]?.error = error
            checkOutcome(of: encoded.proposal.requestID)
        case (.waitUntilApplied(let index, _), .applied): requireVisible(index, open)
        case (.readBarrier, .applied):
            cluster.coverage.note(.barrierAnswered)
            requireVisible(open.acknowledgedBefore, open)
        case (_, .failed(.cancelled)): cluster.coverage.note(.callCancelled)
        case (_, .transferred): cluster.coverage.note(.leadershipTransferred)
        default: break
        }
    }

    func applied(_ commands: [AppliedCommand]) {
        for applied in commands where requests[applied.command.requestID]?.isApplied == false {
            guard case .done = applied.outcome else { continue }
            requests[applied.command.requestID]?.isApplied = true
            checkOutcome(of: applied.command.requestID)
        }
    }

    func sendsProposal(_ encoded: [UInt8], from process: MemberProcess) {
        guard let id = try? TrustStore.Proposal(decoding: encoded).requestID, let request = requests[id] else { return }
        requests[id]?.offers += 1
        if request.offers == 1 { cluster.coverage.note(.changeOfferedAgain) }
        if request.slot != process.machine.slot {
            fail(.forwardedOnce, "\(process.machine.name) forwards a change that was forwarded to it")
        }
    }

    private func requireVisible(_ index: LogIndex, _ open: CallTable.OpenCall) {
        guard open.process.view.index < index else { return }
        fail(
            .visibleBeforeAnswer,
            "\(open.process.machine.name) answers a caller before its view contains entry \(index)")
    }

    /// Every error except `outcomeUnknown` tells the caller that nothing was changed.
    private func checkOutcome(of id: RequestID) {
        guard let request = requests[id], request.isApplied, let error = request.error else { return }
        if case .outcomeUnknown = error { return cluster.coverage.note(.unknownOutcomeTookEffect) }
        fail(.honestFailure, "a change took effect although \(cluster.machines[request.slot].name) answered \(error)")
    }

    // MARK: - Lifecycle and terms

    func termChanged(on process: MemberProcess, by input: Input) {
        guard case .received(_, let peer, _) = input, cluster.machines[peer.slot].isVerifier else { return }
        fail(.verifierHasNoSay, "a verifier moved \(process.machine.name) to term \(process.core.term)")
    }

    /// Call this before the view receives the new lifecycle.
    func lifecycleChanged(to lifecycle: Lifecycle, on process: MemberProcess) {
        let view = process.view
        if view.isQuarantined, !lifecycle.isQuarantined { cluster.coverage.note(.quarantineEnded) }
        if let reason = lifecycle.quarantineReason, !expectsQuarantine {
            fail(.healthy, "\(process.machine.name) is quarantined: \(reason)")
        }
        guard let reason = lifecycle.haltReason, view.haltedAt == nil else { return }
        if view.vouches(at: process.now) { cluster.coverage.note(.freshMemberHalted) }
        if reason == Lifecycle.removedReason {
            cluster.coverage.note(.removedMemberFenced)
        } else if reason != SimulatedStorage.failureReason {
            fail(.healthy, "\(process.machine.name) has halted: \(reason)")
        }
    }
}
