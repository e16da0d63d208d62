import Instants
import MemberCore
import Raft
import TrustStore

/// One run of a member, from its start to its crash. It stands in for `MemberDriver`, and drives a production `MemberCore`.
final class MemberProcess {
    /// The inputs that the core has handled, and the real time that they took.
    struct Cost {
        private(set) var inputCount: Int = 0
        private(set) var time: Duration = .zero

        mutating func add(_ duration: Duration) {
            inputCount += 1
            time += duration
        }
    }

    unowned let cluster: SimulatedCluster
    unowned let machine: Machine
    let core: MemberCore
    let digests: SimulatedDigests
    let view: PublishedView
    private(set) lazy var transport = SimulatedTransport(of: self)
    private(set) lazy var storage = SimulatedStorage(of: self)

    private(set) var evidence: Evidence
    /// The stored tokens that clients have used in this run.
    var usedTokens: Set<String> = []
    var cost: Cost = Cost()
    private(set) var isAlive = true
    private var pausedAt: TrueTime?
    /// The events that arrived during a pause.
    private var backlog: [() -> Void] = []
    /// The events that wait for a late wake-up.
    private var lateEvents: [() -> Void] = []
    private var wokenAt: TrueTime?
    private var ticksDroppedUntil: TrueTime = 0
    private var effects: [Effect] = []
    private var duties = SimulatedDuties()
    private var isPerforming = false
    /// A timer fires only if its generation is still the current one.
    private var tickGeneration = 0
    private var batchGeneration = 0

    init(on machine: Machine, in cluster: SimulatedCluster) throws {
        self.cluster = cluster
        self.machine = machine
        var setup = MemberSetup(own: machine.peer, clusterID: Bootstrap.clusterID, version: "simulated")
        setup.isVerifier = machine.isVerifier
        setup.announcesAddresses = true
        setup.bootstrapPeers = machine.bootstrapPeers
        machine.disk.lineage.counter += 1
        let disk = machine.disk
        let state = try machine.disk.state.load()
        var settings = cluster.profile.raft
        settings.mayLoseAcknowledgedEntries = machine.isVerifier
        let raft = try RaftCore(
            id: machine.id, settings: settings, restored: disk.restored, seed: cluster.random.next())
        digests = SimulatedDigests()
        view = PublishedView(of: machine.id, state: state, applied: disk.state.applied, tokens: cluster.checker.tokens)
        evidence = disk.evidence
        evidence.published(state)
        core = MemberCore(
            setup, raft: raft, state: state, applied: disk.state.applied, lineage: disk.lineage, digests: digests,
            seed: cluster.random.next(), at: machine.clock.reading(at: cluster.now))
    }

    var isPaused: Bool { pausedAt != nil }
    var now: MonotonicInstant { machine.clock.monotonic(at: cluster.now) }

    // MARK: - Scheduling

    /// Runs an action in this process. The action waits during a pause, and is dropped after a crash.
    func schedule(at time: TrueTime, _ action: @escaping () -> Void) {
        cluster.events.schedule(at: time) { [unowned self] in
            let isAsleep: Bool = !lateEvents.isEmpty || (machine.wakeDelay > 0 && wokenAt != cluster.now)
            guard isAsleep else { return run(action) }
            if lateEvents.isEmpty { cluster.events.schedule(at: cluster.now + machine.wakeDelay, wake) }
            lateEvents.append(action)
        }
    }

    private func wake() {
        wokenAt = cluster.now
        for action in exchange(&lateEvents, with: []) { run(action) }
    }

    private func run(_ action: @escaping () -> Void) {
        if isPaused { backlog.append(action) } else if isAlive { action() }
    }

    /// The delay is measured on this machine's clock.
    func schedule(after delay: Duration, _ action: @escaping () -> Void) {
        schedule(at: cluster.now + machine.clock.trueLength(of: delay), action)
    }

    /// Passes an input to the core as a separate event.
    func deliver(_ input: Input) { schedule(at: cluster.now) { [unowned self] in handle(input) } }

    func pause() { if isAlive { pausedAt = pausedAt ?? cluster.now } }

    func resume() {
        #if CREDENCE_MUTANTS
            if MemberMutant.active == .clockStopsDuringPause {
                machine.clock.lose(microseconds: cluster.now - (pausedAt ?? cluster.now))
            }
        #endif
        pausedAt = nil
        for action in exchange(&backlog, with: []) where isAlive { action() }
    }

    func terminate() {
        isAlive = false
        pausedAt = nil
        backlog = []
    }

    // MARK: - Inputs

    func handle(_ input: Input) {
        cluster.checker.checkAcceptance(on: self)
        cluster.trace.record(input, on: self)
        if case .received(.status(let report), let peer, _) = input, core.lifecycle.isRunning {
            evidence.received(report, from: peer, in: view.state)
        }
        let term = core.term
        let start: ContinuousClock.Instant? = cluster.measuresCost ? .now : nil
        core.handle(input, at: machine.clock.reading(at: cluster.now))
        if let start { cost.add(.now - start) }
        if core.term != term { cluster.checker.termChanged(on: self, by: input) }
        performEffects()
    }

