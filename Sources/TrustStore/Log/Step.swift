import HashTreeCollections
import JOSE
import Raft

/// A command that is being applied: the current state and the rows that have changed so far.
///
/// Every state change goes through `put` or `remove` below, so that the stored rows and the in-memory state cannot
/// diverge.
struct Step {
    private(set) var state: TrustState
    private(set) var changes: [StateChange] = []
    let command: Command
    let index: LogIndex
    /// The number of single tokens that this entry has revoked.
    var revokedTokenCount: Int = 0

    init(state: consuming TrustState, command: Command, index: LogIndex) {
        self.state = state
        self.command = command
        self.index = index
        changes.reserveCapacity(Self.changesCountUsual)
    }

    /// One row for the change, plus the rows that every command changes.
    private static let changesCountUsual = 4

    /// The command's time in whole seconds. It is never earlier than the time of the previous entry, unless `SetTime`
    /// sets it back.
    var now: Int64 { state.appliedAtMilliseconds / 1_000 }
    /// The ID of the caller that requested the change.
    var author: String { command.actor.id }

    /// The result of a change that this entry carried out.
    func done(_ id: String) -> CommandResult { CommandResult(id: id, index: index) }

    // MARK: The only places where the state changes

    /// - Parameter origin: Required for every row of `StateCollection.withOrigins`.
    mutating func put(_ record: some Row, origin: RowOrigin? = nil) {
        var record = record
        record.willBeStored(by: index)
        putKeepingVersion(record, origin: origin)
    }

    /// For a change that must not invalidate the record's ETag or cached signatures.
    mutating func putKeepingVersion(_ record: some Row, origin: RowOrigin? = nil) {
        record.put(into: &state)
        note(type(of: record).collection, record.rowKey, RecordEncoder.encode(record), origin)
    }

    mutating func remove<Record: TableRow>(_ type: Record.Type, _ key: Record.Key) {
        state.set(nil as Record?, for: key)
        note(Record.collection, key.rowKey, nil)
    }

    /// Removes rows in sorted order, because the order of a hash map differs between processes. Compiled once, like
    /// `set`.
    @inline(never) @_semantics("optimize.sil.specialize.generic.never")
    mutating func removeAll<Record: TableRow>(_ type: Record.Type, where isRemoved: (Record) -> Bool = { _ in true }) {
        let keys = state[type].values.filter(isRemoved).map { (text: $0.rowKey, value: $0.key) }
        for key in keys.sorted(by: { $0.text < $1.text }) { remove(type, key.value) }
    }

    /// Removes the records whose rank is below `limit`. They are removed in the order of their keys, which the state's
    /// digest covers.
    @inline(never) @_semantics("optimize.sil.specialize.generic.never")
    mutating func removeAll<Record: TableRow>(in index: TableIndex<Record>, below limit: Int64)
    where Record.Key == String {
        for key in state.records(index, below: limit).map(\.key).sorted() { remove(Record.self, key) }
    }

    /// Removes a stored token.
    mutating func removeToken(_ id: String) {
        state.namedTokens.set(nil, for: id)
        note(.namedTokens, id, nil)
    }

    mutating func remove(_ revocation: RevocationRecord) {
        state.revokedTokens.remove(revocation.tokenID)
        note(RevocationRecord.collection, revocation.tokenID, nil, RowOrigin(index: revocation.index, isNew: false))
    }

    /// Removes the serial numbers of a CRL that is being deleted.
    mutating func removeSerials(ofList id: String) {
        for chunk in state.revokedSerials[id]?.chunks ?? [] { note(RevokedSerialsRecord.collection, chunk.rowKey, nil) }
        for sequence in 0..<(state.revokedSerials[id]?.amendmentCount ?? 0) {
            let amendment = RevokedSerialsAmendment(list: id, sequence: Int64(sequence))
            note(RevokedSerialsAmendment.collection, amendment.rowKey, nil)
        }
        state.revokedSerials[id] = nil
    }

    /// Records a changed row. A nil value removes the row.
    private mutating func note(
        _ collection: StateCollection, _ key: String, _ value: [UInt8]?, _ origin: RowOrigin? = nil
    ) {
        let supportedOrigin: RowOrigin? = state.follows(.rowOrigins) ? origin : nil
        changes.append(StateChange(collection: collection, key: key, value: value, origin: supportedOrigin))
    }

    /// Updates the state-wide values in `MetaRecord`.
    mutating func putMeta(_ change: (inout MetaRecord) -> Void) {
        var meta = MetaRecord(of: state)
        change(&meta)
        put(meta)
    }

    // MARK: Steps for every command, accepted or rejected

