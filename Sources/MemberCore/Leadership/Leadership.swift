import HashTreeCollections
import Instants
import Raft
import TrustStore

/// Transfers leadership (docs/consensus.md §6). On the leader, it also paces the duties and moves the set of voters
/// towards what the operators have requested.
struct Leadership {
    /// The next change of the membership.
    enum MembershipStep: Equatable {
        case setVoters([MemberID])
        case transferLeadership(to: MemberID)
        /// The member no longer votes, so its record can be removed.
        case remove(MemberID)
    }

    /// A transfer for which a caller waits.
    private struct Transfer {
        let id: UInt64
        /// Nil lets the leader choose.
        let target: MemberID?
        let previousLeader: MemberID

        func isComplete(withLeader leader: MemberID) -> Bool {
            guard let target else { return leader != previousLeader }
            return leader == target
        }
    }

    /// What this member remembers during one term as leader.
    private struct Tenure {
        let term: Term
        let since: MonotonicInstant
        var rounds = Throttle(Leadership.dutyPeriod)
        var steps = Throttle(.seconds(1))
        /// A leader accepts no changes during a transfer, and only a timeout reveals that a target cannot take over.
        var transfers = Throttle(.seconds(30))
        /// The target of the last transfer in this term. That transfer has failed if this member is still the leader.
        var lastTarget: MemberID?
    }

    static let dutyPeriod: Duration = .milliseconds(200)
    static let transfersMax = 256
    /// Under a steady load, no report has the latest commit index. A state of this age then counts as applied.
    private static let promotionAgeMaxMilliseconds: UInt64 = 3_000

    private let electionTimeout: Duration
    private var transfers = WaitList<Transfer>(limit: transfersMax)
    /// Transfers without a caller use the ID zero.
    private var lastTransferID: UInt64 = 0
    /// Nil while this member is not the leader.
    private var tenure: Tenure?

    init(electionTimeout: Duration) { self.electionTimeout = electionTimeout }

    // MARK: - Transfers

    /// Starts a transfer. A follower forwards the request, and the leader returns the input for its own Raft core.
    mutating func beginTransfer(
        _ call: CallID, to name: String?, timeout: Duration, _ context: MemberContext, _ effects: inout Effects
    ) -> RaftInput? {
        do throws(TransferError) {
            let transfer = try makeTransfer(to: name, context)
            guard transfers.add(call, transfer, deadline: context.now + timeout) else { throw .notTakenOver }
            if transfer.previousLeader == context.id {
                return .transferLeadership(id: transfer.id, to: transfer.target)
            }
            effects.send(.transfer(to: transfer.target), to: transfer.previousLeader)
            effects.append(.flush)
        } catch {
            effects.answer(call, .transferFailed(error))
        }
        return nil
    }

    private mutating func makeTransfer(to name: String?, _ context: MemberContext) throws(TransferError) -> Transfer {
        if context.lifecycle.isStopped { throw .stopping }
        if let reason = context.lifecycle.haltReason { throw .halted(reason) }
        var target: MemberID?
        if let name {
            guard let record = context.state.member(named: name) else { throw .unknownMember(name) }
            guard context.isVoter(record.id) else { throw .notVoter(name) }
            target = record.id
        }
        guard let leader = context.raft.leader else { throw .noLeader }
        guard target != leader else { throw .alreadyLeader(context.name(of: leader)) }
        lastTransferID += 1
        return Transfer(id: lastTransferID, target: target, previousLeader: leader)
    }

    mutating func received(_ result: TransferResult, _ context: MemberContext, _ effects: inout Effects) {
        let error: TransferError
        switch result.outcome {
        case .started(let target): return effects.logNotice("transferring leadership", ["to": context.name(of: target)])
        // The next change of leader answers the caller.
        case .leadershipLost: return
        case .aborted, .rejected(.targetIsLeader): error = .notTakenOver
        case .rejected(.notLeader): error = .noLeader
        case .rejected(.targetIsNoVoter(let member)): error = .notVoter(context.name(of: member))
        case .rejected(.targetIsSilent(let member)): error = .silent(context.name(of: member))
        case .rejected(.nobodyToTakeOver): error = .nobodyToTakeOver
        }
        for wait in transfers.remove(where: { $0.value.id == result.id }) {
            effects.answer(wait.call, .transferFailed(error))
        }
    }

    mutating func leaderChanged(to leader: MemberID?, _ context: MemberContext, _ effects: inout Effects) {
        guard let leader else { return }
        let done = transfers.remove { $0.value.isComplete(withLeader: leader) }
        for wait in done { effects.answer(wait.call, .transferred(context.name(of: leader))) }
    }

    mutating func expire(now: MonotonicInstant, _ effects: inout Effects) {
        for wait in transfers.removeExpired(at: now) { effects.answer(wait.call, .transferFailed(.notTakenOver)) }
    }

    mutating func failAll(with error: ProposeError, _ effects: inout Effects) {
        for wait in transfers.removeAll() { effects.answer(wait.call, .transferFailed(TransferError(error))) }
    }