    /// Asks the core a question, and performs any effects that this has caused.
    func query<Value>(_ question: (MemberCore, ClockReading) -> Value) -> Value {
        defer { performEffects() }
        return question(core, machine.clock.reading(at: cluster.now))
    }

    // MARK: - Effects

    private func performEffects() {
        guard !isPerforming else { return }
        isPerforming = true
        var batch = exchange(&effects, with: [])
        repeat {
            core.takeEffects(into: &batch)
            if batch.isEmpty, core.hasCommittedEntries {
                handle(.applyCommitted)
                core.takeEffects(into: &batch)
            }
            for effect in batch {
                cluster.trace.record(effect, on: self)
                perform(effect)
            }
        } while !batch.isEmpty
        effects = batch
        isPerforming = false
    }

    private func perform(_ effect: Effect) {
        switch effect {
        case .publish, .confirmFreshness, .withdrawFreshness, .doubtAge, .setClusterTime, .setLifecycle:
            changeView(effect)
        case .answer(let id, let result): cluster.calls.answer(id, with: result, on: self)

        case .send(let frame, let peer):
            switch frame {
            case .proposal(let encoded), .routed(.proposal(let encoded), machine.id, _):
                cluster.checker.sendsProposal(encoded, from: self)
            case .routed(.proposal, _, _): cluster.coverage.note(.changeTookDetour)
            default: break
            }
            transport.send(frame, to: peer)
        case .forward(let id, let encoded, let leader):
            cluster.checker.sendsProposal(encoded, from: self)
            if !transport.send(.proposal(encoded), to: leader) { handle(.forwardFailed(id, to: leader)) }
        case .setPeers(let peers): if transport.update(peers) { deliver(.deferred(.dial)) }
        case .dial(let preferred): transport.dial(preferred: preferred)
        case .addAddresses(let addresses, let peer): transport.add(addresses, of: peer)
        case .tryAddress(let address, let peer): transport.add([address], of: peer.id)
        case .checkConnections(let lastReports): transport.closeUnresponsiveConnections(lastReports: lastReports)
        case .halt: transport.closeDialedConnections()

        case .persist(let operation): storage.append(operation)
        case .load(let request): storage.load(request)
        case .snapshot(let work): storage.perform(work)
        case .saveLineage(let record): storage.save(record)

        case .scheduleTicks(let first, let period):
            tickGeneration += 1
            scheduleTick(after: first, period: period)
        case .setBatchTimer(let delay): setBatchTimer(delay)
        case .later(let work): deliver(.deferred(work))

        case .performDuties(let inputs):
            for change in duties.changes(inputs, on: self) { handle(.proposeAsLeader(change, cluster.makeRequestID())) }
        case .notifyApplied(let changes): cluster.checker.applied(changes.commands)
        case .flush, .scrub, .audit, .stopDuties, .refreshIssuerKeys, .caughtUp, .setSharedDiskTrouble, .notify, .log:
            break
        }
    }

    /// A request thread can read the view between any two effects, so the invariants are checked after each of them.
    private func changeView(_ effect: Effect) {
        switch effect {
        case .publish(let update):
            if case .entries(let changes, _) = update.source { storage.record(changes, through: update.applied) }
            view.publish(update.state, at: update.applied)
            evidence.published(update.state)
        case .confirmFreshness(let instant):
            view.confirmedAt = max(view.confirmedAt ?? instant, instant)
            view.isAgeInDoubt = false
            cluster.checker.confirmedFreshness(as: instant, on: self)
            cluster.onFreshnessConfirmed?(self)
        case .withdrawFreshness:
            if core.lifecycle.isQuarantined, view.vouches(at: now) { cluster.coverage.note(.freshMemberQuarantined) }
            view.confirmedAt = nil
        case .doubtAge: view.isAgeInDoubt = true
        case .setClusterTime(let offset, let isKnown): view.isTimeKnown = isKnown && offset != nil
        case .setLifecycle(let lifecycle):
            cluster.checker.lifecycleChanged(to: lifecycle, on: self)
            view.setLifecycle(lifecycle, at: cluster.now)
        default: break
        }
        cluster.checker.checkAcceptance(on: self)
    }

    private func scheduleTick(after delay: Duration, period: Duration) {
        let generation = tickGeneration
        schedule(after: delay) { [unowned self] in
            guard generation == tickGeneration else { return }
            if cluster.now >= ticksDroppedUntil {
                if machine.tickGapMax > 0 {
                    ticksDroppedUntil = cluster.now + cluster.random.int(in: 0...machine.tickGapMax)
                }
                handle(.tick(.zero))
            }
            if generation == tickGeneration { scheduleTick(after: period, period: period) }
        }
    }

    private func setBatchTimer(_ delay: Duration?) {
        batchGeneration += 1
        guard let delay else { return }
        let generation = batchGeneration
        schedule(after: delay) { [unowned self] in if generation == batchGeneration { handle(.deferred(.proposeBatch)) }
        }
    }
}
