package import Raft
package import TrustStore

/// Owns the replicated state, and applies committed entries to it.
package struct StateMachine {
    /// The result of applying a run of entries.
    package struct Batch {
        /// The digest after each applied entry, in order.
        var digests: [AppliedDigest] = []
        package var commands: [AppliedCommand] = []
        package var changes: [StateChange] = []
        /// The collections that changed, except those that every command changes.
        var collections: Set<StateCollection> = []
        /// The number of `SetTime` commands that took effect.
        var timeResets = 0
        /// The reason why the next entry could not be applied.
        package var error: CommandError?
    }

    package private(set) var state: TrustState
    package private(set) var applied: AppliedPosition
    private let digests: any DigestFunction
    /// Whether to compare the states before and after each edit, for `AppliedCommand.isHarmlessEdit`.
    private let judgesEdits: Bool

    package init(state: TrustState, applied: AppliedPosition, digests: any DigestFunction, judgesEdits: Bool = false) {
        self.judgesEdits = judgesEdits
        self.state = state
        self.applied = applied
        self.digests = digests
    }

    /// Applies entries in order. It stops at a command that this version cannot read, because skipping an entry that
    /// other members applied would make the states diverge.
    package mutating func apply(_ entries: [Entry]) -> Batch {
        var batch = Batch()
        batch.digests.reserveCapacity(entries.count)
        batch.commands.reserveCapacity(entries.count)
        do throws(CommandError) {
            for entry in entries { try apply(entry, to: &batch) }
        } catch {
            batch.error = error
        }
        return batch
    }

    /// Replaces the state with that of a snapshot.
    mutating func install(_ state: TrustState, at applied: AppliedPosition) {
        self.state = state
        self.applied = applied
    }

    private mutating func apply(_ entry: Entry, to batch: inout Batch) throws(CommandError) {
        var changes: [StateChange] = []
        if entry.kind == .command {
            let command = try Command(decoding: entry.payload)
            if let level = command.proposal.change(RaiseFeatureLevel.self)?.level, level > TrustState.featureLevel {
                throw .featureLevel(level)
            }
            let beforeEdit: TrustState? = judgesEdits && command.isEdit ? state.forReaders : nil
            let transition = state.apply(command, at: entry.index)
            if command.proposal.change(SetTime.self) != nil, case .done = transition.outcome { batch.timeResets += 1 }
            changes = transition.changes
            var result = AppliedCommand(index: entry.index, command: command, outcome: transition.outcome)
            if let beforeEdit { result.isHarmlessEdit = command.keepsVerdicts(from: beforeEdit, to: state) }
            batch.commands.append(result)
        }
        applied.digest = digests.digest(after: applied.digest, entry: entry, changes: changes)
        applied.position = entry.position
        // Raft stops at a configuration that it cannot decode, so no such entry arrives here.
        if entry.kind == .configuration, let configuration = try? Configuration(decoding: entry.payload) {
            applied.configuration = configuration
        }
        batch.digests.append(applied.digest)
        batch.changes += changes
        for change in changes where change.collection != .meta && change.collection != .requests {
            batch.collections.insert(change.collection)
        }
    }
}

/// A pure function that extends the hashes over the log and its changes. The core only compares the results.
package protocol DigestFunction: Sendable {
    func digest(after previous: AppliedDigest, entry: Entry, changes: [StateChange]) -> AppliedDigest
}