    // MARK: - Duties

    /// Call this at each tick. Returns true if this member is the leader and a round of duties is due.
    mutating func isRoundDue(appliedTerm: Term, _ context: MemberContext, _ effects: inout Effects) -> Bool {
        guard context.raft.isLeader else {
            if tenure.take() != nil { effects.append(.stopDuties) }
            return false
        }
        if tenure?.term != context.raft.term { tenure = Tenure(term: context.raft.term, since: context.now) }
        let isDue = tenure?.rounds.admits(context.now) == true
        // Until it has applied an entry of its own term, a leader does not know what its predecessor has started.
        return isDue && appliedTerm == context.raft.term
    }

    /// Returns at most one step per second, and only steps that Raft would accept.
    ///
    /// - Parameter kept: Leaving members that must not be removed yet.
    mutating func nextMembershipStep(
        _ status: RaftStatus, _ reports: ReportTable, keeping kept: Set<MemberID>, _ context: MemberContext,
        _ effects: inout Effects
    ) -> MembershipStep? {
        guard let current = tenure, status.transferTarget == nil else { return nil }
        // A new leader does not know which members are reachable until all have had time to respond.
        guard context.now - current.since >= electionTimeout else { return nil }
        guard let step = Self.plan(current, status, reports, context).next() else { return nil }
        if case .remove(let member) = step, kept.contains(member) { return nil }
        guard tenure?.steps.admits(context.now) == true else { return nil }
        let voters = context.raft.configuration.voters
        switch step {
        case .promote(let member):
            effects.logNotice("promoting a member to voter", ["member": context.name(of: member)])
            return .setVoters(voters + [member])
        case .demote(let member):
            effects.logNotice("demoting a member to replica", ["member": context.name(of: member)])
            return .setVoters(voters.filter { $0 != member })
        case .handOver(let target):
            guard tenure?.transfers.admits(context.now) == true else { return nil }
            tenure?.lastTarget = target
            effects.logNotice(
                "transferring leadership because this member is being demoted", ["to": context.name(of: target)])
            return .transferLeadership(to: target)
        case .remove(let member): return .remove(member)
        }
    }

    private static func plan(_ tenure: Tenure, _ status: RaftStatus, _ reports: ReportTable, _ context: MemberContext)
        -> VoterPlan
    {
        let peers = Dictionary(status.peers.map { ($0.id, $0) }, uniquingKeysWith: { first, _ in first })
        let members = context.state.members.values.map { record in
            candidate(record, peer: peers[record.id], tenure, reports, context)
        }
        let votersWithoutRecord = context.raft.configuration.voters.filter { context.state.members[$0] == nil }
        let replaceAfterSeconds = context.settings.replaceAfterSeconds
        return VoterPlan(
            members: members.sorted { $0.id < $1.id }, strays: votersWithoutRecord,
            votersMax: Int(context.settings.votersMax),
            replaceAfter: replaceAfterSeconds > 0 ? .seconds(replaceAfterSeconds) : nil, lastHeir: tenure.lastTarget)
    }

    /// Collects what the leader knows about one member. `peer` is Raft's record of replication to that member.
    private static func candidate(
        _ record: MemberRecord, peer: PeerStatus?, _ tenure: Tenure, _ reports: ReportTable, _ context: MemberContext
    ) -> VoterPlan.Candidate {
        let isSelf = record.id == context.id
        // A leader counts silence from the start of its term at the earliest.
        let lastContact = max(reports.direct[record.id]?.at ?? tenure.since, tenure.since)
        // A member that has stored the log may still be busy applying it, and would then not answer heartbeats.
        let isCaughtUp = peer?.isCaughtUp == true && hasAppliedLog(record.id, reports, context)
        // Votes take no detour, and the step may remove the voter in between.
        let isDetoured = peer?.isActive == true && context.routes[record.id] != nil
        let supportsQuorum = peer?.isActive == true && !isDetoured
        let hasCommittedEntries = (peer?.match ?? .zero) >= context.raft.commitIndex
        return VoterPlan.Candidate(
            id: record.id, role: record.role, isLeaving: record.isLeaving, isVoter: context.isVoter(record.id),
            isLeader: isSelf, isCaughtUp: isCaughtUp, isActive: isSelf || supportsQuorum,
            isInStep: isSelf || hasCommittedEntries, silence: isSelf ? .zero : context.now - lastContact,
            isDetoured: isDetoured)
    }

    private static func hasAppliedLog(_ member: MemberID, _ reports: ReportTable, _ context: MemberContext) -> Bool {
        guard let report = reports.recent(of: member, now: context.now) else { return false }
        if report.appliedIndex >= context.raft.commitIndex { return true }
        guard let age = report.ageMilliseconds else { return false }
        return age < promotionAgeMaxMilliseconds
    }
}

extension RaftInput {
    /// A transfer of leadership for which no caller on this member waits. The IDs of callers' transfers start at one.
    static func unawaitedTransfer(to target: MemberID?) -> RaftInput { .transferLeadership(id: 0, to: target) }
}