    /// Advances the time and evicts old request outcomes.
    mutating func advance() {
        for evicted in state.requests.evict(applying: index, after: state.lastCommandIndex) {
            note(.requests, RequestRowKey.text(evicted), nil, RowOrigin(index: evicted, isNew: false))
        }
        let index = index
        let stamp = command.stampedAtMilliseconds
        putMeta { meta in
            meta.lastCommandIndex = index
            meta.appliedAtMilliseconds = max(meta.appliedAtMilliseconds, stamp)
        }
    }

    /// Stores the outcome, so that a retry of the request gets the same one.
    mutating func remember(_ outcome: CommandOutcome) {
        let record = RequestRecord(
            requestID: command.requestID, index: index, kind: command.kind.name, outcome: outcome)
        put(record, origin: RowOrigin(index: index, isNew: true))
    }

    /// Returns the state by swapping. A copy would add a reference to each of its tables.
    mutating func finish(into state: inout TrustState) { swap(&state, &self.state) }

    /// Applies the command and returns its outcome. If the command is rejected partway, its changes are rolled back.
    mutating func attempt() -> CommandOutcome {
        let change = command.proposal.applied
        let changesCountBefore: Int = changes.count
        if type(of: change).refusesFirst {
            let outcome = outcome(of: change)
            if case .refused = outcome {
                precondition(changes.count == changesCountBefore, "\(change.kind.name) refused half-way")
            }
            return outcome
        }

        let stateBefore: TrustState = state
        let outcome = outcome(of: change)
        if case .refused = outcome {
            state = stateBefore
            changes.removeLast(changes.count - changesCountBefore)
        }
        return outcome
    }

    private mutating func outcome(of change: any AppliedChange) -> CommandOutcome {
        do throws(CommandRefusal) { return .done(try perform(change)) } catch { return .refused(error) }
    }

    /// The first check that fails is stored as the outcome, so all members must run the checks in this order.
    private mutating func perform(_ change: any AppliedChange) throws(CommandRefusal) -> CommandResult {
        try checkAge()
        try command.actor.checkFields()
        try change.checkFields()
        if state.cluster == nil, !(change is FoundCluster) { throw Self.clusterNotFounded }
        if change.recordsTrace { try checkTrace() }
        if let role = command.actor.role { try check(change, against: role) }

        let trustChanges: [TrustChangeRecord] = trustChanges(of: change)
        let result: CommandResult = try change.apply(to: &self)
        for record in trustChanges { store(record) }
        return result
    }

    /// The maximum age of a request equals the size of the request window. A duplicate is therefore either recognized
    /// as a retry or rejected here.
    private func checkAge() throws(CommandRefusal) {
        guard command.proposedAfter < index else {
            throw .invalid("proposed_after", "must be below the entry's own index")
        }
        guard index.rawValue - command.proposedAfter.rawValue <= StateLimits.requestWindowEntries else {
            throw CommandRefusal(
                .requestTooOld,
                "the request is more than \(StateLimits.requestWindowEntries) entries old; look whether it was done, then send a new one"
            )
        }
    }

    // MARK: Checks shared by many changes

    private static let clusterNotFounded = CommandRefusal(.clusterNotFounded, "there is no cluster yet")

    func cluster() throws(CommandRefusal) -> ClusterRecord {
        guard let cluster = state.cluster else { throw Self.clusterNotFounded }
        return cluster
    }

    /// Throws unless a table with `count` entries has room for another. `noun` names the entries in the refusal.
    func checkRoom(_ count: Int, below max: Int, _ noun: String) throws(CommandRefusal) {
        guard count < max else {
            throw CommandRefusal(.limitReached, "there are \(max) \(noun) already, which is the most there can be")
        }
    }

    /// Rejects a secret that was encrypted with a previous data key. Members that join later could not decrypt it.
    func checkSealing(_ sealed: [UInt8]) throws(CommandRefusal) {
        // Every encrypted value starts with the ID of its key. The first key has an empty ID, which every value
        // matches.
        guard sealed.starts(with: state.cluster?.dataKeyID ?? []) else {
            throw CommandRefusal(
                .dataKeyChanged, "the cluster's encryption key was changed at the same moment; try again")
        }
    }

    /// Compares in constant time, so that the timing does not reveal where the bytes differ.
    static func isEqual(_ left: [UInt8], _ right: [UInt8]) -> Bool {
        guard left.count == right.count else { return false }
        var difference: UInt8 = 0
        for (leftByte, rightByte) in zip(left, right) { difference |= leftByte ^ rightByte }
        return difference == 0
    }
}
