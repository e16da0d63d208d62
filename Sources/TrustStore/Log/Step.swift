import HashTreeCollections
import JOSE
import Raft

/// One command being applied: the state so far and the rows that changed on the way.
///
/// Every change of the state goes through `put` or `remove` below, so that the rows and the value
/// cannot drift apart.
struct Step {
    private(set) var state: TrustState
    private(set) var changes: [StateChange] = []
    let command: Command
    let index: LogIndex

    init(state: consuming TrustState, command: Command, index: LogIndex) {
        self.state = state
        self.command = command
        self.index = index
        changes.reserveCapacity(Self.changesCountUsual)
    }

    /// One row, and those that every command changes.
    private static let changesCountUsual = 4

    /// The command's time in whole seconds: never before that of an earlier entry.
    var now: Int64 { state.appliedAtMilliseconds / 1_000 }
    /// Who asked.
    var author: String { command.actor.id }

    func done(_ id: String) -> CommandResult { CommandResult(id: id, index: index) }

    // MARK: The only places where the state changes

    /// - Parameter origin: for every row of `StateCollection.withOrigins`.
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

    /// Sorted, because the order of a hash map differs from process to process. Compiled once, like `set`.
    @inline(never) @_semantics("optimize.sil.specialize.generic.never")
    mutating func removeAll<Record: TableRow>(_ type: Record.Type, where isGone: (Record) -> Bool = { _ in true }) {
        for key in state[type].values.filter(isGone).map({ ($0.rowKey, $0.key) }).sorted(by: { $0.0 < $1.0 }) {
            remove(type, key.1)
        }
    }

    /// Removes the records whose rank is below `limit`. They are removed in the order of their keys, which the state's digest covers.
    @inline(never) @_semantics("optimize.sil.specialize.generic.never")
    mutating func removeAll<Record: TableRow>(in index: TableIndex<Record>, below limit: Int64)
    where Record.Key == String {
        for key in state.records(index, below: limit).map(\.key).sorted() { remove(Record.self, key) }
    }

    mutating func remove(_ revocation: RevocationRecord) {
        state.revokedTokens.remove(revocation.tokenID)
        note(RevocationRecord.collection, revocation.tokenID, nil, RowOrigin(index: revocation.index, isNew: false))
    }

    /// Of a list that goes.
    mutating func removeSerials(ofList id: String) {
        for chunk in state.revokedSerials[id]?.chunks ?? [] { note(RevokedSerialsRecord.collection, chunk.rowKey, nil) }
        state.revokedSerials[id] = nil
    }

    private mutating func note(
        _ collection: StateCollection, _ key: String, _ value: [UInt8]?, _ origin: RowOrigin? = nil
    ) {
        let said = state.featureLevel >= RowOrigin.featureLevel ? origin : nil
        changes.append(StateChange(collection: collection, key: key, value: value, origin: said))
    }

    /// What is true of the state as a whole.
    mutating func putMeta(_ change: (inout MetaRecord) -> Void) {
        var meta = MetaRecord(of: state)
        change(&meta)
        put(meta)
    }

    // MARK: What every command does, refused or not

    /// Time moves on and old answers are forgotten.
    mutating func advance() {
        for evicted in state.requests.evict(applying: index, after: state.lastCommandIndex) {
            note(.requests, RequestRowKey.text(evicted), nil, RowOrigin(index: evicted, isNew: false))
        }
        let (index, stamp) = (index, command.stampedAtMilliseconds)
        putMeta { meta in
            meta.lastCommandIndex = index
            meta.appliedAtMilliseconds = max(meta.appliedAtMilliseconds, stamp)
        }
    }

    mutating func remember(_ outcome: CommandOutcome) {
        let record = RequestRecord(
            requestID: command.requestID, index: index, kind: command.kind.name, outcome: outcome)
        put(record, origin: RowOrigin(index: index, isNew: true))
    }

    /// Gives the state back without a copy, which would count one more reference for each of its tables.
    mutating func finish(into state: inout TrustState) { swap(&state, &self.state) }

    /// Carries the command out, or says why not. A refusal half-way leaves nothing of the first half.
    mutating func attempt() -> CommandOutcome {
        let change = command.proposal.applied
        guard type(of: change).refusesFirst else {
            let before = (state: state, count: changes.count)
            let outcome = outcome(of: change)
            if case .refused = outcome {
                state = before.state
                changes.removeLast(changes.count - before.count)
            }
            return outcome
        }
        let count = changes.count
        let outcome = outcome(of: change)
        if case .refused = outcome { precondition(changes.count == count, "\(change.kind.name) refused half-way") }
        return outcome
    }

    private mutating func outcome(of change: any AppliedChange) -> CommandOutcome {
        do throws(CommandRefusal) { return .done(try perform(change)) } catch { return .refused(error) }
    }

    private mutating func perform(_ change: any AppliedChange) throws(CommandRefusal) -> CommandResult {
        try checkAge()
        try command.actor.checkFields()
        try change.checkFields()
        if state.cluster == nil, !(change is FoundCluster) { _ = try cluster() }
        if change.recordsTrace { try checkTrace() }
        if let role = command.actor.role { try check(change, against: role) }
        let trustChanges: [TrustChangeRecord] = trustChanges(of: change)
        let result: CommandResult = try change.apply(to: &self)
        for record in trustChanges { store(record) }
        return result
    }

    /// A request is remembered for as many entries as it may be old, so one that is applied twice is
    /// either recognised or refused here.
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

    // MARK: Rules that many changes have

    func cluster() throws(CommandRefusal) -> ClusterRecord {
        guard let cluster = state.cluster else { throw CommandRefusal(.clusterNotFounded, "there is no cluster yet") }
        return cluster
    }

    func checkRoom(_ count: Int, below max: Int, _ noun: String) throws(CommandRefusal) {
        guard count < max else {
            throw CommandRefusal(.limitReached, "there are \(max) \(noun) already, which is the most there can be")
        }
    }

    /// A secret that was sealed just before the data key changed could be opened by nobody who comes later.
    func checkSealing(_ sealed: [UInt8]) throws(CommandRefusal) {
        guard sealed.starts(with: state.cluster?.dataKeyID ?? []) else {
            throw CommandRefusal(
                .dataKeyChanged, "the cluster's encryption key was changed at the same moment; try again")
        }
    }

    /// Looks at every byte whatever the first ones are, so that the time taken tells nothing.
    static func isEqual(_ left: [UInt8], _ right: [UInt8]) -> Bool {
        guard left.count == right.count else { return false }
        return zip(left, right).reduce(UInt8(0)) { $0 | ($1.0 ^ $1.1) } == 0
    }
}
