import HashTreeCollections
import Crypto
import EventLoop
import Logging
import Raft
import Storage
import Tokens
import TrustStore

extension Node {
    /// Applies committed entries in order and makes their effect visible before anybody is told of it.
    ///
    /// A version that cannot read a command stops there, rather than skip an entry that other members
    /// obeyed; what came before it is applied all the same.
    ///
    /// A member that is out of service applies nothing: its state is to be replaced.
    func apply(_ entries: [Entry]) {
        guard !entries.isEmpty, quarantine == nil else { return }
        var batch = AppliedBatch()
        batch.commands.reserveCapacity(entries.count)
        batch.changes.reserve(entries: entries.count)
        var problem: CommandError?
        for entry in entries {
            do throws(CommandError) {
                try apply(entry, to: &batch)
            } catch {
                problem = error
                break
            }
        }
        if let last = batch.last { publish(batch, through: last) }
        found(batch.finding)
        if let problem { halt("entry \(appliedIndex.next) cannot be applied: \(problem)") }
    }

    private struct AppliedBatch {
        var first: LogIndex?
        var last: LogIndex?
        var commands: [AppliedCommand] = []
        var changes = PackedChanges()
        var touched = Set<StateCollection>()
        /// Fingerprints.
        var touchedCertificates = Set<String>()
        var distrusted = Set<String>()
        var finding: AppliedTrail.Finding?

        mutating func note(_ change: StateChange) {
            // Every command changes these, and nobody follows them.
            guard change.collection != .meta, change.collection != .requests else { return }
            touched.insert(change.collection)
            if change.collection == .certificates { touchedCertificates.insert(change.key) }
            if let fingerprint = change.distrustedCertificate { distrusted.insert(fingerprint) }
        }
    }

    private func apply(_ entry: Entry, to batch: inout AppliedBatch) throws(CommandError) {
        var changes: [StateChange] = []
        if entry.kind == .command {
            let command = try Command(decoding: entry.payload)
            if let level = command.proposal.change(RaiseFeatureLevel.self)?.level, level > TrustState.featureLevel {
                throw .featureLevel(level)
            }
            let transition = state.apply(command, at: entry.index)
            if command.proposal.change(SetTime.self) != nil, case .done = transition.outcome {
                stamps.appliedSetting()
                logger.notice("the log's time was reset; all earlier tokens are revoked")
            }
            changes = transition.changes
            for change in changes { batch.note(change) }
            batch.commands.append(AppliedCommand(index: entry.index, command: command, outcome: transition.outcome))
        }
        advance(past: entry, changes)
        let finding = trail.applied(applied)
        batch.finding = batch.finding ?? finding
        batch.changes.append(contentsOf: changes)
        batch.first = batch.first ?? entry.index
        batch.last = entry.index
    }

    /// A configuration in the log was readable, or the core would have stopped.
    private func advance(past entry: Entry, _ changes: [StateChange]) {
        applied.chain = LogChain.link(entry, after: applied.chain)
        applied.effects = EffectsDigest.link(changes, at: entry.index, after: applied.effects)
        applied.position = entry.position
        if entry.kind == .configuration, let configuration = try? Configuration(decoding: entry.payload) {
            applied.configuration = configuration
        }
    }

    private func publish(_ batch: AppliedBatch, through last: LogIndex) {
        storage.record(batch.changes, through: applied)
        if batch.touched.contains(.cluster) { followDataKey() }
        if !batch.touched.isDisjoint(with: [.signingKeys, .importedKeys]) { rebuildKeys() }
        keys.follow(certificates: batch.touchedCertificates, in: state)
        duties?.changed.formUnion(batch.touched)
        if batch.touched.contains(.authorities) { keys.follow(authoritiesIn: state) }
        if batch.touched.contains(.issuers) { keys.follow(issuersIn: state) }
        let hasNewLevel = state.featureLevel != box.view.state.featureLevel
        let proven = FreshnessPoint(continuing: box.view.proven.instant)
        box.replace(MemberView(tokens: TokenView(state: state.forReaders, keys: keys), index: last, proven: proven))
        appliedTimes.applied(last, by: identity.id, at: .now(), time: timekeeper.now(at: .now()))
        appliedTimes.stamped(last, state.appliedAtMilliseconds)
        if !batch.distrusted.isEmpty { listeners.distrusted.call(batch.distrusted) }
        if batch.touched.contains(.members) { membershipChanged() } else if hasNewLevel { updateLinks() }
        if batch.touched.contains(.cluster) { publishServerIdentity() }
        step(.applied(through: last))
        settle(batch.commands)
        // Somebody may wait until all have it.
        report(to: owedReports.takeDue(applied: last), now: .now())
        reportToPeers(now: .now())
        listeners.applied.call(AppliedChanges(first: batch.first ?? last, through: last, commands: batch.commands))
        if state.removedMembers[identity.id] != nil { fence(Self.removedReason) }
    }

    private func settle(_ applied: [AppliedCommand]) {
        for command in applied {
            offers.ended(command.command.requestID)
            guard let proposal = pending.removeValue(forKey: command.command.requestID) else { continue }
            proposal.answer(Self.answer(command.outcome))
        }
        waiters.indexes.applied(appliedIndex)
        settleReads()
    }

    static func answer(_ outcome: CommandOutcome) -> PendingProposal.Answer {
        switch outcome {
        case .done(let result): .success(Committed(index: result.index, result: result))
        case .refused(let refusal): .failure(.refused(refusal))
        }
    }

    /// Before anything is opened that the state holds.
    func followDataKey() {
        if (try? identity.followDataKey(of: state)) == true { logger.notice("switched to the cluster's new encryption key") }
        if !isCatchingUp { sayIfSecretsStayClosed() }
    }

    /// A joiner has the data key of its time, and opens nothing of what was sealed before until it has read so far. After that
    /// it must.
    func sayIfSecretsStayClosed() {
        guard !identity.isVerifier, let cluster = state.cluster, openServerKey(of: cluster) == nil else { return }
        logger.error(
            "cannot decrypt the cluster's encryption key; this member rejects tokens signed with shared secrets until it can",
            metadata: ["applied": "\(appliedIndex)"])
    }

    /// A key that cannot be opened here is left out of the ring: its tokens are then refused, not guessed at.
    private func rebuildKeys() {
        keys = identity.custody.ring(keys, updatedTo: state)
    }

    /// The learners and the links follow the replicated membership. The core leaves voters out of the learners.
    func membershipChanged() {
        step(.setLearners(state.members.values.map(\.id).sorted()))
        adoptOwnCertificate()
        removals.follow(state, news, now: .now())
        updateLinks()
    }
}
