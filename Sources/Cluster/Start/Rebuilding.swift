import EventLoop
import HashTreeCollections
import Raft
import Storage
import TrustStore

/// The two entries with which a cluster goes on with one member: who votes, and who is a member at all. They follow the last
/// entry that is kept, in a term of their own, and are applied before any member runs from them: nobody of before is ever
/// listened to (docs/consensus.md §10).
struct Rebuilding {
    let term: Term
    let command: RebuildCluster
    /// Those two, and the changes that were added afterwards. Each has been tried, and none is rejected.
    private(set) var entries: [Entry]
    /// The state after the entries.
    private(set) var state: TrustState
    private var lastIndex: LogIndex

    /// - Parameters:
    ///   - kept: has applied the last entry that is kept.
    ///   - hardState: the newest term that is known.
    init(after kept: Replay, hardState: HardState, _ command: RebuildCluster) throws(StartError) {
        term = Term(max(kept.applied.position.term, hardState.term).rawValue + 1)
        self.command = command
        state = kept.state
        lastIndex = kept.applied.index.next
        entries = [Entry(index: lastIndex, term: term, kind: .configuration, payload: Configuration(voters: [command.member.id]).encoded())]
        try add(command)
        // The raise must follow the rebuild, because `Generation` finds the last kept entry by counting back from it.
        if state.isBelowFloor { try add(RaiseFeatureLevel(TrustState.featureLevelMin)) }

        let awaited: [RemovedMemberRecord] = kept.state.awaitedVerifiers(at: kept.state.appliedAtMilliseconds / 1_000)
        var doubt = SettlePreviousMembers(awaited.map(\.id))
        doubt.mayHaveFollowed = true
        try settle(doubt)
    }

    var hardState: HardState { HardState(term: term, vote: command.member.id) }

    /// Whoever may write the data directory.
    static let operatorOfMachine = TrustStore.Actor(id: "operator", method: "offline", address: nil)

    static func isOne(_ entry: Entry) -> Bool {
        guard entry.kind == .command, let command = try? Command(decoding: entry.payload) else { return false }
        return command.actor.method == operatorOfMachine.method
    }

    mutating func add(_ change: any Change) throws(StartError) {
        if let refusal = attempt(change) { throw .internalFailure("cannot rebuild the cluster: \(refusal.message)") }
    }

    /// Adds no entry if the state rejects the change.
    mutating func attempt(_ change: any Change, trace: IssuanceTrace? = nil) -> CommandRefusal? {
        guard change.isKnown(at: state.featureLevel) else { return CommandRefusal(.invalid, "the cluster's feature level does not support it") }
        var actor = Self.operatorOfMachine
        if let trace { actor.trace = trace }
        let proposal = TrustStore.Proposal(requestID: .random(), proposedAfter: lastIndex, actor: actor, change: change)
        let command = Command(proposal, stampedAtMilliseconds: WallClock.nowMilliseconds())
        let payload = command.encode()
        guard payload.count <= Command.encodedBytesMax else { return CommandRefusal(.invalid, "\(change.kind.name) does not fit in one log entry") }
        let transition = state.applying(command, at: lastIndex.next)
        if case .refused(let refusal) = transition.outcome { return refusal }
        (state, lastIndex) = (transition.state, lastIndex.next)
        entries.append(Entry(index: lastIndex, term: term, kind: .command, payload: payload))
        return nil
    }

    mutating func settle(_ change: SettlePreviousMembers) throws(StartError) {
        if !change.members.isEmpty { try add(change) }
    }

    /// The original's ephemeral verifiers must not join the copy.
    mutating func markAsTestCopy() throws(StartError) {
        try add(MarkTestCopy.withNewID)
        for id in state.joinTokens.keys.sorted() { try add(RemoveJoinToken(id: id)) }
    }

    mutating func revokeJWTs(issuedUntil before: Int64) throws(StartError) {
        try add(Revoke(.everything(before: before), reason: "the cluster was rebuilt; later revocations may be lost", keepsAPIKeys: true))
    }
}
