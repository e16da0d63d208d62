import EventLoop
import HashTreeCollections
import Logging
import Raft
import Storage
import Synchronization
import TLS
import Tokens
import TrustStore

/// Runs a `MemberCore` on the cluster loop. It reads the clocks, passes events to the core and performs its effects.
///
/// The driver holds the timers and the continuations of waiting callers. It makes no decisions, and it never waits for a
/// disk, a signature or a request.
actor MemberDriver {
    nonisolated let shared: SharedMemberState
    nonisolated var unownedExecutor: UnownedSerialExecutor { unsafe shared.loop.asUnownedSerialExecutor() }

    private let core: MemberCore
    private let storage: StorageThread
    private let lineagePath: String
    private let logger: Logger
    private var applier: StateApplier
    private var addresses: SavedAddresses
    private var duties = DutyRunner()
    private lazy var transport = PeerTransport(shared, driver: self)
    private var tickTimer: LoopTimer?
    private var batchTimer: LoopTimer?
    private var progress: ProgressReport?
    /// Keeps a restarted voter unready until the other running voters have connected to it. Nil if this member does not
    /// wait, or once the wait is over.
    private var inboundWait: InboundWait?
    /// The log index of the latest join that the transport knows of.
    private var latestJoin: LogIndex = .zero

    private var callers: [CallID: CheckedContinuation<CallResult, Never>] = [:]
    private var lastCallID: UInt64 = 0
    /// The effects that are being performed.
    private var effects: [Effect] = []
    /// True inside `performEffects`, which an effect can enter again by causing an input.
    private var isPerforming = false

    init(
        _ core: sending MemberCore, applier: StateApplier, shared: SharedMemberState, storage: StorageThread,
        lineagePath: String, addresses: SavedAddresses
    ) {
        self.addresses = addresses
        self.core = core
        self.applier = applier
        self.shared = shared
        self.storage = storage
        self.lineagePath = lineagePath
        logger = shared.logger
    }

    func start() {
        storage.onEvent { [weak self] event in self?.assumeIsolated { $0.received(event) } }
        storage.onWorker { $0.backfill.repeatLastReport() }
        tickTimer = LoopTimer(on: shared.loop)
        batchTimer = LoopTimer(on: shared.loop)
        applier.start()
        let isOneOfSeveralVoters = core.voters.count > 1 && core.voters.contains(shared.identity.id)
        // Without `--advertise`, the member's address is a guess that the others may never be able to use.
        if shared.announcesAddresses, isOneOfSeveralVoters {
            inboundWait = InboundWait(startedAt: .now())
            shared.awaitsInboundConnections = true
        }
        handle(.start)
    }

    func stop() {
        tickTimer?.cancel()
        batchTimer?.cancel()
        tickTimer = nil
        batchTimer = nil
        handle(.stop)
        transport.closeAll()
    }

    /// Stops verifying tokens and closes all peer connections, because a restored or recovered cluster has replaced
    /// this member's cluster.
    func supersede(_ reason: String) {
        handle(.superseded(reason))
        transport.closeAll()
    }

    /// Calls `notify` about once per period, at the end of a tick.
    func reportProgress(every period: Duration, _ notify: @escaping @Sendable () -> Void) {
        progress = ProgressReport(every: period, notify)
    }

    // MARK: - Inputs

    func handle(_ input: Input) {
        core.handle(input, at: .now())
        performEffects()
    }

    /// Asks the core a question, and performs any effects that this has caused.
    func query<Value>(_ question: (MemberCore, ClockReading) -> Value) -> Value {
        defer { performEffects() }
        return question(core, .now())
    }

    /// Passes a call to the core. The continuation is resumed with its result.
    func begin(_ call: MemberCall, _ continuation: CheckedContinuation<CallResult, Never>) {
        begin(call, as: makeCallID(), continuation)
    }

    /// Waits for the result of a call. If the task is cancelled, the core is notified and may end the wait early.
    func result(of call: MemberCall) async -> CallResult {
        let id = makeCallID()
        return await withTaskCancellationHandler {
            await withCheckedContinuation(isolation: self) { begin(call, as: id, $0) }
        } onCancel: {
            // This runs in a later turn, so it follows the call even if the task was cancelled before it.
            handleLater(.cancel(id))
        }
    }

    func accept(_ connection: DetachedTLSStream) {
        if core.lifecycle.isRunning { transport.accept(connection) }
    }

    func serverIdentity() throws -> TLSServerIdentity { try applier.identityAtStart() }

    private func makeCallID() -> CallID {
        lastCallID += 1
        return CallID(lastCallID)
    }

    private func begin(_ call: MemberCall, as id: CallID, _ continuation: CheckedContinuation<CallResult, Never>) {
        callers[id] = continuation
        handle(.call(id, call))
    }

    /// Passes an input to the core at the end of the loop's current turn. Any thread may call this.
    private nonisolated func handleLater(_ input: Input) {
        shared.loop.execute { [weak self] in self?.assumeIsolated { $0.handle(input) } }
    }

    private func tick() {
        storage.handOverRecords()
        collectUses()
        handle(.tick(shared.judged.totals))
        updateInboundWait()
        progress?.ticked(now: .now())
    }

    func acceptedConnection(from member: MemberID) { inboundWait?.acceptedConnection(from: member) }

    private func updateInboundWait() {
        guard let wait = inboundWait else { return }
        let clocks: ClockReading = .now()
        let running: Set<MemberID> = core.peerReachability(at: clocks).runningVoters
        let isFresh: Bool = core.freshness(at: clocks).isFresh
        switch wait.outcome(runningVoters: running, isFresh: isFresh, now: clocks.monotonic) {
        case .waiting: return
        case .reached, .timedOut(missing: []): break
        case .timedOut(let missing):
            logger.warning(
                "other voters cannot connect to this member; check --advertise, DNS and firewalls",
                metadata: ["members": "\(missing.map(core.name(of:)).joined(separator: ","))"])
        }
        inboundWait = nil
        shared.awaitsInboundConnections = false
    }

    /// Passes the uses of credentials that the request loops have recorded to the core.
    private func collectUses() {
        let view: MemberView = shared.view
        // The view has every change that was committed before this Unix second. `.min` means that it is unconfirmed.
        var upToDateAt: Int64 = .min
        if let ageMilliseconds = view.freshness(now: .now()).ageMilliseconds {
            // One more second is subtracted, because the division rounds the age down.
            upToDateAt = shared.time.roughSeconds - ageMilliseconds / 1_000 - 1
        }
        let used: [UsedCredential: UTCDay] = shared.uses.take(in: view.tokens, upToDateAt: upToDateAt)
        if !used.isEmpty { handle(.credentialsUsed(used)) }
    }

    /// Passes on the pending uses of credentials before this member stops. A follower sends them to the leader.
    ///
    /// - Returns: The changes that the caller must propose if this member is the leader.
    func handOverUses() -> [NoteUse] {
        handle(.credentialsUsed(shared.uses.remaining))
        return query { core, clocks in core.handOverUses(at: clocks) }
    }

    private func received(_ event: StorageEvent) {
        if let input = event.input {
            handle(input)
        } else if core.lifecycle.isRunning {
            event.log(to: logger)
        }
    }

    // MARK: - Effects

    /// Performs effects until none are left. An input that arises meanwhile adds its effects behind the current ones.
    private func performEffects() {
        guard !isPerforming else { return }
        isPerforming = true
        while true {
            core.takeEffects(into: &effects)
            if effects.isEmpty {
                guard core.hasCommittedEntries else { break }
                core.handle(.applyCommitted, at: .now())
            }
            for effect in effects { perform(effect) }
        }
        isPerforming = false
        transport.flushAtEndOfTurn()
    }

    private func perform(_ effect: Effect) {
        switch effect {
        case .publish(let update): publish(update)
        case .confirmFreshness(let instant): applier.confirmFreshness(at: instant)
        case .withdrawFreshness: applier.withdrawFreshness()
        case .doubtAge: applier.doubtAge()
        case .setSharedDiskTrouble(let isShared): shared.isDiskTroubleShared.store(isShared, ordering: .relaxed)
        case .setClusterTime(let offset, let isKnown): shared.time.set(offset: offset, isKnown: isKnown)
        case .setLifecycle(let lifecycle): shared.lifecycle = lifecycle
        case .answer(let id, let result): callers.removeValue(forKey: id)?.resume(returning: result)

        case .send(let frame, let peer): transport.enqueue(frame, to: peer)
        case .forward(let id, let encoded, let leader):
            if !transport.enqueue(.proposal(encoded), to: leader) { handle(.forwardFailed(id, to: leader)) }
        case .flush: transport.flush()
        case .setPeers(let peers): setPeers(peers)
        case .dial(let preferred): transport.dial(preferred: preferred)
        case .addAddresses(let addresses, let peer): transport.add(addresses, of: peer)
        case .tryAddress(let address, let peer): transport.tryAddress(address, of: peer)
        case .checkConnections(let lastReports):
            transport.closeUnresponsiveConnections(lastReports: lastReports)
            if addresses.update() { saveAddresses() }

        case .persist(let operation): storage.append(operation)
        case .load(let request): storage.load(request)
        case .snapshot(let work): storage.perform(work)
        case .audit(let work): storage.onWorker { $0.perform(work) }
        case .saveLineage(let record): save(record)
        case .scrub: storage.scrub()

        case .scheduleTicks(let first, let period):
            tickTimer?.schedule(after: first, repeating: period) { [weak self] in self?.assumeIsolated { $0.tick() } }
        case .setBatchTimer(let delay?):
            batchTimer?.schedule(after: delay) { [weak self] in
                self?.assumeIsolated { $0.handle(.deferred(.proposeBatch)) }
            }
        case .setBatchTimer(nil): batchTimer?.cancel()
        case .later(let work): handleLater(.deferred(work))

        case .performDuties(let inputs): performDuties(inputs)
        case .stopDuties: duties.stop(fetches)
        case .refreshIssuerKeys(let issuer): _ = fetches.keyRefresh(for: issuer)
        case .halt(let reason):
            transport.closeDialedConnections()
            shared.listeners.halted.call(reason)
        case .caughtUp: applier.logIfSecretsAreUnreadable()
        case .notifyApplied(let changes):
            if shared.identity.isVerifier { shared.harmlessEdits.withLock { $0.note(changes) } }
            shared.listeners.applied.call(changes)
        case .notify(let event): shared.listeners.clusterEvent.call(event)
        case .log(let line): logger.log(line)
        }
    }

    private func publish(_ update: StateUpdate) {
        if case .entries(let changes, let collections) = update.source {
            let id: MemberID = shared.identity.id
            let isJoining: Bool = collections.contains(.members) && !shared.view.state.hasOrHad(member: id)
            let hasOwnJoin: Bool = isJoining && update.state.hasOrHad(member: id)
            storage.record(PackedChanges(changes), through: AppliedPoint(update.applied), hasOwnJoin: hasOwnJoin)
            duties.noteChanges(to: collections)
        }
        applier.publish(update)
    }

    /// Returns the members that have joined since the last call. A member that is starting or catching up learns of joins
    /// that are long past, and returns none.
    private func takeNewcomers() -> [MemberID] {
        let joined: [MemberRecord] = core.state.members.values.filter { $0.joinedIndex > latestJoin }
        latestJoin = joined.map(\.joinedIndex).max() ?? latestJoin
        return core.freshness(at: .now()).isFresh ? joined.map(\.id) : []
    }

    private func setPeers(_ peers: PeerSet) {
        addresses.follow(peers.dial.flatMap(\.addresses))
        let hasNewPeers: Bool = transport.update(peers, newcomers: takeNewcomers())
        // A replica's next tick may be far off, so new peers are dialed without waiting for it.
        if hasNewPeers { handleLater(.deferred(.dial)) }
    }

    /// Only the newest waiting record is written, so that hundreds of handshakes do not each delay the log by one sync.
    private func save(_ record: LineageRecord) {
        let file = LineageFile(path: lineagePath, record: record)
        storage.runUnlessSuperseded { [logger, weak self] in
            do throws(FileError) {
                try file.write()
                self?.handleLater(.lineageSaved(counter: record.counter))
            } catch {
                logger.error("cannot write lineage.json", metadata: ["reason": "\(error)"])
            }
        }
    }

    private func saveAddresses() {
        storage.onWorker { [addresses, logger] _ in
            do throws(FileError) {
                try addresses.write()
            } catch {
                logger.warning("cannot write addresses.json", metadata: ["reason": "\(error)"])
            }
        }
    }

    // MARK: - Duties

    private func performDuties(_ inputs: DutyInputs) {
        let outcome: DutyRunner.Outcome = duties.performRound(inputs, shared)
        proposeAsLeader(outcome.changes)
        for job in outcome.jobs {
            Task { [weak self] in
                guard let self else { return }
                let end: DutyJob.End = await job.work(JobContext(shared: shared, fetches: fetches))
                await finish(job, end, begunIn: inputs.term)
            }
        }
    }

    private func finish(_ job: DutyJob, _ end: DutyJob.End, begunIn term: Term) {
        if core.isLeader { proposeAsLeader(duties.finish(job, end, begunIn: term)) }
    }

    private func proposeAsLeader(_ changes: [any Change]) {
        for change in changes { handle(.proposeAsLeader(change, .random())) }
    }
}

extension ClockReading {
    static func now() -> ClockReading { ClockReading(monotonic: .now(), wallMilliseconds: WallClock.nowMilliseconds()) }
}

extension Logger {
    fileprivate func log(_ line: LogLine) {
        let level: Level =
            switch line.level {
            case .debug: .debug
            case .info: .info
            case .notice: .notice
            case .warning: .warning
            case .error: .error
            case .critical: .critical
            }
        log(
            level: level, "\(line.message)",
            metadata: line.metadata.isEmpty ? nil : line.metadata.mapValues { .string($0) })
    }
}
