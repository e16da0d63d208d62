import Instants
import Notation
package import Raft
package import TrustStore

/// One member of a cluster as a deterministic state machine. It takes inputs and clock readings, and returns effects.
///
/// The rules are in the owners below, each of which keeps its state private and never calls another owner. This class
/// only routes each input to the owners and passes their results on. The same seed and inputs produce the same effects.
package final class MemberCore {
    let context: MemberContext
    var raft: RaftCore
    var machine: StateMachine
    var proposals = Proposals()
    var reads = Reads()
    var detours: Detours = Detours()
    var backlog: WriteBacklog = WriteBacklog()
    var propagation: Propagation
    var reports: PeerReports
    var discovery: Discovery
    var integrity: Integrity
    var leadership: Leadership
    var timekeeper: Timekeeper
    var ticks = TickSchedule()
    var monitor = StatusMonitor()
    var uses: UseReporting
    var backfill: AuditBackfill = AuditBackfill()
    var floor: FeatureFloor = FeatureFloor()

    var effects = Effects()
    /// The entries that Raft has committed and that are not applied yet.
    var committed: [Entry] = []
    /// True if the frames of the current input should leave without waiting for the end of the event loop's turn.
    var needsFlush = false
    /// Paces the checks whose cost grows with the number of members. The period is slightly shorter than one turn of a
    /// replica's timer, because a timer may fire early.
    var slowChecks = Throttle(.milliseconds(180))
    var useSteps = Throttle(.milliseconds(180))
    var backfillSteps: Throttle = Throttle(.milliseconds(180))
    var removalSaves = Throttle(.seconds(5))
    /// Generates the request IDs with which the leader proposes the uses of credentials.
    var useRequestIDs: SplitMix64

    /// - Parameters:
    ///   - lineage: The record must already be on disk, with the counter of this run.
    ///   - seed: The source of all random choices outside Raft. It must differ between runs.
    package init(
        _ setup: MemberSetup, raft: RaftCore, state: TrustState, applied: AppliedPosition, lineage: LineageRecord,
        digests: any DigestFunction, seed: UInt64, at clocks: ClockReading
    ) {
        var raft = raft
        var random = SplitMix64(seed: seed)
        context = MemberContext(
            setup, raft: RaftSummary(&raft), state: state.forReaders, appliedIndex: applied.index, at: clocks)
        self.raft = raft
        machine = StateMachine(state: state, applied: applied, digests: digests, judgesEdits: setup.isVerifier)
        propagation = Propagation(context, saved: lineage.removals)
        reports = PeerReports(seed: random.next())
        discovery = Discovery(setup, seed: random.next())
        integrity = Integrity(applied: applied, lineage: lineage, nonce: random.next(), scrubPeriod: setup.scrubPeriod)
        leadership = Leadership(electionTimeout: setup.tick * raft.settings.electionTicks)
        timekeeper = Timekeeper(of: setup.own.id, at: clocks.monotonic)
        uses = UseReporting(own: setup.own.id, now: clocks.monotonic)
        useRequestIDs = SplitMix64(seed: random.next())
    }

    /// Handles one input. The driver may call this while it performs earlier effects.
    package func handle(_ input: Input, at clocks: ClockReading) {
        context.clocks = clocks
        route(input)
        // If a local caller waits for the committed entries, applying them is more urgent than the frames.
        let isApplyingUrgent = !committed.isEmpty && proposals.hasCallers
        if needsFlush, !isApplyingUrgent {
            needsFlush = false
            effects.append(.flush)
        }
    }

    /// Replaces the contents of `buffer` with the effects that have accumulated since the last call.
    package func takeEffects(into buffer: inout [Effect]) {
        effects.move(into: &buffer)
        detours.reroute(&buffer, from: context.id)
    }

    /// True if the driver must send `Input.applyCommitted` after it has performed all effects.
    package var hasCommittedEntries: Bool { !committed.isEmpty }

    private func route(_ input: Input) {
        switch input {
        case .start: start()
        case .stop: stop()
        case .tick(let judged): tick(judged)
        case .deferred(.proposeBatch): proposeBatch()
        case .deferred(.retry): retry()
        case .deferred(.dial): dial()
        case .applyCommitted: applyCommitted()
        case .call(let id, let call): begin(call, id)
        case .cancel(let id): cancel(id)
        case .proposeAsLeader(let change, let id): proposeAsLeader(change, id)
        case .importPartCommitted(let index): proposals.importPartCommitted(at: index)
        case .stopping(let isAnnounced): context.stopAnnouncements += isAnnounced ? 1 : -1
        case .credentialsUsed(let used): uses.add(used)
        case .connectionChanged(let peer, isOpen: true): context.connections.insert(peer)
        case .connectionChanged(let peer, isOpen: false): context.connections.remove(peer)
        case .peerGreeted(let peer): greeted(peer)
        case .received(let frame, let peer, let asVerifier): received(frame, onLinkFrom: peer, asVerifier: asVerifier)
        case .fenced(let reason, let byVerifier): if !byVerifier { fence(reason) }
        case .superseded(let reason): supersede(reason)
        // A frame that never left is equivalent to an offer that the leader did not take.
        case .forwardFailed(let id, let leader): proposals.rejected(id, .notLeader, by: leader, &effects)
        case .keySeen(let key, let address): saw(key, at: address)
        case .storage(let input): storageCompleted(input)
        case .snapshotInstalled(let state, let applied): install(state, at: applied)
        case .diskFull(let reason): diskFull(reason)
        case .diskRecovered: diskRecovered()
        case .diskFailed(let reason): diskFailed(reason)
        case .stateDamaged(let reason): stateDamaged(reason)
        case .lineageSaved(let counter): integrity.lineageSaved(counter: counter)
        case .audit(let event): backfill.handle(event, context, &effects)
        }
    }
}
